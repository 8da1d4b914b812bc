"""Where an agent finds its engine, the metadata service and its files. A real node uses the defaults."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from quorate.agent.timers import DEFAULT_TIMERS, Timers, parse_timers


@dataclass(frozen=True)
class Environment:
    """The engine's socket, the metadata service, directories on tmpfs and on disk, the node's certificate.

    `engine_files` is the directory from which the engine reads its settings.
    """

    docker: str
    metadata: str
    run: Path
    state: Path
    certificate: Path
    engine_files: Path = Path("/etc/docker")
    timers: Timers = DEFAULT_TIMERS

    @property
    def engine_record(self) -> Path:
        """The file that says that the engine has its settings; `configure_engine` runs until it is there."""
        return self.state / "engine-configured"

    @property
    def root_certificate(self) -> Path:
        """The certificate of the swarm's CA, which the engine stores beside the node's."""
        return self.certificate.with_name("swarm-root-ca.crt")

    @property
    def history(self) -> Path:
        """The file in which the sampler stores how much each service has used."""
        return self.state / "sampler/history.jsonl"


def read_environment(variables: Mapping[str, str] = os.environ) -> Environment:
    """Read QUORATE_ and DOCKER, METADATA, RUN, STATE, CERTIFICATE or TIMERS, each with its default."""
    return Environment(
        docker=variables.get("QUORATE_DOCKER", "unix:///run/docker.sock"),
        metadata=variables.get("QUORATE_METADATA", "http://169.254.169.254"),
        run=Path(variables.get("QUORATE_RUN", "/run/quorate")),
        state=Path(variables.get("QUORATE_STATE", "/var/lib/quorate")),
        certificate=Path(
            variables.get("QUORATE_CERTIFICATE", "/var/lib/docker/swarm/certificates/swarm-node.crt")
        ),
        timers=parse_timers(variables.get("QUORATE_TIMERS", "")),
    )
