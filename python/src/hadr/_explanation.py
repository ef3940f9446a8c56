"""The result of `Scenario.explain`."""

import json
from typing import Any

from . import _tables
from ._tables import Table


class Explanation:
    """The arithmetic behind verdicts, and changes that meet the missed objectives."""

    def __init__(self, printed: bytes) -> None:
        self.data: dict[str, Any] = _tables.with_infinities(json.loads(printed))
        """The whole result, with the fields of its JSON."""

    @property
    def objectives(self) -> Table:
        """The verdict, worst value and limit of each objective that is explained."""
        return _tables.verdicts(self.data)

    @property
    def reasons(self) -> Table:
        """As in a `Report`, with those of the figures that `when` adds."""
        return _tables.reasons(self.data["objectives"] + self.data["figures"])

    @property
    def fixes(self) -> Table:
        """Each change that a full run has confirmed. The first of an objective is recommended."""
        return [{"objective": entry["name"]} | fix for entry in self.data["objectives"] for fix in entry["fixes"]]

    @property
    def estate_fixes(self) -> Table:
        """The changes for many applications at once, with the fewest that remain `late` first."""
        return list(self.data.get("estate_fixes", []))

    def __repr__(self) -> str:
        verdicts = ", ".join(f"{entry['name']!r} {entry['verdict']}" for entry in self.data["objectives"])
        return f"<hadr.Explanation {verdicts}>"
