use super::end::{End, Failure};
use super::output::{Output, read_result, suffix};
use clap::{Args, ValueEnum};
use hadr::view::chart::{self, Format};
use std::path::PathBuf;

/// Draw a chart from a result that `hadr run FILE -o result.json` has written
#[derive(Args)]
pub struct Chart {
    /// The result, in JSON; `-` is the standard input
    result: String,
    #[arg(value_enum)]
    chart: Kind,
    /// The picture: .svg or .png
    #[arg(short, long, value_name = "FILE")]
    output: PathBuf,
    /// The loss or incident of a timeline or load chart; the worst, if it is not said
    #[arg(long, value_name = "WHEN")]
    when: Option<String>,
    /// Show the availability of all users and features, not only of the worst of those who do the same
    #[arg(long)]
    full: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    /// What users do in each design, and what is better or worse
    Designs,
    /// Users over time, and the parts that were down
    Timeline,
    /// Users served and each pool's utilization during a failure
    Load,
    /// What users go without in an average year
    Availability,
    /// How often a year is worse than that
    Exceedance,
    /// Because of what users go without service
    Causes,
    /// What each loss costs
    Losses,
    /// What users go without with each value of `hadr sweep`
    Sweep,
    /// Which rates and times of `hadr sensitivity` matter
    Tornado,
}

impl Chart {
    pub fn run(&self) -> Result<End, Failure> {
        let format = match suffix(&self.output).as_deref() {
            Some("svg") => Format::Svg,
            Some("png") => Format::Png,
            _ => {
                return Err(Failure::usage("a chart is written to a file that ends in .svg or .png"));
            }
        };
        let output = Output::new(Some(&self.output), &self.result)?;
        let report = read_result(&self.result)?;
        let picture = match self.chart {
            Kind::Timeline => chart::timeline(&report, self.when.as_deref(), format),
            Kind::Load => chart::load(&report, self.when.as_deref(), format),
            Kind::Designs => chart::designs(&report, format),
            Kind::Availability => chart::availability(&report, self.full, format),
            Kind::Exceedance => chart::exceedance(&report, format),
            Kind::Causes => chart::causes(&report, format),
            Kind::Losses => chart::losses(&report, format),
            Kind::Sweep => chart::sweep(&report, format),
            Kind::Tornado => chart::tornado(&report, format),
        };
        output.write(&picture.map_err(Failure::usage)?)?;
        Ok(End::Fine)
    }
}
