"""The status file on tmpfs: what the last pass saw and did, for a person with a shell on the node.

The steward does without it: where it cannot be written, the journal says so once.
"""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.steward.state.actions import Decision
from quorate.contract.labels import LABEL_ZONE
from quorate.swarm.state.snapshot import Snapshot

STATUS_FILE = "steward.json"


@dataclass
class StatusFile:
    """Writes the status file in `directory`, only when it says something new."""

    directory: Path
    journal: Journal
    _last: dict[str, Any] = field(default_factory=dict)

    def follows(self, node_id: str | None, leader: str | None) -> None:
        """Say that this node does not lead. `leader`: "has a leader", or None if that is not known."""
        self._write({"schema": 1, "leads": False, "node": node_id, "swarm": leader})

    def leads(
        self, snapshot: Snapshot, decision: Decision, done: list[str], troubles: list[str], epoch: int | None
    ) -> None:
        """Say what the leader's last pass saw, did, and waits for."""
        members = [node for node in snapshot.nodes if node.member]
        spread = Counter(node.labels.get(LABEL_ZONE, "unknown") for node in members)
        self._write(
            {
                "schema": 1,
                "leads": True,
                "node": snapshot.node_id,
                "cluster_id": snapshot.cluster_id,
                "epoch": epoch,
                "managers": len(members),
                "reachable": sum(node.reachable for node in members),
                "spread": dict(sorted(spread.items())),
                "done": done,
                "notes": [{"about": n.about, "tone": n.tone, "text": n.text} for n in decision.notes],
                "troubles": troubles,
                "warnings": [vars(warning) for warning in decision.warnings],
            }
        )

    def _write(self, document: dict[str, Any]) -> None:
        if document == self._last:
            return
        path = self.directory / STATUS_FILE
        new = path.with_suffix(".new")
        try:
            self.directory.mkdir(parents=True, exist_ok=True)
            new.write_text(json.dumps(document, indent=1) + "\n", "utf-8")
            new.replace(path)
        except OSError as error:
            # Written again at the next pass: the disk may have room by then.
            reason = error.strerror or type(error).__name__
            self.journal.say_once(
                "status file",
                f"{path} cannot be written ({reason}): the steward works on, and what stands there is old",
            )
            return
        self._last = document
        self.journal.forget("status file")
