//! Collects the mistakes that leave no table to read.

const MAX_MISTAKES: usize = 20;

/// The first mistakes in the tables, each with its place and how to fix it.
#[derive(Default)]
pub(in crate::import) struct Mistakes {
    pub messages: Vec<String>,
}

impl Mistakes {
    /// Describes only a mistake that will be shown, since finding a line or suggesting a name is slow.
    pub(in crate::import::sheets) fn add(&mut self, describe: impl FnOnce() -> String) {
        if self.messages.len() < MAX_MISTAKES {
            self.messages.push(describe());
        } else if self.messages.len() == MAX_MISTAKES {
            self.messages.push(format!("only the first {MAX_MISTAKES} mistakes are shown"));
        }
    }

    pub(in crate::import::sheets) fn into_result(self) -> Result<(), Self> {
        if self.messages.is_empty() { Ok(()) } else { Err(self) }
    }
}

impl From<String> for Mistakes {
    fn from(mistake: String) -> Self {
        Self { messages: vec![mistake] }
    }
}
