//! The output of `terraform show -json`, for AWS.

mod balancers;
mod builder;
mod compute;
mod databases;
mod dependencies;
mod dns;
mod kind;
mod nat;
mod plan;
mod references;
mod regions;

use super::document::Json;
use super::topology::{Disposition, Topology};
use builder::Builder;
use kind::Kind;
use plan::Plan;

pub(super) fn is(document: &Json) -> bool {
    document.get("format_version").text().is_some()
}

pub(super) fn import<'a>(documents: &[&'a Json<'a>], topology: &mut Topology) {
    let plan = Plan::new(documents);
    let mut builder = Builder::new(&plan, topology);
    let servers = compute::import(&mut builder);
    databases::import(&mut builder);
    balancers::import(&mut builder);
    let behind_dns = dns::import(&mut builder);
    balancers::add_users(&mut builder, &behind_dns);
    nat::import(&mut builder, &servers);
    dependencies::import(&mut builder, &servers);
    for resource in &plan.resources {
        let disposition = match resource.kind {
            _ if resource.is_data => Disposition::Irrelevant,
            _ if builder.unsupported.contains(&resource.id) => Disposition::NotUnderstood,
            Kind::Irrelevant => Disposition::Irrelevant,
            Kind::Unknown => Disposition::NotUnderstood,
            _ => Disposition::Imported,
        };
        let kind = if resource.is_data { "data source" } else { resource.type_name };
        builder.topology.account(kind, &resource.address, disposition);
    }
}
