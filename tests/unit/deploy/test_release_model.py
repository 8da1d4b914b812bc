"""Random sequences of deployments, edits, rollbacks and faults keep the rules for migrations and rollbacks.

The checks read only what the in-memory engine has run, and what the command has printed.
"""

import math
import random
import re
import threading
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import combinations, count

import pytest

from ...memory_swarm.cluster import service
from ...memory_swarm.steward import ECR, MemorySteward

STEPS = 8
FINISHING_SECONDS = 150
"""How long a migration may still start after its deployment was interrupted or timed out."""
SCRIPTS = {"quick": "true", "slow": "sleep 25", "broken": "sleep 1; exit 3"}
CONSENT = [
    f"--allow={code}" for code in ("image-digest-kept", "image-missing", "local-data", "volume-replaced")
]
FAULTS = ["none", "none", "ctrl-c", "cancel", "kill", "lost response", "election", "timeout", "registry"]
"""`cancel` is a Ctrl-C while a migration is running. The others strike at a random request."""
OPENINGS = [
    "edit/slow/cancel, deploy, roll_back",
    "edit/slow/cancel, edit/renamed",
    "edit/renamed and slow/cancel, roll_back",
    "edit/image not pushed, repair",
    "deploy//registry, edit/new volume, edit/not awaited",
    "edit/second migration, edit/broken with retries, change_leader",
]
"""Chance rarely finds these sequences, so each seed starts with one. A step is ACTION[/EDIT[/FAULT]]."""


class Killed(BaseException):
    """The command's process has ended without any cleanup."""


@dataclass(frozen=True)
class Release:
    """A Compose file. Only `web` waits for the migrations. The other fields describe the first of them."""

    version: int = 1
    volume: str = "first"
    migrations: tuple[str, ...] = ("migrate",)
    awaited: bool = True
    schema: int = 1
    script: str = "quick"
    image: str = f"{ECR}/shop:1"
    rack: str = ""
    retries: bool = False
    job: bool = False

    def services(self):
        first = {"restart_policy": {"condition": "on-failure"}} if self.retries else {}
        first |= {"mode": "replicated-job"} if self.job else {}
        first |= {"placement": {"constraints": [f"node.labels.rack=={self.rack}"]}} if self.rack else {}
        after = {"depends_on": {"db": {"condition": "service_started"}}}
        migrations = {name: service(str(self.schema), "sleep 2", **after) for name in self.migrations}
        migrations[self.migrations[0]] = service(
            str(self.schema), SCRIPTS[self.script], image=self.image, deploy=first, **after
        )
        completed = {name: {"condition": "service_completed_successfully"} for name in self.migrations}
        home = {"placement": {"constraints": ["node.hostname==ip-10-0-0-2"]}}
        return migrations | {
            "db": service(self.volume, volumes=[f"{self.volume}:/data"], deploy=home),
            "web": service(str(self.version), depends_on=completed if self.awaited else {}),
            "worker": service(str(self.version)),
        }

    @property
    def running(self):
        return [f"db {self.volume}", f"web {self.version}", f"worker {self.version}"]


class Model:
    def __init__(self, cluster, patch, seed):
        self.cluster, self.swarm, self.random = cluster, cluster.swarm, random.Random(seed)
        self.steward, self.names, self.story = MemorySteward(cluster, patch), count(2), []
        self.release, self.deployed, self.way_back, self.finished = Release(), None, None, True
        self.releases, self.whole, self.windows = set(), set(), []
        self.fault = self.next_fault = "none"
        self.swarm.registry.push(self.release.image, private=True)

    # Steps

    def edit(self, name=None):
        release, number = self.release, next(self.names)
        fixed = replace(release, image=Release.image, rack="", script="quick")
        changed = replace(fixed, schema=number)
        first, *others = release.migrations
        edits = {
            "application only": fixed,
            "schema": changed,
            "slow": replace(changed, script="slow"),
            "broken": replace(changed, script="broken"),
            "broken with retries": replace(changed, script="broken", retries=True),
            "image not pushed": replace(changed, image=f"{ECR}/shop:{number}"),
            "no node": replace(changed, rack=f"rack{number}"),
            "new volume": replace(fixed, volume=f"volume{number}"),
            "renamed": replace(changed, migrations=(f"migrate{number}", *others), awaited=True),
            "renamed and slow": replace(
                changed, migrations=(f"migrate{number}",), awaited=True, script="slow"
            ),
            "as a job": replace(changed, migrations=(f"migrate{number}",), awaited=True, job=True),
            "second migration": replace(changed, migrations=(first, f"migrate{number}"), awaited=True),
            "not awaited": replace(release, awaited=False),
        }
        # A service is a migration only once a deployment has written it as one.
        if not all(self.swarm.service(f"shop_{name}") for name in release.migrations):
            del edits["not awaited"]
        name = name or self.random.choice([*edits, "slow", "slow"])
        self.release = replace(edits[name], version=number)
        if name == "image not pushed":
            self.swarm.registry.missing.add(self.release.image)
        self.story.append(f"edit: {name}")
        self.deploy()

    def deploy(self, *options):
        release = self.release
        if not all(self.swarm.service(f"shop_{name}") for name in release.migrations):
            release = self.release = replace(release, awaited=True)
        file = self.cluster.file(release.services(), volumes={release.volume: {}})
        options += ("--prune",) * (self.random.random() < 0.3)
        before, began = len(self.swarm.history), self.swarm.now
        self.releases.add(release)
        result = self.run(file, "--force", *CONSENT, *options)
        # A deployment that reports the failure of a migration must not leave it to run later.
        final = result and (result.code == 0 or "migration shop_" in result.stderr.rpartition("cluster:")[2])
        self.finished = bool(final and "did not converge" not in result.stderr)
        self.windows.append((began, self.swarm.now + (0 if self.finished else FINISHING_SECONDS)))
        new = self.swarm.history[before:]
        if result and result.code == 0:
            self.check_success(release, new, result, rerun="--rerun" in options)
        # After a failed lookup, the next deployment may pin a digest for the first time.
        self.deployed = release if result and result.code == 0 and self.fault != "registry" else None

    def rerun(self):
        self.deploy("--rerun", self.release.migrations[0])

    def roll_back(self):
        if not self.way_back:
            return
        self.deployed, result = None, self.run(*self.way_back.split())
        if result and result.code == 0:
            self.cluster.sleep(1)
            assert self.cluster.running() in [release.running for release in self.whole], "a mixed rollback"

    def repair(self):
        """Push the missing images and add the missing nodes, and let the steward renew its tokens."""
        self.story.append("images are pushed, nodes join and seven hours pass")
        self.steward.pass_time(FINISHING_SECONDS)
        for image in sorted(self.swarm.registry.missing):
            self.swarm.registry.push(image, private=True)
        for rack in sorted({release.rack for release in self.releases} - {""}):
            if all(node["Spec"]["Labels"].get("rack") != rack for node in self.swarm.nodes.values()):
                self.swarm.add_node("use1-az1", labels={"rack": rack})
        self.steward.pass_time(7 * 3600)
        self.steward.pass_time(30)

    def change_leader(self):
        self.story.append("leader change")
        self.steward.change_leader()
        self.steward.pass_time(self.random.choice([1, 40]))

    def run(self, *arguments):
        """Run the command, usually with a fault. Return None if it was killed."""
        fault = self.fault = self.next_fault or self.random.choice(FAULTS)
        # Most requests are polls, so count only the writes half of the time.
        only_writes = self.random.random() < 0.5
        due, calls = self.random.randint(1, 12 if only_writes else 150), count(1)
        hooks = self.random.choice([self.cluster.before_call, self.cluster.after_call])
        killed, result, began = [], None, self.swarm.now

        def is_the_commands():
            return not self.steward.is_acting and threading.current_thread() is threading.main_thread()

        def stay_dead(*_request):
            if killed and is_the_commands():
                raise Killed

        def inject(method, _path):
            if not is_the_commands() or (only_writes and method == "GET") or next(calls) != due:
                return
            killed.extend(["kill"] * (fault == "kill"))
            if fault == "election":
                self.steward.change_leader()
            if error := {"ctrl-c": KeyboardInterrupt, "kill": Killed}.get(fault):
                raise error
            if fault in {"lost response", "election"}:
                raise ConnectionError

        def cancel(*_request):
            running = any(task.state == "running" and task.created > began for task in self.runs())
            if fault == "cancel" and running and is_the_commands() and cancel in hooks:
                hooks.remove(cancel)
                raise KeyboardInterrupt

        hooks += [inject, cancel]
        self.cluster.before_call.append(stay_dead)
        self.swarm.registry.error = (429, "toomanyrequests") if fault == "registry" else None
        with suppress(Killed):
            result = self.cluster.deploy(*arguments, *(["--timeout", "15s"] if fault == "timeout" else []))
        self.cluster.before_call.clear()
        self.cluster.after_call.clear()
        self.swarm.registry.error = None
        self.story.append(f"deploy {' '.join(arguments)} with {fault} at {due}:\n{result and result.output}")
        if result and (
            printed := re.search(r"To roll back.*: quorate cluster deploy shop (.*)", result.output)
        ):
            self.way_back = printed[1]
        if result and result.code == 2 and "has no revision" in result.stderr:
            return None
        assert result is None or result.code in {0, 1, 130}
        return result

    # Rules

    def runs(self):
        return [task for task in self.swarm.history if "migrate" in task.name and task.started]

    def work_of(self, task):
        """Return the schema that a run has applied, and the database's volume at that time."""
        databases = [t for t in self.swarm.history if t.name == "shop_db" and t.created <= task.started]
        return task.env["VERSION"], task.container["Args"], databases[-1].env["VERSION"]

    def check_success(self, release, new, result, rerun):
        assert self.cluster.running() == release.running
        for name in release.migrations:
            own = [task for task in self.runs() if task.name == f"shop_{name}"]
            wanted = str(release.schema), release.services()[name]["command"], release.volume
            assert own and (own[-1].state, self.work_of(own[-1])) == ("complete", wanted), f"{name} is due"
            if own[-1] in new:
                assert re.search(rf"shop_{name} +(will run|running it again).*because", result.output)
        first = [task for task in new if task.name == f"shop_{release.migrations[0]}"]
        assert first or not rerun, "--rerun has run nothing"
        if release == self.deployed:
            assert new == (first if rerun or release.job else []), "an unchanged deployment has started tasks"

    def check(self):
        runs = self.runs()
        for task in runs:
            assert any(start <= task.started <= end for start, end in self.windows), (
                f"{task.name} ran unasked"
            )
            assert task.state != "shutdown", f"{task.name} was killed"
        for one, other in combinations(sorted(runs, key=lambda task: task.started), 2):
            assert (one.ended or math.inf) <= other.started, f"{one.name} ran beside {other.name}"
        attempts = Counter((task.service, task.iteration, task.template["ForceUpdate"]) for task in runs)
        successes = Counter(
            (task.service, task.iteration, task.template["ForceUpdate"])
            for task in runs
            if task.state == "complete"
        )
        assert max(attempts.values(), default=0) <= 6 and set(successes.values()) <= {1}, "a migration loops"

    def note_whole_release(self):
        running = self.cluster.running()
        self.whole |= {release for release in self.releases if release.running == running}


def play(cluster, patch, seed):
    model = Model(cluster, patch, seed)
    cluster.on_sleep.append(model.note_whole_release)
    steps = [model.edit] * 5 + [model.roll_back] * 2 + [model.repair, model.change_leader, model.rerun]
    try:
        model.deploy()
        for step in OPENINGS[seed % len(OPENINGS)].split(", "):
            action, *details = step.split("/")
            model.next_fault = details.pop() if len(details) > 1 else "none"
            getattr(model, action)(*filter(None, details))
            model.check()
        model.next_fault = None
        for _ in range(STEPS):
            # An operator usually repeats a deployment that did not finish.
            model.random.choice([*steps, *[model.deploy] * (2 if model.finished else 7)])()
            model.check()
        model.repair()
        model.change_leader()
        model.check()
    except AssertionError as error:
        error.add_note("\n".join(model.story))
        raise


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(len(OPENINGS)))
def test_migrations_and_rollbacks_are_right_after_any_interruption(cluster, monkeypatch, seed):
    play(cluster, monkeypatch, seed)


@pytest.mark.part("properties")
@pytest.mark.parametrize("seed", range(100, 200))
def test_migrations_and_rollbacks_are_right_in_many_more_sequences(cluster, monkeypatch, seed):
    play(cluster, monkeypatch, seed)
