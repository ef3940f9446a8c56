//! Tells the objects of two clusters apart. Imported as one, their pods would move between them.

use super::nodes::{managed_pool, topology_label};
use super::objects::{Kind, Objects};
use crate::import::document::Json;
use std::collections::BTreeSet;

/// Labels whose value is the same on all Nodes of a cluster.
const CLUSTER_LABELS: [&str; 2] = ["alpha.eksctl.io/cluster-name", "kubernetes.azure.com/cluster"];

/// What one export, such as the List of one `kubectl get`, shows of its cluster.
struct Export<'a> {
    nodes: BTreeSet<&'a str>,
    regions: BTreeSet<&'a str>,
    has_workloads: bool,
}

/// The name of the first file that shows a second cluster. Each document comes with the name of its file.
///
/// A managed cluster is in one region. A cluster of one's own may span several, if one export has all its Nodes.
pub(in crate::import) fn second_cluster<'n>(documents: &[(&'n str, Json)]) -> Option<&'n str> {
    let is_list = |document: &Json| document.get("items").exists();
    let mut exports: Vec<Export> = Vec::new();
    // The values that must be unique: the region of the managed Nodes, and each of the labels.
    let mut identities: [BTreeSet<&str>; 3] = Default::default();
    for group in documents.chunk_by(|one, next| one.0 == next.0 && !is_list(&one.1) && !is_list(&next.1)) {
        let objects = Objects::new(&Vec::from_iter(group.iter().map(|(_, document)| document)));
        let has_workloads = objects.all(Kind::Controller).next().is_some();
        let mut export = Export { nodes: BTreeSet::new(), regions: BTreeSet::new(), has_workloads };
        for (name, node) in objects.all(Kind::Node) {
            let region = topology_label(node, "region");
            export.nodes.insert(name.name);
            export.regions.extend(region);
            identities[0].extend(managed_pool(node).and(region));
            for (values, label) in identities[1..].iter_mut().zip(CLUSTER_LABELS) {
                values.extend(node.at("metadata.labels").get(label).text());
            }
        }
        if identities.iter().any(|values| values.len() > 1) || exports.iter().any(|other| export.is_apart_from(other)) {
            return Some(group[0].0);
        } else if !export.nodes.is_empty() {
            exports.push(export);
        }
    }
    None
}

impl Export<'_> {
    /// Two exports of Nodes alone, in one region, may be two pools of a cluster.
    fn is_apart_from(&self, other: &Self) -> bool {
        let have_regions = !self.regions.is_empty() && !other.regions.is_empty();
        let are_complete = self.has_workloads && other.has_workloads && !self.nodes.is_empty();
        have_regions && self.regions.is_disjoint(&other.regions) || are_complete && self.nodes.is_disjoint(&other.nodes)
    }
}
