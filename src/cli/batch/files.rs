//! What is written for a scheduler.

pub struct JobFiles {
    /// The name in the work directory, and the content.
    pub files: [(&'static str, String); 3],
    /// How to submit them.
    pub instructions: String,
}
