//! Finds the boundary of a sweep: the value of one parameter up to which, or from which, the designs pass.

use crate::format::terms::{self, with_space_before_unit};
use hadr_core::phrase::plural;
use hadr_core::value::Span;
use hadr_results::{Held, Inventory, Scorecard};

/// Where a sweep of one number or duration passes, if all its passes lie on one side.
#[cfg_attr(not(feature = "charts"), allow(dead_code))]
pub(crate) struct Boundary {
    /// The position of the passing design that is nearest to the boundary, or `None` if all designs pass.
    pub design: Option<usize>,
    /// The short form: `met up to 24 h`, or `met from 4 servers`.
    pub phrase: String,
    /// The phrase with the parameter and the first value beyond: `met up to 24 h (web MTTR), but not at 48 h`.
    pub text: String,
}

impl Boundary {
    /// Finds the boundary of the parameter at `path`, which the text calls `name`. `designs` has the value and the
    /// verdict of each design. Returns `None` if a value is not a number, or if no single boundary divides the passes
    /// from the other designs.
    pub fn of(path: &str, name: &str, designs: &[(&str, Held)]) -> Option<Self> {
        let (values, verdicts): (Vec<&str>, Vec<Held>) = designs.iter().copied().unzip();
        let numbers: Vec<f64> = values.iter().map(|value| magnitude(value)).collect::<Option<_>>()?;
        // Order the designs by value, in the direction that puts the passes first.
        let mut order = Vec::from_iter(0..designs.len());
        order.sort_by(|&a, &b| numbers[a].total_cmp(&numbers[b]));
        let passes = |at: &usize| verdicts[*at] == Held::Met;
        let is_lower_bound = !passes(order.first()?);
        if is_lower_bound {
            order.reverse();
        }
        let (passing, others) = order.split_at(order.iter().take_while(|at| passes(at)).count());
        if others.iter().any(passes) {
            return None;
        }
        let last = *passing.last()?;

        let value = |at: usize| with_space_before_unit(values[at]);
        let reach = match others {
            [] => format!("met at every value from {} to", value(order[0])),
            _ if is_lower_bound => "met from".into(),
            _ => "met up to".into(),
        };
        let (phrase, mut text) = if path.starts_with("services.") && path.ends_with(".instances") {
            let servers = plural(numbers[last] as usize, "server");
            (format!("{reach} {servers}"), format!("{reach} {}", terms::setting(path, values[last])))
        } else {
            (format!("{reach} {}", value(last)), format!("{reach} {} ({name})", value(last)))
        };
        if let Some(&next) = others.first() {
            let outcome = if verdicts[next] == Held::Missed { "not" } else { "not shown to be met" };
            text += &format!(", but {outcome} at {}", value(next));
        }
        Some(Self { design: if others.is_empty() { None } else { Some(last) }, phrase, text })
    }

    /// Finds the boundary by the verdicts of whole designs. Returns `None` if a design meets all objectives, but an
    /// overload rules it out.
    pub fn of_designs(path: &str, name: &str, values: &[&str], cards: &[&Scorecard]) -> Option<Self> {
        let verdict =
            |card: &Scorecard| card.verdict().filter(|held| *held != Held::Met || !card.has_unjudged_overload());
        let designs = values.iter().zip(cards).map(|(value, card)| Some((*value, verdict(card)?)));
        Self::of(path, name, &designs.collect::<Option<Vec<_>>>()?)
    }
}

/// Words the boundary of a sweep as its conclusion, if all designs have the same size, so that none is the cheapest.
/// Returns `None` unless exactly one parameter varies. `settings` has the paths and values of each design.
pub(crate) fn conclusion_of_tie(settings: &[&[(String, String)]], cards: &[&Scorecard]) -> Option<String> {
    let size = |card: &Scorecard| card.inventory.as_ref().map(Inventory::rank);
    let first = settings.first()?;
    if cards.iter().any(|card| size(card) != size(cards[0])) {
        return None;
    }
    let is_varied = |at: &usize| settings.iter().any(|design| design.get(*at) != first.get(*at));
    let [varied] = Vec::from_iter((0..first.len()).filter(is_varied))[..] else { return None };
    let (path, _) = &first[varied];
    let mut values = Vec::new();
    for design in settings {
        let (_, value) = design.get(varied)?;
        values.push(value.as_str());
    }
    Some(format!("All objectives are {}", Boundary::of_designs(path, &terms::parameter(path), &values, cards)?.text))
}

/// Reads a value as a number, or as a duration in seconds.
pub(crate) fn magnitude(value: &str) -> Option<f64> {
    let number = value.trim_end_matches('%').parse().ok();
    number.or_else(|| Some(value.parse::<Span>().ok()?.0)).filter(|number: &f64| number.is_finite())
}
