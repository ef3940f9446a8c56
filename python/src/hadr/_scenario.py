"""A scenario, and the studies that can be run on it."""

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path, PurePath
from typing import TypeAlias

from . import _logs
from ._arguments import alternative, alternatives, flags, parameter, setting, to_json
from ._arguments import value as scenario_value
from ._command import Exit, Outcome, execute
from ._display import Document, Picture
from ._errors import UsageError
from ._explanation import Explanation
from ._files import FilePath, absolute, read
from ._report import Report, Verdict

Grid: TypeAlias = Mapping[str, Iterable[object]]
Log: TypeAlias = FilePath | _logs.Rows

# The other studies exit with 0 even if an objective is missed.
_JUDGING = frozenset({"capacity", "optimize", "run", "stress"})


@dataclass(frozen=True)
class _Source:
    """A scenario or an incident log."""

    name: str
    """The relative path that messages show."""
    content: bytes
    file: Path | None


class Scenario:
    """What `load` and `parse` return. It never changes, not even if its file does.

    The keyword arguments of each method are the options of the command of that name, as in `run(seed=7)`.
    """

    def __init__(self, source: _Source, settings: Mapping[str, str]) -> None:
        self._source = source
        self._settings = settings

    def set(self, path: str, value: object) -> "Scenario":
        """Returns a copy with one value changed, like `-P PATH=VALUE`. None removes the key.

        The next study validates it, so that several changes can depend on each other.
        """
        others = {other: text for other, text in self._settings.items() if other != path}
        return Scenario(self._source, others | {path: scenario_value(value, path)})

    def run(self, **options: object) -> Report:
        """Simulates each failure, estimates annual downtime, and judges the objectives."""
        return _study("run", [self], self._overrides(), options)

    def explain(self, objective: str | None = None, /, **options: object) -> Explanation:
        """Gives the arithmetic behind a verdict, by default of those that are missed, and finds changes that pass."""
        words = flags(options, _files([self._source])).words
        names, inputs = _inputs([self._source])
        operands = names if objective is None else [*names, objective]
        return Explanation(execute("explain", ["--format=json", *self._overrides(), *words], operands, inputs).printed)

    def stress(self, **options: object) -> Report:
        """Tries every pair of failures."""
        return _study("stress", [self], self._overrides(), options)

    def capacity(self, **options: object) -> Report:
        """Finds when each pool runs out of headroom, as in `capacity(growth="20%", years=3)`."""
        return _study("capacity", [self], self._overrides(), options)

    def sensitivity(self, **options: object) -> Report:
        """Halves and doubles each input."""
        return _study("sensitivity", [self], self._overrides(), options)

    def sweep(self, path: str | Grid, values: Iterable[object] | None = None, /, **options: object) -> Report:
        """Compares the values of one path, or all combinations of a dictionary of paths and their values."""
        return _study("sweep", [self], self._grid(path, values), options)

    def optimize(
        self, path: str | Grid | None = None, values: Iterable[object] | None = None, /, **options: object
    ) -> Report:
        """Finds the cheapest passing design among the variants and the values, which are given as for `sweep`."""
        return _study("optimize", [self], self._grid({} if path is None else path, values), options)

    def fit(self, log: Log, /, *logs: Log, **options: object) -> Report:
        """Checks the scenario against incident logs: files, pandas data frames or lists of dictionaries.

        With `output="fitted.yaml"`, it writes the fitted scenario, without the values of `set`.
        """
        return _study("fit", [self], self._overrides(), options, [_log(each) for each in (log, *logs)])

    def show(self, **options: object) -> Picture:
        """Draws the topology."""
        given = flags(options, _files([self._source]))
        return Picture(lambda name: self._write("show", name, given.words), given.inputs)

    def plan(self, **options: object) -> Document:
        """Writes the recovery plan for a failure, as in `plan(when="site east")`."""
        given = flags(options, _files([self._source]))
        return Document(self._write("plan", "plan.md", given.words).decode())

    def __repr__(self) -> str:
        settings = "".join(f" {path}={text}" for path, text in self._settings.items())
        return f"<hadr.Scenario {self._source.name}{settings}>"

    def _overrides(self) -> list[str]:
        return [parameter(path, text) for path, text in self._settings.items()]

    def _grid(self, path: str | Grid, values: Iterable[object] | None) -> list[str]:
        """A setting is a parameter with one value."""
        if isinstance(path, str) and values is not None:
            grid: Grid = {path: values}
        elif isinstance(path, Mapping) and values is None:
            grid = path
        else:
            raise UsageError("give a path and its values, or one dictionary of paths and their values")
        fixed = [parameter(key, alternative(text)) for key, text in self._settings.items() if key not in grid]
        return fixed + [parameter(key, alternatives(items, key)) for key, items in grid.items()]

    def _write(self, command: str, output: str, options: Sequence[str]) -> bytes:
        names, inputs = _inputs([self._source])
        return execute(command, [*self._overrides(), *options], names, inputs, [output]).written[output]


def load(path: FilePath) -> Scenario:
    """Reads and validates a scenario file."""
    return _validated(_read(path))


def parse(scenario: str | Mapping[str, object], name: str = "scenario.yaml") -> Scenario:
    """Validates a scenario given as YAML or as a dictionary. Messages call it `name`."""
    text = scenario if isinstance(scenario, str) else to_json(scenario, indent=2)
    return _validated(_Source(_shown(name), text.encode(), None))


def compare(baseline: Scenario, other: Scenario, /, *others: Scenario, **options: object) -> Report:
    """Compares scenarios with the first one, using the same random numbers."""
    scenarios = [baseline, other, *others]
    settings = []
    for position, scenario in enumerate(scenarios):
        if not isinstance(scenario, Scenario):
            raise UsageError(f"argument {position + 1} of `compare` is not a scenario: read it with `load` or `parse`")
        settings += [f"--file-setting={position}:{setting(path, text)}" for path, text in scenario._settings.items()]
    return _study("compare", scenarios, settings, options)


def _log(log: Log) -> _Source:
    return _read(log) if isinstance(log, str | os.PathLike) else _Source("table.json", _logs.encode(log), None)


def _read(path: FilePath) -> _Source:
    content = read(path)
    return _Source(_shown(path), content, absolute(path))


def _shown(path: FilePath) -> str:
    """The path as written if that stays inside the command's directory, or else its last part."""
    written = PurePath(path)
    if written.name in ("", "..", "-"):
        raise UsageError(f"`{path}` cannot name an input: use a name such as `shop.yaml`")
    # On Windows, `/plans/shop.yaml` and `D:shop.yaml` are not absolute, but leave the directory too.
    return written.name if written.anchor or ".." in written.parts else str(written)


def _validated(source: _Source) -> Scenario:
    execute("check", [], *_inputs([source]))
    return Scenario(source, {})


def _files(sources: Iterable[_Source]) -> list[Path]:
    return [source.file for source in sources if source.file]


def _inputs(sources: Iterable[_Source]) -> tuple[list[str], dict[str, bytes]]:
    """The name of each source for the command, and the content by name. Different sources of one name are numbered."""
    names = []
    inputs: dict[str, bytes] = {}
    for source in sources:
        path = Path(source.name)
        name = source.name
        number = 1
        # Some file systems ignore case.
        while any(taken.casefold() == name.casefold() and inputs[taken] != source.content for taken in inputs):
            number += 1
            name = str(path.with_stem(f"{path.stem}-{number}"))
        names.append(name)
        inputs[name] = source.content
    return names, inputs


def _study(
    command: str,
    scenarios: Sequence[Scenario],
    settings: Sequence[str],
    options: Mapping[str, object],
    logs: Sequence[_Source] = (),
) -> Report:
    sources = [*(scenario._source for scenario in scenarios), *logs]
    given = flags(options, _files(sources))
    names, inputs = _inputs(sources)
    # Options such as `full` and `bom` change these formats, and `fit` has no CSV.
    outputs = ["result.txt", "result.md"] if command == "fit" else ["result.txt", "result.md", "result.csv"]
    # With JSON on the standard output, the standard error has the warnings but not the verdict.
    print_json = ["--format=json"] if command == "fit" else ["--format=json", "--output=-"]
    outcome = execute(command, [*print_json, *settings, *given.words], names, inputs, outputs)
    formats = {Path(name).suffix: content for name, content in outcome.written.items()}
    return Report(formats | {".json": outcome.printed}, _verdict(command, outcome), given.inputs)


def _verdict(command: str, outcome: Outcome) -> Verdict | None:
    if outcome.exit is Exit.MISSED:
        return "missed"
    if outcome.exit is Exit.UNDECIDED:
        return "undecided"
    return "met" if command in _JUDGING and json.loads(outcome.printed).get("objectives") else None
