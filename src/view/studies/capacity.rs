//! The result of a capacity study: headroom, the servers to add, and the verdicts of the proposed design.

use crate::format::block::{Block, Detail};
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{cut, one_line, plural, some_of};
use hadr_core::shell::design_options;
use hadr_core::value::Share;
use hadr_results::figure::amount::{beside, count, data_rate, percent, time};
use hadr_results::objective::saturation::Saturation;
use hadr_results::{Capacity, Headroom, Held, LinkCapacity, Metric, PoolCapacity, PoolSize, Report, Row};
use std::cmp::Ordering;

/// The pools in a table on a screen.
const ROWS: usize = 15;
/// Names in a sentence.
const NAMES: usize = 8;

/// The margins, the plan, and the options that reproduce the proposed design.
pub(crate) fn blocks(report: &Report, result: &Capacity, detail: Detail) -> Vec<Block> {
    let mut blocks = vec![Block::Paragraph(Ink::Heading, headline(report, result) + ".")];
    blocks.extend(tables(report, result, detail.rows(ROWS)).into_iter().map(Block::Table));
    blocks.extend(notes(result).into_iter().map(Block::Warning));
    if let Some(options) = options(report) {
        let usage = if detail.is_screen() { " (options of `hadr run`)" } else { "" };
        blocks.push(Block::Paragraph(Ink::Heading, format!("{}{usage}:", proposal(report))));
        blocks.push(detail.run_command(options));
    }
    blocks
}

/// The pools of one service that have equal figures in all their places.
pub(crate) struct Line<'a> {
    pub name: &'a str,
    pub places: usize,
    pub pool: &'a PoolCapacity,
}

impl Line<'_> {
    /// What follows a size that holds for each of several places.
    pub fn each(&self) -> &'static str {
        if self.places > 1 { " each" } else { "" }
    }

    fn label(&self) -> String {
        let PoolCapacity { is_host, is_guest, .. } = self.pool;
        let role = is_host.then_some("hosts").or(is_guest.then_some("guests"));
        let kinds = [role.map(String::from), (self.places > 1).then(|| plural(self.places, "place"))];
        let kinds: Vec<String> = kinds.into_iter().flatten().collect();
        if kinds.is_empty() { self.name.into() } else { format!("{} ({})", self.name, kinds.join(", ")) }
    }
}

/// The first to run out comes first.
pub(crate) fn lines(result: &Capacity) -> Vec<Line<'_>> {
    let base = |pool: &PoolCapacity| pool.name.find('@').unwrap_or(pool.name.len());
    let figures = |pool: &PoolCapacity| {
        let shown = pool.headroom.as_ref().map(|headroom| {
            let last = headroom.curve.last().map(|(_, value)| percent(*value));
            (
                percent(headroom.value),
                headroom.limit,
                margin(headroom, result),
                month(headroom, result),
                last,
                headroom.shortfall.clone(),
            )
        });
        (shown, pool.today, pool.plan.clone(), pool.cost_each)
    };
    let mut all = Vec::new();
    for pools in result.pools.chunk_by(|a, b| a.name[..base(a)] == b.name[..base(b)]) {
        match pools {
            [pool, others @ ..] if others.iter().all(|other| figures(other) == figures(pool)) && !others.is_empty() => {
                all.push(Line { name: &pool.name[..base(pool)], places: pools.len(), pool });
            }
            _ => all.extend(pools.iter().map(|pool| Line { name: &pool.name, places: 1, pool })),
        }
    }
    all.shared_sort_by(|a, b| match (&a.pool.headroom, &b.pool.headroom) {
        (Some(a), Some(b)) => by_urgency(a, b),
        (a, b) => a.is_none().cmp(&b.is_none()),
    });
    all
}

/// By month and then by margin. Both are rounded, so that equal pools stay in file order.
fn by_urgency(a: &Headroom, b: &Headroom) -> Ordering {
    let key = |headroom: &Headroom| {
        let margin = headroom.margin.unwrap_or(if headroom.month == Some(0.0) { -1.0 } else { f64::MAX });
        [10.0 * headroom.month.unwrap_or(f64::MAX), 1e3 * margin].map(|figure| figure.round() as i64)
    };
    key(a).cmp(&key(b))
}

/// `20%`, or `10% to 20%`.
pub(crate) fn growth(result: &Capacity) -> String {
    let rates = || result.growth.values().copied();
    result.common_growth().map_or_else(
        || format!("{} to {}", rounded(rates().fold(f64::MAX, f64::min)), rounded(rates().fold(f64::MIN, f64::max))),
        |rate| rounded(rate).to_string(),
    )
}

/// `At 20% growth a year, web runs out of headroom in 4.2 months`.
pub(crate) fn headline(report: &Report, result: &Capacity) -> String {
    let growth = growth(result);
    let lines = lines(result);
    let years = plural(result.years as usize, "year");
    let pools = lines.iter().filter_map(|line| Some((cut(line.name, 60), line.pool.headroom.as_ref()?)));
    let grows = result.objectives.iter().filter(|(_, headroom)| headroom.margin.or(headroom.month).is_some());
    let links = result.links.iter().map(|link| (cut(&link.name, 60), &link.headroom));
    let all = pools.chain(links).chain(grows.map(|(name, headroom)| (format!("“{}”", cut(name, 60)), headroom)));
    let first = all.min_by(|a, b| by_urgency(a.1, b.1));
    let runs_out = first
        .as_ref()
        .and_then(|(name, headroom)| Some((name, headroom.month.filter(|month| *month < result.months())?)));
    // The margins know nothing of the other objectives.
    let missed = report.objectives.iter().find(|verdict| {
        let fills_link = verdict.has_note::<Saturation>();
        let has_margin =
            fills_link || verdict.metric == Metric::Utilization || result.objectives.contains_key(&verdict.name);
        verdict.verdict == Held::Missed && !(has_margin && runs_out.is_some())
    });
    let is_delay_known =
        report.objectives.iter().all(|verdict| verdict.metric != Metric::DoneAfter || verdict.verdict == Held::Met);
    let is_known = |pool: &PoolCapacity| pool.headroom.is_some() || pool.is_queued && is_delay_known;
    let outcome = match (runs_out, missed) {
        (Some((name, 0.0)), _) => format!("{name} has no headroom today"),
        (_, Some(verdict)) => format!("even the proposed design misses “{}”", cut(&verdict.name, 60)),
        (Some((name, month)), _) => format!("{name} runs out of headroom in {} months", months(month)),
        _ if result.pools.is_empty() => "no margin is known yet".into(),
        _ if result.pools.iter().all(is_known) => format!("headroom lasts for {years}"),
        _ if first.is_some() || result.pools.iter().any(|pool| pool.is_queued) => {
            format!("no known limit is reached in {years}")
        }
        _ => "headroom is unknown: no pool has a `capacity_each`".into(),
    };
    one_line(&format!("At {growth} growth a year, {outcome}"))
}

/// A rate that was compounded from a monthly one has many digits.
fn rounded(growth: f64) -> Share {
    Share((growth * 1e4).round() / 1e4)
}

/// The headroom of pools, links and RTOs, and the servers to add.
fn tables(report: &Report, result: &Capacity, max_rows: usize) -> Vec<Table> {
    if result.pools.is_empty() {
        return Vec::new();
    }
    let plan = (!result.settings.is_empty()).then(|| purchases(result, max_rows));
    [Some(pools(report, result, max_rows)), links(report, result, max_rows), recovery_times(report, result), plan]
        .into_iter()
        .flatten()
        .collect()
}

fn headroom_table(heading: &str, result: &Capacity) -> Table {
    Table::new(&[heading, "today", "limit", "margin", "runs out", &format!("year {}", result.years), "worst case"])
}

/// `figures` are today's value and the limit.
fn headroom_row(
    report: &Report,
    result: &Capacity,
    name: &str,
    headroom: &Headroom,
    figures: [String; 2],
) -> Vec<Cell> {
    let ink = if headroom.month.is_some_and(|month| month < result.months()) { Ink::Bad } else { Ink::Plain };
    let last = headroom.curve.last().map(|(_, value)| percent(*value)).unwrap_or_default();
    let when = headroom.when.as_deref().map_or("never in use".into(), |when| terms::failure_with_time(report, when));
    let [value, limit] = figures.map(Cell::from);
    let name = format!("  {name}").into();
    vec![
        name,
        value,
        limit,
        margin(headroom, result).into(),
        Cell::new(month(headroom, result), ink),
        last.into(),
        when.into(),
    ]
}

/// The first to run out comes first.
fn urgent_links(result: &Capacity) -> Vec<&LinkCapacity> {
    let mut all: Vec<_> = result.links.iter().collect();
    all.shared_sort_by(|a, b| by_urgency(&a.headroom, &b.headroom));
    all
}

fn links(report: &Report, result: &Capacity, max_rows: usize) -> Option<Table> {
    let mut table = headroom_table("LINKS", result);
    for link in urgent_links(result).into_iter().take(max_rows) {
        let figures = [link.headroom.value, link.headroom.limit].map(|share| data_rate(share * link.bandwidth));
        let name = format!("{}, {} to {}", link.name, link.from, link.to);
        table.row(headroom_row(report, result, &name, &link.headroom, figures));
    }
    table.more(result.links.len().saturating_sub(max_rows), "see --full");
    table.note("replicated writes, which grow like the fastest user group");
    if result.links.iter().any(|link| link.headroom.limit < 1.0) {
        table.note("a limit below the bandwidth is the weekly mean at which the lag misses an RPO");
    }
    (!result.links.is_empty()).then_some(table)
}

fn is_delay(objective: &str, report: &Report) -> bool {
    report.objectives.iter().any(|verdict| verdict.name == objective && verdict.metric == Metric::DoneAfter)
}

/// The RTOs and delays that are missed today or with more demand.
fn recovery_times(report: &Report, result: &Capacity) -> Option<Table> {
    let mut all: Vec<_> =
        result.objectives.iter().filter(|(_, headroom)| headroom.margin.or(headroom.month).is_some()).collect();
    all.shared_sort_by(|a, b| by_urgency(a.1, b.1));
    let has_delay = all.iter().any(|(name, _)| is_delay(name, report));
    let mut table = headroom_table(if has_delay { "DELAY OR RECOVERY" } else { "RECOVERY TIME" }, result);
    for (name, headroom) in &all {
        let value = beside(Metric::TimeToRecover, "s", headroom.value, headroom.limit);
        table.row(headroom_row(report, result, name, headroom, [value, time(headroom.limit)]));
    }
    (!all.is_empty()).then_some(table)
}

fn pools(report: &Report, result: &Capacity, max_rows: usize) -> Table {
    let lines = lines(result);
    let mut known = Vec::new();
    let mut unknown = Vec::new();
    let mut queued = Vec::new();
    for line in &lines {
        match &line.pool.headroom {
            Some(headroom) => known.push((line, headroom)),
            None if line.pool.is_queued => queued.push(line.name),
            None => unknown.push(line.name),
        }
    }
    let mut table = headroom_table("HEADROOM", result);
    for (line, headroom) in known.iter().take(max_rows) {
        let value = beside(Metric::Utilization, "1", headroom.value, headroom.limit);
        table.row(headroom_row(report, result, &line.label(), headroom, [value, Share(headroom.limit).to_string()]));
    }
    table.more(known.len().saturating_sub(max_rows), "see --full");
    if !queued.is_empty() {
        table.note(&format!("limited by a delay, since their work waits: {}", some_of(queued, max_rows.max(NAMES))));
    }
    if !unknown.is_empty() {
        table.note(&format!("unknown, without a capacity: {}", some_of(unknown, max_rows.max(NAMES))));
    }
    if !result.growth.is_empty() && result.common_growth().is_none() {
        let rates = result.growth.iter().map(|(name, rate)| format!("{name} {}", rounded(*rate)));
        table.note(&format!("growth: {}", some_of(rates, max_rows)));
    }
    table.note("with today's servers; margin: the growth of all demand that fits");
    if known.iter().any(|(line, _)| line.pool.is_host) {
        table.note("hosts: the share of their room in use; they run out when the guests to add do not fit");
    }
    if known.iter().any(|(_, headroom)| headroom.when.is_none()) {
        table.note("never in use: no failure that its limit covers sends it load");
    }
    table
}

fn purchases(result: &Capacity, max_rows: usize) -> Table {
    let lines = lines(result);
    let mut all: Vec<_> = lines.iter().flat_map(|line| line.pool.purchases().map(move |step| (line, step))).collect();
    all.shared_sort_by_key(|(_, (year, ..))| *year);
    let mut table = Table::new(&["SERVERS TO ADD", "size", "added", "cost/year", ""]);
    let cost = |amount: Option<f64>| Some(result.inventory.cost.as_ref()?.format(amount?));
    if all.is_empty() {
        table.row(vec!["  none for the known limits".into()]);
        return table;
    }
    let mut servers = 0;
    let mut guests = 0;
    let mut total = None;
    let mut unpriced = Vec::new();
    for (number, (line, (year, before, after))) in all.iter().enumerate() {
        let added = after.instances.saturating_sub(before.instances) as usize * line.places;
        // Rounded here, so that the rows add up to the total.
        let price = line.pool.cost_each.map(|each| (each * added as f64).round());
        *(if line.pool.is_guest { &mut guests } else { &mut servers }) += added;
        total = price.map(|price| price + total.unwrap_or(0.0)).or(total);
        if price.is_none() && !line.pool.is_guest && !unpriced.contains(&line.name) {
            unpriced.push(line.name);
        }
        let note = match (before.max, added) {
            (None, _) => "",
            (Some(_), 0) => "autoscaled: priced at its minimum",
            (Some(_), _) => "the peak precedes the scale-out",
        };
        let name = format!("  {}: {}", period(*year), line.label());
        let cells = [
            name,
            change(*before, *after) + line.each(),
            count(added as f64),
            cost(price).unwrap_or_default(),
            note.into(),
        ];
        if number < max_rows.saturating_mul(2) {
            table.row(cells.map(Cell::from).into());
        }
    }
    table.more(all.len().saturating_sub(max_rows.saturating_mul(2)), "see --full");
    let guests = if guests > 0 { format!("and {}", plural(guests, "guest")) } else { String::new() };
    let cells = ["  total".into(), String::new(), count(servers as f64), cost(total).unwrap_or_default(), guests];
    table.row(cells.map(|text| Cell::new(text, Ink::Heading)).into());
    if !unpriced.is_empty() {
        table.note(&format!("no price for {}", some_of(unpriced, NAMES)));
    }
    table
}

/// What servers do not fix, and what the proposed design is warned of.
pub(crate) fn notes(result: &Capacity) -> Vec<String> {
    let from = |headroom: &Headroom, year: u32| match (headroom.margin, headroom.month) {
        _ if year == 0 => "today".to_owned(),
        // Servers may have put off what today's figures show.
        (Some(_), Some(at)) if at >= 12.0 * f64::from(year - 1) && result.common_growth().is_some() => {
            format!("from {} ({})", margin(headroom, result), month(headroom, result))
        }
        _ => format!("in {}", period(year)),
    };
    let of_pools = lines(result).into_iter().filter_map(|line| {
        let headroom = line.pool.headroom.as_ref()?;
        let shortfall = headroom.shortfall.as_ref()?;
        let remedy = match &shortfall.obstacle {
            Some(error) => format!("a larger pool is invalid: {error}"),
            None => "it needs more capacity per instance, or another design".into(),
        };
        let grows_later = line.pool.plan.get(shortfall.year as usize) != line.pool.plan.last();
        let purpose = if grows_later { " Its planned sizes leave that peak out." } else { "" };
        Some(format!(
            "More servers do not fix {}, over its limit {}: {remedy}.{purpose}",
            line.name,
            from(headroom, shortfall.year)
        ))
    });
    let of_objectives = result.objectives.iter().filter_map(|(name, headroom)| {
        Some(match (headroom.shortfall.as_ref()?.year, headroom.margin) {
            (0, None) if headroom.month.is_some() => {
                format!("“{name}” is missed even at a low demand: `hadr run` shows why.")
            }
            (year, None) => {
                format!("“{name}” is met with today's servers, but not with those of {}.", period(year.max(1)))
            }
            (year, _) => format!("More servers do not fix “{name}”: it is missed {}.", from(headroom, year)),
        })
    });
    let full = urgent_links(result).into_iter().filter(|link| link.needed >= link.bandwidth);
    let of_links = full.take(NAMES).map(|LinkCapacity { name, from, to, needed, bandwidth, headroom, .. }| {
        let grows = headroom.curve.last().is_some_and(|(_, last)| *last > headroom.value);
        let when = if grows { format!("in year {}", result.years) } else { "today".into() };
        format!(
            "{name} needs more than {} from {from} to {to} {when}; the proposed design keeps its {}.",
            data_rate(*needed),
            data_rate(*bandwidth)
        )
    });
    let of_standbys = result.pools.iter().filter_map(|pool| {
        let delay = pool.scale_out_delay?;
        let later = if delay < 1.0 { "no later".into() } else { format!("{} later", time(delay)) };
        Some(format!(
            "The standby {} scales out after a failover, instead of keeping idle servers: users are served {later} \
             than with all {} running.",
            pool.name,
            pool.plan.last()?.max?
        ))
    });
    let warnings = result.warnings.iter().map(|warning| format!("In the proposed design, {warning}."));
    of_pools
        .chain(of_links)
        .chain(of_objectives)
        .chain(of_standbys)
        .chain(warnings)
        .map(|note| one_line(&note))
        .collect()
}

/// `The proposed design with the demand of year 3`.
pub(crate) fn proposal(report: &Report) -> String {
    let years = report.capacity.as_ref().map_or(0, |result| result.years);
    format!("The proposed design with the demand of year {years}")
}

/// The arguments of `hadr run` for the proposed design; none without a plan.
pub(crate) fn options(report: &Report) -> Option<String> {
    let settings = &report.capacity.as_ref().filter(|result| !result.settings.is_empty())?.settings;
    Some(design_options(report.variant.as_deref(), settings).join(" "))
}

/// The headline and the notes, for a result that goes to a file.
#[doc(hidden)]
pub fn capacity_summary(report: &Report) -> String {
    let lines =
        report.capacity.iter().flat_map(|result| std::iter::once(headline(report, result) + ".").chain(notes(result)));
    let verdicts = options(report).map(|_| format!("{}:\n{}", proposal(report), TextStyle::new(false).verdict(report)));
    lines.chain(verdicts).collect::<Vec<_>>().join("\n")
}

/// The figures for CSV, each with the name of its metric.
pub(crate) fn rows(report: &Report, result: &Capacity) -> Vec<(&'static str, Row)> {
    let mut all = Vec::new();
    let mut add = |when: &str, of: &str, because: Option<String>, metric, value: Option<f64>, unit: &str| {
        all.extend(value.map(|value| (metric, Row { because, ..Row::new(when, of, Metric::Count, value, unit) })));
    };
    let pools = result.pools.iter().filter_map(|pool| Some((&pool.name, pool.headroom.as_ref()?, "utilization", "1")));
    let time_metric = |name: &str| if is_delay(name, report) { "longest_delay" } else { "time_to_recover" };
    for (name, headroom, metric, unit) in
        pools.chain(result.objectives.iter().map(|(name, headroom)| (name, headroom, time_metric(name), "s")))
    {
        let figures = [
            (metric, Some(headroom.value), unit),
            ("limit", Some(headroom.limit), unit),
            ("growth_margin", headroom.margin, "1"),
            ("runs_out", headroom.month, "months"),
            ("shortfall", headroom.shortfall.as_ref().map(|shortfall| shortfall.year.into()), "year"),
        ];
        for (metric, value, unit) in figures {
            add("capacity", name, headroom.when.clone(), metric, value, unit);
        }
    }
    for link in &result.links {
        let figures = [
            ("utilization", Some(link.headroom.value), "1"),
            ("growth_margin", link.headroom.margin, "1"),
            ("runs_out", link.headroom.month, "months"),
            ("needed_bandwidth", Some(link.needed), "B/s"),
        ];
        for (metric, value, unit) in figures {
            add("capacity", &link.name, Some(format!("{} to {}", link.from, link.to)), metric, value, unit);
        }
    }
    let currency = format!("{}/year", result.inventory.cost.as_ref().map_or("", |cost| &cost.currency));
    for pool in &result.pools {
        let sizes = std::iter::once(&pool.today).chain(&pool.plan);
        for (period, size) in std::iter::once("today".into()).chain((0..).map(|year| format!("year {year}"))).zip(sizes)
        {
            let added = f64::from(size.instances) - f64::from(pool.today.instances);
            let figures = [
                ("servers", Some(size.instances.into()), "servers"),
                ("max_servers", size.max.map(f64::from), "servers"),
                ("added_cost", pool.cost_each.map(|each| each * added), &*currency),
            ];
            for (metric, value, unit) in figures {
                add("capacity", &pool.name, Some(String::clone(&period)), metric, value, unit);
            }
        }
    }
    all
}

/// `8 → 13`, or with autoscaling `2..8 → 2..12`.
pub(crate) fn change(before: PoolSize, after: PoolSize) -> String {
    let [before, after] = [before, after].map(|size| match size.max {
        Some(max) if max == size.instances => max.to_string(),
        Some(max) => format!("{} to {max}", size.instances),
        None => size.instances.to_string(),
    });
    if before == after { before } else { format!("{before} → {after}") }
}

fn period(year: u32) -> String {
    if year == 0 { "now".into() } else { format!("year {year}") }
}

pub(crate) fn margin(headroom: &Headroom, result: &Capacity) -> String {
    match headroom.margin.map(|margin| (margin * 1e3).round() / 10.0 + 0.0) {
        Some(percent) if percent.abs() < 10.0 => format!("{percent:+.1}%"),
        Some(percent) => format!("{}{}%", if percent < 0.0 { '-' } else { '+' }, count(percent.abs())),
        None if headroom.month == Some(0.0) => "none".into(),
        None => format!("> +{}%", count(100.0 * result.max_margin)),
    }
}

pub(crate) fn month(headroom: &Headroom, result: &Capacity) -> String {
    match headroom.month {
        Some(0.0) => "now".into(),
        Some(month) => format!("month {}", months(month)),
        None if result.growth.values().all(|rate| *rate <= 0.0) => "never".into(),
        None => format!("> month {}", result.months()),
    }
}

pub(crate) fn months(month: f64) -> String {
    if month < 9.95 { format!("{month:.1}") } else { count(month) }
}
