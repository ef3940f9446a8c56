"""Writes Python values as the command's arguments. The command alone knows which ones are valid."""

import json
import os
from collections.abc import Iterable, Mapping
from datetime import timedelta

from ._errors import UsageError
from ._files import absolute

_PATH_OPTIONS = {"against", "measured", "output", "slo", "work_dir"}

# With these, the command does not write the result that the module reads.
_RESERVED_OPTIONS = {"format", "help", "shard"}


def flags(options: Mapping[str, object]) -> list[str]:
    """Turns `work_dir="a"` into `--work-dir=a`. In this form, a value may begin with `-`."""
    words = []
    for name, option in options.items():
        if name in _RESERVED_OPTIONS:
            raise UsageError(f"`{name}` is an option only of the command: leave it out")
        # The underscore in `from_` avoids a keyword.
        flag = "--" + name.rstrip("_").replace("_", "-")
        for item in _repeats(option):
            if item is True:
                words.append(flag)
            elif isinstance(item, os.PathLike) or (isinstance(item, str) and name in _PATH_OPTIONS):
                words.append(f"{flag}={absolute(item)}")
            elif item is not None and item is not False:
                words.append(f"{flag}={_word(item)}")
    return words


def parameter(path: str, values: str) -> str:
    return f"-P={path}={values}"


def value(item: object) -> str:
    """One value in the scenario language. A string already is one."""
    if isinstance(item, str):
        return item
    if isinstance(item, timedelta):
        return _duration(item)
    return to_json(item)


def alternatives(items: Iterable[object]) -> str:
    """The values of a sweep or a search. A string already lists them."""
    if isinstance(items, str):
        return items
    return ",".join(alternative(value(item)) for item in items)


def alternative(text: str) -> str:
    """Quotes a value such as `5,000 users`, whose comma would separate it into two."""
    is_enclosed = text.lstrip().startswith(("[", "{", '"'))
    return to_json(text) if "," in text and not is_enclosed else text


def to_json(item: object, indent: int | None = None) -> str:
    try:
        return json.dumps(item, indent=indent, ensure_ascii=False, allow_nan=False, default=_plain)
    except (TypeError, ValueError) as error:
        raise UsageError(f"a value cannot be part of a scenario: {error}") from error


def _repeats(option: object) -> list[object]:
    """One item for each time that an option is given."""
    if isinstance(option, Mapping):
        return [f"{key}={','.join(map(_word, _repeats(items)))}" for key, items in option.items()]
    if isinstance(option, Iterable) and not isinstance(option, str):
        return list(option)
    return [option]


def _word(item: object) -> str:
    return _duration(item) if isinstance(item, timedelta) else str(item)


def _duration(span: timedelta) -> str:
    seconds = f"{span.total_seconds():f}".rstrip("0").removesuffix(".")
    return f"{seconds} s"


def _plain(item: object) -> object:
    """Converts what `json` does not know."""
    if isinstance(item, timedelta):
        return _duration(item)
    if isinstance(item, Mapping):
        return dict(item)
    # The numbers and arrays of NumPy and pandas.
    if hasattr(item, "tolist"):
        return item.tolist()
    raise TypeError(f"{item!r} is not a string, number, duration, list or dictionary")
