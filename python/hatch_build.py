"""Puts the native program into the wheel: the one that `HADR_PROGRAM` names, or else a new release build.

`HADR_PLATFORM`, such as `win_amd64`, is the platform tag of that program, which may be for another system.
"""

import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from packaging.tags import platform_tags

_CRATE = Path(__file__).resolve().parent.parent


class ProgramHook(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if self.target_name == "sdist":
            raise SystemExit("a source archive of hadr would lack the Rust source: use `python -m build --wheel`")
        prebuilt = os.environ.get("HADR_PROGRAM")
        platform = os.environ.get("HADR_PLATFORM")
        if platform and not prebuilt:
            raise SystemExit("HADR_PLATFORM needs HADR_PROGRAM, the program that was built for that platform")
        program = Path(prebuilt) if prebuilt else _compile()
        if not (program.is_absolute() and program.is_file()):
            raise SystemExit(f"`{program}` is not the absolute path of a program: correct HADR_PROGRAM")

        native = list(platform_tags())
        if not platform:
            # The most specific tag of this machine. Only auditwheel can show that a portable Linux tag holds.
            platform = next(tag for tag in native if not tag.startswith(("manylinux", "musllinux")))
        is_for_windows = platform.startswith(("win", "mingw"))
        if is_for_windows != (program.suffix.lower() == ".exe"):
            raise SystemExit(f"`{program}` is no program for {platform}: correct HADR_PROGRAM or HADR_PLATFORM")
        if platform in native:
            _check_version(program, self.metadata.version)

        build_data["tag"] = f"py3-none-{platform}"
        build_data["pure_python"] = False
        build_data["shared_scripts"][str(program)] = "hadr.exe" if is_for_windows else "hadr"


def _compile() -> Path:
    if shutil.which("cargo") is None:
        raise SystemExit("building hadr needs Rust (https://rustup.rs): install that, or a wheel of hadr")
    command = ["cargo", "build", "--release", "--locked", "--bin=hadr", "--message-format=json-render-diagnostics"]
    messages = subprocess.run(command, cwd=_CRATE, stdout=subprocess.PIPE, check=True).stdout
    # Only cargo knows the target directory, which its configuration can move.
    executables = (json.loads(line).get("executable") for line in messages.splitlines())
    return Path(next(filter(None, executables)))


def _check_version(program: Path, version: str) -> None:
    printed = subprocess.run([program, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout
    if printed.split() != ["hadr", version]:
        raise SystemExit(f"`{program}` is {printed.strip()}, but the wheel needs hadr {version}")
