"""What the tests share. Their oracle is the command, called as a user would."""

import shlex
import subprocess
import sysconfig
from pathlib import Path

ROOT = Path(__file__).parents[2]

SHOP = """\
hadr: 1
title: Café shop
places: {east: {zones: 3}}
services:
  web: {instances: 4, capacity_each: 2000 users, needs: database}
  database: {instances: 2, failover: patroni}
users:
  customers: {count: 5000, enter: web}
objectives:
  open again: {rto: 1 min}
  headroom: {utilization: 80%}
study: {year: {trials: 8}}
"""


def command(line: str) -> subprocess.CompletedProcess[str]:
    program = Path(sysconfig.get_path("scripts"), "hadr")
    return subprocess.run([program, *shlex.split(line)], capture_output=True, encoding="utf-8", check=False)


def assert_same_files(suffixes: str) -> None:
    """Compares `module.SUFFIX` with `command.SUFFIX`."""
    for suffix in suffixes.split():
        assert Path(f"module.{suffix}").read_bytes() == Path(f"command.{suffix}").read_bytes(), suffix
