"""The result of a study."""

import json
import re
from collections.abc import Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any, Literal, TypeAlias

from . import _tables
from ._arguments import flags
from ._command import execute
from ._display import Page, Picture
from ._errors import UsageError
from ._files import FilePath, absolute, check_output, read, write
from ._tables import Table

Verdict: TypeAlias = Literal["met", "missed", "undecided"]

_RESULT = "result.json"


class Report:
    """What a study or `load_report` returns.

    A table is a list of dictionaries, for `pandas.DataFrame`. Times are in seconds, shares are fractions, and a time
    without an end is `math.inf`.
    """

    def __init__(self, formats: Mapping[str, bytes], verdict: Verdict | None, inputs: Sequence[Path]) -> None:
        """`formats` has the command's outputs by suffix, and `inputs` the files that `save` must not replace."""
        self._formats = formats
        self._verdict = verdict
        self._inputs = inputs

    @property
    def verdict(self) -> Verdict | None:
        """What the exit code says.

        It is None if no objective was judged, for a saved result, and for `compare`, `sweep`, `sensitivity` and `fit`.
        """
        return self._verdict

    @cached_property
    def data(self) -> dict[str, Any]:
        """The whole result, with the fields of its JSON."""
        data: dict[str, Any] = _tables.with_infinities(json.loads(self._formats[".json"]))
        data.pop("checksum", None)
        return data

    @property
    def objectives(self) -> Table:
        """The verdict, worst value and limit of each objective."""
        return _tables.verdicts(self.data)

    @property
    def applications(self) -> Table:
        """The verdict, RTO, RPO and main wait of each application, the worst first."""
        return self._since((0, 9), "applications")

    @property
    def questions(self) -> Table:
        """Each guess once, in words. Those that can change a verdict come first."""
        return self._since((0, 9), "questions")

    @property
    def effects(self) -> Table:
        """What each failure does, the worst first: its rate, who is down and for how long, and who takes the load."""
        return self._since((0, 10), "effects")

    @property
    def reasons(self) -> Table:
        """The terms of each objective's value and what causes them, each with its key and line in the scenario."""
        return _tables.reasons(self.data["objectives"])

    @property
    def rows(self) -> Table:
        """One row for each figure of a failure, of normal operation or of the year."""
        return self._entries("rows")

    @property
    def failures(self) -> Table:
        """The rows of failures and incidents."""
        names = {failure["name"] for failure in self._entries("losses")}
        return [row for row in self.rows if row["when"] in names]

    @property
    def findings(self) -> Table:
        """The weaknesses of the design, the most severe first."""
        return self._entries("findings")

    @property
    def data_risks(self) -> Table:
        """How often each service loses all data, and how often writes beyond its RPO."""
        return self._entries("data_risks")

    @property
    def backlogs(self) -> Table:
        """The peak, the longest delay and the time to drain of each backlog, by failure."""
        return self._entries("backlogs")

    @property
    def designs(self) -> Table:
        """The settings and scorecard of each compared design, or of each candidate of `optimize`."""
        return _tables.designs(self.data)

    def table(self, path: str) -> Table:
        """Any list in `data` by its dotted path, such as `capacity.pools` or `stress.pairs.effects`."""
        return _tables.select(self.data, path)

    def chart(self, kind: str | None = None, **options: object) -> Picture:
        """Draws a chart, with the kinds and options of `hadr chart`."""
        words = flags(options, self._inputs).words
        kinds = [] if kind is None else [kind]
        return Picture(lambda name: self._render("chart", name, words, kinds), self._inputs)

    def page(self) -> Page:
        """The HTML report for a design review."""
        return Page(self._render("report", "report.html").decode())

    def save(self, path: FilePath, *, force: bool = False) -> None:
        """Writes .html, .pptx (a deck), .xlsx, .json, .csv, .md or .txt.

        It keeps the files that the command keeps, and `force` is the command's `--force`.
        """
        check_output(path, self._inputs)
        suffix = Path(path).suffix.lower()
        # The JSON was printed or loaded, so its checksum is missing or may be stale.
        if suffix in self._formats and suffix != ".json":
            write(path, self._formats[suffix], force)
        elif suffix in (".html", ".pptx", ".xlsx", ".json", ".csv", ".md", ".txt"):
            write(path, self._render("report", "report" + suffix), force)
        else:
            suffixes = ".html, .pptx, .xlsx, .json, .csv, .md or .txt"
            raise UsageError(f"this result cannot be saved as `{path}`: use {suffixes}")

    def __repr__(self) -> str:
        """The command's summary."""
        if ".txt" in self._formats:
            summary, _, _checksum = self._formats[".txt"].decode().rpartition("\n\n")
            return summary
        return f"<hadr.Report {self.data.get('title')!r}>"

    def _entries(self, key: str) -> Table:
        # The JSON may omit an empty list.
        return self.table(key) if key in self.data else []

    def _since(self, release: tuple[int, int], key: str) -> Table:
        # An empty table would say that nothing is late, guessed or down.
        if tuple(int(part) for part in re.findall(r"\d+", self.data["hadr"])[:2]) < release:
            raise UsageError(f"a result of hadr {self.data['hadr']} has no `{key}`: run it again, or see its `page()`")
        return self._entries(key)

    def _render(self, command: str, name: str, options: Sequence[str] = (), operands: Sequence[str] = ()) -> bytes:
        inputs = {_RESULT: self._formats[".json"]}
        return execute(command, options, [_RESULT, *operands], inputs, [name]).written[name]


def load_report(path: FilePath) -> Report:
    """Reads a result that was saved as JSON."""
    content = read(path)
    try:
        data = json.loads(content)
    except ValueError:
        data = None
    if not (isinstance(data, dict) and "rows" in data and "objectives" in data):
        raise UsageError(f"`{path}` is not a result of hadr 0.2 or later: name a file from `-o result.json`")
    report = Report({".json": content}, None, [absolute(path)])
    # The command refuses a damaged result or a newer format, whose tables could be misread.
    name = Path(path).name
    execute("report", [], [name], {name: content}, ["report.html"])
    return report
