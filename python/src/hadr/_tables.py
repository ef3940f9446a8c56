"""Turns the JSON of a result into flat tables. It computes no figure."""

import json
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, TypeAlias

from ._errors import UsageError

Record: TypeAlias = dict[str, Any]
Table: TypeAlias = list[Record]

# JSON has `null` both for infinity and for no value. Under these keys it is infinity, which matters because pandas
# skips a missing value in `max()`. A test compares them with the Rust types.
UNBOUNDED = frozenset(
    {"alone", "before", "diverged", "downtime", "duration", "lag", "lasts", "limit", "loss", "mean", "mean_times"}
    | {"median", "missing", "p5", "p95", "time_over_capacity", "to", "value", "worst"}
    | {"longest_delay", "peak_backlog", "rejected", "time_to_drain", "full_copy"}
    | {"down_for", "full_service_after", "lost_writes", "recovery_time", "seconds"}
)

# (parent, key): where one of those keys names an optional value instead.
OPTIONAL = frozenset({("caveats", "value"), ("cost", "downtime"), ("tolerance", "limit"), ("users", "before")})

# Its keys are the names of objectives, and each value can be infinite.
_UNBOUNDED_BY_NAME = "recovery_times"

_RANGES = frozenset({"data_loss_interval", "downtime_interval", "inputs", "interval"})

# For a list whose positions have a meaning: the column that holds them.
_POSITIONS = {"plan": "year"}


def with_infinities(node: Any, key: str = "", parent: str = "") -> Any:
    if isinstance(node, dict):
        return {name: with_infinities(child, name, key) for name, child in node.items()}
    if isinstance(node, list):
        return [with_infinities(child, key, parent) for child in node]
    is_unbounded = (key in UNBOUNDED and (parent, key) not in OPTIONAL) or parent == _UNBOUNDED_BY_NAME
    return math.inf if node is None and is_unbounded else node


def select(data: Record, path: str) -> Table:
    """The entries at a dotted path, each after the plain values of the list entries that contain it."""
    # Each object reached so far, with the columns that it inherits.
    found: list[tuple[Record, Record]] = [({}, data)]
    keys = path.split(".")
    for depth, key in enumerate(keys, start=1):
        known = {name for _, node in found for name in node}
        if found and key not in known:
            raise UsageError(f"this result has no `{key}` in `{path}`: use one of {', '.join(sorted(known))}")
        is_last = depth == len(keys)
        found = [child for context, node in found for child in _children(context, node.get(key), key, is_last)]
    return rectangular(context | flatten(node) for context, node in found)


def _children(context: Record, node: Any, key: str, is_last: bool) -> Iterator[tuple[Record, Record]]:
    if isinstance(node, dict):
        yield context, node
    elif isinstance(node, list):
        for position, item in enumerate(node):
            entry = item if isinstance(item, dict) else {key: item}
            if key in _POSITIONS:
                entry = {_POSITIONS[key]: position} | entry
            scalars = {f"{key}.{name}": value for name, value in entry.items() if not isinstance(value, dict | list)}
            yield (context if is_last else context | scalars), entry
    elif node is not None:
        yield context, {key: node}


def verdicts(data: Record) -> Table:
    """The objectives without their reasons, whose columns differ by kind."""
    entries = [{key: value for key, value in entry.items() if key != "reason"} for entry in data["objectives"]]
    return rectangular(flatten(entry) for entry in entries)


def reasons(objectives: Iterable[Record]) -> Table:
    """A row for each term and each factor in the reasons of these objectives."""
    rows = []
    for objective in objectives:
        if not objective.get("reason"):
            continue
        (arithmetic,) = objective["reason"]["arithmetic"].values()
        for part, entry in _parts(arithmetic):
            key = entry.get("key", {})
            row = {"objective": objective["name"], "part": part, "kind": entry["kind"], "text": entry["text"]}
            row["value"] = entry.get("duration", entry.get("value"))
            rows.append(row | {name: key.get(name) for name in ("path", "line", "assumed")})
    return rows


def _parts(arithmetic: Record) -> Iterator[tuple[str, Record]]:
    if "pool" in arithmetic:
        pool = {"text": arithmetic["pool"]}
        yield "ratio", pool | {"kind": "offered", "value": arithmetic["offered"]}
        yield "ratio", pool | {"kind": "capacity", "value": arithmetic["capacity"], "key": arithmetic["key"]}
    for part in ("before", "waits", "obstacles", "terms", "factors"):
        for entry in arithmetic.get(part, []):
            yield part, entry


def designs(data: Record) -> Table:
    """The candidates of a search, or else the compared designs."""
    search = data.get("optimization")
    if search:
        return rectangular(
            _design(candidate) | {"missed": _missed(candidate), "best": index == search["best"]}
            for index, candidate in enumerate(search["candidates"])
        )
    comparison = data.get("comparison") or {}
    return rectangular(_design(design) for design in comparison.get("designs", []))


def _missed(candidate: Record) -> int | None:
    """None instead of 0 if the search did not judge all objectives."""
    count = [objective["verdict"] for objective in candidate["scorecard"].get("objectives", [])].count("missed")
    return count if count or candidate["evaluation"] == "full" else None


def _design(design: Record) -> Record:
    fields = {key: value for key, value in design.items() if key not in ("settings", "scorecard")}
    settings = {path: _number_or_text(text) for path, text in design.get("settings", [])}
    return flatten(fields) | settings | flatten(design.get("scorecard") or {})


def _number_or_text(text: str) -> object:
    try:
        parsed = json.loads(text)
    except ValueError:
        return text
    return parsed if isinstance(parsed, int | float | str) else text


def flatten(entry: Mapping[str, Any], prefix: str = "") -> Record:
    """Gives nested values their own columns, such as `drawn.p95` and `interval.low`."""
    record = {}
    for key, value in entry.items():
        if isinstance(value, dict):
            record.update(flatten(value, f"{prefix}{key}."))
        elif key in _RANGES and isinstance(value, Sequence) and len(value) == 2:
            record[f"{prefix}{key}.low"], record[f"{prefix}{key}.high"] = value
        else:
            record[prefix + key] = value
    return record


def rectangular(records: Iterable[Record]) -> Table:
    """Gives all records the same columns."""
    table = list(records)
    blank = dict.fromkeys(column for record in table for column in record)
    return [blank | record for record in table]
