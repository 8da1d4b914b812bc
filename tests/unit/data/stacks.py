"""Stacks in the in-memory swarm whose stores keep their data in dictionaries."""

from dataclasses import dataclass
from pathlib import Path

import pytest

from quorate.client.data_records.store import RecordStore
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.data.comparison import Comparison
from quorate.data.postgres import find
from quorate.data.stores import Found, Server
from quorate.data.volumes import selection
from quorate.deploy.findings import Finding
from quorate.errors import Failed
from quorate.swarm.state.deployments import LABEL_LOCK_OF

from ...memory_swarm.interruptions import Killed
from ...memory_swarm.site import routed

LIVE = "live"
EFS = {"x-quorate": {"storage": "efs"}}
VOLUMES = {"uploads": EFS}
SERVICES = {
    "db": {
        "image": "postgres:17",
        "environment": {"POSTGRES_PASSWORD": "a-long-enough-password"},
    },
    "web": routed(volumes=["uploads:/uploads"]),
}
OLD = ["old", "old"]
NEW = ["new", "new"]
SERVING = {(200, "1")}
STAGING = "shop-staging"
IMPORT = ("data", "import", "../export", "--yes")
COPY = ("data", "copy", "--from=shop", "--env=staging", "--yes")
PUBLIC_COPY = (*COPY[:-1], "--allow=public-copy", "--yes")


@pytest.fixture
def stacks(shop, site, monkeypatch):
    """The live data is "old", and ../export has "new"."""
    stacks = Stacks(shop, monkeypatch)
    shop.given(SERVICES, volumes=VOLUMES)
    stacks.write("new")
    shop.succeed("data", "export", "../export")
    stacks.write("old")
    return stacks


def refusal(shop, *arguments):
    result = shop.run(*arguments)
    assert result.code in (1, 2), result.output
    return result.stderr


class Stacks:
    """`contents` has the live data and the copies of each store. `on_step` runs after each change."""

    def __init__(self, shop, patch):
        self.shop = shop
        shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
        self.contents = {}
        self.left_out = {}
        self.hazards = {}
        self.refusing = set()
        self.loads = 0
        self.on_step = lambda _name: None
        self.is_dead = False
        for module in (find, selection):
            patch.setattr(module, "stores", self._in_memory(module.stores))
        write = RecordStore.write

        def write_record(*arguments):
            self.require_alive()
            write(*arguments)
            self.on_step("record")

        def after_call(method, path):
            if method == "POST" and "/services/" in path:
                self.on_step("service")

        patch.setattr(RecordStore, "write", write_record)
        shop.before_call.append(self.require_alive)
        shop.after_call.append(after_call)

    def write(self, text, stack="shop"):
        for name in ("db", "uploads"):
            self.contents.setdefault(f"{stack}_{name}", {})[LIVE] = text

    def read(self, copy=LIVE, stack="shop"):
        return [self.contents[f"{stack}_{name}"].get(copy) for name in ("db", "uploads")]

    def record(self, stack="shop"):
        return RecordStore(self.shop.table.session, "memory").read(stack)

    def require_alive(self, *_):
        if self.is_dead:
            raise Killed

    def kill_after(self, count, *arguments, step=None):
        """Kill a command after this many steps of a kind. Return False if it succeeds before that."""
        steps = []

        def on_step(name):
            if step in (name, None):
                steps.append(name)
                self.is_dead = len(steps) == count
                self.require_alive()

        self.on_step = on_step
        try:
            self.shop.succeed(*arguments)
        except Killed:
            return True
        finally:
            self.is_dead = False
            self.on_step = lambda _name: None
            for stack in ("shop", "shop-staging"):  # Waiting for a lock to expire takes many polls.
                for lock in self.shop.engine.configs(LABEL_LOCK_OF, stack):
                    self.shop.engine.remove_config(lock)
        return False

    def _in_memory(self, find):
        def stores(context):
            found = find(context)
            own = [_Store(store.data, store.name, self, context.stack) for store in found.stores]
            return Found(own, found.left_out)

        return stores


@dataclass
class _Store:
    data: object
    name: str
    stacks: Stacks
    stack: str

    @property
    def _contents(self):
        self.stacks.require_alive()
        assert self.stacks.shop.engine.configs(LABEL_LOCK_OF, self.stack), "the stack is not locked"
        return self.stacks.contents[f"{self.stack}_{self.name}"]

    def export(self, write, progress):
        progress(write(self._contents[LIVE].encode()))
        self.stacks.on_step("export")

    def left_out(self):
        return self.stacks.left_out.get(f"{self.stack}_{self.name}", [])

    def check(self, _source):
        assert LIVE in self._contents

    def load(self, copy, source, progress):
        match source:
            case Path():
                text = source.read_text()
            case Server():
                text = "from the server"
            case _:
                text = source._contents[LIVE]
        if text == "bad":
            raise Failed("the source is damaged")
        assert copy not in self._contents
        self._contents[copy] = text
        self.stacks.loads += 1
        self.stacks.on_step("load")
        progress(len(text))

    def switch(self, incoming, kept):
        assert self.stacks.shop.running(self.stack) == ["db None"], "the application is running"
        if self.name in self.stacks.refusing:
            raise Failed("the server refuses the rename")
        contents = self._contents
        assert len({LIVE, incoming, kept} & contents.keys()) == 2
        for old, new in ((LIVE, kept), (incoming, LIVE)):
            if new not in contents:
                contents[new] = contents.pop(old)
                self.stacks.on_step("rename")

    def compare(self, copy):
        contents = self._contents
        differences = [] if contents[LIVE] == contents[copy] else [f"{contents[LIVE]} -> {contents[copy]}"]
        hazards = [Finding(code, self.name, cause) for code, cause in self.stacks.hazards.items()]
        return Comparison(differences, hazards)

    def location(self, copy):
        return f"{self.name}_quorate_{copy}"

    def sessions(self, _copy):
        return []

    def copies(self):
        return sorted(self._contents.keys() - {LIVE})

    def delete(self, copy):
        self._contents.pop(copy, None)
        self.stacks.on_step("delete")
