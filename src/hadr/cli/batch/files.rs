//! The files that are written for a batch scheduler.

use crate::cli::console::say_verbatim;
use crate::cli::end::Failure;
use crate::cli::output::{Output, Overwrite};
use std::fs;
use std::path::Path;

pub struct JobFiles {
    /// The name in the work directory, and the content.
    pub files: [(&'static str, String); 3],
    /// How to submit them.
    pub instructions: String,
}

impl JobFiles {
    /// Users edit job files, so nothing is written if one of them differs.
    pub fn write(self, work_dir: &Path) -> Result<(), Failure> {
        let files = self.files.map(|(name, text)| (work_dir.join(name), text));
        if let Some((path, _)) =
            files.iter().find(|(path, text)| fs::read(path).is_ok_and(|old| old != text.as_bytes()))
        {
            return Err(Failure::usage(format!("`{}` exists with other content: move it away first", path.display())));
        }
        for (path, text) in &files {
            Output::new(Some(path), &[""; 0], Overwrite { force: true })?.write(text.as_bytes())?;
        }
        say_verbatim(&self.instructions);
        Ok(())
    }
}
