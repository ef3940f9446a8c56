"""Reads and writes the user's files."""

import os
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import TypeAlias

from ._command import execute
from ._errors import FileError, UsageError

FilePath: TypeAlias = str | os.PathLike[str]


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


def write(path: FilePath, content: bytes, force: bool) -> None:
    """Only the command can tell whether an existing file holds the user's work."""
    options = [f"--output={absolute(path)}", *(["--force"] if force else [])]
    execute("copy", options, ["content"], {"content": content})
