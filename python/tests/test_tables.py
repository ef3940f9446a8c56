"""Tables hold the figures of the CSV, in columns that pandas can use."""

import math
import re
from pathlib import Path

import pandas
import pytest
from support import ROOT

import hadr
from hadr import _tables

STORED = ROOT / "tests/stored/v0.4"


def test_rows_equal_the_csv_even_where_infinite(shop: hadr.Scenario) -> None:
    fire = {"destroy": "east"}
    report = shop.set("incidents", {"fire": fire}).run(trials=5)
    report.save("result.csv")
    rows = pandas.DataFrame(report.rows)
    expected = pandas.read_csv("result.csv").head(len(rows))
    for column, name in {"value": "value", "drawn.worst": "worst", "interval.low": "low", "when": "when"}.items():
        pandas.testing.assert_series_equal(rows[column], expected[name], check_names=False, check_exact=True)
    failures = pandas.DataFrame(report.failures)
    assert failures.query("metric == 'data_lost'")["value"].max() == math.inf
    assert {"year", "always"}.isdisjoint(failures["when"])


def test_no_value_is_not_infinity() -> None:
    report = hadr.load_report(STORED / "capacity.json")
    assert report.data["variant"] is None
    assert report.verdict is None
    data = {"sampling": [{"caveats": [{"value": None}]}], "cost": {"downtime": None}, "rows": [{"value": None}]}
    assert _tables.with_infinities(data) == data | {"rows": [{"value": math.inf}]}


def test_the_unbounded_keys_are_those_of_the_rust_types() -> None:
    folders = [ROOT / "src/results", ROOT / "src/core/event"]
    source = "".join(path.read_text() for folder in folders for path in folder.rglob("*.rs"))
    unbounded = re.findall(r'deserialize_with = "[\w:]*endless\w*".*\n\s*(?:pub\S* )?(\w+):', source)
    assert len(unbounded) == len(re.findall(r'"[\w:]*endless\w*"', source))
    # The data of a remark has no Rust type.
    unbounded += ["downtime", "full_copy", "loss"]
    assert set(unbounded) == _tables.UNBOUNDED

    # A field that is written as `null` when it has no value, and shares its name with one of those, is an exception.
    fields = re.findall(r"((?:^ *#\[.*\n)*) *pub (\w+): Option<", source, re.MULTILINE)
    clashing = [name for attributes, name in fields if name in unbounded and "skip_serializing" not in attributes]
    assert sorted(clashing) == sorted(key for _, key in _tables.OPTIONAL)


def test_a_search_has_a_row_for_each_candidate(shop: hadr.Scenario) -> None:
    report = shop.optimize("services.web.instances", [4, 6], trials=5)
    designs = pandas.DataFrame(report.designs).set_index("services.web.instances")
    assert designs["best"].to_dict() == {4: False, 6: True}
    # A zone holds two of the web servers, and the others refuse what they cannot carry.
    assert designs["utilization.value"].to_dict() == {4: 1, 6: 5000 / (4 * 2000)}
    assert designs["offered_utilization.value"][4] == 5000 / (2 * 2000)

    objectives = pandas.DataFrame(report.table("optimization.candidates.scorecard.objectives"))
    headroom = objectives.query("name == 'headroom'").set_index("candidates.title")
    assert headroom["verdict"].to_dict() == {"web=4": "missed", "web=6": "met"}
    with pytest.raises(hadr.UsageError, match=r"no `candidate` .* candidates"):
        report.table("optimization.candidate")


@pytest.mark.parametrize("name", ["run", "sweep", "optimize", "sensitivity", "stress", "capacity", "fit"])
def test_every_part_of_a_stored_result_is_a_table(name: str) -> None:
    report = hadr.load_report(STORED / f"{name}.json")
    for key, part in report.data.items():
        if isinstance(part, list):
            table = report.table(key)
            assert len(table) == len(part)
            assert all(list(row) == list(table[0]) for row in table)
            assert not any(isinstance(cell, dict) for row in table for cell in row.values())


def test_a_new_key_needs_no_code(shop: hadr.Scenario) -> None:
    shop.run(trials=5).save("result.json")
    added = '{"queues": [{"name": "mail", "peaks": [{"size": {"value": null, "interval": [1, 2]}}, {"at": 3}]}],'
    Path("later.json").write_text(added + Path("result.json").read_text().removeprefix("{"))
    blank = {"queues.name": "mail", "size.value": None, "size.interval.low": None, "size.interval.high": None}
    assert hadr.load_report("later.json").table("queues.peaks") == [
        blank | {"size.value": math.inf, "size.interval.low": 1, "size.interval.high": 2, "at": None},
        blank | {"at": 3},
    ]


def test_a_capacity_plan_has_its_years() -> None:
    plan = hadr.load_report(ROOT / "tests/stored/v0.5/capacity.json").table("capacity.pools.plan")
    assert [(row["pools.name"], row["year"]) for row in plan] == [("web", 0), ("web", 1), ("web", 2)]


def test_candidates_count_their_missed_objectives(shop: hadr.Scenario) -> None:
    designs = shop.optimize("services.web.instances", [5, 6], trials=5).designs
    assert [design["missed"] for design in designs] == [1, 0]
    assert _tables._missed({"evaluation": "skipped", "scorecard": {"objectives": []}}) is None


def test_each_application_has_a_row() -> None:
    report = hadr.load(ROOT / "tests/stored/v0.8/estate.yaml").run(trials=5)
    figures = {
        (row["objectives.name"], row["service"]): (row["value"], row["verdict"])
        for row in report.table("objectives.services")
    }
    timed = [row for row in report.applications if row["rto.objective"]]
    assert len(timed) > 1
    for row in timed:
        assert (row["rto.value"], row["rto.verdict"]) == figures[row["rto.objective"], row["name"]]
    with pytest.raises(hadr.UsageError, match="has no `questions`"):
        _ = hadr.load_report(STORED / "capacity.json").questions


def test_each_failure_has_its_effects() -> None:
    report = hadr.load(ROOT / "scenarios/one-pool.yaml").run(trials=5)
    assert {row["when"] for row in report.effects} == {row["name"] for row in report.table("losses")}
    longest: dict[str, float] = {}
    for row in report.failures:
        if row["metric"] == "time_to_recover":
            longest[row["when"]] = max(row["value"], longest.get(row["when"], 0))
    assert {row["when"]: row["down_for"] for row in report.effects if row["down_for"]} == {
        when: seconds for when, seconds in longest.items() if seconds
    }
    assert any(row["load.taken_by"] for row in report.effects)
    with pytest.raises(hadr.UsageError, match="has no `effects`"):
        _ = hadr.load_report(STORED / "capacity.json").effects
