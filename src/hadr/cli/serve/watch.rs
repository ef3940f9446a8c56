//! Notices when the scenario is saved. It compares the bytes, which works however an editor writes them.

use super::host::Host;
use crate::cli::console::{color, say};
use crate::cli::end::Failure;
use crate::cli::list::import_if_list;
use hadr::live::Live;
use hadr::phrase::one_line;
use hadr::scenario::Setting;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::thread;
use std::time::Duration;

pub const INTERVAL: Duration = Duration::from_millis(200);
/// A change counts once the file has been the same for this long, so that one that is half written is not shown.
const SETTLING_TIME: Duration = Duration::from_millis(40);
/// Beyond the largest scenario, so that the reader reports the size.
const BYTES: u64 = 17_000_000;

/// The content of the file, or why there is none.
type Content = Result<Vec<u8>, String>;

pub struct Watcher<'a> {
    file: &'a str,
    settings: &'a [Setting],
    content: Content,
}

impl<'a> Watcher<'a> {
    /// The file must exist, but may have errors.
    pub fn new(file: &'a str, settings: &'a [Setting], host: &Host) -> Result<Self, Failure> {
        let bytes = read(file).map_err(|error| Failure::input_output(unreadable(file, &error)))?;
        let watcher = Self { file, settings, content: Ok(bytes) };
        watcher.publish(host);
        Ok(watcher)
    }

    pub fn check(&mut self, host: &Host) {
        let content = self.current();
        if content == self.content {
            return;
        }
        thread::sleep(SETTLING_TIME);
        if self.current() == content {
            self.content = content;
            self.publish(host);
        }
    }

    fn current(&self) -> Content {
        read(self.file).map_err(|error| match error.kind() {
            ErrorKind::NotFound => {
                format!("`{}` was deleted or moved: it is read again when it is back", one_line(self.file))
            }
            _ => unreadable(self.file, &error),
        })
    }

    fn publish(&self, host: &Host) {
        let opened = match &self.content {
            Ok(bytes) => import_if_list(self.file, bytes.clone())
                .and_then(|scenario| Ok(Live::open(self.file, &scenario, self.settings)?)),
            Err(reason) => Err(Failure::input_output(reason)),
        };
        match opened {
            Ok(scenario) => host.update(|workspace| workspace.replace(scenario)),
            Err(failure) => {
                say(&failure.render(color(&io::stderr())));
                host.update(|workspace| workspace.report_problem(failure.render(false)));
            }
        }
    }
}

fn read(file: &str) -> io::Result<Vec<u8>> {
    // Opening a pipe would block.
    if !fs::metadata(file)?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    let mut bytes = Vec::new();
    File::open(file)?.take(BYTES).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn unreadable(file: &str, error: &io::Error) -> String {
    format!("cannot read `{}`: {error}", one_line(file))
}
