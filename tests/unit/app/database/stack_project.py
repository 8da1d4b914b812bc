"""A Pulumi project beside the in-memory swarm, whose updates only create and delete instances.

tests/unit/components/provisioned runs the same updates with the real program.
"""

from contextlib import nullcontext
from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

import yaml

from quorate.project.lifecycle import instance_deletion, instance_update
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.preview import Change, Preview

from .managed_databases import MAIN, provide

STACK_FILE = """\
config:
  quorate:cluster: memory
  quorate:databases:
    main: {version: 17, multiAz: false}  # Orders
"""


class StackProject:
    """`created` has each instance's creation time, and `pending` the names of other changed resources."""

    def __init__(self, shop, patch):
        self._shop = shop
        self.created = {"main": shop.swarm.now}
        self.pending = []
        self._unprotected = set()
        self.file = shop.folder / "Pulumi.prod.yaml"
        self.file.write_text(STACK_FILE)
        (shop.folder / "Pulumi.yaml").write_text("name: shop")
        pulumi = SimpleNamespace(preview=self._preview, apply=self._apply, state=dict, adopt_pending=dict)
        self.pulumi = pulumi
        patch.setattr(instance_update, "open_pulumi", lambda *_: nullcontext(pulumi))
        patch.setattr(Account, "require_managed_by", lambda *_: None)
        patch.setattr(instance_deletion, "_exists", lambda _, name: name in self.created)
        shop.table.session.client("rds").describe_db_instances = self._describe

    @property
    def databases(self):
        return yaml.safe_load(self.file.read_text())["config"]["quorate:databases"]

    def _preview(self):
        steps = [("create", f"databases-{name}") for name in self.databases.keys() - self.created.keys()]
        steps += [("delete", f"databases-{name}") for name in self.created.keys() - self.databases.keys()]
        steps += [("update", name) for name in self.pending]
        return Preview(tuple(Change(step, f"prod::shop::aws:rds:Instance::{name}") for step, name in steps))

    def _apply(self, _operation):
        assert self.created.keys() - self.databases.keys() <= self._unprotected
        self._unprotected = {name for name, keys in self.databases.items() if keys.get("protect") is False}
        self.created = {name: self.created.get(name, self._shop.swarm.now) for name in self.databases}
        self._provide()

    def _provide(self):
        provide(self._shop, *map(_instance, self.created))

    def _describe(self, **call):
        instance = {
            "DBInstanceStatus": "available",
            "EngineVersion": "17.4",
            "BackupRetentionPeriod": 7,
            "InstanceCreateTime": datetime.fromtimestamp(self.created[call["DBInstanceIdentifier"]], UTC),
            "LatestRestorableTime": datetime.fromtimestamp(self._shop.swarm.now, UTC),
        }
        return {"DBInstances": [instance]}


def _instance(name):
    instance = replace(MAIN, name=name, identifier=name, resource_id=f"db-{name}", host=f"{name}.test")
    return replace(instance, restored=name != MAIN.name)
