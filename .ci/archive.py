"""Packs a program with its licenses and completions, as a zip for Windows and otherwise as a tar file.

python3 .ci/archive.py TARGET NOTICES DIRECTORY [RUNNER] PROGRAM

RUNNER, such as `wine`, starts a program of another platform.
"""

import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

_ROOT = Path(__file__).resolve().parent.parent
_COMPLETIONS = {
    "bash": "hadr.bash",
    "zsh": "_hadr",
    "fish": "hadr.fish",
    "elvish": "hadr.elv",
    "powershell": "hadr.ps1",
}


def _without_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def _main(target: str, notices: str, directory: str, *command: str) -> None:
    version = subprocess.check_output([*command, "--version"], text=True).split()[1]
    name = f"hadr-{version}-{target}"
    Path(directory).mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary, name)
        (folder / "completions").mkdir(parents=True)
        for file in [Path(command[-1]), Path(notices), _ROOT / "LICENSE", _ROOT / "assets/LICENSE-HadrSans.txt"]:
            shutil.copy(file, folder)
        for shell, script in _COMPLETIONS.items():
            (folder / "completions" / script).write_bytes(subprocess.check_output([*command, "completions", shell]))

        if "windows" in target:
            shutil.make_archive(str(Path(directory, name)), "zip", temporary, name)
        else:
            with tarfile.open(Path(directory, f"{name}.tar.gz"), "w:gz") as archive:
                archive.add(folder, name, filter=_without_owner)


if __name__ == "__main__":
    _main(*sys.argv[1:])
