"""Reads and writes the user's files."""

import codecs
import csv
import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import TypeAlias

from ._errors import FileError, UsageError

FilePath: TypeAlias = str | os.PathLike[str]

_UNMEASURED = ("", "\N{EN DASH}", "n/a", "measured")


def absolute(path: FilePath) -> Path:
    """The command runs in a temporary directory, and no shell expands `~` for it."""
    if not isinstance(path, str | os.PathLike):
        raise UsageError(f"a value of type `{type(path).__name__}` is not a path: pass the name of a file")
    return Path(path).expanduser().absolute()


def check_output(path: FilePath, inputs: Sequence[Path]) -> None:
    """Refuses an input under any of its names. The command cannot, since it is given only copies."""
    target = absolute(path)
    for source in inputs:
        # Either file may not exist.
        with suppress(OSError):
            if source.samefile(target):
                raise UsageError(f"`{path}` is an input: choose another name for the output")


def read(path: FilePath) -> bytes:
    try:
        return absolute(path).read_bytes()
    except OSError as error:
        raise FileError(f"cannot read `{path}`: {error.strerror}") from error


def write(path: FilePath, content: bytes) -> None:
    """Like the command, it refuses to replace a drill sheet that is filled in."""
    try:
        if _holds_drill_times(absolute(path)):
            raise UsageError(f"`{path}` holds the measured times of a drill: choose another name for the output")
        absolute(path).write_bytes(content)
    except OSError as error:
        raise FileError(f"cannot write `{path}`: {error.strerror}") from error


def _holds_drill_times(file: Path) -> bool:
    if file.suffix.lower() not in ("", ".csv", ".txt", ".md") or not file.is_file():
        return False
    content = file.read_bytes()
    encoding = "utf-16" if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig"
    lines = content.decode(encoding, errors="replace").lower().splitlines()
    for separator in ",;\t|":
        rows = ([cell.strip() for cell in row] for row in csv.reader(lines, delimiter=separator))
        # A file that is no CSV is no drill sheet.
        with suppress(csv.Error):
            for header in rows:
                if "what" in header and "measured" in header:
                    column = header.index("measured")
                    # Dashes and colons underline the header in Markdown.
                    return any(len(row) > column and row[column].strip(":-") not in _UNMEASURED for row in rows)
    return False
