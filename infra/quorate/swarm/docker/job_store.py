"""Store the records of scheduled jobs as Swarm configs that no service uses.

A deployment would erase a record in the job's labels, and a record in a run would be removed with the run.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field

from quorate.contract.job_records import JobRecord
from quorate.contract.labels import LABEL_JOB_RECORD, LABEL_JOB_STATE
from quorate.errors import Unknown
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK


@dataclass
class JobStore:
    """The records of all jobs. A write fails if its record has changed since the last `load`."""

    engine: StackEngine
    _configs: dict[str, SwarmConfig] = field(default_factory=dict)

    def load(self) -> dict[str, JobRecord]:
        """Return the records by job name. A malformed one counts as missing, and `save` overwrites it."""
        self._configs = {config.name: config for config in self.engine.configs(LABEL_JOB_STATE, "true")}
        records = {}
        for config in self._configs.values():
            try:
                record = JobRecord.from_json(config.labels.get(LABEL_JOB_RECORD, ""))
            except Unknown:
                continue
            if _config_name(record.job) == config.name:
                records[record.job] = record
        return records

    def save(self, job: SwarmService, record: JobRecord) -> None:
        labels = {LABEL_JOB_STATE: "true", LABEL_JOB_RECORD: record.to_json()}
        if config := self._configs.get(_config_name(job.name)):
            self.engine.label_config(config, labels)
            return
        stack = {LABEL_STACK: job.labels[LABEL_STACK]} if LABEL_STACK in job.labels else {}
        self.engine.create_config(_config_name(job.name), labels | stack, job.name.encode())

    def remove(self, job: str) -> None:
        self.engine.remove_config(self._configs[_config_name(job)])


def _config_name(job: str) -> str:
    """A config's name is limited to 64 characters, and a service's name can have 63."""
    return f"quorate-job.{hashlib.sha256(job.encode()).hexdigest()[:24]}"
