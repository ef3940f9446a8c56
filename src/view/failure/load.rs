//! Shows how a failure redistributes load, as a table and as sentences for a summary.
//!
//! A pool is the servers of one service in one place, such as `web@east`. Its stages are its load before, during and
//! after the failure, and at its peak. A move is load that passes from some servers to others. The load of a pool of
//! hosts is the instances that run on it, which are called guests. The parameter `when` is the name of a failure.

use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::phrase::{one_line, plural};
use hadr_results::effect::GROUPS;
use hadr_results::estate::is_list;
use hadr_results::failure::overload::{OVERLOAD_THRESHOLD, PoolOverload};
use hadr_results::failure::redistribution::HostUtilization;
use hadr_results::figure::amount::{count, percent, time};
use hadr_results::{LoadMove, LoadPoint, LoadStages, PoolRedistribution, Redistribution, Report};

/// The most pools in a summary.
pub(crate) const POOLS: usize = 4;
/// The most moves in a summary.
const MOVES: usize = 2;
/// The least factor between two loads that are shown as different.
const VISIBLE: f64 = 1.005;
/// From this utilization on, a pool has so little headroom that a summary shows its rise.
pub(super) const NEARLY_FULL: f64 = 0.8;
/// The index of the column "servers up", which a narrow table leaves out.
const SERVERS_UP: usize = 1;

/// Finds the redistribution of a failure, unless it has nothing to show.
pub(crate) fn find<'a>(report: &'a Report, when: &str) -> Option<&'a Redistribution> {
    report.redistribution.iter().find(|load| load.when == when && !load.pools.is_empty() && is_meaningful(report, load))
}

/// Whether a redistribution says more than that servers were down, and came back to the load that they had.
pub(crate) fn is_informative(load: &Redistribution) -> bool {
    let is_loaded = |stages: &LoadStages| {
        stages.time_over_capacity > 0.0 || stages.peak.pressure() > VISIBLE * stages.before.pressure()
    };
    let pools = loaded_pools(load);
    !pools.is_empty() && (!load.moves.is_empty() || pools.iter().any(|pool| is_loaded(&pool.stages)))
}

/// Whether the loads mean anything. In a list without capacities, they are only sums of users, many of whom count for
/// several applications.
pub(crate) fn is_meaningful(report: &Report, load: &Redistribution) -> bool {
    !is_list(report) || load.pools.iter().any(|pool| pool.stages.before.utilization.is_some())
}

/// Returns the pools above their capacity, the highest first, and then the others in their saved order.
fn ordered(load: &Redistribution) -> Vec<&PoolRedistribution> {
    // This is the sort key of an overloaded pool. Lasting peaks precede brief ones. The utilization is cut to single
    // precision, so that rounding errors do not decide the order. Positive floats sort like their bits.
    let overload = |pool: &PoolRedistribution| {
        let share = pool.stages.peak.utilization.filter(|share| *share > OVERLOAD_THRESHOLD);
        share.map(|share| (!pool.stages.peak_is_brief, (share as f32).to_bits()))
    };
    let mut pools: Vec<_> = load.pools.iter().collect();
    pools.sort_by_cached_key(|pool| std::cmp::Reverse(overload(pool)));
    pools
}

/// Returns the pools that carry any load at some time, overloaded ones first.
pub(crate) fn loaded_pools(load: &Redistribution) -> Vec<&PoolRedistribution> {
    ordered(load).into_iter().filter(|pool| pool.stages.peak.load_per_server > 0.0).collect()
}

/// Whether a pool consists of hosts, whose load is their guest instances.
pub(crate) fn is_host(pool: &PoolRedistribution) -> bool {
    pool.unit == "instances" || pool.has_sized_guests
}

/// Describes the guests that move between pools of hosts: `352 GB of guests move to esx@colo`. A report records only
/// the moves of guests within one pool, so these moves are inferred from one pool gaining load while another loses
/// some.
fn guest_moves(report: &Report, load: &Redistribution) -> Vec<String> {
    let hosts = Vec::from_iter(load.pools.iter().filter(|pool| is_host(pool)));
    let mut texts = Vec::new();
    for pool in &hosts {
        if load.moves.iter().any(|moved| moved.to == pool.pool) {
            continue;
        }
        let alike = hosts.iter().filter(|other| other.unit == pool.unit);
        let lost: f64 = alike.map(|other| (other.stages.before.load - other.stages.during.load).max(0.0)).sum();
        let LoadStages { before, during, .. } = &pool.stages;
        if lost > 0.0 && during.load > VISIBLE * before.load {
            let gained = lost.min(during.load - before.load);
            let of_guests = if pool.has_sized_guests { " of guests" } else { "" };
            let to = report.titled(&pool.pool);
            texts.push(format!("{}{of_guests} {} to {to}", amount(gained, &pool.unit), verb_of_move(gained)));
        }
    }
    texts
}

pub(crate) fn verb_of_move(amount: f64) -> &'static str {
    if amount == 1.0 { "moves" } else { "move" }
}

/// Formats a load: `300 users`, or for the instances on a host `1 guest`.
pub(crate) fn amount(load: f64, unit: &str) -> String {
    match (&*count(load), unit) {
        ("1", "instances") => "1 guest".into(),
        ("1", "users") => "1 user".into(),
        ("1", GROUPS) => "1 user group".into(),
        (load, "instances") => format!("{load} guests"),
        (load, _) => format!("{load} {unit}"),
    }
}

pub(crate) fn heading(report: &Report, load: &Redistribution) -> String {
    format!("LOAD REDISTRIBUTION: {}", one_line(&terms::failure(report, &load.when)))
}

/// Renders the heading and the table, after a blank line. If there are many pools, it shows only the rated ones, which
/// have a capacity, and refers to `--full` for the rest.
pub(crate) fn print_rated(report: &Report, load: &Redistribution, style: TextStyle) -> String {
    let mut rated = load.clone();
    rated.pools.retain(|pool| pool.stages.peak.utilization.is_some());
    let hidden = load.pools.len() - rated.pools.len();
    if rated.pools.is_empty() || load.pools.len() <= POOLS || hidden == 0 {
        return print(report, load, style);
    }
    let is_shown = |name: &str| rated.pools.iter().any(|pool| service(&pool.pool) == service(name));
    rated.moves.retain(|moved| is_shown(&moved.from) || is_shown(&moved.to));
    let rest = format!("  … {} without a capacity: see --full", plural(hidden, "pool"));
    print(report, &rated, style) + &Ink::Faint.paint(&rest, style.color) + "\n"
}

/// Renders the heading and the table of all pools, after a blank line.
pub(crate) fn print(report: &Report, load: &Redistribution, style: TextStyle) -> String {
    /// The index of the column "after", which a narrow table leaves out if it only repeats "before".
    const AFTER: usize = 5;
    let returns_to_normal = |stages: &LoadStages| {
        stages.after.is_none_or(|after| count(after.load_per_server) == count(stages.before.load_per_server))
    };
    let optional: &[usize] = if all_stages(load).all(returns_to_normal) { &[AFTER, SERVERS_UP] } else { &[SERVERS_UP] };
    let table = table(report, load).narrowed(style.width, optional);
    format!("\n{}{}", style.paragraph(Ink::Heading, &heading(report, load), 2), style.table(&table))
}

/// Returns the stages of each pool, and of each group of its instances.
fn all_stages(load: &Redistribution) -> impl Iterator<Item = &LoadStages> {
    let instances = load.pools.iter().flat_map(|pool| &pool.instances).map(|group| &group.stages);
    load.pools.iter().map(|pool| &pool.stages).chain(instances)
}

/// Returns the table of all pools, instances and moves.
pub(crate) fn table(report: &Report, load: &Redistribution) -> Table {
    let mut table = empty();
    let has_peak = all_stages(load).any(has_own_peak);
    for pool in ordered(load) {
        let unit = if pool.has_mixed_units { "several units" } else { &pool.unit };
        table.row(cells(format!("  {} ({unit})", report.titled(&pool.pool)), pool, &pool.stages, has_peak));
        for group in &pool.instances {
            table.row(cells(format!("    {}", report.titled(&group.instances)), pool, &group.stages, has_peak));
        }
    }
    add_offered(&mut table, report, load);
    add_hosts(&mut table, report, load, &ordered(load));
    for transfer in &load.moves {
        let moved = sentence(report, &load.when, transfer);
        let users = if transfer.users.len() > 3 {
            plural(transfer.users.len(), "user group")
        } else {
            terms::names(report, &transfer.users, usize::MAX)
        };
        table.row(vec![if users.is_empty() { format!("  {moved}") } else { format!("  {moved} ({users})") }.into()]);
    }
    table
}

/// Adds a note on the pool whose demand exceeds its capacity the most. The columns do not show that demand, since they
/// have only the load that the servers carry.
fn add_offered(table: &mut Table, report: &Report, load: &Redistribution) {
    let offered = load.pools.iter().filter_map(|pool| Some((report.offered(&load.when, &pool.pool)?, &pool.pool)));
    if let Some((utilization, pool)) = offered.max_by(|(a, _), (b, _)| a.total_cmp(b))
        && utilization > OVERLOAD_THRESHOLD
    {
        let is_collapse =
            |overload: &PoolOverload| overload.collapses && (&overload.when, &overload.pool) == (&load.when, pool);
        let shown = if PoolOverload::all(report).iter().any(is_collapse) {
            "leaves out its retries"
        } else {
            "shows only the load that it accepts"
        };
        let pool = report.titled(pool);
        table.note(&format!("demand reaches {} of the capacity of {pool}; the table {shown}", percent(utilization)));
    }
}

/// Adds a note with the overall utilization of each pool of hosts, which is the figure that an objective judges.
///
/// A pool's row has its busiest host, so a `shown` pool gets the note if the two figures differ. Any other pool gets
/// the note only if it becomes nearly full, or decides a verdict.
fn add_hosts(table: &mut Table, report: &Report, load: &Redistribution, shown: &[&PoolRedistribution]) {
    let subjects = report.objectives.iter().filter_map(|verdict| verdict.figure.as_ref()?.of.as_ref());
    for HostUtilization { pool, before, peak } in &load.hosts {
        let needs_note = match shown.iter().find(|row| row.pool == *pool) {
            Some(row) => row.stages.peak.utilization.map(percent) != Some(percent(*peak)),
            None => *peak >= NEARLY_FULL || subjects.clone().any(|subject| subject == pool),
        };
        if needs_note {
            table.note(&format!(
                "guests need {} → {} of the working hosts of {}",
                percent(*before),
                percent(*peak),
                report.titled(pool)
            ));
        }
    }
}

/// Whether the peak needs its own column, because it is visibly above the load before and during the failure.
pub(crate) fn has_own_peak(stages: &LoadStages) -> bool {
    stages.peak.pressure() > VISIBLE * stages.before.pressure().max(stages.during.pressure())
}

/// Returns the table of only the first pools and the first move.
pub(crate) fn brief(report: &Report, load: &Redistribution, pools: usize) -> Table {
    let mut table = empty();
    let shown = &loaded_pools(load)[..];
    let shown = &shown[..pools.min(shown.len())];
    let has_peak = shown.iter().any(|pool| has_own_peak(&pool.stages));
    for pool in shown {
        table.row(cells(format!("  {}", report.titled(&pool.pool)), pool, &pool.stages, has_peak));
    }
    add_offered(&mut table, report, load);
    add_hosts(&mut table, report, load, shown);
    let rest = (load.pools.len() > shown.len() || load.moves.len() > 1).then(|| "more: --timeline".to_owned());
    let first = load.moves.first().map(|moved| sentence(report, &load.when, moved));
    let notes: Vec<String> = first.into_iter().chain(rest).collect();
    if !notes.is_empty() {
        table.row(vec![format!("  {}", notes.join("; ")).into()]);
    }
    table
}

/// Returns the clauses of a summary that say which servers take over load. They describe the moves from the first
/// service whose load changes, and the moves of guests between hosts.
pub(crate) fn takeovers(report: &Report, load: &Redistribution) -> Vec<String> {
    let first_changed =
        loaded_pools(load).into_iter().find(|pool| has_changed_load(&pool.stages)).map(|pool| service(&pool.pool));
    let main = load.moves.iter().find(|moved| Some(service(&moved.from)) == first_changed).or(load.moves.first());
    let mut clauses = Vec::new();
    let mut is_of_hosts = false;
    if let Some(main) = main {
        for moved in load.moves.iter().filter(|moved| moved.from == main.from).take(MOVES) {
            clauses.push(takeover(report, load, moved));
        }
        is_of_hosts = load.hosts.iter().any(|hosts| service(&hosts.pool) == service(&main.from));
    }
    if !is_of_hosts {
        clauses.extend(guest_moves(report, load).into_iter().take(MOVES));
    }
    clauses
}

/// Whether the load of a pool visibly rises at its peak, or falls during the failure.
fn has_changed_load(LoadStages { before, peak, during, .. }: &LoadStages) -> bool {
    peak.pressure() > VISIBLE * before.pressure() || VISIBLE * during.pressure() < before.pressure()
}

/// Words one move: `25,000 users move from web@east to web@west, and the load per server rises from 3,125 to 6,250`.
fn takeover(report: &Report, load: &Redistribution, moved: &LoadMove) -> String {
    let [from, to] = [&moved.from, &moved.to].map(|instances| report.titled(instances));
    let (amount, moves) = (amount(moved.amount, &moved.unit), verb_of_move(moved.amount));
    if ends_after_maintenance(report, &load.when, moved) {
        return format!("{amount} {moves} off {from} during maintenance");
    }
    let Some(pool) = pool_of(load, &moved.to) else { return format!("{amount} {moves} from {from} to {to}") };
    let LoadStages { before, during, .. } = pool.stages;
    // The load is not spread if one server carries all of it, while the others only stand by.
    let is_spread = during.load > VISIBLE * during.load_per_server;
    let stays_in_pool = pool_of(load, &moved.from).is_some_and(|source| source.pool == pool.pool);
    let survivors_share_load = stays_in_pool && is_spread && during.servers_up < before.servers_up;
    let mut text = if survivors_share_load {
        let failed = plural((before.servers_up - during.servers_up) as usize, "server");
        format!("{amount} {moves} from {failed} of {} to the other {}", report.titled(&pool.pool), during.servers_up)
    } else {
        format!("{amount} {moves} from {from} to {to}")
    };

    let shows_load_per_server = !pool.has_mixed_units && (is_spread || stays_in_pool);
    let load_per_server_rises = during.load_per_server > VISIBLE * before.load_per_server;
    if shows_load_per_server && load_per_server_rises {
        text += &rise_per_server(report, &load.when, pool);
    } else if let Some(hosts) = load.hosts.iter().find(|hosts| hosts.pool == pool.pool) {
        // The busiest host can keep its load while the pool fills, so give the utilization of the whole pool.
        text += &format!(", and guests need {} → {} of the working hosts", percent(hosts.before), percent(hosts.peak));
    }
    text
}

/// Finds the pool to which some instances belong, such as `web@east` for `web@east/1-2`.
fn pool_of<'a>(load: &'a Redistribution, instances: &str) -> Option<&'a PoolRedistribution> {
    load.pools.iter().find(|pool| Some(&*pool.pool) == instances.split('/').next())
}

/// Returns the clause on how far the load on each server of a pool rises during a failure.
fn rise_per_server(report: &Report, when: &str, pool: &PoolRedistribution) -> String {
    let LoadStages { before, during, .. } = pool.stages;
    // The failure's row shows the demand, which includes the load that a full pool refuses. The words "its limit"
    // explain why the figure here is lower.
    let refuses_load = report.offered(when, &pool.pool).is_some_and(|offered| offered > OVERLOAD_THRESHOLD);
    let is_full =
        during.utilization.is_some_and(|share| (1.0 / OVERLOAD_THRESHOLD..=OVERLOAD_THRESHOLD).contains(&share));
    let [before, during] = [before, during].map(|point| count(point.load_per_server));
    let mut text = format!(", and the load per server rises from {before} to {during}");
    if pool.has_sized_guests {
        text += &format!(" {}", pool.unit);
    }
    if refuses_load && is_full {
        text += ", its limit";
    }
    text
}

/// Returns `web` for the pool `web@east`, and for the instances `web/1-2`.
fn service(name: &str) -> &str {
    name.split_once(['@', '/']).map_or(name, |(service, _)| service)
}

/// Words a move of load in the failure `when`, with its time.
pub(crate) fn sentence(report: &Report, when: &str, moved: &LoadMove) -> String {
    let LoadMove { at, within, .. } = moved;
    let [from, to] = [&moved.from, &moved.to].map(|instances| report.titled(instances));
    let amount = amount(moved.amount, &moved.unit);
    if ends_after_maintenance(report, when, moved) {
        return format!("{amount} moved off {from} during maintenance");
    }
    // `at` is the time of the incident's step that causes the move. The load may start to move much later, so the text
    // says only when the last of it arrives.
    let delay: String = match (*at > 0.0, *within > 0.0) {
        (false, false) => " immediately".into(),
        (false, true) => format!(", the last after {}", time(*within)),
        (true, false) => format!(" at {}", time(*at)),
        (true, true) => format!(", the last {} after the event at {}", time(*within), time(*at)),
    };
    format!("{amount} moved from {from} to {to}{delay}")
}

/// Whether a server returns from maintenance during a move. Such a move is misleading: since a move is a net change, it
/// names the returning server as its target and lasts until that return, although the load went to all servers at once.
fn ends_after_maintenance(report: &Report, when: &str, moved: &LoadMove) -> bool {
    /// The tolerance for the rounding of event times, in seconds.
    const MARGIN: f64 = 1e-3;
    let Some((pool, _instances)) = moved.to.split_once('/') else { return false };
    let Some(timeline) = report.timelines.iter().find(|timeline| timeline.when == when) else { return false };
    let during_move = moved.at + MARGIN..=moved.at + moved.within + MARGIN;
    let mut ends = timeline.maintenance_ends().into_iter();
    ends.any(|(at, instance)| during_move.contains(&at) && instance.split('/').next() == Some(pool))
}

fn empty() -> Table {
    Table::new(&["  load per server", "servers up", "before", "during", "peak", "after", "overloaded", ""])
}

/// Returns the cells of one row, for a pool or for a group of its instances.
fn cells(name: String, pool: &PoolRedistribution, stages: &LoadStages, with_peak: bool) -> Vec<Cell> {
    let points: Vec<LoadPoint> = [stages.before, stages.during].into_iter().chain(stages.after).collect();
    let mut cells = vec![name.into(), servers_up(stages, &points).into()];
    for point in [Some(stages.before), Some(stages.during), with_peak.then_some(stages.peak), stages.after] {
        cells.push(point.map_or_default(|point| cell(point, pool, none_up(stages))));
    }
    cells.extend([time_over_capacity(stages), brief_peak(stages, with_peak)]);
    cells
}

/// Formats the number of servers that are up: `8 → 0 → 8`, or `4 (at times 0)` if fewer are up between these points.
fn servers_up(stages: &LoadStages, points: &[LoadPoint]) -> String {
    let mut servers: Vec<String> = points.iter().map(|point| count(point.servers_up.into())).collect();
    if servers.iter().all(|up| *up == servers[0]) {
        servers.truncate(1);
    }
    let has_dip = points.iter().all(|point| stages.fewest_up < point.servers_up);
    servers.join(" → ")
        + &if has_dip { format!(" (at times {})", count(stages.fewest_up.into())) } else { String::new() }
}

/// Returns the word for a pool without a server. Instances that autoscaling has yet to add are `off`, since they have
/// not failed.
fn none_up(stages: &LoadStages) -> &'static str {
    if stages.before.servers_up == 0 { "off" } else { "down" }
}

fn time_over_capacity(stages: &LoadStages) -> Cell {
    if stages.time_over_capacity > 0.0 { Cell::new(time(stages.time_over_capacity), Ink::Bad) } else { Cell::default() }
}

fn brief_peak(stages: &LoadStages, with_peak: bool) -> Cell {
    if with_peak && stages.peak_is_brief { Cell::new("brief peak", Ink::Faint) } else { Cell::default() }
}

fn utilization_ink(share: f64) -> Ink {
    if share > OVERLOAD_THRESHOLD { Ink::Bad } else { Ink::Plain }
}

/// Returns the cell for the load per server at one stage. `none_up` is its text if no server is up.
fn cell(point: LoadPoint, pool: &PoolRedistribution, none_up: &str) -> Cell {
    let load = count(point.load_per_server);
    match point.utilization {
        _ if point.servers_up == 0 => none_up.into(),
        Some(share) if pool.has_mixed_units => Cell::new(percent(share), utilization_ink(share)),
        Some(share) => Cell::new(format!("{load} ({})", percent(share)), utilization_ink(share)),
        None if pool.has_mixed_units => if point.load > 0.0 { "in use" } else { "idle" }.into(),
        None => load.into(),
    }
}
