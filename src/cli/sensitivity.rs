use super::ask::{How, Target, load};
use super::end::{End, Failure};
use super::output::{read, say};
use clap::Args;
use hadr::scenario::{self, Setting};
use hadr::view;

/// Find out which rates and times matter: each is halved and doubled, first those that were assumed
#[derive(Args)]
pub struct Sensitivity {
    /// The scenario
    file: String,
    #[command(flatten)]
    target: Target,
    #[command(flatten)]
    how: How,
}

impl Sensitivity {
    pub fn run(mut self) -> Result<End, Failure> {
        let bytes = read(&self.file)?;
        let mut document = load(&self.file, &bytes, &[])?;
        let assumed = document.designs[0].assumed.iter();
        let mut values: Vec<(bool, Setting)> = assumed
            .map(|one| (!one.assumed, Setting { path: one.path.clone(), value: one.value.clone() }))
            .chain(scenario::stated(&self.file, &bytes).into_iter().map(|one| (true, one)))
            .collect();
        values.sort_by_key(|(known, _)| *known);
        let as_it_is = values.iter().map(|(_, value)| value).filter(|value| value.scaled(1.0).is_some());
        let (mut others, mut all) = (Vec::new(), vec![as_it_is.cloned().collect::<Vec<_>>()]);
        for setting in values.iter().flat_map(|(_, value)| [0.5, 2.0].map(|factor| value.scaled(factor))).flatten() {
            match scenario::read_with(&self.file, &bytes, std::slice::from_ref(&setting)) {
                Ok(mut document) => {
                    others.push((setting.to_string(), document.designs.swap_remove(0)));
                    all.push(vec![setting]);
                }
                Err(_) => say(&format!("left out: {setting} does not fit the rest of the file")),
            }
        }
        let first = document.designs.swap_remove(0);
        let designs: Vec<_> = std::iter::once(("as it is".to_owned(), first)).chain(others).collect();
        self.how.shares_plan = true;
        let designs: Vec<_> = designs.iter().map(|(title, design)| (title.clone(), design)).collect();
        self.target.compare(&designs, &self.how, std::slice::from_ref(&self.file), &all, view::sensitivity)
    }
}
