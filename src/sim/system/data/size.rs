//! How long it takes to copy the data of a service.

use crate::system::{Instance, Service, ServiceSpec};
use hadr_scenario::model::Scenario;

/// Rates are in bytes per second.
#[derive(Clone)]
pub struct SizeSpec {
    pub bytes: f64,
    pub restore_rate: f64,
    pub rebuild_rate: f64,
    write_rate: f64,
    /// How fast its log backups grow at the usual peak; 0 if it has none, or if that is unknown.
    pub log_rate: f64,
    /// The services whose writes make up `log_rate`, each with its share.
    pub(crate) log_writers: Vec<(Service, f64)>,
    /// The `copies` that state the whole time of a restore from them.
    pub timed_copies: Vec<Instance>,
}

impl SizeSpec {
    /// None for a service without `data`.
    pub fn new(spec: &ServiceSpec, scenario: &Scenario) -> Option<Self> {
        let service = &scenario.services[&spec.name];
        let data = service.data.as_ref()?;
        let copies = spec.copies.clone().zip(scenario.copies(&spec.name));
        let writers = scenario.logged_writers_of(&spec.name);
        let log_rate: f64 = writers.iter().map(|(_, rate)| rate).sum();
        let id_of = |writer: &str| scenario.services.keys().position(|name| name == writer).expect("a service");
        Some(Self {
            log_rate,
            log_writers: writers.iter().map(|&(writer, rate)| (id_of(writer) as Service, rate / log_rate)).collect(),
            bytes: data.size.0,
            restore_rate: data.throughput.0,
            rebuild_rate: data.rebuild_rate(),
            write_rate: scenario.write_rate_of(&spec.name).unwrap_or(0.0),
            timed_copies: copies.filter(|(_, (_, copy))| copy.restore.is_some()).map(|(copy, _)| copy).collect(),
        })
    }

    /// The seconds to copy a share of the data from a running service. Infinite if its writes fill the path.
    pub fn rebuild_time(&self, share: f64, bandwidth: f64) -> f64 {
        share * self.bytes / self.rebuild_rate.min(bandwidth - share * self.write_rate).max(0.0)
    }
}
