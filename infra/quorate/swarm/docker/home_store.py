"""Store homes as Swarm configs that no service uses.

They are in the Raft log, so backups include them and only a leader with a quorum can change them. They have
no stack label, so they survive `docker stack rm`, as the volumes do.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field

from quorate.contract.labels import LABEL_HOME, LABEL_HOME_RECORD
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig
from quorate.swarm.state.homes import Home, read_home


@dataclass
class HomeStore:
    """The homes for one node label. A write fails if its home has changed since the last `load`.

    `invalid` names the configs that the last `load` could not parse.
    """

    engine: StackEngine
    label: str
    invalid: list[str] = field(default_factory=list)
    _configs: dict[str, SwarmConfig] = field(default_factory=dict)

    def load(self) -> dict[str, Home]:
        """Return the homes by service name."""
        homes = {}
        self.invalid = []
        self._configs = {}
        for config in self.engine.configs(LABEL_HOME, self.label):
            try:
                home = read_home(config.labels.get(LABEL_HOME_RECORD, ""))
            except ValueError:
                self.invalid.append(config.name)
                continue
            homes[home.service] = home
            self._configs[home.service] = config
        return homes

    def save(self, home: Home) -> None:
        labels = {LABEL_HOME: self.label, LABEL_HOME_RECORD: home.to_json()}
        if config := self._configs.get(home.service):
            self.engine.label_config(config, labels)
            return
        # A config's name is limited to 64 characters, and a service's name can have 63.
        digest = hashlib.sha256(f"{self.label} {home.service}".encode()).hexdigest()[:24]
        self.engine.create_config(f"quorate-home.{digest}", labels, home.service.encode())

    def remove(self, service: str) -> None:
        self.engine.remove_config(self._configs[service])
