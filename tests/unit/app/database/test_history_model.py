"""Seeded histories of 200 steps, in which every command must choose as an oracle that forgets nothing.

The oracle reads nothing that the product stores, except the revision numbers that `history` prints.
"""

import random
import re
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path

import pytest
from hypothesis import settings

from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ..checkouts import commit, git
from ..release_services import MIGRATED
from .managed_databases import _databases, hosts, services
from .stack_project import StackProject

__all__ = ["_databases"]

pytestmark = [pytest.mark.slow, pytest.mark.hypothesis, pytest.mark.needs("git")]

STEPS = 200
KEPT_RELEASES = 5
MAX_INSTANCES = 5


@dataclass(eq=False)
class Release:
    version: str
    previous: "Release | None" = field(repr=False)
    commit: int
    """An index into the repository's linear history."""


class Oracle:
    """Runs each step, and remembers all releases, all rows of `history`, and which instance served when."""

    def __init__(self, shop, project, seed):
        self.shop, self.project, self.random = shop, project, random.Random(seed)
        self.versions = map(str, count(1))
        self.commits, self.served, self.moments = [], [], []
        self.rows, self.releases = {}, {}
        self.instance = "main"
        self.release()
        self.check()

    @property
    def serving(self):
        return self.served[-1]

    def is_promised(self, release):
        latest_of_version = {}
        for other in reversed(self.served):
            latest_of_version.setdefault(other.version, other)
        return release in list(latest_of_version.values())[:KEPT_RELEASES]

    def write(self, version, script="sleep 999999", migration="true"):
        for name in ("settings", "key"):
            Path(name).write_text(version)
        files = services(self.instance, web=service(version, script, configs=["settings"], secrets=["key"]))
        files["web"]["depends_on"] = {"db": {"condition": "service_started"}, **MIGRATED}
        files["migrate"] = service(version, migration)
        self.shop.write(files, configs={"settings": {"file": "settings"}}, secrets={"key": {"file": "key"}})

    def draw(self, version=None, **faults):
        version = version or next(self.versions)
        self.commits.append(commit(version))
        self.write(version, **faults)
        return Release(version, self.serving if self.served else None, len(self.commits) - 1)

    def interrupt(self, release, *command):
        ending = self.random.choice(["ctrl-c", "kill"])
        is_running = has_task(self.shop, "shop_web", release.version, "running")
        result = run_until(self.shop, is_running, ending, *command)
        assert result is None or result.code == 130, result.output

    def release(self, version=None):
        release = self.draw(version)
        self.shop.succeed("deploy")
        self.served.append(release)

    def fail(self):
        for _ in range(self.random.choice([1, 1, 1, 2, 6])):
            self.draw(**self.random.choice([{"script": "exit 3"}, {"migration": "exit 1"}]))
            assert self.shop.run("deploy").code == 1

    def change_nothing(self):
        self.commits.append(commit("documentation"))
        self.write(self.serving.version)
        for _ in range(self.random.choice([1, 1, 5])):
            self.shop.succeed("deploy")
        self.serving.commit = len(self.commits) - 1

    def release_earlier_files(self):
        if earlier := [other.version for other in self.served if other.version != self.serving.version]:
            step = self.random.choice([self.release, self.interrupt_release, self.interrupt_release])
            step(self.random.choice(earlier[-3:]))

    def interrupt_release(self, version=None):
        release = self.draw(version)
        self.interrupt(release, "deploy")
        self.served.append(release)
        if self.random.random() < 0.5:
            self.shop.succeed("deploy")
            return
        self.shop.sleep(7200)
        self.use_older_checkout()
        self.random.choice([self.release, self.fail, self.roll_back])()

    def roll_back(self):
        target = self.serving.previous
        result = self.shop.run("rollback")
        if result.code:
            assert "no earlier good release" in result.stderr, result.output
            assert target is None or not self.is_promised(target)
            self.change_nothing()
        else:
            assert target, result.output
            self.served.append(target)

    def roll_back_by_number(self):
        good = (number for number in self.listed if number in self.releases)
        others = [number for number in good if self.releases[number].version != self.serving.version]
        if not others:
            return
        number = self.random.choice([others[0], self.random.choice(others)])
        command = ["rollback", number]
        if self.random.random() < 0.5:
            self.interrupt(self.releases[number], *command)
            command = self.random.choice([command, ["rollback"]])
        self.shop.succeed(*command)
        self.served.append(self.releases[number])

    def use_older_checkout(self):
        branch = git("branch", "--show-current")
        index = max(0, self.serving.commit - self.random.choice([0, 1]))
        git("checkout", "-q", self.commits[index])
        output = self.shop.succeed("deploy", "--check", "--allow=older-checkout").output
        git("checkout", "-q", branch)
        assert ("older-checkout" in output) == (index < self.serving.commit), output

    def switch(self):
        if others := sorted(self.project.databases.keys() - {self.instance}):
            self.instance = self.random.choice(others)
            self.shop.succeed("data", "restore", self.instance, "--yes")

    def restore(self):
        time, instance = self.moments.pop(self.random.randrange(len(self.moments)))
        command = ("data", "restore", "--time", time, "--json")
        if len(self.project.databases) == MAX_INSTANCES or self.random.random() < 0.5:
            assert self.shop.succeed(*command, "--check").document["source"] == instance
            return
        self.instance = self.shop.succeed(*command, "--yes").document["database"]
        assert self.project.databases[self.instance]["restore"]["from"] == instance

    def check(self):
        shop = self.shop
        shop.sleep(4)
        self.moments.append((format_timestamp(shop.swarm.now - 2), self.instance))
        assert [task for task in shop.running() if "web" in task] == [f"web {self.serving.version}"]
        assert hosts(shop) == {f"{self.instance}.test"}

        self.listed = []
        for line in shop.succeed("history").stdout.splitlines()[1:]:
            label, *row = re.split(" {2,}", line)
            number = int(label.split()[0])
            self.listed.append(number)
            assert "-" not in row, f"revision {number} has no name or no commit"
            assert self.rows.setdefault(number, row) == row, f"revision {number} has changed"
            if "current" in label:
                assert row[1].startswith("good")
                self.releases[number] = self.serving
        assert len(self.listed) <= 10 + KEPT_RELEASES + 1


@pytest.mark.parametrize("seed", range(max(1, settings().max_examples // 250)))
def test_every_command_chooses_as_an_oracle_that_forgets_nothing(shop, monkeypatch, seed):
    oracle = Oracle(shop, StackProject(shop, monkeypatch), seed)
    weights = {
        oracle.release: 5,
        oracle.fail: 3,
        oracle.change_nothing: 2,
        oracle.interrupt_release: 2,
        oracle.release_earlier_files: 2,
        oracle.roll_back: 5,
        oracle.roll_back_by_number: 2,
        oracle.use_older_checkout: 1,
        oracle.switch: 1,
        oracle.restore: 2,
    }
    for step in oracle.random.choices(list(weights), list(weights.values()), k=STEPS):
        print(step.__name__, oracle.serving, oracle.listed)
        step()
        oracle.check()
