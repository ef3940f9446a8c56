"""Reads and writes the user's files."""

import os
from pathlib import Path
from typing import TypeAlias

from ._errors import FileError

FilePath: TypeAlias = str | os.PathLike[str]


def absolute(path: FilePath) -> Path:
    """The command runs in a temporary directory, and no shell expands `~` for it."""
    return Path(path).expanduser().absolute()


def read(path: FilePath) -> bytes:
    try:
        return absolute(path).read_bytes()
    except OSError as error:
        raise FileError(f"cannot read `{path}`: {error.strerror}") from error


def write(path: FilePath, content: bytes) -> None:
    try:
        absolute(path).write_bytes(content)
    except OSError as error:
        raise FileError(f"cannot write `{path}`: {error.strerror}") from error
