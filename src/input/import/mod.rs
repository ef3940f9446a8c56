//! Builds a scenario from a list of applications, Terraform JSON, Kubernetes manifests, or a scenario of hadr 0.1.
//!
//! Inputs often hold secrets. Only names and numbers reach the scenario, and errors quote only cells of tables.

mod attributes;
mod command;
mod document;
mod entry;
mod graph;
mod hints;
mod images;
mod kept;
mod kubernetes;
mod links;
mod parse;
mod readers;
mod sheets;
mod stale;
mod telemetry;
mod terraform;
mod topology;
mod warnings;
mod write;

use crate::legacy;
use crate::tabular::{Document, without_lock_files};
pub use command::command;
use document::{Json, NamedDocument};
use entry::UnknownEntry;
use hadr_core::phrase::quote;
use hadr_core::value::DataRate;
use hints::Hints;
pub use kept::add_kept_choices;
use parse::BadLine;
use sheets::{Choices, Mistakes, Outcome, Search};
pub use sheets::{TIER_TARGETS, has_list, missing_rto_reason, survey};
use std::collections::BTreeSet;
use topology::Topology;
use warnings::list;

/// The limit on all inputs together, in bytes.
pub const MAX_BYTES: usize = 128 << 20;

/// Choices that the input cannot make.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// The workloads, Services or load balancers that users enter. By default, all public ones.
    pub entries: Vec<String>,
    /// Roles, such as `rto`, each with the name of its column in a table. An empty name leaves the role without one.
    pub columns: Vec<(String, String)>,
    /// The sheets of workbooks or the tables of Markdown pages to read, by name or by position from 1. By default,
    /// those whose headers fit.
    pub sheets: Vec<String>,
    /// The bandwidth between the two sites of a list of applications, such as `1 Gbit/s`, which restores
    /// share. By default, unlimited.
    pub bandwidth: Option<String>,
    /// Roles, such as `protection`, each with a value of its column and what that means. A value that means itself is
    /// confirmed as it is read.
    pub values: Vec<(String, String, String)>,
    /// The primary site of a list of applications that the disaster destroys. By default, each in turn.
    pub lost_site: Option<String>,
    /// The names of unread columns and sheets that are declared to change no verdict. The import asks about any other
    /// unread column or sheet.
    pub ignored: Vec<String>,
    /// Whether all columns and sheets that are left over are declared to change no verdict.
    pub ignores_rest: bool,
    /// The code that an import of a list has shown with its proposals. If the reading still has this code, its proposals
    /// become choices, and what it leaves over is ignored.
    pub confirm: Option<String>,
    /// The other arguments of the command line, such as `-o` and its file. A suggested command repeats them.
    pub other_arguments: Vec<String>,
    /// How many of the first [`Self::columns`] were stored by an earlier import. It is not an error if the table no
    /// longer has such a column.
    #[doc(hidden)]
    pub kept_columns: usize,
}

/// A scenario, and an account of the input.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Imported {
    /// Commented YAML.
    pub scenario: String,
    /// What to review, one line each. Long lists are cut short; the scenario's comments have them in full.
    pub warnings: Vec<String>,
    /// How each table was understood, as lines for people: which column was taken for what, and which was ignored.
    pub notes: Vec<String>,
    /// The question on the proposed, asked and left-over columns and sheets of a list, with sample cells, as lines for
    /// people.
    pub unread: Vec<String>,
    /// How many of the first lines of [`Self::unread`] show the reading. The others have the options that answer it.
    #[doc(hidden)]
    pub reading_length: usize,
    /// The names of the unread columns and sheets that are not asked about, because of [`Options::ignored`] or
    /// [`Options::ignores_rest`].
    pub ignored: Vec<String>,
    /// The options of a list, with all that they have confirmed or ignored as choices.
    #[doc(hidden)]
    pub options: Options,
    /// How many resources were read.
    pub imported: usize,
    /// How many resources have no bearing on availability.
    pub irrelevant: usize,
    /// The resources that were neither read nor known to be irrelevant.
    pub not_understood: Vec<String>,
    /// Services that no user depends on. If a dependency was missed, the results are too optimistic.
    pub unreached: Vec<String>,
    /// Those of [`Self::warnings`] that name the guessed encoding of a file.
    #[doc(hidden)]
    pub encoding_warnings: Vec<String>,
}

/// Why the input gives no scenario. Its text says how to fix it.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A file is neither JSON nor YAML.
    #[error("`{name}` is not valid JSON or YAML at line {line}: {help}")]
    Syntax {
        /// The name that the caller gave the file.
        name: String,
        /// Where parsing failed, from 1.
        line: usize,
        /// The likely cause, for people.
        help: &'static str,
    },
    /// A file parses, but is not in a format that can be imported.
    #[error("`{name}` cannot be imported: {help}")]
    Format {
        /// The name that the caller gave the file.
        name: String,
        /// What to import instead, for people.
        help: &'static str,
    },
    /// A scenario of hadr 0.1 cannot be converted.
    #[error("`{name}`: {source}")]
    Legacy {
        /// The name that the caller gave the file.
        name: String,
        /// What is wrong with it.
        source: legacy::Error,
    },
    /// The files together exceed [`MAX_BYTES`].
    #[error("the input is larger than 128 MiB: import one namespace or one state at a time")]
    TooLarge,
    /// The input has no servers, workloads or databases.
    #[error(
        "the input has no servers, workloads or databases to simulate{}{}",
        list("; not understood", not_understood),
        advice(not_understood)
    )]
    Empty {
        /// The resources in the input that the importer does not know.
        not_understood: BTreeSet<String>,
    },
    /// One of [`Options::entries`] names nothing that users can enter.
    #[error("the entry point `{name}` is no workload, Service or load balancer of the input: {help}")]
    UnknownEntry {
        /// The name that was asked for.
        name: String,
        /// What to write instead, for people.
        help: String,
    },
    /// A list of applications or a table of dependencies has mistakes, or does not fit the options or the other files.
    #[error("{}", mistakes.join("\n"))]
    #[non_exhaustive]
    Table {
        /// What is wrong, where, and how to fix it, for people.
        mistakes: Vec<String>,
    },
}

fn table_error(mistakes: impl Into<Mistakes>) -> Error {
    Error::Table { mistakes: mistakes.into().messages }
}

const FROM_TERRAFORM: &str = "import the output of `terraform show -json`, for the state or for a saved plan";
const TWO_CLUSTERS: &str = "its Nodes are those of a second Kubernetes cluster, to which no pod of the first can \
    move; import each cluster on its own. For a failover between them, copy the services of one scenario into the \
    other under new names, and give the users both entry points, as in `hadr init two-regions`";
const FORMATS: &str = "expected the output of `terraform show -json`, Kubernetes manifests, a hadr 0.1 scenario, \
    or a table (CSV, a workbook or Markdown) with columns such as `Application` and `RTO`";

/// Imports files, given as names and contents, into one scenario. Formats are recognized by content.
pub fn import(files: &[(&str, &[u8])]) -> Result<Imported, Error> {
    import_with(files, &Options::default())
}

/// Imports files as [`import`] does, with options.
pub fn import_with(files: &[(&str, &[u8])], options: &Options) -> Result<Imported, Error> {
    attempt(files, options, &hints::COMMAND)
}

/// Imports files as [`import_with`] does, with messages that name the controls of the import screen.
pub fn import_in_page(files: &[(&str, &[u8])], options: &Options) -> Result<Imported, Box<Refused>> {
    attempt(files, options, &hints::PAGE).map_err(|error| {
        let succeeds = |options: &Options| attempt(files, options, &hints::PAGE).is_ok();
        Box::new(Refused { error, still_valid: stale::without_stale_choices(options, &succeeds) })
    })
}

/// An error of an import in the page.
pub struct Refused {
    /// The error, whose text suggests no command.
    pub error: Error,
    /// The options without those that name what the list no longer has, if the import succeeds with them.
    pub still_valid: Option<Options>,
}

/// Opens the files, and imports them with these hints in the messages.
fn attempt(files: &[(&str, &[u8])], options: &Options, hints: &Hints) -> Result<Imported, Error> {
    if files.iter().map(|(_, bytes)| bytes.len()).sum::<usize>() > MAX_BYTES {
        return Err(Error::TooLarge);
    }
    let files = without_lock_files(files);
    let inputs = files.iter().map(|(name, bytes)| Document::open(name, bytes)).collect::<Result<Vec<_>, _>>();
    let inputs = inputs.map_err(table_error)?;
    let encoding_warnings = Vec::from_iter(inputs.iter().filter_map(|input| input.encoding_warning.clone()));
    match convert(&inputs, options, hints) {
        Ok(imported) => {
            let warnings = [encoding_warnings.clone(), imported.warnings].concat();
            Ok(Imported { warnings, encoding_warnings, ..imported })
        }
        // A wrong encoding may be why a header or a cell is not understood.
        Err(Error::Table { mistakes }) => Err(Error::Table { mistakes: [mistakes, encoding_warnings].concat() }),
        Err(error) => Err(error),
    }
}

/// Converts the inputs into a scenario. They are one scenario of 0.1, or lists of applications, or Terraform and
/// Kubernetes documents with optional tables of dependencies.
fn convert(inputs: &[Document], options: &Options, hints: &Hints) -> Result<Imported, Error> {
    if let [first, ..] = inputs
        && inputs.iter().all(|input| !input.is_workbook() && input.text.trim().is_empty())
    {
        let help = "it is empty; check that it was saved, or that the command which wrote it succeeded";
        return Err(Error::Format { name: first.name.into(), help });
    }
    let mut topology = Topology::default();
    let mut choices = Choices::new(options, hints).map_err(table_error)?;
    sheets::forget_gone_columns(&mut choices, inputs, &mut topology.warnings);
    let search = Search { choices: &choices, sheets: &options.sheets, is_only_input: inputs.len() == 1 };
    search.check_sheets(inputs).map_err(table_error)?;
    let bandwidth = options.bandwidth.as_deref().map(checked_bandwidth).transpose().map_err(table_error)?;
    if let [Document { name, text, .. }] = inputs
        && let Some(converted) = legacy::convert_scenario(name, text, &[])
    {
        if !options.entries.is_empty() {
            return Err(Error::Format { name: (*name).into(), help: hints.own_entries });
        }
        refuse_list_options(options)?;
        sheets::check_choices(&choices, &[]).map_err(table_error)?;
        let converted = converted.map_err(|source| Error::Legacy { name: (*name).into(), source })?;
        return Ok(Imported { warnings: converted.warnings(), scenario: converted.scenario, ..Imported::default() });
    }

    // Each input is read as JSON or YAML, or else as tables.
    let mut parsed = Vec::new();
    let mut tables = Vec::new();
    for input in inputs {
        match documents(input.name, &input.text) {
            Ok(_) if input.is_workbook() => {
                let found = search.read(input, &tables, &mut topology.warnings).map_err(table_error)?;
                tables.extend(found);
            }
            Ok(_) if input.text.trim().is_empty() => topology.warn("these files are empty", input.name),
            Ok(documents) => {
                parsed.extend(documents.into_iter().map(|document| NamedDocument { file: input.name, document }))
            }
            Err(error) => {
                let found = search.read(input, &tables, &mut topology.warnings).map_err(table_error)?;
                if found.is_empty() {
                    return Err(error);
                }
                tables.extend(found);
            }
        }
    }
    sheets::check_choices(&choices, &tables).map_err(table_error)?;
    if let Some(list) = tables.iter().find(|table| table.is_list()) {
        let refuse = |help| Err(Error::Format { name: list.file.name.into(), help });
        if !parsed.is_empty() {
            return refuse(hints.only_dependencies);
        }
        if !options.entries.is_empty() {
            return refuse("users enter every application of a list; leave out `--entry`");
        }
    }
    if parsed.is_empty() && !tables.is_empty() {
        return match sheets::import(&mut tables, &choices, bandwidth, topology.warnings).map_err(table_error)? {
            Outcome::Imported(imported) => Ok(*imported),
            Outcome::Confirmed(options) => convert(inputs, &options, hints),
        };
    }
    refuse_list_options(options)?;
    if let Some(name) = kubernetes::second_cluster(&parsed) {
        return Err(Error::Format { name: name.into(), help: TWO_CLUSTERS });
    }
    tables.retain(|table| !table.is_lookup());
    sheets::check_appearance(&mut tables, &mut topology.warnings);
    let notes = sheets::describe(&tables, &choices, &mut topology.warnings);
    let title = import_documents(&parsed, &mut topology);
    sheets::connect_services(&tables, &mut topology).map_err(table_error)?;
    finish(topology, title, notes, options, hints)
}

/// Imports the Kubernetes and Terraform documents, and returns the title of the scenario.
fn import_documents(parsed: &[NamedDocument], topology: &mut Topology) -> &'static str {
    let (plans, manifests): (Vec<&Json>, Vec<&Json>) =
        parsed.iter().map(|file| &file.document).partition(|document| terraform::is_plan_or_state(document));
    kubernetes::import(&manifests, topology);
    terraform::import(&plans, topology);
    match (plans.is_empty(), manifests.is_empty()) {
        (true, _) => "Imported from Kubernetes",
        (_, true) => "Imported from Terraform",
        _ => "Imported from Terraform and Kubernetes",
    }
}

/// Returns an error if an option is in use that only a list of applications can have.
fn refuse_list_options(options: &Options) -> Result<(), Error> {
    let option = if options.bandwidth.is_some() {
        "a bandwidth"
    } else if options.lost_site.is_some() {
        "a site to lose"
    } else if !options.values.is_empty() {
        "the meaning of a value"
    } else if options.confirm.is_some() {
        "the code of a reading"
    } else {
        return Ok(());
    };
    Err(table_error(format!("{option} is only for a list of applications: leave it out")))
}

fn checked_bandwidth(text: &str) -> Result<&str, String> {
    let rate = text.parse().ok().filter(|DataRate(rate)| *rate > 0.0 && rate.is_finite());
    rate.map(|_| text.trim()).ok_or_else(|| format!("{} is no bandwidth: write it like `1 Gbit/s`", quote(text)))
}

/// Parses a file, all of whose documents must be Terraform plans or states, or Kubernetes manifests.
fn documents<'t>(name: &str, text: &'t str) -> Result<Vec<Json<'t>>, Error> {
    let documents = match parse::parse(text) {
        Ok(documents) => documents,
        Err(_) if is_unconverted_terraform(text) => {
            return Err(Error::Format { name: name.into(), help: FROM_TERRAFORM });
        }
        Err(BadLine { line, help }) => return Err(Error::Syntax { name: name.into(), line, help }),
    };
    for document in &documents {
        let problem = if terraform::is_plan_or_state(document) {
            terraform::defect(document)
        } else if !kubernetes::is_manifest(document) && is_unconverted_terraform(text) {
            Some(FROM_TERRAFORM)
        } else {
            unsupported(document)
        };
        if let Some(help) = problem {
            return Err(Error::Format { name: name.into(), help });
        }
    }
    Ok(documents)
}

/// Returns whether a text is Terraform's source language, HCL, or a binary plan.
fn is_unconverted_terraform(text: &str) -> bool {
    ["resource \"", "module \"", "PK\u{3}"].iter().any(|start| text.lines().any(|line| line.starts_with(start)))
}

/// Recognizes the format of a document that is not Terraform's, and says what to do instead. Returns `None` for a
/// Kubernetes manifest.
fn unsupported(document: &Json) -> Option<&'static str> {
    let has = |key| document.get(key).exists();
    let text = |key| document.get(key).text().unwrap_or_default();
    let help = if text("kind") == "Kustomization" && text("apiVersion").starts_with("kustomize.config") {
        "a kustomization is not read; import the output of `kubectl kustomize`"
    } else if kubernetes::is_manifest(document) {
        return None;
    } else if has("hadr") {
        "it is already a hadr scenario or result"
    } else if has("schema") && has("system") {
        "a hadr 0.1 scenario must be the only input"
    } else if lacks_version(document) {
        "it is already a hadr scenario, except that it does not begin with the line `hadr: 1`"
    } else if has("services") {
        "Compose files state no zones or failover; start with `hadr init`"
    } else if has("terraform_version") || has("@module") {
        FROM_TERRAFORM
    } else if has("AWSTemplateFormatVersion") || has("Resources") {
        "CloudFormation and CDK templates are not supported; start with `hadr init`"
    } else if text("$schema").contains("eploymentTemplate") {
        "Azure Resource Manager and Bicep templates are not supported; start with `hadr init`"
    } else if document.at("deployment.manifest").exists() || has("runtime") {
        "Pulumi programs and states are not supported; start with `hadr init`"
    } else if has("Job") || has("TaskGroups") {
        "Nomad jobs are not supported; start with `hadr init`"
    } else if (has("apiVersion") && has("version")) || has("replicaCount") {
        "a Helm chart is not read; import the output of `helm template`"
    } else {
        FORMATS
    };
    Some(help)
}

/// Returns whether a text is meant as a scenario of this release, although it lacks the key `hadr`.
pub fn is_unversioned_scenario(text: &str) -> bool {
    !legacy::is_marked(text) && matches!(parse::parse(text).as_deref(), Ok([document]) if lacks_version(document))
}

/// Returns whether a document has the `services` of a scenario, but no key `hadr`. In a Compose file, a service has an
/// `image` or a `build`.
fn lacks_version(document: &Json) -> bool {
    let services = document.get("services");
    let is_compose =
        services.entries().any(|(_, service)| service.get("image").exists() || service.get("build").exists());
    services.entries().next().is_some() && !is_compose && !document.get("hadr").exists()
}

/// Says what to import instead of resources that were not understood.
fn advice(not_understood: &BTreeSet<String>) -> &'static str {
    let has = |types: &[&str]| not_understood.iter().any(|name| types.iter().any(|kind| name.contains(kind)));
    if has(&["aws_eks_", "azurerm_kubernetes_", "google_container_", "helm_release", "kubernetes_"]) {
        "; for workloads on Kubernetes, import their manifests or the output of `kubectl get`"
    } else if has(&["azurerm_", "google_"]) {
        "; of Terraform's providers, only AWS is supported"
    } else {
        ""
    }
}

/// Completes the topology with its users, valid dependencies and links, and writes it as a scenario.
fn finish(
    mut topology: Topology,
    title: &str,
    notes: Vec<String>,
    options: &Options,
    hints: &Hints,
) -> Result<Imported, Error> {
    let not_understood = std::mem::take(&mut topology.not_understood);
    if entry::workloads(&topology).next().is_none() {
        return Err(Error::Empty { not_understood: not_understood.into_iter().collect() });
    }
    if !options.entries.is_empty() {
        entry::choose(&mut topology, &options.entries)
            .map_err(|UnknownEntry { name, help }| Error::UnknownEntry { name, help })?;
    } else if entry::is_missing(&topology) {
        entry::guess(&mut topology, hints);
    }
    graph::follow_forwarding(&mut topology);
    graph::make_valid(&mut topology);
    readers::apply(&mut topology);
    links::add(&mut topology);
    let is_valid = |topology: &Topology| hadr_scenario::read("", write::scenario(topology, title).as_bytes()).is_ok();
    kubernetes::leave_out_unless_valid(&mut topology, is_valid);
    let unreached = graph::unreached(&topology);
    for name in &not_understood {
        topology.warn("not understood, and left out", name);
    }
    for name in &unreached {
        topology
            .warn("no user reaches these services; add any missing `needs`, or the results are too optimistic", name);
    }
    Ok(Imported {
        scenario: write::scenario(&topology, title),
        warnings: topology.warnings.lines(),
        notes,
        imported: topology.imported,
        irrelevant: topology.irrelevant.values().sum(),
        not_understood,
        unreached,
        ..Imported::default()
    })
}
