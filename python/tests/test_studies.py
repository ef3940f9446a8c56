"""Each study gives the same bytes as the command."""

import html
import json
import shutil
from collections.abc import Callable
from datetime import date, timedelta
from pathlib import Path

import numpy
import pytest
from support import ROOT, SHOP, assert_same_files, command

import hadr

WEB = "services.web.instances"
SERVER = {
    "hadr": 1,
    "title": "One server",
    "services": {"app": {"instances": 1}},
    "users": {"staff": {"count": 10, "enter": "app"}},
    "study": {"year": {"trials": 8}},
}

STUDIES: list[tuple[str, Callable[[hadr.Scenario], hadr.Report], str | None]] = [
    ("run shop.yaml --seed 7 --trials 5", lambda shop: shop.run(seed=7, trials=5), "missed"),
    (f"run shop.yaml -P {WEB}=6 --trials 5", lambda shop: shop.set(WEB, 5).set(WEB, 6).run(trials=5), "met"),
    (
        "run shop.yaml -P services.web.capacity_each=null --trials 5",
        lambda shop: shop.set("services.web.capacity_each", None).run(trials=5),
        "undecided",
    ),
    (
        "run shop.yaml --against shop.yaml --matters 90s --trials 5",
        lambda shop: shop.run(against="shop.yaml", matters=timedelta(minutes=1.5), trials=5, seed=None, bom=False),
        "missed",
    ),
    # It judges only objectives on pairs, so its exit code of 0 says nothing here.
    ("stress shop.yaml --trials 5", lambda shop: shop.stress(trials=5), None),
    (f"sweep shop.yaml -P {WEB}=5..6 --trials 5", lambda shop: shop.sweep(WEB, numpy.arange(5, 7), trials=5), None),
    (
        f"optimize shop.yaml -P users.customers.count=4000 -P {WEB}=4..5 --trials 5",
        lambda shop: shop.set("users.customers.count", 4000).optimize({WEB: "4..5"}, trials=5),
        "met",
    ),
    (
        "capacity shop.yaml --growth 20% --years 1 --trials 5",
        lambda shop: shop.capacity(growth="20%", years=1, trials=5),
        "met",
    ),
]


@pytest.mark.parametrize(("line", "study", "verdict"), STUDIES, ids=[line for line, _, _ in STUDIES])
def test_a_study_equals_the_command(
    shop: hadr.Scenario, line: str, study: Callable[[hadr.Scenario], hadr.Report], verdict: str | None
) -> None:
    report = study(shop)
    command(f"{line} -o command.json -o command.csv -o command.txt -o command.md -o command.html -o command.xlsx")
    for suffix in ["json", "csv", "txt", "md", "html", "xlsx"]:
        report.save(f"module.{suffix}")
    assert_same_files("json csv txt md html xlsx")
    assert report.verdict == verdict
    summary = Path("command.txt").read_text(encoding="utf-8")
    assert repr(report) == summary[: summary.rindex("hadr checksum")].rstrip()


def test_a_sensitivity_study_equals_the_command() -> None:
    Path("server.json").write_text(json.dumps(SERVER))
    hadr.load("server.json").sensitivity(trials=1).save("module.json")
    command("sensitivity server.json --trials 1 -o command.json")
    assert_same_files("json")


def test_a_comparison_equals_the_command(shop: hadr.Scenario) -> None:
    larger = SHOP.replace("instances: 4", "instances: 6")
    Path("new").mkdir()
    Path("new/shop.yaml").write_text(larger)
    report = hadr.compare(shop, hadr.load("new/shop.yaml"), trials=5)
    report.save("module.json")
    command("compare shop.yaml new/shop.yaml --trials 5 -o command.json")
    assert_same_files("json")
    # The command exits with 0, although the baseline misses an objective.
    assert report.verdict is None


def test_parsed_scenarios_with_one_name_stay_apart() -> None:
    pair = SERVER | {"services": {"app": {"instances": numpy.int64(2)}}}
    designs = hadr.compare(hadr.parse(SERVER), hadr.parse(pair), trials=5).designs
    assert {row["title"]: row["inventory.servers"] for row in designs} == {"scenario.yaml": 1, "scenario-2.yaml": 2}


def test_a_fit_equals_the_command(shop: hadr.Scenario) -> None:
    shutil.copy(ROOT / "docs/synthetic-incidents.csv", "log.csv")
    report = shop.fit(
        "log.csv",
        map={"Storefront": "web"},
        where={"impact": ["major", "minor"]},
        from_=date(2023, 1, 1),
        trials=5,
        output="module.yaml",
    )
    report.save("module.json")
    options = "--map Storefront=web --where impact=major,minor --from 2023-01-01 --trials 5"
    command(f"fit shop.yaml log.csv {options} -o command.yaml -o command.json")
    assert_same_files("yaml json")
    with pytest.raises(hadr.UsageError, match="is an input"):
        report.save("log.csv")


def test_without_objectives_there_is_no_verdict() -> None:
    report = hadr.parse(SERVER).run(trials=5)
    assert report.verdict is None
    assert report.objectives == []
    assert report.designs == []


def test_values_arrive_whole(shop: hadr.Scenario) -> None:
    changed = shop.set("title", "-x; $(echo é)").set("services.web.mttr", {"uniform": [timedelta(hours=1), "1 h"]})
    report = changed.sweep("services.web.capacity_each", ["2,500 users", "5000 users"], trials=5)
    assert report.data["title"] == "-x; $(echo é)"
    assert {row["name"]: row["lasts"] for row in report.table("losses")}["instance web/1"] == 3600
    # Two of the four servers carry 5,000 users.
    utilization = {row["services.web.capacity_each"]: row["utilization.value"] for row in report.designs}
    assert utilization == {"2,500 users": 1.0, "5000 users": 0.5}


def test_a_scenario_never_changes(shop: hadr.Scenario) -> None:
    shop.set(WEB, 6)
    Path("shop.yaml").unlink()
    assert shop.run(trials=5).data["inventory"]["servers"] == 6


def test_a_work_directory_is_relative_to_the_caller(shop: hadr.Scenario) -> None:
    report = shop.run(trials=5, work_dir="study")
    report.save("module.json")
    command("resume study -o command.json")
    assert_same_files("json")
    assert hadr.load_report("command.json").rows == report.rows


def test_pictures_and_plans_equal_the_command(shop: hadr.Scenario) -> None:
    report = shop.run(trials=5)
    chart = report.chart("timeline", when="primary database/1", title="-1 server")
    chart.save("module.png")
    report.save("result.json")
    command("chart result.json timeline --when 'primary database/1' --title='-1 server' -o command.svg -o command.png")
    assert_same_files("png")
    assert chart._repr_svg_() == Path("command.svg").read_text(encoding="utf-8")

    chart.save("module.pptx")
    command("chart result.json timeline --when 'primary database/1' --title='-1 server' -o command.pptx")
    assert_same_files("pptx")
    report.save("module.pptx")
    command("report result.json -o command.pptx")
    assert_same_files("pptx")

    diagram = shop.set(WEB, 6).show()
    diagram.save("module.svg")
    diagram.save("module.mmd")
    command(f"show shop.yaml -P {WEB}=6 -o command.svg -o command.mmd")
    assert_same_files("svg mmd")

    command("plan shop.yaml --when east-a --trials 5 -o command.md")
    assert shop.plan(when="east-a", trials=5)._repr_markdown_() == Path("command.md").read_text(encoding="utf-8")


def test_an_old_drill_sheet_finds_its_person() -> None:
    drills = ROOT / "tests/fixtures/drills"
    sheet = (drills / "fire.csv").read_text(encoding="utf-8").replace(",\n", ",0:20:00\n")
    Path("drill.csv").write_text(sheet + "ops calls the vendor,,0:30:00\n", encoding="utf-8")
    office = hadr.load(drills / "office.yaml").set("services.db.copies.dr.promoted_by", "on-call")
    plan = office.plan(when="fire", measured="drill.csv", trials=1)
    assert "matches 3 of 4 rows" in plan
    assert "on-call fails over db (in the sheet: ops fails over db)" in plan
    assert "| ops calls the vendor | 0:30:00 |" in plan


def test_the_page_stays_inside_its_frame(shop: hadr.Scenario) -> None:
    page = shop.set("title", 'A "b" </iframe>').run(trials=5).page()
    _, source = page._repr_html_().split('srcdoc="')
    escaped, rest = source.split('"')
    assert html.unescape(escaped).endswith(page)
    assert rest == "></iframe>"


def test_a_swept_duration_is_named_in_seconds(shop: hadr.Scenario) -> None:
    report = shop.sweep("services.web.mttr", [timedelta(minutes=5), timedelta(hours=1)], trials=1)
    assert [design["services.web.mttr"] for design in report.designs] == ["300 s", "3600 s"]


def test_the_checksum_is_no_data_and_is_renewed() -> None:
    command("run shop.yaml -o result.json")
    written = json.loads(Path("result.json").read_bytes())
    stale = written["checksum"]
    Path("edited.json").write_text(json.dumps(written | {"title": "Edited"}, sort_keys=True))
    report = hadr.load_report("edited.json")
    assert "checksum" not in report.data
    for _ in range(2):
        report.save("saved.json")
    saved = json.loads(Path("saved.json").read_bytes())
    assert saved["title"] == "Edited"
    assert saved["checksum"] != stale


def test_a_saved_result_gives_every_format() -> None:
    command("run shop.yaml -o result.json -o command.txt -o command.md -o command.csv -o command.xlsx")
    report = hadr.load_report("result.json")
    for suffix in ["txt", "md", "csv", "xlsx"]:
        report.save(f"module.{suffix}")
    assert_same_files("txt md csv xlsx")
