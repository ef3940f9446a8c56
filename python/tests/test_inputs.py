"""Changed scenarios and data frames are inputs like files, and no call replaces an input."""

import io
import math
import re
from collections.abc import Callable
from pathlib import Path, PureWindowsPath

import pandas
import pytest
from support import ROOT

import hadr
from hadr import _scenario

POOL = """\
hadr: 1
services: {web: {instances: 2}}
users: {staff: {count: 10, enter: web}}
study: {year: {trials: 2}, incidents: {trials: 2}}
"""

# Priority 1 has 90 + 1,500 minutes.
LOG = """\
start,end,priority
2024-01-15 10:00,2024-01-15 11:30,1
2024-03-02 22:00,2024-03-03 23:00,1
2024-05-21 08:00,,
"""


def test_no_call_replaces_an_input() -> None:
    contents = {"pool.txt": POOL, "old.txt": POOL, "log.txt": LOG}
    for name, text in contents.items():
        Path(name).write_text(text)
    Path("link.svg").symlink_to("log.txt")
    Path("link.md").hardlink_to("pool.txt")
    pool = hadr.load("pool.txt")
    fitted = pool.fit("log.txt", output="result.json")
    for call in [
        lambda: pool.fit("log.txt", output="log.txt"),
        lambda: pool.fit("log.txt", output=iter(["new.yaml", Path("link.svg")])),
        lambda: pool.run(output="pool.txt", force=True),
        lambda: pool.run(against="old.txt").save("old.txt"),
        lambda: pool.plan(output="link.md", force=True),
        lambda: pool.show(output="pool.txt", force=True),
        lambda: pool.show().save("pool.txt"),
        lambda: fitted.chart(output="link.svg"),
        lambda: fitted.chart("availability").save("link.svg"),
        lambda: hadr.compare(pool, hadr.load("old.txt"), output="old.txt", force=True),
        lambda: hadr.load_report("result.json").save("result.json"),
    ]:
        with pytest.raises(hadr.UsageError, match="is an input"):
            call()
    assert {name: Path(name).read_text() for name in contents} == contents


@pytest.mark.parametrize("path", ["/plans/shop.yaml", "D:shop.yaml", r"D:\plans\shop.yaml", r"..\shop.yaml"])
def test_the_copy_of_a_windows_path_stays_in_its_directory(path: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_scenario, "PurePath", PureWindowsPath)
    assert _scenario._shown(path) == "shop.yaml"


def test_the_earlier_result_of_a_chart_may_have_a_relative_path() -> None:
    for name in ["old.json", "new.json"]:
        Path(name).write_bytes((ROOT / "tests/stored/v0.9/estate.json").read_bytes())
    assert hadr.load_report("new.json").chart("changes", before="old.json").svg.startswith("<svg")


def test_each_compared_scenario_keeps_its_changes() -> None:
    pool = hadr.parse(POOL, "pool.yaml").set("users.staff.count", 20)
    designs = hadr.compare(pool.set("services.web.instances", 1), pool, pool.set("services.web.instances", 3)).designs
    assert [design["title"] for design in designs] == ["pool.yaml, web=1", "pool.yaml", "pool.yaml, web=3"]
    swept = pool.sweep("services.web.instances", [1, 2, 3]).designs
    for column in ["inventory.servers", "demand.users", "unavailability.value"]:
        assert [design[column] for design in designs] == [design[column] for design in swept]


def test_a_path_may_have_a_name_with_an_equals_sign() -> None:
    pool = hadr.parse(POOL.replace("web", "app=web"))
    designs = pool.sweep("services.app=web.instances", [1, 3]).designs
    assert [design["inventory.servers"] for design in designs] == [1, 3]


def test_a_fit_applies_changes_and_logs_its_warnings(caplog: pytest.LogCaptureFixture) -> None:
    Path("log.csv").write_text(LOG)
    report = hadr.parse(POOL).set("services.web.instances", 1).fit("log.csv")
    assert "Too little data" in caplog.text
    assert all(caplog.text.count(warning) == 1 for warning in report.data["calibration"]["warnings"])
    assert report.rows == hadr.parse(POOL.replace("instances: 2", "instances: 1")).fit("log.csv").rows


@pytest.mark.parametrize(
    "convert",
    [
        lambda frame: frame,
        lambda frame: frame.convert_dtypes(),
        lambda frame: frame.to_dict("records"),
        lambda frame: frame.set_index(["start", "priority"]),
        lambda frame: frame.set_index("start").rename_axis(None),
        lambda frame: frame.assign(duration=frame.end - frame.start).drop(columns="end"),
        lambda frame: frame.assign(minutes=frame.end - frame.start).drop(columns="end"),
        lambda frame: frame.assign(hours=[1.125, 25.375, None]).drop(columns="end"),
        lambda frame: frame.assign(
            start=frame.start.dt.tz_localize("UTC"), end=frame.end.dt.tz_localize("UTC").dt.tz_convert("+09:00")
        ),
    ],
)
def test_a_data_frame_is_a_log(convert: Callable[[pandas.DataFrame], pandas.DataFrame]) -> None:
    frame = pandas.read_csv(io.StringIO(LOG), parse_dates=["start", "end"])
    [fit] = hadr.parse(POOL).fit(convert(frame), where={"priority": 1}).table("calibration.fits")
    assert (fit["outages"], fit["total_downtime"]) == (2, 1590 * 60)


def test_a_workbook_is_a_log() -> None:
    book = Path(__file__).parents[2] / "tests/fixtures/import/workbooks/plan.xlsx"
    [fit] = hadr.parse(POOL).fit(book, sheet="Outages").table("calibration.fits")
    assert (fit["outages"], fit["total_downtime"]) == (3, (90 + 26 * 60 + 5) * 60)


def test_a_list_takes_its_answers_as_options() -> None:
    applications = hadr.load(ROOT / "tests/fixtures/import/questions/max-downtime.csv")
    unanswered = applications.run()
    assert (unanswered.verdict, unanswered.questions[0]["kind"]) == ("undecided", "reading")
    assert applications.run(ignore_rest=True).verdict == "undecided"
    assert applications.run(confirm=unanswered.questions[0]["option"].split()[1]).verdict == "missed"
    answered = applications.run(column={"rto": "Max downtime (hrs)"})
    assert {row["name"] for row in answered.applications if row["state"] == "red"} == {"ERP", "Warehouse"}


def test_an_argument_of_the_wrong_type_is_explained() -> None:
    pool = hadr.parse(POOL)
    for call, message in [
        (lambda: pool.fit(7), "not an incident log"),
        (lambda: pool.fit(["a.csv", "b.csv"]), "one argument for each log"),
        (lambda: pool.sweep("services.web.instances", 3), "needs a list"),
        (lambda: hadr.load({}), "not a path"),
        (lambda: hadr.compare(pool, "shop.yaml"), "argument 2 of `compare`"),
    ]:
        with pytest.raises(hadr.UsageError, match=message):
            call()


@pytest.mark.parametrize("cell", [math.nan, math.inf, pandas.NA, pandas.NaT])
def test_an_invalid_value_is_located(shop: hadr.Scenario, cell: object) -> None:
    with pytest.raises(hadr.UsageError, match=re.escape("`services.web.instances`")):
        hadr.parse({"hadr": 1, "services": {"web": {"instances": cell}}})
    with pytest.raises(hadr.UsageError, match=re.escape("`services.web.needs.2`")):
        shop.set("services.web", {"needs": ["database", cell]})
