//! Names for a reader who does not have the scenario: `Porto's front ends` for `front-end@porto`.

use crate::designs::sweep::swept_values_as;
use crate::format::terms::{self, capitalized};
use hadr_core::phrase::joined;
use hadr_core::spelling::{Piece, pieces};
use hadr_results::estate::{guests, is_estate, is_list};
use hadr_results::failure::label::site;
use hadr_results::failure::label::usual_failure;
use hadr_results::failure::topology::Topology;
use hadr_results::figure::cut_set::{Cause, CauseKind, CutSet};
use hadr_results::{ALWAYS, Kind, Report};

/// A name that ends in one of these words, or in its plural, already says what its servers are.
const MACHINES: [&str; 14] = [
    "agent",
    "balancer",
    "broker",
    "controller",
    "director",
    "end",
    "firewall",
    "gateway",
    "host",
    "node",
    "pod",
    "router",
    "server",
    "worker",
];

pub(super) struct Noun {
    /// For a label.
    pub bare: String,
    /// For a sentence.
    pub definite: String,
    is_plural: bool,
}

impl Noun {
    fn proper(bare: String, is_plural: bool) -> Self {
        Self { definite: bare.clone(), bare, is_plural }
    }

    fn common(bare: String, is_plural: bool) -> Self {
        Self { definite: format!("the {bare}"), bare, is_plural }
    }

    /// In the place with this key, if it has one.
    fn at(self, report: &Report, home: Option<&str>) -> Self {
        match home.map(|home| place(report, home)) {
            Some(home) if is_word(&home) => Self::proper(format!("{home}'s {}", self.bare), self.is_plural),
            Some(home) => Self {
                bare: format!("{} in {home}", self.bare),
                definite: format!("{} in {home}", self.definite),
                ..self
            },
            None => self,
        }
    }

    /// A single server.
    pub fn one(&self) -> String {
        if self.is_plural { format!("one of {}", self.definite) } else { self.definite.clone() }
    }

    /// `the web servers go`.
    pub fn with_verb(&self, [singular, plural]: [&str; 2]) -> String {
        format!("{} {}", self.definite, if self.is_plural { plural } else { singular })
    }
}

/// The title of a place, or else its key, which is capitalized if it is a word.
pub(super) fn place(report: &Report, key: &str) -> String {
    let title = site(report, key);
    match title {
        // The only site of a scenario without places, and that of a list which names none.
        "site" => "the site".into(),
        "prod" if is_list(report) => "the main site".into(),
        _ if title == key && is_word(key) => capitalized(key),
        _ => title.into(),
    }
}

/// An input, without abbreviations: `db repair time`.
pub(super) fn parameter(path: &str) -> String {
    let subject = |path: &str| terms::parameter(path.trim_end_matches(".failures.crash"));
    match path.rsplit_once('.') {
        Some((of, "mttr")) => format!("{} repair time", subject(of)),
        Some((of, "mtbf")) => format!("time between {} failures", subject(of)),
        _ => terms::parameter(path),
    }
}

/// An input with its value: `5 web servers`, or `db repair time 4 h`.
pub(super) fn setting(topology: Option<&Topology>, path: &str, value: &str) -> String {
    match Vec::from_iter(path.split('.'))[..] {
        [.., "instances"] => terms::setting_in(topology, path, value),
        ["people", "team", "count"] => format!("a team of {value}"),
        _ => format!("{} {}", parameter(path), terms::with_space_before_unit(value)),
    }
}

/// `design: 5 web servers`, for the one design of a sweep that a report describes.
pub(super) fn swept_design(report: &Report) -> Option<String> {
    let words = |path: &str, value: &str| report.titled(&setting(report.topology.as_ref(), path, value));
    swept_values_as(report, &words).map(|values| format!("design: {values}"))
}

fn is_word(text: &str) -> bool {
    text.len() > 2 && text.chars().all(char::is_alphabetic)
}

/// The name and the place in `web@west`.
fn split(id: &str) -> (&str, Option<&str>) {
    id.split_once('@').map_or((id, None), |(name, home)| (name, Some(home)))
}

/// The servers of a service, in one place or in all.
pub(super) fn pool(report: &Report, id: &str) -> Noun {
    let (name, home) = split(id);
    servers(report, id, name).at(report, home)
}

/// A service as a whole. In a sentence, a key such as `payments` would not say what it is.
fn service(report: &Report, name: &str) -> Noun {
    let title = report.title_of(name);
    if title != name || is_estate(report) {
        return Noun::proper(title.into(), false);
    }
    Noun { definite: format!("the {}", with_kind(name, "service")), ..Noun::proper(name.into(), false) }
}

/// `the wan link`, or `the link from Lisbon to Porto` for one that the scenario does not name.
pub(super) fn link(report: &Report, id: &str) -> Noun {
    let mut links = report.topology.iter().flat_map(|topology| &topology.links);
    if let Some(implied) = links.find(|link| link.implied && link.name == id) {
        let [from, to] = implied.between.each_ref().map(|site| place(report, site));
        return Noun::common(format!("link from {from} to {to}"), false);
    }
    let (name, home) = split(id);
    Noun::common(with_kind(name, "link"), false).at(report, home)
}

/// `wan link`, unless the name says so already.
fn with_kind(name: &str, kind: &str) -> String {
    if name.split(['-', '_', ' ']).any(|word| word == kind) { name.into() } else { format!("{name} {kind}") }
}

fn servers(report: &Report, id: &str, name: &str) -> Noun {
    let topology = report.topology.as_ref();
    let state = topology.and_then(|topology| topology.normal.services.get(id));
    let number: Option<u32> = state.map(|state| state.instances.iter().map(|group| group.count).sum());
    let is_managed = topology.is_some_and(|all| all.services.iter().any(|one| one.name == id && one.managed));
    if report.title_of(name) != name || is_managed || number == Some(0) || is_estate(report) {
        return service(report, name);
    }
    let is_plural = number != Some(1);
    let singular = name.trim_suffix('s');
    let last_word = singular.rsplit(['-', '_', ' ']).next().unwrap_or_default();
    let singular = if MACHINES.contains(&last_word) {
        singular.replace(['-', '_'], " ")
    } else if topology.is_some_and(|topology| guests(topology).contains(id)) {
        format!("{name} instance")
    } else {
        format!("{name} server")
    };
    Noun::common(if is_plural { singular + "s" } else { singular }, is_plural)
}

/// Some servers of a pool, such as `db@west/2`.
pub(super) fn instances(report: &Report, id: &str) -> Noun {
    let (service, numbers) = id.split_once('/').unwrap_or((id, ""));
    let is_plural = numbers.contains([',', '-']);
    let (name, home) = split(service);
    let home = home.map_or_default(|home| format!(" in {}", place(report, home)));
    let noun = if is_plural { "servers" } else { "server" };
    Noun::proper(format!("{} {noun} {numbers}{home}", report.title_of(name)), is_plural)
}

/// A server, place or link that is down.
pub(super) fn failed(report: &Report, id: &str) -> String {
    if id.contains('/') { instances(report, id).bare } else { place(report, &plain(report, &report.titled(id))) }
}

/// What fails together in a cause of downtime.
pub(super) fn cause(report: &Report, CutSet(causes): &CutSet) -> Noun {
    match &causes[..] {
        [] => Noun::proper("outages without a failure".into(), true),
        [only] => component(report, only),
        _ => {
            let all = Vec::from_iter(causes.iter().map(|one| component(report, one).bare));
            Noun::proper(format!("{} at once", joined(&all, "and")), true)
        }
    }
}

/// A cause of which a result has only the text.
pub(super) fn stored_cause(report: &Report, text: &str) -> Noun {
    Noun::proper(plain(report, text), false)
}

fn component(report: &Report, cause: &Cause) -> Noun {
    let Cause { kind, subject, count } = cause;
    let outages = |of: String| Noun::proper(format!("outages of {of}"), true);
    let sites = report.topology.iter().flat_map(|topology| &topology.sites);
    let has_one_site = sites.filter(|site| !site.external).count() == 1;
    match (kind, count) {
        (CauseKind::Instance, 1) => pool(report, subject),
        (CauseKind::Instance, _) => Noun::proper(format!("{count} of {}", pool(report, subject).definite), true),
        (CauseKind::Maintenance, 1) => {
            Noun::proper(format!("maintenance of {}", pool(report, subject).definite), false)
        }
        (CauseKind::OnlySite, _) => Noun::proper("site outages".into(), true),
        (CauseKind::Site, 1) if has_one_site => Noun::proper("site outages".into(), true),
        (CauseKind::Site, 1) => outages(place(report, subject)),
        (CauseKind::Zone, 1) => outages(format!("zone {subject}")),
        (CauseKind::Link, 1) => link(report, subject),
        (CauseKind::Release, 1) => Noun::proper(format!("bad releases (“{subject}”)"), true),
        // These have names that users chose, which no sentence can take as they are.
        (CauseKind::Outage | CauseKind::Corruption, 1) => {
            let bare = plain(report, &report.titled(subject));
            Noun { definite: format!("“{bare}”"), bare, is_plural: false }
        }
        _ => stored_cause(report, &report.titled(&CutSet(vec![cause.clone()]).label())),
    }
}

/// `if Lisbon fails`, `in the incident “drill”` or `with no failure`, without the time of the failure.
pub(super) fn occasion(report: &Report, when: &str) -> String {
    let label = plain(report, &usual_failure(report, when));
    let Some(failure) = report.losses.iter().find(|failure| failure.name == when) else {
        return if when == ALWAYS { "with no failure".into() } else { format!("after {label}") };
    };
    let subject = match failure.kind {
        _ if failure.is_sequence() => return format!("after {label}"),
        Kind::Incident => return format!("in the incident “{label}”"),
        Kind::Disaster => return format!("if {} is destroyed", place(report, &failure.of)),
        _ if !failure.names_component() => return format!("after {label}"),
        Kind::Site => place(report, &failure.of),
        Kind::Zone => format!("zone {}", failure.of),
        Kind::Leader => format!("the primary of {}", plain(report, &report.titled(&failure.of))),
        Kind::Instance => pool(report, &failure.of).one(),
        Kind::Service if failure.id.has_role(Kind::Service) => {
            let (name, home) = split(&failure.of);
            service(report, name).at(report, home).definite
        }
        Kind::Link if failure.id.has_role(Kind::Link) => link(report, &failure.of).definite,
        _ => return format!("if {label} fails"),
    };
    format!("if {subject} fails{}", failure.id.mode_suffix())
}

/// A clause of ours, with the names of the sites as [`place`] gives them.
pub(super) fn with_places(report: &Report, clause: &str) -> String {
    let sites =
        Vec::from_iter(report.topology.iter().flat_map(|topology| &topology.sites).filter(|one| one.name != "site"));
    let zones = sites.iter().flat_map(|site| &site.zones);
    let named = |piece| match piece {
        Piece::Name(key) => place(report, key),
        Piece::Other(character) => character.into(),
    };
    pieces(clause, zones.chain(sites.iter().map(|site| &site.name)).map(String::as_str))
        .into_iter()
        .map(named)
        .collect()
}

/// A text of another view, with `web/2 in West` for the identifier `web@west/2`.
pub(super) fn plain(report: &Report, text: &str) -> String {
    let Some(topology) = report.topology.as_ref().filter(|_| text.contains('@')) else { return text.into() };
    let all = topology.services.iter().map(|one| &one.name).chain(topology.users.iter().map(|one| &one.name));
    let placed = Vec::from_iter(all.filter(|name| name.contains('@')).map(|name| report.titled(name)));
    let mut plain = String::new();
    // The place follows the numbers of any instances.
    let mut home = String::new();
    for piece in pieces(text, placed.iter().map(String::as_str)) {
        if !matches!(piece, Piece::Other('/' | '-' | '0'..='9')) {
            plain += &std::mem::take(&mut home);
        }
        match piece {
            Piece::Name(id) => {
                let (name, key) = id.rsplit_once('@').expect("it has a place");
                plain += name;
                home = format!(" in {}", place(report, key));
            }
            Piece::Other(character) => plain.push(character),
        }
    }
    plain + &home
}
