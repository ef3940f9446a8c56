//! Work directories of 0.3 to 0.12. `finished` is that of one process, `interrupted` lacks its second design, and
//! `failback` only its result. `second-round` has a planned round and only its first blocks. The others lack their
//! second shard. `continued` is a study of 0.3 that 0.4 extended to six trials, and each later release by two more.

use crate::{Release, V0_3, V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12, scratch};
use std::fs;
use std::path::{Path, PathBuf};

const STUDIES: [(Release, &str, &str); 54] = [
    (V0_3, "finished", "run pool.yaml"),
    (V0_3, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_3, "second-round", "run rounds.yaml"),
    (V0_4, "finished", "run pool.yaml"),
    (V0_4, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_4, "second-round", "run rounds.yaml"),
    (V0_4, "stress", "stress pool.yaml"),
    (V0_4, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_5, "finished", "run pool.yaml"),
    (V0_5, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_5, "second-round", "run rounds.yaml"),
    (V0_5, "stress", "stress pool.yaml"),
    (V0_5, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_6, "finished", "run pool.yaml"),
    (V0_6, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_6, "second-round", "run rounds.yaml"),
    (V0_6, "stress", "stress pool.yaml"),
    (V0_6, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_7, "finished", "run pool.yaml"),
    (V0_7, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_7, "second-round", "run rounds.yaml"),
    (V0_7, "stress", "stress pool.yaml"),
    (V0_7, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_7, "interrupted", "run pool.yaml"),
    (V0_7, "failback", "run failback.yaml --variant faster"),
    (V0_8, "finished", "run pool.yaml"),
    (V0_8, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_8, "second-round", "run rounds.yaml"),
    (V0_8, "stress", "stress pool.yaml"),
    (V0_8, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_9, "finished", "run pool.yaml"),
    (V0_9, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_9, "second-round", "run rounds.yaml"),
    (V0_9, "stress", "stress pool.yaml"),
    (V0_9, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_9, "interrupted", "run pool.yaml"),
    (V0_10, "finished", "run pool.yaml"),
    (V0_10, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_10, "second-round", "run rounds.yaml"),
    (V0_10, "stress", "stress pool.yaml"),
    (V0_10, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_10, "interrupted", "run pool.yaml"),
    (V0_11, "finished", "run pool.yaml"),
    (V0_11, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_11, "second-round", "run rounds.yaml"),
    (V0_11, "stress", "stress pool.yaml"),
    (V0_11, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_11, "interrupted", "run pool.yaml"),
    (V0_12, "finished", "run pool.yaml"),
    (V0_12, "one-shard", "sweep pool.yaml -P services.web.instances=2,3"),
    (V0_12, "second-round", "run rounds.yaml"),
    (V0_12, "stress", "stress pool.yaml"),
    (V0_12, "variant", "run pool.yaml --variant larger -P services.web.instances=4"),
    (V0_12, "interrupted", "run pool.yaml"),
];

/// Where this version continues the study of an earlier one.
const SUBDIRECTORY: &str = concat!("hadr-", env!("CARGO_PKG_VERSION"));

/// A scratch copy of a released work directory.
struct WorkDir {
    release: Release,
    folder: tempfile::TempDir,
    released: Vec<(PathBuf, Vec<u8>)>,
}

impl WorkDir {
    fn new(release: Release, name: &str) -> Self {
        let mut work_dir = Self { release, folder: scratch(), released: Vec::new() };
        work_dir.copy(&release.path(name), Path::new(""));
        work_dir
    }

    /// Copies a file or directory to a path within this one.
    fn copy(&mut self, from: &Path, to: &Path) {
        let copy = self.folder.path().join(to);
        if from.is_dir() {
            fs::create_dir_all(copy).unwrap();
            for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
                self.copy(&entry.path(), &to.join(entry.file_name()));
            }
        } else {
            fs::copy(from, &copy).unwrap();
            self.released.push((copy, fs::read(from).unwrap()));
        }
    }

    /// Appends the directory to a command, checks that the released files are intact, and returns both outputs.
    fn run(&self, line: &str, code: i32) -> [String; 2] {
        let output = self.release.hadr(line).arg(self.folder.path()).output().unwrap();
        let [result, messages] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert_eq!(output.status.code(), Some(code), "{line}: {messages}");
        for (path, bytes) in &self.released {
            assert_eq!(&fs::read(path).unwrap(), bytes, "{line} changed {}", path.display());
        }
        [result, messages]
    }

    fn saved_result(&self) -> String {
        let file = Path::new(SUBDIRECTORY).join(hadr::SavedStudy::RESULT);
        fs::read_to_string(self.folder.path().join(file)).unwrap()
    }
}

fn version(release: Release) -> String {
    format!("{}.0", &release.folder[1..])
}

/// The baseline of `pool.yaml` misses its RTO, since one server refuses a fifth of the users.
fn exit_code(study: &str) -> i32 {
    if study.starts_with("run pool.yaml") && !study.contains("--variant") { 4 } else { 0 }
}

fn direct(release: Release, study: &str) -> String {
    release.shared_output(&format!("{study} --format json"), exit_code(study))
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_study_is_recomputed_and_its_blocks_are_kept() {
    for (release, name, study) in STUDIES {
        let expected = direct(release, study);
        let writer = format!("hadr {}", version(release));
        for command in ["resume --format json", "merge --format json", &format!("{study} --format json --work-dir")] {
            let work_dir = WorkDir::new(release, name);
            let [result, messages] = work_dir.run(command, exit_code(study));
            assert!(result == expected && work_dir.saved_result() == expected, "{name}: {command}");
            assert!(messages.contains(&writer) && messages.contains("recomputed"), "{messages}");
            assert!(messages.contains(" 0 reused"), "{name}: {command}: {messages}");
            let [result, messages] = work_dir.run(command, exit_code(study));
            assert!(result == expected && messages.contains("\n0 blocks saved"), "{name}: {command}: {messages}");
        }
    }
}

/// As if someone had copied the blocks to save work. They have the right scenario, seed and names.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn released_trials_are_not_mixed_with_new_ones() {
    for (release, name, study) in [
        (V0_7, "failback", "run failback.yaml --variant faster"),
        (V0_8, "finished", "run pool.yaml"),
        (V0_9, "finished", "run pool.yaml"),
        (V0_10, "finished", "run pool.yaml"),
        (V0_11, "finished", "run pool.yaml"),
        (V0_12, "finished", "run pool.yaml"),
    ] {
        let work_dir = WorkDir::new(release, name);
        let design = work_dir.folder.path().join(SUBDIRECTORY).join("design-0000");
        fs::create_dir_all(&design).unwrap();
        for block in fs::read_dir(release.path(name).join("design-0000")).unwrap().map(Result::unwrap) {
            fs::copy(block.path(), design.join(block.file_name())).unwrap();
        }
        let [result, messages] = work_dir.run("resume --format json", exit_code(study));
        assert!(result == direct(release, study) && messages.contains(" 0 reused"), "{messages}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_released_shard_does_not_complete_a_new_one() {
    for release in [V0_7, V0_8, V0_9, V0_10, V0_11, V0_12] {
        let work_dir = WorkDir::new(release, "one-shard");
        work_dir.run("resume --shard 1/2", 0);
        let [_, messages] = work_dir.run("merge", 1);
        assert!(messages.contains("--shard 0/2"), "{messages}");
        work_dir.run("resume --shard 0/2", 0);
        let [result, _] = work_dir.run("merge --format json", 0);
        assert!(result == direct(release, "sweep pool.yaml -P services.web.instances=2,3"));
    }
}

#[test]
fn a_finished_result_stays_and_opens() {
    for release in [V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12] {
        let saved = release.fixture(&format!("finished/{}", hadr::SavedStudy::RESULT));
        assert_eq!(hadr::read_report("result", saved.as_bytes()).unwrap().hadr, version(release));
        assert!(release.written("report finished/study-result.json -o", "finished.html").contains("staff"));
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_commands_that_a_release_printed_still_finish_the_study() {
    // 0.3 began this one, and 0.4 planned its second round.
    let mut continued = WorkDir { release: V0_4, folder: scratch(), released: Vec::new() };
    continued.copy(&V0_3.path("second-round/study.json"), Path::new("study.json"));
    continued.copy(&V0_4.path("second-round"), Path::new("hadr-0.4.0"));

    let released = [V0_3, V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12]
        .map(|release| WorkDir::new(release, "second-round"));
    for work_dir in released.into_iter().chain([continued]) {
        work_dir.run("resume --round 2 --shard 0/2", 0);
        assert!(work_dir.run("merge", 1)[1].contains("--shard 1/2"));
        work_dir.run("resume --round 2 --shard 1/2", 0);
        let [result, _] = work_dir.run("merge --format json", 0);
        assert!(hadr::read_report("merged", result.as_bytes()).unwrap().sampling[0].trials > 200);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_study_continues_as_the_latest_release_left_it() {
    for (release, trials) in
        [(V0_4, 6), (V0_5, 8), (V0_6, 10), (V0_7, 12), (V0_8, 14), (V0_9, 16), (V0_10, 18), (V0_11, 20), (V0_12, 22)]
    {
        let expected = direct(release, &format!("run pool.yaml -P study.year.trials={trials}"));
        let writer = format!("hadr {}", version(release));
        for command in ["resume --format json", "merge --format json"] {
            let [result, messages] = WorkDir::new(release, "continued").run(command, 4);
            assert!(result == expected && messages.contains(&writer), "{command}: {messages}");
        }
    }
}

#[test]
fn another_study_is_still_refused() {
    for release in [V0_3, V0_4, V0_5, V0_6, V0_7, V0_8, V0_9, V0_10, V0_11, V0_12] {
        let work_dir = WorkDir::new(release, "finished");
        assert!(work_dir.run("run single.yaml --work-dir", 1)[1].contains("another scenario"));
        assert!(work_dir.run("run pool.yaml --seed 2 --work-dir", 1)[1].contains("another seed"));
    }
}
