//! Cells that are one word or phrase: no value, a time in words, a tier, a status or a relation.

use super::Vocabulary;
use crate::cells::headings::words;
use hadr_core::seconds::{DAY, HOUR, WEEK};

/// A cell without a value.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Blank {
    /// There is no such thing.
    None,
    /// The question does not arise, which a user may also write for `None`.
    NotApplicable,
    No,
    Unknown,
}

pub(in crate::import::sheets) static BLANKS: Vocabulary<Blank> = Vocabulary::new(&[
    (
        Blank::None,
        "-, --, –, —, null, none, nil, kein, keine, keiner, keines, nicht vorhanden, aucun, aucune, néant, ninguno, \
        ninguna, nessuno, nessuna",
    ),
    (
        Blank::NotApplicable,
        "n/a, na, n.a., n.a, n. a., not applicable, entfällt, nicht relevant, nicht zutreffend, sans objet, s.o., s/o, \
        non applicable, no aplica, no aplicable, non applicabile",
    ),
    (Blank::No, "no, n, false, not replicated, nein, non"),
    (
        Blank::Unknown,
        "?, ??, ???, tbd, tbc, tba, todo, unknown, #n/a, unbekannt, keine angabe, k. a., k.a., inconnu, desconocido, \
        n.d., nicht ermittelt, zu klären, à définir, à déterminer, à évaluer, à confirmer, non renseigné, por definir, \
        por determinar, da definire",
    ),
]);

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum TimeInWords {
    Zero,
    NearlyZero,
    HalfDay,
    NotMeasured,
    /// The test has ended without a recovery.
    NotRecovered,
    NoTarget,
}

/// With their words joined.
pub(in crate::import::sheets) static TIMES: Vocabulary<TimeInWords> = Vocabulary::new(&[
    (TimeInWords::Zero, "zero, nodataloss, zerodataloss, noloss, nodowntime, zerodowntime"),
    (
        TimeInWords::NearlyZero,
        "nearzero, near0, immediate, immediately, instant, realtime, nearrealtime, continuous, continuously, \
        synchronous, kontinuierlich, continu, continue, encontinu, tempsréel, tiemporeal, temporeale, echtzeit, \
        continuo, continua",
    ),
    (TimeInWords::HalfDay, "halfday, halfaday"),
    (
        TimeInWords::NotMeasured,
        "nottested, notyettested, nevertested, untested, notmeasured, notknown, nichtgetestet, nichtgemessen, \
        nonmesuré, nontesté, noprobado, nomedido, nontestato",
    ),
    (
        TimeInWords::NotRecovered,
        "notrecovered, neverrecovered, notrestored, didnotrecover, nichtwiederhergestellt, nonrétabli, nonrestauré, \
        norecuperado, nonripristinato",
    ),
    (
        TimeInWords::NoTarget,
        "besteffort, bestefforts, notarget, notdefined, undefined, notrequired, notset, asneeded, deferred",
    ),
]);

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum TestResult {
    /// It contradicts no verdict.
    Harmless,
    /// It is harmless too, but only a header can say that it answers for a test.
    Yes,
    Failed,
}

pub(in crate::import::sheets) static TEST_RESULTS: Vocabulary<TestResult> = Vocabulary::new(&[
    (
        TestResult::Harmless,
        "pass, passed, ok, success, successful, met, not tested, never tested, untested, bestanden, erfolgreich, \
        réussi, réussie, succès, superado, exitoso, exitosa, superato, riuscito, positivo, erfüllt, conforme, cumple",
    ),
    (TestResult::Yes, "yes, ja, oui, sí, sì, si"),
    (
        TestResult::Failed,
        "fail, failed, failure, unsuccessful, aborted, abandoned, not passed, not met, ko, nicht bestanden, \
        fehlgeschlagen, échec, échoué, fallido, fallito, non superato, no superado, negativo, missed, fallida, \
        nicht erfüllt, nicht erfolgreich, not successful, not ok, non conforme, non réussi, no cumple",
    ),
]);

pub(in crate::import::sheets) const PASS_MARKS: [char; 3] = ['✅', '✔', '✓'];
pub(in crate::import::sheets) const FAIL_MARKS: [char; 3] = ['❌', '✘', '✗'];

/// In seconds.
pub(in crate::import::sheets) static FREQUENCIES: Vocabulary<f64> = Vocabulary::new(&[
    (HOUR, "hourly, stündlich, horaire, horaria, oraria, orario"),
    (
        DAY,
        "daily, nightly, täglich, tägliche, nächtlich, quotidien, quotidienne, diaria, diario, diarias, diarios, \
        tägliches, quotidiens, quotidiennes, journalier, journalière, diariamente, nocturno, notturna, nocturna, \
        giornaliera, giornaliero, notturno",
    ),
    (WEEK, "weekly, wöchentlich, wöchentliche, hebdomadaire, hebdomadaires, semanal, semanales, settimanale"),
    (2.0 * WEEK, "fortnightly, biweekly"),
    (31.0 * DAY, "monthly, monatlich, monatliche, mensuel, mensuelle, mensual, mensile"),
    (92.0 * DAY, "quarterly"),
    (366.0 * DAY, "yearly, annually"),
]);

/// As in `three times a day`.
pub(in crate::import::sheets) static COUNTS: Vocabulary<u16> = Vocabulary::new(&[
    (2, "two, zwei, deux, dos, due"),
    (3, "three, drei, trois, tres, tre"),
    (4, "four, vier, quatre, cuatro, quattro"),
]);

/// Monday is 0. A range of days can also be written with their names.
pub(in crate::import::sheets) static DAYS: Vocabulary<&[usize]> = Vocabulary::new(&[
    (
        &[0, 1, 2, 3, 4],
        "weekday, weekdays, weeknight, weeknights, workday, workdays, m f, mo fr, werktags, werktäglich, \
        arbeitstäglich",
    ),
    (&[5, 6], "weekend, weekends"),
    (&[0], "mon, monday, mondays, montag, montags, lundi, lunes, lunedì"),
    (&[1], "tue, tues, tuesday, tuesdays, dienstag, dienstags, mardi, martes, martedì"),
    (&[2], "wed, weds, wednesday, wednesdays, mittwoch, mittwochs, mercredi, miércoles, mercoledì"),
    (&[3], "thu, thur, thurs, thursday, thursdays, donnerstag, donnerstags, jeudi, jueves, giovedì"),
    (&[4], "fri, friday, fridays, freitag, freitags, vendredi, viernes, venerdì"),
    (&[5], "sat, saturday, saturdays, samstag, samstags, samedi, sábado, sabato"),
    (&[6], "sun, sunday, sundays, sonntag, sonntags, dimanche, domingo, domenica"),
]);

/// With their words joined. Roman numerals and letters count from 1.
pub(in crate::import::sheets) static TIERS: Vocabulary<u32> = Vocabulary::new(&[
    (0, "platinum, missioncritical"),
    (
        1,
        "gold, critical, businesscritical, veryhigh, highest, vital, i, a, kritisch, sehrhoch, critique, \
        crítica, critica, vitale, crítico, critico, critiques, muyalta, muyalto, trèshaute, trèsélevé, trèsélevée",
    ),
    (2, "silver, high, essential, ii, b, hoch, haute, haut, élevé, élevée, alta, alto"),
    (
        3,
        "bronze, medium, med, moderate, normal, standard, important, necessary, iii, c, mittel, moyenne, moyen, \
        media, medio, importante, importantes",
    ),
    (
        4,
        "low, noncritical, notcritical, nonessential, minor, iv, d, niedrig, gering, basse, bas, faible, baja, bajo, \
        bassa, basso",
    ),
    (5, "verylow, lowest, deferrable, deferred, besteffort, v, e, differibile"),
]);

pub(in crate::import::sheets) const RANGE_MARKS: [&str; 6] = [" to ", " bis ", " à ", "–", "—", "-"];

/// What precedes a time that is its upper bound, or near enough.
pub(in crate::import::sheets) const AT_MOST: &str = "<|≤|⩽|=|~|≈|up to |within |under |less than |no more than |\
    at most |maximum |max. |max |about |around |approx. |approx |approximately |circa |ca. |ca |c. |environ |every |\
    once |alle |toutes les |tous les |cada |ogni ";
/// What follows such a time.
pub(in crate::import::sheets) const OR_LESS: [&str; 4] = [" or less", " max", " maximum", " at most"];
pub(in crate::import::sheets) const AT_LEAST: [&str; 5] = [">", "≥", "more than ", "over ", "at least "];
pub(in crate::import::sheets) const ARTICLES: [&str; 4] = ["a ", "an ", "one ", "per "];

/// The words that precede the number of a tier in a title.
pub(in crate::import::sheets) const TIER_LABELS: [&str; 4] = ["tier", "priority", "phase", "wave"];
/// In a cell, these may too.
pub(in crate::import::sheets) const CLASS_LABELS: [&str; 3] = ["class", "level", "category"];
/// These begin a unit of working time, as in `Arbeitstag`.
pub(in crate::import::sheets) const WORKING_PREFIXES: [&str; 2] = ["arbeits", "werk"];

#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum TimeWord {
    Every,
    Times,
    Twice,
    Per,
    Night,
    Link,
    Working,
    /// It stands before or after a time of day.
    Clock,
    Unit,
    Units,
}

pub(in crate::import::sheets) static TIME_WORDS: Vocabulary<TimeWord> = Vocabulary::new(&[
    (TimeWord::Every, "every, each, alle, jede, jeden, chaque, les, cada, ogni"),
    (TimeWord::Times, "x, times, mal, fois, vez, veces, volta, volte"),
    (TimeWord::Twice, "twice, zweimal"),
    (TimeWord::Per, "a, an, per, pro, am, par, al, por"),
    (TimeWord::Night, "night, nacht, nuit, nuits, noche, notte"),
    (TimeWord::Link, "on, to"),
    (
        TimeWord::Working,
        "business, working, ouvré, ouvrés, ouvrable, ouvrables, hábil, hábiles, lavorativo, lavorativi",
    ),
    (TimeWord::Clock, "at, um, à, las, uhr, utc, gmt, cet, est"),
    (TimeWord::Unit, "minute, hour, day, week"),
    (TimeWord::Units, "seconds, minutes, hours, days, weeks"),
]);

/// A word in a cell that may be no more than one phrase.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Part {
    /// The phrase, with its words joined.
    Phrase,
    Filler,
}

pub(in crate::import::sheets) static STATELESS: Vocabulary<Part> = Vocabulary::new(&[
    (Part::Phrase, "stateless, nostate, nodata, nodatastored, nopersistentdata, nopersistentstate, statelessnodata"),
    (Part::Filler, "0, 0s, 0m, 0h, zero, none, n, a, na, s, min, minutes, h, hours, service, app, application, is"),
]);

/// The bare names of protections.
pub(in crate::import::sheets) static METHODS: Vocabulary<Part> = Vocabulary::new(&[
    (
        Part::Phrase,
        "replication, replicated, replica, mirror, mirrored, mirroring, backup, backups, restore, backuprestore, \
        restorebackup",
    ),
    (Part::Filler, "san, storage, async, asynchronous, offsite, and, from, only"),
]);

impl Vocabulary<Part> {
    pub fn spells(&self, words: &[String]) -> bool {
        let kept = words.iter().filter(|word| self.get(word) != Some(Part::Filler));
        self.get(&String::from_iter(kept.map(String::as_str))) == Some(Part::Phrase)
    }
}

/// How a caller relates to its callee, as a CMDB exports it.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Direction {
    /// The caller needs the callee.
    Stated,
    Reversed,
    /// The cell is empty, or has a word such as `HTTP`.
    Unstated,
    /// One stands in for the other after a failure, or works without it.
    NoDependency,
    /// The cell states a direction in unknown words.
    Unknown,
}

/// With their words joined.
static RELATIONS: Vocabulary<Direction> = Vocabulary::new(&[
    (
        Direction::Stated,
        "dependson, dependency, needs, requires, uses, calls, consumes, runson, hostedon, poweredby, cooledby, \
        providedby, virtualizedby, connectsto, receivesdatafrom, readsfrom, hard, blocking, mandatory, zwingend, \
        bloquant, bloquante, obligatoire, bloqueante, bloccante",
    ),
    (
        Direction::Reversed,
        "usedby, neededby, requiredby, calledby, consumedby, runs, hosts, powers, cools, provides, supports, \
        virtualizes, serves",
    ),
    (
        Direction::NoDependency,
        "drprovidedby, providesdrfor, backupdoneby, doesbackupfor, backedupby, backsup, replicatesto, none, soft, \
        optional, nonblocking, nichtblockierend, nichtzwingend, nonbloquant, nonbloquante, facultatif, facultative, \
        optionnel, optionnelle, opcional, nobloqueante, opzionale, nonbloccante",
    ),
]);

impl Direction {
    /// ServiceNow writes both directions, that of the parent first: `Powers::Powered by`.
    pub fn of(text: &str) -> Self {
        let (first, other) = text.split_once("::").map_or((text, Self::Unstated), |(first, _)| (first, Self::Unknown));
        RELATIONS.get(&words(first).concat()).unwrap_or(other)
    }
}
