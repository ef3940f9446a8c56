"""The installed command, and the metadata of its wheel."""

import os
import pty
import subprocess
import sys
import time
from importlib import metadata
from pathlib import Path

import pytest
from support import ROOT, command

MODULE = [sys.executable, "-m", "hadr"]


@pytest.mark.parametrize("line", ["--version", "check none.yaml"])
def test_the_module_runs_the_command_without_a_path(line: str) -> None:
    found = subprocess.run([*MODULE, *line.split()], env={"PATH": ""}, capture_output=True, text=True, check=False)
    expected = command(line)
    assert (found.returncode, found.stdout, found.stderr) == (expected.returncode, expected.stdout, expected.stderr)


@pytest.mark.parametrize("original", [ROOT / "LICENSE", ROOT / "assets/LICENSE-HadrSans.txt"])
def test_the_licenses_are_declared_and_current(original: Path) -> None:
    wheel = metadata.distribution("hadr")
    assert original.name in wheel.metadata.get_all("License-File", [])
    assert wheel.read_text(f"licenses/{original.name}") == original.read_text()


@pytest.mark.parametrize(
    ("browser", "prefix"), [("./my browser", ""), ("missing:'./my browser' --url=%s", "--url="), ("missing", "")]
)
def test_serve_opens_the_preferred_browser(directory: Path, browser: str, prefix: str) -> None:
    script = Path("xdg-open" if browser == "missing" else "my browser")
    script.write_text('#!/bin/sh\necho "$@" > opened\n')
    script.chmod(0o755)
    opened = Path("opened")
    opened.touch()
    # A browser is opened only from a terminal.
    screen, terminal = pty.openpty()
    environment = {"PATH": str(directory), "BROWSER": browser}
    with subprocess.Popen([*MODULE, "serve", "shop.yaml"], stdout=terminal, env=environment) as server:
        os.close(terminal)
        try:
            with os.fdopen(screen) as lines:
                address = lines.readline()
                deadline = time.monotonic() + 30
                while not opened.read_text() and time.monotonic() < deadline:
                    time.sleep(0.02)
        finally:
            server.terminate()
    assert opened.read_text() == prefix + address


def test_the_uninstalled_sources_import_and_ask_for_the_wheel() -> None:
    # `-S` hides the installed wheel.
    line = [sys.executable, "-BSc", "import hadr; hadr.load('shop.yaml').run()"]
    environment = {"PYTHONPATH": str(ROOT / "python/src")}
    found = subprocess.run(line, env=environment, capture_output=True, text=True, check=False)
    assert "install the wheel" in found.stderr
