//! The files that earlier releases stored must open whole, and what the manual shows must keep working.
//! Additions pass; removals and renames fail. Simulated figures and prose are not pinned.
//!
//! Each `v0.N/` holds the inputs and outputs of a release. Never regenerate them with a later build. The results come
//! from the commands in `Release::results` and `formats::OTHER_JSON`, with whitespace removed. `drill*.csv` are `plan`
//! sheets with invented measurements, `incidents.csv` and `states.json` are invented logs, and `apps.csv` is an invented
//! list of applications; `plan.*` of 0.7 have a list and a log. `workbooks.rs` describes the workbooks. `list.yaml` is
//! the import of the invented `list.csv`, with a requirement, a short study and a variant added. `plan.md` is from
//! `plan estate.yaml` since 0.9. `tests/browser/drafts.js` describes `local-storage.json` and `saved-plan.yaml`.
//! `doubts.yaml` is the import of the invented `doubts.csv`, with a team of one and a short study. `outputs/` has a file
//! with a checksum in each further format, from the commands in `cli.rs`. `round_trips.rs` describes `conditions/`,
//! and `remarks.rs` describes `remarks/`. The `list.yaml` of 0.12 has no requirement.
//!
//! Only one release has each of the three files that list names, since each includes those of the earlier ones.
//! `schema.json` is the output of `schema`, reduced to keys and enumerated values, without the copies for variants.
//! `flags.txt` lists the flags in the `--help` of each command. `python/tests/test_stored.py` reads `python.json`.

mod cli;
#[cfg(feature = "charts")]
mod drafts;
mod facade;
mod formats;
mod remarks;
mod round_trips;
mod work_dirs;
mod workbooks;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, OnceLock};

#[derive(Clone, Copy)]
struct Release {
    folder: &'static str,
    /// Each saved result, the command that wrote it, and its exit code.
    results: &'static [(&'static str, &'static str, i32)],
}

const V0_2: Release = Release {
    folder: "v0.2",
    results: &[
        ("run.json", "run pair.yaml", 4),
        ("variants.json", "run single.yaml", 0),
        ("against.json", "run single.yaml --against pool.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep single.yaml -P services.web.instances=1,2", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
    ],
};

const V0_3: Release = Release {
    folder: "v0.3",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run pool.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
    ],
};

const V0_4: Release = Release {
    folder: "v0.4",
    results: &[
        // 0.4 passed `two servers`, although both database servers are down for over 10 h in 16% of the trials.
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run pool.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress shop.yaml", 4),
        ("capacity.json", "capacity pool.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
    ],
};

const V0_5: Release = Release {
    folder: "v0.5",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity pool.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
    ],
};

const V0_6: Release = Release {
    folder: "v0.6",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
    ],
};

const V0_7: Release = Release {
    folder: "v0.7",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
        ("passive.json", "run passive.yaml", 4),
        ("failback.json", "run failback.yaml", 0),
    ],
};

const V0_8: Release = Release {
    folder: "v0.8",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
        ("passive.json", "run passive.yaml", 4),
        ("failback.json", "run failback.yaml", 0),
        ("conditions.json", "run conditions.yaml", 0),
        ("storm.json", "run storm.yaml", 4),
        ("standby.json", "capacity standby.yaml --growth 20% --years 1", 0),
    ],
};

const V0_9: Release = Release {
    folder: "v0.9",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
        ("passive.json", "run passive.yaml", 4),
        ("failback.json", "run failback.yaml", 0),
        ("conditions.json", "run conditions.yaml", 0),
        ("storm.json", "run storm.yaml", 4),
        ("standby.json", "capacity standby.yaml --growth 20% --years 1", 0),
        ("list.json", "run list.yaml", 5),
        ("cold.json", "run cold.yaml", 4),
    ],
};

const V0_10: Release = Release {
    folder: "v0.10",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
        ("passive.json", "run passive.yaml", 4),
        ("failback.json", "run failback.yaml", 0),
        ("conditions.json", "run conditions.yaml", 0),
        ("storm.json", "run storm.yaml", 4),
        ("standby.json", "capacity standby.yaml --growth 20% --years 1", 0),
        ("list.json", "run list.yaml", 5),
        ("cold.json", "run cold.yaml", 4),
        ("tested.json", "run tested.yaml", 4),
    ],
};

const V0_11: Release = Release {
    folder: "v0.11",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 0),
        ("against.json", "run pool.yaml --against single.yaml", 0),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
        ("passive.json", "run passive.yaml", 4),
        ("failback.json", "run failback.yaml", 0),
        ("conditions.json", "run conditions.yaml", 0),
        ("storm.json", "run storm.yaml", 4),
        ("standby.json", "capacity standby.yaml --growth 20% --years 1", 0),
        ("list.json", "run list.yaml", 5),
        ("tested.json", "run tested.yaml", 4),
        ("office.json", "run office.yaml", 4),
        ("doubts.json", "run doubts.yaml", 5),
    ],
};

const V0_12: Release = Release {
    folder: "v0.12",
    results: &[
        ("run.json", "run shop.yaml", 4),
        ("variants.json", "run standing.yaml", 4),
        ("against.json", "run pool.yaml --against single.yaml", 4),
        ("compare.json", "compare single.yaml pool.yaml", 0),
        ("sweep.json", "sweep pool.yaml -P services.web.instances=2,3", 0),
        ("sensitivity.json", "sensitivity single.yaml", 0),
        ("optimize.json", "optimize pool.yaml -P services.web.instances=2,3", 0),
        ("stress.json", "stress pool.yaml", 0),
        ("capacity.json", "capacity mirror.yaml --growth 20% --years 2", 0),
        ("fit.json", "fit pool.yaml incidents.csv --map Store=web", 0),
        ("orders.json", "run orders.yaml", 4),
        ("branches.json", "run branches.yaml", 0),
        ("estate.json", "run estate.yaml", 4),
        ("agreement.json", "run agreement.yaml", 4),
        ("passive.json", "run passive.yaml", 4),
        ("failback.json", "run failback.yaml", 0),
        ("conditions.json", "run conditions.yaml", 0),
        ("storm.json", "run storm.yaml", 4),
        ("standby.json", "capacity standby.yaml --growth 20% --years 1", 0),
        ("list.json", "run list.yaml", 5),
        ("tested.json", "run tested.yaml", 4),
        ("office.json", "run office.yaml", 4),
        ("doubts.json", "run doubts.yaml", 5),
    ],
};

const RELEASES: [Release; 11] = [V0_2, V0_3, V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12];
const LATEST: Release = RELEASES[RELEASES.len() - 1];

impl Release {
    fn path(self, name: &str) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored").join(self.folder).join(name)
    }

    fn fixture(self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect("the fixture exists")
    }

    /// A command in the fixture directory. Arguments are split at spaces; a final ` < FILE` redirects standard input.
    fn hadr(self, line: &str) -> Command {
        let open = |name| fs::File::open(self.path(name)).expect("the fixture exists");
        let (args, stdin) =
            line.split_once(" < ").map_or((line, Stdio::null()), |(args, name)| (args, open(name).into()));
        let mut command = Command::new(env!("CARGO_BIN_EXE_hadr"));
        command.current_dir(self.path("")).args(args.split(' ')).stdin(stdin);
        command
    }

    /// Checks the exit code and returns standard output, for a command that depends only on the files that it names.
    ///
    /// Most scenarios are the same in several releases, so equal commands on equal files run once for all tests.
    fn shared_output(self, line: &str, code: i32) -> String {
        type Key = (String, i32, Vec<Option<Vec<u8>>>);
        static OUTPUTS: Mutex<BTreeMap<Key, Arc<OnceLock<String>>>> = Mutex::new(BTreeMap::new());

        let files = line.split(' ').map(|word| fs::read(self.path(word)).ok()).collect();
        let output = Arc::clone(OUTPUTS.lock().expect("no panic").entry((line.into(), code, files)).or_default());
        output.get_or_init(|| stdout(&mut self.hadr(line), code)).clone()
    }

    /// Appends an output path to a command and returns the file it writes.
    fn written(self, line: &str, name: &str) -> String {
        let folder = scratch();
        let path = folder.path().join(name);
        stdout(self.hadr(line).arg(&path), 0);
        String::from_utf8_lossy(&fs::read(&path).expect("the file is written")).into_owned()
    }
}

/// Adds the default of the releases up to 0.11 to a command whose scenario overloads a pool without stating `overload`.
fn serving_overload(line: &str) -> String {
    let names = |file: &str| line.split(' ').any(|word| word == file);
    if names("pair.yaml") {
        format!("{line} -P services.db.overload=serve")
    } else if ["pool.yaml", "standing.yaml", "shop.yaml"].into_iter().any(names) {
        format!("{line} -P services.web.overload=serve")
    } else {
        line.into()
    }
}

fn scratch() -> tempfile::TempDir {
    tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a temporary directory")
}

/// Checks the exit code and returns standard output.
fn stdout(command: &mut Command, code: i32) -> String {
    let output = command.output().expect("the program starts");
    assert_eq!(output.status.code(), Some(code), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}
