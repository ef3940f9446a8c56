//! An Indexed Job for the shards, and a Job that merges them.

use super::files::JobFiles;
use crate::cli::end::Failure;
use crate::cli::input::read;
use crate::cli::output::quoted;
use crate::cli::target::Target;
use clap::Args;
use hadr::SavedStudy;
use hadr_core::shell::Shell;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::num::NonZeroU32;
use std::path::Path;

/// Kubernetes' limits: the bytes of a ConfigMap, and the parallelism of an Indexed Job.
const LARGEST_STUDY: usize = 1 << 20;
const MOST_SHARDS: u32 = 100_000;
/// Where a pod mounts the shared volume.
const MOUNT_PATH: &str = "/data";
const RETRIES_PER_SHARD: u32 = 3;

#[derive(Args)]
#[group(skip)]
pub struct Kubernetes {
    /// A container image with this version of hadr on its PATH
    #[arg(long, value_parser = image)]
    image: String,
    /// A ReadWriteMany PersistentVolumeClaim for the work directory
    #[arg(long, value_name = "NAME", value_parser = claim)]
    claim: String,
}

/// The name of a claim is a DNS subdomain, as in RFC 1123.
fn claim(name: &str) -> Result<String, &'static str> {
    let is_inner = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    let is_label = |label: &str| !label.is_empty() && label.trim_matches('-') == label && label.chars().all(is_inner);
    let help = "a Kubernetes name has up to 253 lowercase letters, digits, and inner `-` or `.`, like `hadr-work`";
    (name.len() <= 253 && name.split('.').all(is_label)).then(|| name.to_owned()).ok_or(help)
}

fn image(name: &str) -> Result<String, &'static str> {
    let help = "an image name has no spaces, like `registry.example.com/hadr:latest`";
    (!name.is_empty() && !name.contains(char::is_whitespace)).then(|| name.to_owned()).ok_or(help)
}

impl Kubernetes {
    /// The manifests are JSON and use no shell, so any text stays text.
    pub fn files(
        &self,
        work_dir: &Path,
        shards: NonZeroU32,
        cores: usize,
        target: &Target,
    ) -> Result<JobFiles, Failure> {
        let study = read(&work_dir.join(SavedStudy::FILE).to_string_lossy())?;
        if study.len() > LARGEST_STUDY || shards.get() > MOST_SHARDS {
            return Err(Failure::usage(
                "Kubernetes takes at most 1 MB of scenario and 100,000 shards: use less, or Slurm",
            ));
        }
        // A digest is a valid name, and keeps studies on one volume apart.
        let digest: String = Sha256::digest(&study).iter().take(5).map(|byte| format!("{byte:02x}")).collect();
        let name = format!("hadr-{digest}");
        let folder = format!("{MOUNT_PATH}/{name}");
        let config = json!({
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name},
            "data": {SavedStudy::FILE: String::from_utf8_lossy(&study)},
        });
        let resume = [
            "resume",
            &folder,
            "--from",
            "/study",
            "--shard",
            &format!("auto/{shards}"),
            "--threads",
            &cores.to_string(),
        ]
        .map(String::from);
        let array = json!({
            "apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name},
            "spec": {
                "completionMode": "Indexed", "completions": shards, "parallelism": shards,
                "backoffLimit": RETRIES_PER_SHARD * shards.get(), "template": self.pod(&name, &resume, cores),
            },
        });
        let files = target.output.iter().filter(|path| path.extension().is_some()).filter_map(|path| path.file_name());
        // Kubernetes expands `$(NAME)` in arguments.
        let files = files.map(|file| file.to_string_lossy().replace('$', "$$")).chain(["result.json".into()]);
        let merge = ["merge", &folder, "--output=-"].into_iter().chain(target.options()).map(String::from);
        let merge: Vec<String> = merge.chain(files.map(|file| format!("--output={folder}/{file}"))).collect();
        let merge = json!({
            "apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": format!("{name}-merge")},
            "spec": {"backoffLimit": 0, "template": self.pod(&name, &merge, 1)},
        });
        let files = [("configmap.json", config), ("shards-job.json", array), ("merge-job.json", merge)];
        let [config, array, merge] = files.each_ref().map(|(file, _)| quoted(&work_dir.join(file)));
        // `kubectl wait` takes one condition. After a failure the merge still runs, and names what is missing.
        let wait = match Shell::NATIVE {
            Shell::Posix => format!(
                "  while state=$(kubectl get job/{name} -o jsonpath='{{.status.conditions[?(@.status==\"True\")].type}}') &&
    ! echo \"$state\" | grep -Eqw 'Complete|Failed'; do sleep 10; done"
            ),
            Shell::Windows => format!("When `kubectl get job/{name}` shows that it is complete or has failed, run:"),
        };
        let instructions = format!(
            "Submit the study with:
  kubectl create -f {config} -f {array}
{wait}
  kubectl create -f {merge}
The result will be {name}/result.json on the volume."
        );
        Ok(JobFiles { files: files.map(|(file, manifest)| (file, format!("{manifest:#}\n"))), instructions })
    }

    fn pod(&self, name: &str, arguments: &[String], cores: usize) -> Value {
        json!({"spec": {
            "restartPolicy": "Never",
            "containers": [{
                "name": "hadr", "image": self.image, "command": ["hadr"], "args": arguments,
                "resources": {"requests": {"cpu": cores.to_string()}},
                "volumeMounts": [{"name": "work", "mountPath": MOUNT_PATH}, {"name": "study", "mountPath": "/study"}],
            }],
            "volumes": [
                {"name": "work", "persistentVolumeClaim": {"claimName": self.claim}},
                {"name": "study", "configMap": {"name": name}},
            ],
        }})
    }
}
