"""Simulate high-availability and disaster-recovery designs.

    report = hadr.load("shop.yaml").run(seed=7)
    pandas.DataFrame(report.objectives)
    report.chart("availability")

The module runs the `hadr` command that is installed with it, which computes and formats everything.
"""

from importlib import metadata as _metadata

from ._display import Document, Page, Picture
from ._errors import Error, FileError, ScenarioError, UnstableError, UsageError
from ._explanation import Explanation
from ._report import Report, load_report
from ._scenario import Scenario, compare, load, parse

try:
    __version__ = _metadata.version("hadr")
except _metadata.PackageNotFoundError:
    __version__ = "0+unknown"

__all__ = [
    "Document",
    "Error",
    "Explanation",
    "FileError",
    "Page",
    "Picture",
    "Report",
    "Scenario",
    "ScenarioError",
    "UnstableError",
    "UsageError",
    "compare",
    "load",
    "load_report",
    "parse",
]
