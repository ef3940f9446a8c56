//! Finds the application for which a dependency is a short form, if it can be no other system.

use super::application::Application;
use super::remarks::without_note;
use super::roles::is_among;
use crate::cells::headings::words;

/// `Login` and `Login service` are one system, but `Orders` and `Orders database` may be two.
const NEUTRAL: &str = "service services system server servers cluster app application";
/// The words for a kind of system, and its products.
const KINDS: [(&str, &str); 3] = [
    (
        "database db",
        "postgres postgresql mysql mariadb oracle sql mssql mongo mongodb cassandra dynamodb aurora rds db2 sqlite \
        cockroachdb clickhouse neo4j influxdb timescaledb",
    ),
    ("cache", "redis memcached valkey elasticache varnish"),
    ("queue broker", "kafka rabbitmq activemq nats sqs"),
];

/// The words of each application's name: all, and those outside its remark.
pub(super) struct ShortNames(Vec<[Vec<String>; 2]>);

impl ShortNames {
    pub fn new(applications: &[Application]) -> Self {
        Self(applications.iter().map(|one| [&*one.name, without_note(&one.name)].map(plain_words)).collect())
    }

    /// A position among the applications.
    pub fn find(&self, name: &str) -> Option<usize> {
        let short = plain_words(name);
        if let [word] = &short[..]
            && let Some((kind, products)) = KINDS.iter().find(|(kind, _)| is_among(word, kind))
        {
            // `Database` is the only database, unless that is named for a purpose.
            let is_of_kind = |word: &String| is_among(word, kind) || is_among(word, products);
            let at = self.only(|name| name.iter().any(is_of_kind))?;
            return self.0[at][1].iter().all(|word| is_of_kind(word) || is_among(word, NEUTRAL)).then_some(at);
        } else if short.iter().all(|word| is_among(word, NEUTRAL)) {
            return None;
        }
        let at = self.only(|name| short.iter().all(|word| name.contains(word)))?;
        let kind = KINDS.iter().find(|(_, products)| short.iter().any(|word| is_among(word, products)));
        let adds_nothing =
            |word: &String| is_among(word, NEUTRAL) || kind.is_some_and(|(kind, _)| is_among(word, kind));
        let rest = self.0[at][1].strip_prefix(&short[..])?;
        rest.iter().all(adds_nothing).then_some(at)
    }

    fn only(&self, fits: impl Fn(&[String]) -> bool) -> Option<usize> {
        let mut fitting = (0..self.0.len()).filter(|at| fits(&self.0[*at][0]));
        fitting.next().filter(|_| fitting.next().is_none())
    }
}

/// In lower case first, so that `PostgreSQL` stays one word.
fn plain_words(name: &str) -> Vec<String> {
    words(&name.to_lowercase())
}
