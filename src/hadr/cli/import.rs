//! `hadr import`: writes the scenario of another program's files, and prints what was not understood.

use super::answers::Answers;
use super::console::{say, say_verbatim};
use super::end::{CommandError, ExitStatus};
use super::input::{read, warn};
use super::new_scenario::{announce, check_suffix, check_vacant};
use super::output::{Output, Overwrite, REPLACE, is_same_file};
use clap::Args;
use hadr::import::{Imported, import_with};
use hadr_core::phrase::quote;
use std::path::{Path, PathBuf};

/// Write a scenario from a list of applications (workbook, CSV or Markdown), Terraform JSON (AWS), Kubernetes
/// manifests, or a hadr 0.1 scenario
#[derive(Args)]
#[command(after_help = "Examples:
  hadr import plan.xlsx --sheet Applications -o scenario.yaml
  hadr import applications.csv dependencies.csv -o scenario.yaml
  terraform show -json | hadr import - -o scenario.yaml
  helm template ./chart | hadr import - --entry web -o scenario.yaml
  # A running cluster. `all` leaves out the objects of operators.
  kubectl get -A -o json \\
    nodes,all,ingress,ingressclass,configmap,limitrange,pdb,pvc,pv,sc \\
    > cluster.json
  # Only with Strimzi:
  kubectl get kafkas,kafkanodepools,kafkatopics -A -o json > strimzi.json
  # Only with CloudNativePG:
  kubectl get clusters.postgresql.cnpg.io,poolers -A -o json > cnpg.json
  kubectl get backups.postgresql.cnpg.io,scheduledbackups -A -o json \\
    >> cnpg.json
  hadr import cluster.json strimzi.json cnpg.json -o scenario.yaml")]
pub struct Import {
    /// The inputs, recognized by their content; `-` is the standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    /// The scenario to write; the standard output by default
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// The workload, Service or load balancer that users enter; repeat it for several. By default, all public ones
    #[arg(long = "entry", value_name = "NAME")]
    entries: Vec<String>,
    /// Replace the output file if it exists
    #[arg(long, requires = "output")]
    force: bool,
    #[command(flatten)]
    answers: Answers,
}

impl Import {
    pub fn run(&self) -> Result<ExitStatus, CommandError> {
        // `save` decides, since nothing is lost if the file already has the same text.
        let output = Output::new(self.output.as_deref(), &self.files, Overwrite { force: true })?;
        let path = if output.is_file() { self.output.as_deref() } else { None };
        if let Some(path) = path {
            check_suffix(path)?;
        }
        let imported = self.import()?;
        match path {
            Some(path) => self.save(path, &output, imported.scenario.as_bytes())?,
            None => output.write(imported.scenario.as_bytes())?,
        }
        summarize(&imported);
        if let Some(file) = &self.answers.choices {
            say(&format!(
                "Only the options that wrote {} are repeated: edits to that scenario are not kept.",
                quote(file)
            ));
        }
        // The file is kept even if it has errors, so that they can be fixed by hand.
        let name = path.unwrap_or(Path::new("-")).to_string_lossy();
        warn(hadr::Model::parse(&name, &imported.scenario)?.warnings());
        if let Some(path) = path {
            announce(path);
        }
        Ok(ExitStatus::Success)
    }

    /// Writes the scenario, unless the file has that text already. Only `--force` replaces any other work of the user.
    fn save(&self, path: &Path, output: &Output, scenario: &[u8]) -> Result<(), CommandError> {
        if path.is_file() && std::fs::read(path).is_ok_and(|old| old == scenario) {
            return Ok(());
        }
        if !self.force {
            let has_choices = self.answers.choices.as_ref().is_some_and(|file| is_same_file(path, file));
            let help = "it has the choices of this import, and its edits would be lost, so choose another name";
            check_vacant(path, if has_choices { help } else { REPLACE })?;
        }
        output.write(scenario)
    }

    fn import(&self) -> Result<Imported, CommandError> {
        let contents = self.files.iter().map(|file| read(file)).collect::<Result<Vec<_>, _>>()?;
        let files: Vec<(&str, &[u8])> =
            self.files.iter().zip(&contents).map(|(name, bytes)| (&**name, &**bytes)).collect();
        let mut options = self.answers.options()?;
        options.entries.clone_from(&self.entries);
        import_with(&files, &options)
            .map_err(|error| CommandError { status: ExitStatus::Invalid, ..CommandError::usage(error.to_string()) })
    }
}

fn summarize(imported: &Imported) {
    for note in &imported.notes {
        say(note);
    }
    for warning in &imported.warnings {
        say(&format!("warning: {warning}"));
    }
    for line in &imported.unread {
        say_verbatim(line);
    }
    let Imported { imported, irrelevant, not_understood, .. } = imported;
    if *imported > 0 {
        say(&format!(
            "Resources: {imported} imported, {irrelevant} irrelevant, {} not understood.",
            not_understood.len()
        ));
    }
}
