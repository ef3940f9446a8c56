"""The wheel is complete, and the examples of the README, the manual and the notebook work."""

import re
import shutil
from importlib import metadata
from pathlib import Path

import nbclient
import nbformat
import pytest
from support import ROOT, command

import hadr


def blocks(page: str, language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```", (ROOT / page).read_text(), re.MULTILINE | re.DOTALL)


def test_the_wheel_is_complete() -> None:
    assert command("--version").stdout == f"hadr {hadr.__version__}\n"
    assert {"py.typed", "LICENSE", "LICENSE-HadrSans.txt"} <= {file.name for file in metadata.files("hadr") or []}
    assert not metadata.requires("hadr")


@pytest.mark.parametrize("page", ["README.md", "docs/python.md"])
def test_the_examples_run_and_print_what_their_comments_say(page: str, capsys: pytest.CaptureFixture[str]) -> None:
    Path("shop.yaml").write_text(blocks("README.md", "yaml")[0])
    shutil.copy(ROOT / "docs/synthetic-incidents.csv", "incidents.csv")
    source = "\n".join(blocks(page, "python"))
    exec(source, {})
    shown = re.findall(r"^print\(.*\)  # (.*)", source, re.MULTILINE)
    assert shown
    assert capsys.readouterr().out.splitlines() == shown


def test_the_manual_names_the_whole_interface() -> None:
    manual = (ROOT / "docs/python.md").read_text()
    members = [name for kind in [hadr.Scenario, hadr.Report, hadr.Picture] for name in vars(kind)]
    public = [name for name in [*hadr.__all__, *members] if not name.startswith("_")]
    assert [name for name in public if not re.search(rf"[`.]{name}[`(]", manual)] == []


def test_the_notebook_ends_with_an_availability_chart() -> None:
    notebook = nbformat.read(ROOT / "examples/availability.ipynb", as_version=4)
    nbformat.validate(notebook)
    nbclient.execute(notebook, timeout=120)
    outputs = [output for cell in notebook.cells for output in cell.get("outputs", [])]
    assert [output for output in outputs if output.output_type == "stream" and output.name == "stderr"] == []
    assert any("<table" in output.get("data", {}).get("text/html", "") for output in outputs)
    assert outputs[-1].data["image/svg+xml"] == Path("availability.svg").read_text()
    # The text of the notebook draws these conclusions.
    verdicts = [output.text for output in outputs if output.output_type == "stream"]
    assert verdicts == ["missed\n", "met\n"]
