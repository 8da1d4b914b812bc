"""Add the output of failed health probes to messages. Only a task's node has it, so this connects there."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace

from quorate.client.masking import SecretMask
from quorate.client.request_table import RequestTable
from quorate.contract.reports import Report
from quorate.errors import QuorateError
from quorate.swarm.state.health_checks import MAX_PROBES, describe_probe, unhealthy_task

_PASSWORDS = SecretMask()


@dataclass
class ProbeOutput:
    """A cache of the tasks' health probe output. A failed read becomes part of the message."""

    table: RequestTable
    _known: dict[str, str] = field(default_factory=dict)

    def describe(self, task_id: str, hostname: str, mask: Callable[[str], str] = _PASSWORDS) -> str:
        """Describe a task's probe. `mask` hides secrets; the default hides only password-like text."""
        # The status of a healthy cluster reads no probe, and needs no Docker client.
        from quorate.client.access.node_engine import node_engine  # noqa: PLC0415

        if task_id not in self._known:
            try:
                with node_engine(self.table, hostname) as engine:
                    self._known[task_id] = describe_probe(engine.health_log(task_id), mask)
            except QuorateError as error:
                self._known[task_id] = f"cannot read the probe's output: {error!s:.200}"
        return self._known[task_id]

    def add_to_report(self, report: Report) -> Report:
        """Append the output to the first warnings about health checks."""
        warnings = list(report.warnings)
        unhealthy = [(index, task) for index, task in enumerate(map(unhealthy_task, warnings)) if task]
        for index, (task_id, hostname) in unhealthy[:MAX_PROBES]:
            message = f"{warnings[index].message}; {self.describe(task_id, hostname)}"
            warnings[index] = replace(warnings[index], message=message)
        return replace(report, warnings=tuple(warnings))
