"""Type-checks the tests, examples and benchmarks of a release, unchanged, against the present library.

They come from the git history.
"""

import io
import subprocess
import tarfile
import tempfile
from collections.abc import Iterable
from pathlib import Path

from toolchain import type_errors
from workspace import Workspace

PROGRAMS = ("tests/main.rs", "tests/*/main.rs", "examples/*.rs", "benches/*.rs")


def files_of(archive: bytes) -> dict[str, bytes]:
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        streams = ((member.name, tar.extractfile(member)) for member in tar if member.isfile())
        return {name: stream.read() for name, stream in streams if stream}


def files_in_history(root: Path, commit: str) -> dict[str, bytes] | None:
    """None without git, or without the commit."""
    try:
        return files_of(subprocess.run(["git", "archive", commit], cwd=root, capture_output=True, check=True).stdout)
    except (FileNotFoundError, subprocess.CalledProcessError):
        return None


def without(files: dict[str, bytes], parts: Iterable[str]) -> dict[str, bytes]:
    """Blanks each part: a whole `FILE`, or the lines `FILE:FIRST-LAST`. Any code after a space replaces them.

    Ignoring their errors instead would hide others, since a failed import can stop the compiler before it checks types.
    """
    kept = dict(files)
    for part in parts:
        place, _, replacement = part.partition(" ")
        name, _, span = place.partition(":")
        lines = kept[name].split(b"\n")
        first, last = map(int, span.split("-")) if span else (1, len(lines))
        # The other lines keep their numbers.
        lines[first - 1 : last] = [replacement.encode()] + [b""] * (last - first)
        kept[name] = b"\n".join(lines)
    return kept


def check_programs(files: dict[str, bytes], workspace: Workspace) -> dict[Path, str]:
    """The compiler's errors for each program, which are empty if it compiles."""
    with tempfile.TemporaryDirectory() as folder:
        tree = Path(folder)
        for name, content in files.items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).write_bytes(content)
        programs = sorted(path.relative_to(tree) for pattern in PROGRAMS for path in tree.glob(pattern))
        return {program: type_errors(tree, program, workspace) for program in programs}
