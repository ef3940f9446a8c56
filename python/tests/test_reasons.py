"""The terms of a verdict, and the changes that meet it."""

import hadr

POOL = """hadr: 1
services:
  web: {instances: 3, capacity_each: 1000 users}
users:
  fans: {count: 1800, enter: web}
objectives:
  headroom: {utilization: 80%}
  back: {rto: 1 h}
study: {year: {trials: 1}}
"""


def test_the_terms_give_the_figures() -> None:
    report = hadr.parse(POOL).run()
    load = [(row["kind"], row["value"], row["line"]) for row in report.reasons if row["objective"] == "headroom"]
    assert load == [("offered", 1800, None), ("capacity", 2000, 3), ("down", None, 3)]
    waits = [row["value"] for row in report.reasons if row["part"] == "waits"]
    assert abs(sum(waits) / report.objectives[0]["value"] - 1) < 0.006


def test_explain_finds_the_server_that_is_missing() -> None:
    explanation = hadr.parse(POOL).explain("headroom")
    assert [row["verdict"] for row in explanation.objectives] == ["missed"]
    assert explanation.reasons[0]["value"] == 1800
    assert "services.web.instances=4" in explanation.fixes[0]["command"]
