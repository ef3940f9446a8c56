"""Runs the native program in a temporary directory."""

import logging
import os
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import IntEnum
from functools import cache
from importlib import metadata
from pathlib import Path

from ._errors import Error, FileError, ScenarioError, UnstableError, UsageError

_LOG = logging.getLogger("hadr")

# The program exits within a second of a request to stop.
_GRACE_SECONDS = 2


class Exit(IntEnum):
    """The exit codes that come with a complete result."""

    SUCCESS = 0
    MISSED = 4
    UNDECIDED = 5


_ERRORS: Mapping[int, type[Error]] = {1: FileError, 2: UsageError, 3: ScenarioError, 6: UnstableError}


@dataclass(frozen=True)
class Outcome:
    exit: Exit
    printed: bytes
    written: Mapping[str, bytes]
    """The content of each output, by name."""


def execute(
    command: str,
    options: Sequence[str],
    operands: Sequence[str],
    inputs: Mapping[str, bytes],
    outputs: Sequence[str] = (),
) -> Outcome:
    """Runs `hadr COMMAND`, logs its warnings, and raises its error.

    `inputs` and `outputs` are files with relative names, so that no message or result shows the temporary directory.
    """
    with tempfile.TemporaryDirectory(prefix="hadr-") as temporary:
        directory = Path(temporary, "inputs")
        for name, content in inputs.items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            (directory / name).write_bytes(content)
        targets = [f"--output=../{name}" for name in outputs]
        process = _wait([str(program()), command, *targets, *options, "--", *operands], directory)
        exit_code = _check(process)
        written = {name: Path(temporary, name).read_bytes() for name in outputs}
    return Outcome(exit_code, process.stdout, written)


@cache
def program() -> Path:
    """The program of this wheel. One on the PATH could be another version, and a notebook's PATH may have none."""
    try:
        distribution = metadata.distribution("hadr")
    except metadata.PackageNotFoundError:
        raise Error("the hadr program is missing: install the wheel, since the sources have no program") from None
    name = "hadr.exe" if os.name == "nt" else "hadr"
    recorded = [Path(str(file.locate())) for file in distribution.files or [] if file.name == name]
    # `pip install --target` moves the program after it has recorded its path.
    moved = Path(__file__).parent.parent / "bin" / name
    for path in [moved, *recorded]:
        if path.is_file():
            return path.resolve()
    raise Error("the hadr program is missing: install the wheel again")


def _wait(arguments: Sequence[str], directory: Path) -> subprocess.CompletedProcess[bytes]:
    """Any exception, such as that of Ctrl-C, stops the program first."""
    with subprocess.Popen(
        arguments,
        cwd=directory,
        # Jupyter forces colors on child processes.
        env={**os.environ, "NO_COLOR": "1"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    ) as process:
        try:
            stdout, stderr = process.communicate()
        except BaseException:
            _stop(process)
            raise
    return subprocess.CompletedProcess(arguments, process.returncode, stdout, stderr)


def _stop(process: subprocess.Popen[bytes]) -> None:
    process.terminate()
    try:
        process.communicate(timeout=_GRACE_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def _check(process: subprocess.CompletedProcess[bytes]) -> Exit:
    code = process.returncode
    message = process.stderr.decode(errors="replace").rstrip()
    if code in _ERRORS:
        # `hadr check` prints errors as its result.
        raise _ERRORS[code](message or process.stdout.decode(errors="replace").rstrip())
    if code not in list(Exit):
        raise Error(f"hadr stopped with exit code {code} before it finished\n{message}".rstrip())
    if message:
        _LOG.warning("%s", message)
    return Exit(code)
