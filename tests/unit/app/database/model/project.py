"""A Pulumi project whose updates create and delete the `rds` fixture's servers."""

import yaml

from .....memory_swarm.cluster import START
from ..stack_project import StackProject


class Project(StackProject):
    def __init__(self, shop, rds, patch):
        super().__init__(shop, patch)
        self._rds = rds
        self.declare_servers()

    def declare_servers(self):
        """Catch up with the instances that the team has created without this project."""
        self.created = dict.fromkeys(self._rds.servers, START)
        stack = yaml.safe_load(self.file.read_text())
        stack["config"]["quorate:databases"] = {name: {"version": 17} for name in self.created}
        self.file.write_text(yaml.safe_dump(stack))

    def _provide(self):
        for name in self.created.keys() - self._rds.servers.keys():
            self._rds.create(name)
        for name in self._rds.servers.keys() - self.created.keys():
            self._rds.delete(name)
