use super::console::say;
use super::end::{End, Failure};
use super::input::{read, warn};
use super::new_scenario::{announce, check_suffix, check_vacant};
use super::output::{Output, Overwrite, REPLACE, is_same_file};
use super::parse::pair;
use clap::Args;
use hadr::import::{Imported, Options, import_with};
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
  kubectl get kafkas,kafkanodepools -A -o json > strimzi.json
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
    /// Name the column of a role in a table: name, id, tier, rto, rpo, recovery, memory, data-size, users, protection, lag,
    /// backup-interval, log-interval, failover, order, site, dr-site, backup-site, owner, team, team-size, test-date,
    /// test-result, test-recovery-time, test-data-loss, availability-target, loss-per-hour, needs, needed-by, caller,
    /// callee, relation
    /// or ignore
    #[arg(long = "column", value_name = "ROLE=NAME", value_parser = pair)]
    columns: Vec<(String, String)>,
    /// Answer a question: say what a value means, as in 'dr-site:Out of scope=none', 'recovery:a day or two=2 days' or
    /// 'needs:ERP=SAP'. Without a meaning, this confirms the printed one. For test-recovery-time, the value is the
    /// header, and means 'only the work' or 'from the disaster'
    #[arg(long = "value", value_name = "ROLE:VALUE[=MEANING]", value_parser = value)]
    values: Vec<(String, String, String)>,
    /// Destroy only this primary site of a list; by default, each is destroyed in turn
    #[arg(long, value_name = "SITE")]
    lose: Option<String>,
    /// Repeat the choices of the import that wrote this scenario; other options add to them
    #[arg(long, value_name = "FILE")]
    choices: Option<String>,
    /// The sheet of a workbook or the table of a Markdown page; repeat it for several. By default, the one that fits
    #[arg(long = "sheet", value_name = "NAME", allow_hyphen_values = true)]
    sheets: Vec<String>,
    /// The bandwidth between the two sites of a list of applications, such as '1 Gbit/s'; unlimited by default
    #[arg(long, value_name = "RATE")]
    bandwidth: Option<String>,
    /// Replace the output file if it exists
    #[arg(long, requires = "output")]
    force: bool,
}

impl Import {
    pub fn run(&self) -> Result<End, Failure> {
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
        if let Some(file) = &self.choices {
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
        Ok(End::Fine)
    }

    fn save(&self, path: &Path, output: &Output, scenario: &[u8]) -> Result<(), Failure> {
        if path.is_file() && std::fs::read(path).is_ok_and(|old| old == scenario) {
            return Ok(());
        }
        if !self.force {
            let has_choices = self.choices.as_ref().is_some_and(|file| is_same_file(path, file));
            let help = "it has the choices of this import, and its edits would be lost, so choose another name";
            check_vacant(path, if has_choices { help } else { REPLACE })?;
        }
        output.write(scenario)
    }

    fn import(&self) -> Result<Imported, Failure> {
        let contents = self.files.iter().map(|file| read(file)).collect::<Result<Vec<_>, _>>()?;
        let files: Vec<(&str, &[u8])> =
            self.files.iter().zip(&contents).map(|(name, bytes)| (&**name, &**bytes)).collect();
        let mut options = Options::default();
        options.entries.clone_from(&self.entries);
        options.columns.clone_from(&self.columns);
        options.sheets.clone_from(&self.sheets);
        options.bandwidth.clone_from(&self.bandwidth);
        options.values.clone_from(&self.values);
        options.lost_site.clone_from(&self.lose);
        if let Some(file) = &self.choices {
            hadr_input::import::add_kept_choices(&mut options, file, &read(file)?).map_err(Failure::usage)?;
        }
        if let Some(path) = self.output.as_ref().map(|path| path.display().to_string()) {
            let is_like_option = path.starts_with('-') && path != "-";
            options.other_arguments = vec!["-o".into(), if is_like_option { format!("./{path}") } else { path }];
        }
        options.other_arguments.extend(self.force.then(|| "--force".into()));
        import_with(&files, &options)
            .map_err(|error| Failure { end: End::Invalid, ..Failure::usage(error.to_string()) })
    }
}

/// The role, the value and its meaning.
fn value(text: &str) -> Result<(String, String, String), &'static str> {
    let (role, rest) = text.split_once(':').ok_or("write it like `protection:Veeam=backup`")?;
    let (value, meaning) = rest.rsplit_once('=').unwrap_or((rest, rest));
    Ok((role.trim().into(), value.trim().into(), meaning.trim().into()))
}

fn summarize(imported: &Imported) {
    for note in &imported.notes {
        say(note);
    }
    for warning in &imported.warnings {
        say(&format!("warning: {warning}"));
    }
    let Imported { imported, irrelevant, not_understood, .. } = imported;
    if *imported > 0 {
        say(&format!(
            "Resources: {imported} imported, {irrelevant} irrelevant, {} not understood.",
            not_understood.len()
        ));
    }
}
