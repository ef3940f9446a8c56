//! Workbooks, read with calamine and compared with arithmetic.

mod drills;
mod figures;
mod files;

use crate::support::{Tolerance, assert_near, hadr_in, temp_dir};
use calamine::{Data, DataType, Reader, Xlsx};
use std::collections::BTreeMap;
use std::io::Cursor;

/// After a disaster, `erp` takes 5 + 10 + 20 min, and `wiki` 5 + 10 + 60 min.
const ESTATE: &str = "hadr: 1
places: [prod, dr]
people: {team: {count: 2, notice: 5 min, decide: 10 min, act: 0 s}}
services:
  erp:
    in: [prod, dr]
    failover: {decided_by: team, promotion: 20 min, replication: {asynchronous: {lag: 5 min}}}
  wiki:
    in: [prod, dr]
    failover: {decided_by: team, promotion: 60 min, replication: {asynchronous: {lag: 30 min}}}
users:
  sales: {count: 30, enter: erp, downtime_cost: $600/h}
  stores: {count: 12, enter: erp, downtime_cost: $120/h}
  staff: {count: 100, enter: wiki}
objectives:
  back: {rto: 1 h, after: disaster, of: [erp, wiki]}
  kept: {rpo: 45 min, after: disaster, of: [erp, wiki]}
study: {year: {trials: 4}}
";

/// Three of four servers carry 800 users each.
const POOL: &str = "hadr: 1
services: {web: {instances: 4, capacity_each: 1000 users, cost_each: $500/year}}
users: {all: {count: 2400, enter: web}}
objectives: {room: {utilization: 90%}}
study: {year: {trials: 4}}
";

struct Book(Vec<u8>);

/// The cells of a row that are not empty, by header.
#[derive(Debug)]
struct Record(BTreeMap<String, Data>);

impl Book {
    fn of(scenario: &str, command: &str) -> Self {
        let directory = temp_dir();
        std::fs::write(directory.path().join("s.yaml"), scenario).unwrap();
        hadr_in(directory.path(), &format!("{command} s.yaml -o s.xlsx")).exits_with_any(&[0, 4, 5]);
        Self(std::fs::read(directory.path().join("s.xlsx")).unwrap())
    }

    fn open(&self) -> Xlsx<Cursor<&[u8]>> {
        Xlsx::new(Cursor::new(&self.0[..])).unwrap()
    }

    fn rows(&self, sheet: &str) -> Vec<Record> {
        let range = self.open().worksheet_range(sheet).unwrap();
        let headers = range.headers().unwrap();
        let record = |row: &[Data]| {
            Record(headers.iter().cloned().zip(row.iter().cloned()).filter(|(_, cell)| !cell.is_empty()).collect())
        };
        range.rows().skip(1).map(record).collect()
    }

    /// The first row with this text under a header.
    #[track_caller]
    fn row(&self, sheet: &str, header: &str, text: &str) -> Record {
        let found = self.rows(sheet).into_iter().find(|row| row.text(header) == text);
        found.unwrap_or_else(|| panic!("no `{text}` in {:?}", self.rows(sheet)))
    }
}

impl Record {
    fn text(&self, header: &str) -> &str {
        self.0.get(header).map_or("", |cell| cell.get_string().expect("a text"))
    }

    #[track_caller]
    fn number(&self, header: &str) -> f64 {
        self.0.get(header).and_then(Data::get_float).unwrap_or_else(|| panic!("no number `{header}` in {self:?}"))
    }

    #[track_caller]
    fn assert_numbers(&self, expected: &[(&str, f64)]) {
        for &(header, value) in expected {
            assert_near!(self.number(header), value, Tolerance::Mixed(1e-6), "`{header}` in {self:?}");
        }
    }
}
