"""Runs rustc and rustdoc on the metadata that Cargo has already built.

Cargo itself would compile dependencies again for `RUSTC_BOOTSTRAP`, and the library for the tests of another tree.
"""

import json
import os
import shutil
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from workspace import Json, Library, Workspace

RUSTDOC_FLAGS = ["-Zunstable-options", "--output-format=json", "--document-hidden-items", "--document-private-items"]
# Stands in the documentation of each hidden item.
HIDDEN_MARK = "<hidden from cargo doc>"
# CI has two cores.
WORKERS = 2


def flags(library: Library, dependencies: dict[str, Path]) -> list[str]:
    return [
        f"--edition={library.edition}",
        "--cap-lints=allow",
        *(f'--cfg=feature="{feature}"' for feature in library.features),
        *(f"-Ldependency={folder}" for folder in sorted({file.parent for file in dependencies.values()})),
        *(f"--extern={name}={file}" for name, file in dependencies.items()),
    ]


def environment(library: Library, tree: Path) -> dict[str, str]:
    """The variables that sources read with `env!`. Nothing is run, so the paths need not exist."""
    return {
        **os.environ,
        "CARGO_PKG_NAME": library.package,
        "CARGO_PKG_VERSION": library.version,
        "CARGO_MANIFEST_DIR": str(tree / library.folder),
        "CARGO_BIN_EXE_hadr": "hadr",
        "CARGO_TARGET_TMPDIR": "tmp",
    }


def document(workspace: Workspace) -> list[Json]:
    """Rustdoc's description of each library, private items included. The facade comes first."""
    libraries = [workspace.facade, *workspace.members]
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(WORKERS) as workers:
        copy = Path(folder)
        copy_with_hidden_marks(workspace.root, copy, {library.source.parts[0] for library in libraries})
        return list(workers.map(lambda library: document_library(copy, library), libraries))


def document_library(tree: Path, library: Library) -> Json:
    # The JSON format is unstable, so the tests of this script check that it is still understood.
    variables = {**environment(library, tree), "RUSTC_BOOTSTRAP": "1"}
    command = ["rustdoc", str(library.source), f"--crate-name={library.crate}", "--out-dir=.", *RUSTDOC_FLAGS]
    subprocess.run([*command, *flags(library, library.dependencies)], cwd=tree, env=variables, check=True)
    return json.loads((tree / f"{library.crate}.json").read_bytes())


def copy_with_hidden_marks(tree: Path, copy: Path, source_folders: set[str]) -> None:
    """Replaces `doc(hidden)` with a mark, because rustdoc does not say whether a hidden type is `Send` or `Sync`."""
    for name in source_folders:
        shutil.copytree(tree / name, copy / name)
    for file in copy.rglob("*.rs"):
        file.write_bytes(file.read_bytes().replace(b"[doc(hidden)]", f'[doc = "{HIDDEN_MARK}"]'.encode()))
    # The sources include files from these.
    for folder in tree.iterdir():
        if folder.is_dir() and folder.name not in source_folders:
            (copy / folder.name).symlink_to(folder)


def type_errors(tree: Path, program: Path, workspace: Workspace) -> str:
    """The compiler's errors for a program that uses the facade; empty if it compiles."""
    kind = "--test" if program.parts[0] == "tests" else "--crate-type=bin"
    with tempfile.TemporaryDirectory() as out:
        command = ["rustc", str(program), kind, "--emit=metadata", f"--out-dir={out}"]
        result = subprocess.run(
            [*command, *flags(workspace.facade, workspace.crates_for_callers())],
            cwd=tree,
            env=environment(workspace.facade, tree),
            check=False,
            stderr=subprocess.PIPE,
            encoding="utf-8",
        )
    if result.returncode == 0:
        return ""
    return result.stderr or f"rustc ended with {result.returncode}"
