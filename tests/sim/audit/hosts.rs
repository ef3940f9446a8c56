//! Hosts: their guests never take more room than they have.

use super::design::{Design, HOSTS};
use super::law::{Evidence, Law, Violation};
use hadr::sim::Trial;

#[derive(Default)]
pub struct Hosts {
    violation: Option<Violation>,
}

impl Law for Hosts {
    fn after(&mut self, design: &Design, trial: &Trial) {
        let stated = |name: &str| design.services.iter().find(|service| service.name == name);
        let Some((room, _)) = stated(HOSTS).and_then(|hosts| hosts.capacity) else { return };
        let system = trial.system;
        for host in system.named(HOSTS) {
            let guests = trial.health.guests_of(host).iter();
            let names = guests.map(|&guest| &system.services[system.service_of(guest) as usize].name);
            let taken: f64 = names.filter_map(|name| stated(name)?.memory).sum();
            if taken > room {
                let detail = format!("{taken} GB of {room} at {} s", trial.at.now);
                self.violation.get_or_insert(Violation::new("hosts: more guests than room", detail));
            }
        }
    }

    fn check(&mut self, _: &Evidence) -> Vec<Violation> {
        Vec::from_iter(self.violation.take())
    }
}
