"""Puts the native program into the wheel: the one that `HADR_PROGRAM` names, or else a new release build."""

import json
import os
import shutil
import subprocess
import sysconfig
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

_CRATE = Path(__file__).resolve().parent.parent
_LICENSES = [_CRATE / "LICENSE", _CRATE / "assets/LICENSE-HadrSans.txt"]


class ProgramHook(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        prebuilt = os.environ.get("HADR_PROGRAM")
        program = Path(prebuilt) if prebuilt else _compile()
        _check_version(program, self.metadata.version)

        platform = sysconfig.get_platform().replace("-", "_").replace(".", "_")
        build_data["tag"] = f"py3-none-{platform}"
        build_data["pure_python"] = False
        build_data["shared_scripts"][str(program)] = "hadr"
        # A wheel for others also carries the licenses of the linked crates.
        notices = os.environ.get("HADR_NOTICES")
        for file in [*_LICENSES, Path(notices)] if notices else _LICENSES:
            build_data["extra_metadata"][str(file)] = file.name


def _compile() -> Path:
    if shutil.which("cargo") is None:
        raise SystemExit("building hadr needs Rust (https://rustup.rs): install that, or a wheel of hadr")
    command = ["cargo", "build", "--release", "--locked", "--bin=hadr", "--message-format=json-render-diagnostics"]
    messages = subprocess.run(command, cwd=_CRATE, stdout=subprocess.PIPE, check=True).stdout
    # Only cargo knows the target directory, which its configuration can move.
    executables = (json.loads(line).get("executable") for line in messages.splitlines())
    return Path(next(filter(None, executables)))


def _check_version(program: Path, version: str) -> None:
    if not (program.is_absolute() and program.is_file()):
        raise SystemExit(f"`{program}` is not the absolute path of a program: correct HADR_PROGRAM")
    printed = subprocess.run([program, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout
    if printed.split() != ["hadr", version]:
        raise SystemExit(f"`{program}` is {printed.strip()}, but the wheel needs hadr {version}")
