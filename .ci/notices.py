"""Prints the licenses of the crates that are linked into the program, which a release must carry.

python3 .ci/notices.py TARGET [PACKAGE]
"""

import json
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

_LICENSE_FILES = ("LICENSE", "LICENCE", "COPYING", "COPYRIGHT", "NOTICE", "UNLICENSE")


@dataclass(frozen=True, order=True)
class _Crate:
    name: str
    version: str
    license: str
    authors: tuple[str, ...]
    folder: Path

    def texts(self) -> list[str]:
        files = (file for file in sorted(self.folder.iterdir()) if file.name.upper().startswith(_LICENSE_FILES))
        return [file.read_text(encoding="utf-8").strip() for file in files if file.is_file()]


def _cargo(*arguments: str) -> str:
    return subprocess.check_output(["cargo", *arguments, "--locked"], encoding="utf-8")


def _linked_crates(target: str, package: str) -> list[_Crate]:
    # `cargo metadata` also resolves the features that only tests and build scripts enable.
    tree = _cargo("tree", "--package", package, "--target", target, "--edges=normal,no-proc-macro", "--prefix=none")
    linked = {tuple(line.split()[:2]) for line in tree.splitlines()}
    packages = json.loads(_cargo("metadata", "--format-version=1", "--filter-platform", target))["packages"]
    return sorted(
        _Crate(own["name"], own["version"], own["license"], tuple(own["authors"]), Path(own["manifest_path"]).parent)
        for own in packages
        if own["source"] and (own["name"], "v" + own["version"]) in linked
    )


def _main(target: str, package: str = "hadr") -> None:
    crates = _linked_crates(target, package)
    print("hadr contains these Rust crates. The source of each is at https://crates.io/crates/NAME.\n")
    users: dict[str, list[str]] = {}
    for crate in crates:
        authors = f", by {', '.join(crate.authors)}" if crate.authors else ""
        print(f"{crate.name} {crate.version}: {crate.license}{authors}")
        for text in crate.texts():
            users.setdefault(text, []).append(crate.name)

    for text, names in users.items():
        print(f"\n{'=' * 80}\n{', '.join(names)}\n\n{text}")


if __name__ == "__main__":
    _main(*sys.argv[1:])
