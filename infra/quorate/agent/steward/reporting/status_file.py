"""Writes the result of the last pass to a file on tmpfs, for troubleshooting on the node.

The file is best effort: a failed write is logged once and does not stop the steward.
"""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.steward.state.decision import Decision
from quorate.atomic_write import write_atomically
from quorate.contract.labels import LABEL_ZONE
from quorate.swarm.state.snapshot import Snapshot

STATUS_FILE = "steward.json"


@dataclass
class StatusFile:
    """Writes the status file in `directory` when its content changes."""

    directory: Path
    journal: Journal
    _last: dict[str, Any] = field(default_factory=dict)

    def follows(self, node_id: str | None, leader: str | None) -> None:
        """Record that this node is a follower. `leader` is "has a leader", or None if unknown."""
        self._write({"schema": 1, "leads": False, "node": node_id, "swarm": leader})

    def leads(
        self, snapshot: Snapshot, decision: Decision, done: list[str], troubles: list[str], epoch: int | None
    ) -> None:
        """Record the observations, actions and notes of the leader's last pass."""
        members = snapshot.raft_members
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
                "notes": [
                    {"about": note.about, "tone": note.tone, "text": note.text, "code": note.code}
                    for note in decision.notes
                ],
                "troubles": troubles,
                "warnings": [vars(warning) for warning in decision.warnings],
            }
        )

    def _write(self, document: dict[str, Any]) -> None:
        if document == self._last:
            return
        path = self.directory / STATUS_FILE
        try:
            self.directory.mkdir(parents=True, exist_ok=True)
            write_atomically(path, json.dumps(document, indent=1) + "\n")
        except OSError as error:
            # The next pass retries, in case space has been freed.
            reason = error.strerror or type(error).__name__
            self.journal.warning(
                f"cannot write {path} ({reason}): the steward keeps running, but the file is stale",
                once="status file",
            )
            return
        self._last = document
        self.journal.forget("status file")
