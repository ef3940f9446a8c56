//! The words in the names of rows, dependencies and sheets.

use super::Vocabulary;
use NameWord::*;

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum NameWord {
    All,
    Whole,
    Total,
    Sum,
    /// `Login` and `Login service` are one system.
    Generic,
    Machine,
    /// What a row for the whole may be called.
    Estate,
    /// It stands for applications of the list.
    Reference,
    Answer,
    /// What traces call the origin of a request.
    Outside,
    /// What a spreadsheet calls a new sheet.
    Sheet,
    /// A kind of system, by its usual word.
    Kind(&'static str),
    /// A product of that kind.
    Product(&'static str),
    Proper,
}

static WORDS: Vocabulary<NameWord> = Vocabulary::new(&[
    (All, "all"),
    (Whole, "overall, entire, whole, complete, full, wide"),
    (Total, "total, totale"),
    (Sum, "totals, subtotal, grandtotal, sum, summe, gesamt, gesamtsumme, zwischensumme, totaux, totali, subtotale"),
    (
        Generic,
        "service, services, system, systems, app, application, applications, anwendungen, aplicaciones, applicazioni",
    ),
    (Machine, "server, servers, cluster"),
    (Estate, "the, platform, components, stack, site, environment, infrastructure, estate, recovery"),
    (Reference, "everything, above, previous, others, ditto, same, tier, phase, wave"),
    (Answer, "yes, no, x, true, false"),
    (Outside, "user, users, internet, external, unknown"),
    (Sheet, "sheet, page, table, tabelle, feuil, hoja, blad, foglio"),
    (Kind("database"), "database, db"),
    (
        Product("database"),
        "postgres, postgresql, mysql, mariadb, oracle, sql, mssql, mongo, mongodb, cassandra, dynamodb, aurora, rds, \
        db2, sqlite, cockroachdb, clickhouse, neo4j, influxdb, timescaledb",
    ),
    (Kind("cache"), "cache"),
    (Product("cache"), "redis, memcached, valkey, elasticache, varnish"),
    (Kind("queue"), "queue, broker"),
    (Product("queue"), "kafka, rabbitmq, activemq, nats, sqs"),
]);

impl NameWord {
    pub fn of(word: &str) -> Self {
        WORDS.get(word).unwrap_or(Proper)
    }

    pub fn is_outside(caller: &str) -> bool {
        Self::of(&caller.to_lowercase()) == Outside
    }
}
