"""Pastes the commands that the `hadr` on the PATH prints into shells, and checks that their arguments arrive.

python3 .ci/paste.py SHELL...

A SHELL is `cmd`, `pwsh`, `powershell` for Windows PowerShell 5, or a POSIX shell.
"""

import base64
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

_NAMES = [
    "two  words",
    "-1 server",
    "R&D <a|b> ^ (it's)!",
    "100%; #1 {a,b} *",
    "zürich,genève",
    "MSSQL$PROD",
    "$5 or $$ $(more) $",
    r"HOST\SQL 1\$a",
]
# src/core/shell.rs states which shells of Windows have no spelling for these.
_NOT_FOR_POWERSHELL_5 = ['19" rack', "two words\\"]
_ONLY_FOR_POWERSHELL_7 = ["`a` “b” & $c", "(in $US)", ":a $b", r"a\"b"]


def _pool(name: str, instances: int) -> str:
    """The name is that of a variant and of a pool, whose objective needs three servers."""
    scenario = {
        "hadr": 1,
        "services": {name: {"instances": instances, "capacity_each": "1000 users"}},
        "users": {"staff": {"count": 1400, "enter": name}},
        "what_if": {name: {"users": {"staff": {"count": 1500}}}},
        "objectives": {"headroom": {"utilization": {"at_most": "80%", "after": "instance"}}},
        "study": {"incidents": {"trials": 1}, "year": {"trials": 12, "horizon": "1 month", "sampling": "plain"}},
    }
    return json.dumps(scenario)


def _printed(folder: Path, lead: str, *arguments: str) -> list[str]:
    """The lines that hadr prints, from the end of `lead`."""
    process = subprocess.run(["hadr", *arguments], cwd=folder, capture_output=True, encoding="utf-8", check=False)
    _, found, rest = (process.stdout + process.stderr).partition(lead)
    assert found, process
    return rest.splitlines()


def _paste(shell: str, folder: Path, line: str) -> None:
    print(f"{shell}: {line}", flush=True)
    command: str | list[str]
    if shell == "cmd":
        command = f'cmd /d /s /c "{line}"'
    elif shell in ("pwsh", "powershell"):
        script = base64.b64encode(f"{line}\nexit $LASTEXITCODE".encode("utf-16-le")).decode()
        command = [shell, "-NoProfile", "-NonInteractive", "-EncodedCommand", script]
    else:
        command = [shell, "-c", line]
    offline = {**os.environ, "POWERSHELL_TELEMETRY_OPTOUT": "1", "POWERSHELL_UPDATECHECK": "Off"}
    process = subprocess.run(command, cwd=folder, env=offline, capture_output=True, check=False)
    assert process.returncode == 0, process


def _paste_fix(shell: str, folder: Path, name: str) -> None:
    file = f".{os.sep}my $plan.json"
    (folder / file).write_text(_pool(name, 2), encoding="utf-8")
    fix = _printed(folder, "= try: ", "explain", file, f"--variant={name}")[0]
    _paste(shell, folder, f"{fix} -o fixed.json")
    result = json.loads((folder / "fixed.json").read_bytes())
    assert (result["variant"], result["objectives"][0]["value"]) == (name, 0.75), name


def _paste_repair(shell: str, folder: Path) -> None:
    """Finishes a study of which two shards are missing."""
    (folder / "web.json").write_text(_pool("web", 3), encoding="utf-8")
    merge = _printed(folder, "When all are, run: ", "run", "web.json", "--work-dir=-my work", "--shard=0/3")[0]
    for line in _printed(folder, "merge again:\n", "merge", "--", "-my work"):
        _paste(shell, folder, line)
    _paste(shell, folder, merge)
    assert not json.loads((folder / "result.json").read_bytes())["interrupted"]


def _main(*shells: str) -> None:
    assert shells, __doc__
    for shell in shells:
        names = list(_NAMES)
        if shell != "powershell":
            names += _NOT_FOR_POWERSHELL_5
        if shell not in ("cmd", "powershell"):
            names += _ONLY_FOR_POWERSHELL_7
        with tempfile.TemporaryDirectory() as temporary:
            for name in names:
                _paste_fix(shell, Path(temporary), name)
            _paste_repair(shell, Path(temporary))


if __name__ == "__main__":
    _main(*sys.argv[1:])
