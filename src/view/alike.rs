//! Losses that mean the same to a reader become one line: `any of 8 director, edge instances`.

use super::cost::Cost;
use crate::phrase::{cut, length, plural};
use crate::results::Kind;
use std::collections::BTreeMap;

/// Losses that are alike, the worst first.
#[derive(Clone, Debug)]
pub struct Alike<'a>(pub Vec<Cost<'a>>);

/// Sites and incidents have names that people know: so many are told apart, unless their figures are the same.
const FEW: usize = 4;

/// Puts together what is alike, in at most so many lines if that can be had; the order stays.
pub fn fold<'a>(costs: &[Cost<'a>], lines: usize) -> Vec<Alike<'a>> {
    let finely = [2.0, 10.0].into_iter().map(|factor| within(costs, factor)).find(|found| found.len() <= lines);
    finely.unwrap_or_else(|| within(costs, f64::INFINITY))
}

/// What is alike, with figures that differ by at most a factor.
fn within<'a>(costs: &[Cost<'a>], factor: f64) -> Vec<Alike<'a>> {
    let few = |kind| costs.iter().filter(|cost| cost.loss.kind == kind).count() <= FEW;
    let apart = [Kind::Site, Kind::Incident].map(|kind| (kind, few(kind)));
    let alike = |first: &Cost, cost: &Cost| {
        let apart = apart.contains(&(cost.loss.kind, true));
        first.is_like(cost, factor) && (!apart || first.hit_text() == cost.hit_text())
    };
    together(costs.iter().cloned(), alike).into_iter().map(Alike).collect()
}

/// Puts each thing to the first one that it is like; the order stays.
pub fn together<T>(things: impl IntoIterator<Item = T>, alike: impl Fn(&T, &T) -> bool) -> Vec<Vec<T>> {
    let mut all: Vec<Vec<T>> = Vec::new();
    for thing in things {
        match all.iter_mut().find(|like| alike(&like[0], &thing)) {
            Some(like) => like.push(thing),
            None => all.push(vec![thing]),
        }
    }
    all
}

impl Alike<'_> {
    /// The highest of a figure.
    pub fn most(&self, figure: impl Fn(&Cost) -> f64) -> f64 {
        self.0.iter().map(figure).fold(0.0, f64::max)
    }

    /// `867`, or `≤ 867`.
    pub fn hit(&self) -> String {
        let most = self.0.iter().max_by(|a, b| a.hit_total().total_cmp(&b.hit_total()));
        let most = most.map(Cost::hit_text).unwrap_or_default();
        if self.0.iter().all(|cost| cost.hit_text() == most) { most } else { format!("≤ {most}") }
    }

    /// The affected users, and how many stay down for the whole recovery time if that is fewer: `1,200 → 400 users`.
    pub fn affected(&self) -> String {
        let (hit, worst) = (self.hit(), &self.0[0]);
        let Some(lasting) = worst.lasting_text() else { return hit };
        let only_unit = worst.hit.keys().next().filter(|_| worst.hit.len() == 1);
        format!("{} → {lasting}", only_unit.and_then(|unit| hit.strip_suffix(unit)).unwrap_or(&hit).trim_end())
    }

    /// What is lost, as one would say it, if it can be said in so many letters.
    pub fn name(&self, room: usize) -> String {
        let (first, others) = (&self.0[0].loss, self.0.len() - 1);
        let parts: u32 = self.0.iter().map(|cost| cost.loss.any_of).sum();
        if others == 0 && (parts <= 1 || first.kind == Kind::Incident) {
            return first.name.clone();
        }
        let kind = first.kind;
        let names = self.names();
        let rest = names.len() - 1;
        let more = plural(rest, "other");
        // A long name gives way, so that the others are not dropped in silence.
        let one = cut(names[0], room.saturating_sub(length(&more) + 4));
        let (full, short) = match kind {
            Kind::Instance | Kind::Leader if parts > 0 => {
                (format!("any of {parts} {} {kind}s", names.join(", ")), format!("any {kind} of {one} or {more}"))
            }
            Kind::Instance | Kind::Incident => (names.join(" or "), format!("{one} or {more}")),
            _ => (format!("{kind} {}", names.join(" or ")), format!("{kind} {one} or {more}")),
        };
        if rest == 0 || length(&full) <= room { full } else { short }
    }

    /// The names of what is lost, each once: `pool@lisbon` and `pool@porto` are both a `pool`.
    fn names(&self) -> Vec<&str> {
        let mut places: BTreeMap<&str, usize> = BTreeMap::new();
        for cost in &self.0 {
            *places.entry(stem(&cost.loss.of)).or_default() += 1;
        }
        let once = self.0.iter().filter_map(|cost| {
            let (of, places) = (&*cost.loss.of, places.remove(stem(&cost.loss.of))?);
            Some(if places == 1 { of } else { stem(of) })
        });
        once.collect()
    }
}

fn stem(service: &str) -> &str {
    service.split('@').next().unwrap_or(service)
}
