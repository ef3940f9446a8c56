"""Writes Python values as the command's arguments. The command alone knows which ones are valid."""

import json
import math
import os
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

from ._errors import UsageError
from ._files import absolute, check_output

_INPUT_OPTIONS = {"against", "before", "choices", "measured", "slo"}
_PATH_OPTIONS = _INPUT_OPTIONS | {"output", "work_dir"}

# With these, the command does not write the result that the module reads.
_RESERVED_OPTIONS = {"format", "help", "shard"}


@dataclass(frozen=True)
class Flags:
    words: Sequence[str]
    inputs: Sequence[Path]
    """All of the user's files that the call depends on."""


def flags(options: Mapping[str, object], sources: Sequence[Path]) -> Flags:
    """Turns `work_dir="a"` into `--work-dir=a`. In this form, a value may begin with `-`.

    Refuses an output that would replace one of `sources`, or the input of another option.
    """
    words = []
    inputs = list(sources)
    outputs = []
    for keyword, option in options.items():
        # The underscore in `from_` avoids a keyword.
        name = keyword.rstrip("_")
        if name in _RESERVED_OPTIONS:
            raise UsageError(f"`{name}` is an option only of the command: leave it out")
        flag = "--" + name.replace("_", "-")
        for item in _repeats(option):
            if item is True:
                words.append(flag)
            elif isinstance(item, os.PathLike) or (isinstance(item, str) and name in _PATH_OPTIONS):
                words.append(f"{flag}={absolute(item)}")
                if name in _INPUT_OPTIONS:
                    inputs.append(absolute(item))
                elif name == "output":
                    outputs.append(item)
            elif item is not None and item is not False:
                words.append(f"{flag}={_word(item)}")
    for output in outputs:
        check_output(output, inputs)
    return Flags(words, inputs)


def parameter(path: str, values: str) -> str:
    return f"-P={setting(path, values)}"


def setting(path: str, values: str) -> str:
    """Quotes the names with `=`, which would end the path, unless the caller has used quotes."""
    if '"' not in path:
        path = ".".join(f'"{key}"' if "=" in key else key for key in path.split("."))
    return f"{path}={values}"


def value(item: object, path: str) -> str:
    """One value in the scenario language. A string already is one."""
    if isinstance(item, str):
        return item
    if isinstance(item, timedelta):
        return duration(item)
    return to_json(item, path)


def alternatives(items: Iterable[object], path: str) -> str:
    """The values of a sweep or a search. A string already lists them."""
    if isinstance(items, str):
        return items
    if not isinstance(items, Iterable):
        raise UsageError(f"`{path}` needs a list of values: write [{items!r}]")
    return ",".join(alternative(value(item, path)) for item in items)


def alternative(text: str) -> str:
    """Quotes a value such as `5,000 users`, whose comma would separate it into two."""
    is_enclosed = text.lstrip().startswith(("[", "{", '"'))
    return to_json(text) if "," in text and not is_enclosed else text


def to_json(item: object, path: str = "", indent: int | None = None) -> str:
    """`path` is where the value stands in the scenario, for errors."""
    try:
        return json.dumps(_plain(item, path), indent=indent, ensure_ascii=False)
    except RecursionError:
        raise _invalid(path, "it contains itself") from None


def _repeats(option: object) -> list[object]:
    """One item for each time that an option is given."""
    if isinstance(option, Mapping):
        return [f"{key}={','.join(map(_word, _repeats(items)))}" for key, items in option.items()]
    if isinstance(option, Iterable) and not isinstance(option, str):
        return list(option)
    return [option]


def _word(item: object) -> str:
    return duration(item) if isinstance(item, timedelta) else str(item)


def duration(span: timedelta) -> str:
    """Always in seconds: programs select the designs of a sweep by this text."""
    seconds = f"{span.total_seconds():f}".rstrip("0").removesuffix(".")
    return f"{seconds} s"


def _plain(item: object, path: str) -> object:
    """Converts a value to the types of JSON."""
    prefix = f"{path}." if path else ""
    if isinstance(item, float) and math.isnan(item):
        raise _invalid(path, "it is NaN, as from an empty cell: fill it in, or leave it out")
    if isinstance(item, float) and math.isinf(item):
        raise _invalid(path, "it is infinite: use a finite number")
    if item is None or isinstance(item, str | int | float):
        return item
    if isinstance(item, timedelta):
        return duration(item)
    if isinstance(item, Mapping):
        return {_key(key, f"{prefix}{key}"): _plain(child, f"{prefix}{key}") for key, child in item.items()}
    if isinstance(item, list | tuple):
        return [_plain(child, f"{prefix}{number}") for number, child in enumerate(item, start=1)]
    # The numbers and arrays of NumPy and pandas.
    if hasattr(item, "tolist"):
        return _plain(item.tolist(), path)
    raise _invalid(path, f"{item!r} is not a string, number, duration, list or dictionary")


def _key(key: object, path: str) -> object:
    name = _plain(key, path)
    if isinstance(name, list | dict):
        raise _invalid(path, "its key must be a string or a number")
    return name


def _invalid(path: str, reason: str) -> UsageError:
    subject = f"the value of `{path}`" if path else "this value"
    return UsageError(f"{subject} cannot be part of a scenario: {reason}")
