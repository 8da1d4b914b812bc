"""Requests a task's credentials from the managers."""

from __future__ import annotations

import json
import random
import time
from pathlib import Path

import msgspec

from quorate.agent.roles.protocol import MAX_OUTCOME_BYTES, Outcome
from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.swarm.docker.node_tls import client_context, connect_to_manager, load_node_certificate

_CONNECT_SECONDS = 2.0
_RESPONSE_SECONDS = 20.0  # allows for the issuer's timeouts with its engine and with STS


class Issuers:
    """A client for all managers. `root` is the swarm's CA certificate. Any thread may call it."""

    def __init__(self, root: Path, port: int = CREDENTIALS_PORT) -> None:
        self._root = root
        self._port = port
        self._failed_at: dict[str, float] = {}

    def request(self, task_id: str) -> Outcome:
        """Ask the managers in turn until one issues or refuses. Those that failed recently come last."""
        try:
            managers = self._managers()
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            return Outcome(reason=f"cannot read this node's list of managers: {error}")
        reasons = {}
        for manager in sorted(managers, key=lambda address: self._failed_at.get(address, 0.0)):
            outcome = self._ask(manager, task_id)
            if outcome.final:
                self._failed_at.pop(manager, None)
                return outcome
            self._failed_at[manager], reasons[manager] = time.monotonic(), outcome.reason
        details = "; ".join(f"{manager}: {reason}" for manager, reason in sorted(reasons.items()))
        return Outcome(reason=f"no manager issued credentials ({details or 'none is known'})")

    def _managers(self) -> list[str]:
        """Read the list that SwarmKit keeps for its own reconnects, which needs neither engine nor leader."""
        peers = json.loads((self._root.parents[1] / "state.json").read_bytes())
        return [peer["addr"].rpartition(":")[0] for peer in random.sample(peers, len(peers))]

    def _ask(self, manager: str, task_id: str) -> Outcome:
        try:
            tls = client_context(self._root)
            load_node_certificate(tls, self._root)
            with connect_to_manager(tls, manager, self._port, _CONNECT_SECONDS) as stream:
                stream.settimeout(_RESPONSE_SECONDS)
                stream.sendall(f"{task_id}\n".encode())
                with stream.makefile("rb") as reader:
                    return msgspec.json.decode(reader.read(MAX_OUTCOME_BYTES), type=Outcome)
        except OSError as error:
            return Outcome(reason=error.strerror or type(error).__name__)
        except ValueError:
            return Outcome(reason="invalid response")
