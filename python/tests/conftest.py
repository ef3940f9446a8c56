"""The tests run against an installed wheel, each in an empty directory. `.ci/wheel` sets that up."""

from pathlib import Path

import pytest
from support import SHOP

import hadr


@pytest.fixture(autouse=True)
def directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    Path("shop.yaml").write_text(SHOP)
    return tmp_path


@pytest.fixture
def shop(directory: Path) -> hadr.Scenario:
    return hadr.load("shop.yaml")
