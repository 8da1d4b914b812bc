"""Random histories of `quorate deploy` and `rollback`, with a visitor's request after every engine call.

The model knows only which release should be serving. Each seed draws every kind of release once, in its own
order and with its own interruptions.
"""

import random
from collections import Counter
from dataclasses import dataclass, replace

import pytest
from hypothesis import settings

from quorate.deploy import deploy_stack

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import ENDINGS, has_task, run_until
from ....memory_swarm.site import BUILT, HOST, routed

pytestmark = [pytest.mark.slow, pytest.mark.hypothesis]

FAULTS = {
    "crashing": "sleep 3; exit 1",
    "hanging": "serve hang",
    "unreachable": "serve loopback",
    "refusing": "serve 400",
}


@dataclass(frozen=True)
class Files:
    version: int = 1
    web: str = "web"
    worker: str = "worker"
    cache: str = "cache"
    port: int = 8000
    replicas: int = 1
    has_check: bool = False
    start_seconds: int = 6
    fault: str = ""

    def services(self):
        version = str(self.version)
        migrated = {"migrate": {"condition": "service_completed_successfully"}}
        web = routed(
            version,
            FAULTS.get(self.fault, f"sleep {self.start_seconds}; serve 200 {self.port}"),
            port=self.port,
            deploy={"replicas": self.replicas},
            hostname="front",
            environment={"VERSION": version, "CALLS_HOST": self.cache},
            depends_on=migrated,
        )
        if self.has_check:
            web["healthcheck"] = {"test": ["CMD", "true"], "interval": "4s"}
        work = "sleep 15; exit 1" if self.fault == "late" else "trap '' TERM; sleep 9999"
        return {
            self.web: web,
            self.worker: service(version, work, image=f"{BUILT}:1", restart="always"),
            self.cache: service("0"),
            "migrate": service(version, "exit 1" if self.fault == "migration" else "sleep 2"),
            "seed": service(version, "true", restart="no"),
        }


class History:
    def __init__(self, shop, site, seed):
        self.shop, self.site, self.random = shop, site, random.Random(seed)
        self.serving, self.count, self.version, self.earlier = Files(), 1, 1, []
        shop.given(self.serving.services())
        self.failures = site.watch()
        self.due_again = Counter()
        shop.swarm.on_step.append(self.check_workers)

    def draw(self, **changes):
        self.version += 1
        choice = self.random.choice
        drawn = {"port": choice([8000, 3000]), "replicas": choice([1, 2]), "has_check": choice([True, False])}
        return replace(self.serving, version=self.version, **{"start_seconds": 6} | drawn | changes)

    def renamed(self):
        return {key: f"{key}{self.version}" for key in ("web", "worker", "cache")}

    def accept(self, files):
        if (files.web, files.replicas) != (self.serving.web, self.serving.replicas):
            self.count = files.replicas
        self.serving = files

    def run(self, files, *command, moment=None, ending=None):
        """Run a command, interrupt it at a random call or at a named moment, and repeat it."""
        shop, ending = self.shop, ending or self.random.choice(ENDINGS[:3] if moment else ENDINGS)
        calls = iter(range(self.random.randrange(300), -(10**9), -1))
        writes = len(shop.swarm.writes) + self.random.randrange(1, 35)
        conditions = {
            "call": lambda: next(calls) <= 0,
            "write": lambda: len(shop.swarm.writes) >= writes,
            "start": has_task(shop, f"shop_{files.web}", str(files.version), "starting"),
        }
        moment = moment or self.random.choice(sorted(conditions))
        self.site.is_reachable = self.random.random() < 0.5
        result = run_until(shop, conditions[moment], ending, *command)
        print(f"\n=== {command} {files}, {ending} at a {moment}\n{result and result.output}")
        if result is None or result.code in {3, 130}:
            shop.sleep(0 if moment == "start" else self.random.choice([0, 10, 1200]))
            if command == ("deploy",) and f"shop_{files.web}" not in shop.names("service"):
                # A migration runs before each dependent that does not have its new image yet.
                self.due_again["shop_migrate", f"{files.version} complete"] = 1
            result = shop.run(*command)
            print(f"=== repeated\n{result.output}")
        return result

    def release(self, moment=None, ending=None, **changes):
        files = self.draw(**changes)
        self.shop.write(files.services())
        before = self.shop.succeed("history", "--json").document["current"]
        assert self.run(files, "deploy", moment=moment, ending=ending).code == bool(files.fault)
        if not files.fault:
            self.earlier.append((before, self.serving))
            self.accept(files)

    def roll_back(self):
        self.release(**self.renamed())
        number, files = self.earlier.pop()
        assert self.run(files, "rollback", number).code == 0
        self.serving, self.count = files, self.shop.engine.service(f"shop_{files.web}").replicas

    def scale_and_fail(self):
        self.shop.succeed("scale", f"{self.serving.web}=3")
        self.count = 3
        self.shop.swarm._exit(self.shop.swarm.in_dns(f"shop_{self.serving.web}")[0], 137)
        self.shop.sleep(3600)
        self.release(fault="late", replicas=3 - self.serving.replicas)

    def abandon_and_fail(self):
        """A release completes without its command, and is then the one to keep."""
        files = self.draw()
        self.shop.write(files.services())
        run_until(
            self.shop,
            has_task(self.shop, f"shop_{files.web}", str(files.version), "running"),
            "kill",
            "deploy",
        )
        self.shop.sleep(7200)
        self.accept(files)
        self.release(fault="migration")

    def drop_a_needed_service(self):
        """No probe can foresee this, so only the cluster's verdict limits the outage."""
        services, self.site.is_reachable = self.draw().services(), False
        del services[self.serving.cache]
        assert self.shop.release(services).code == 1
        assert {status for status, _ in self.failures} == {500}
        self.failures.clear()

    def copy_to_staging(self):
        self.shop.given(self.draw().services(), "--env", "staging")

    def lose_a_race(self):
        ours, theirs = self.draw(), self.draw()

        def deploy_theirs(method, path):
            if method == "POST" and path.endswith("/configs/create"):  # Our command takes the lock.
                self.shop.before_call.remove(deploy_theirs)
                self.shop.given(theirs.services())
                self.shop.write(ours.services())

        self.shop.before_call.append(deploy_theirs)
        result = self.shop.release(ours.services())
        assert result.code == 1 and "release-changed" in result.output, result.output
        self.accept(theirs)

    def check_workers(self):
        running = [
            t.name for t in self.shop.swarm.tasks if t.name.startswith("shop_worker") and t.state == "running"
        ]
        assert len(running) <= 1, f"a worker runs twice: {running}"

    def check(self):
        shop, files, version = self.shop, self.serving, self.serving.version
        shop.sleep(90)
        assert not self.failures
        assert self.site.responses() == {(200, str(version))}
        expected = [f"{files.cache} 0", *[f"{files.web} {version}"] * self.count, f"{files.worker} {version}"]
        assert shop.running() == expected
        assert self.site.destinations() == [f"{HOST} shop_{files.web}:{files.port}"]
        assert not [name for name in shop.names("config") if name.startswith("quorate-routes")]
        for name in ("shop_seed", "shop_migrate"):
            runs = [run for run in shop.runs(name) if run.endswith("complete")]
            for run, times in Counter(runs).items():
                assert times <= 1 + self.due_again[name, run], f"{name} has run again"
        assert all(name.startswith(("shop_", "shop-staging_")) for name in self.shared_names())

    def shared_names(self):
        edge = self.shop.engine.objects("network")["quorate-edge"]["Id"]
        for found in self.shop.swarm.services.values():
            template = found.spec["TaskTemplate"]
            for network in template["Networks"]:
                if network["Target"] == edge and found.name.startswith("shop"):
                    yield from [
                        template["ContainerSpec"].get("Hostname", found.name),
                        *network.get("Aliases", ()),
                    ]


@pytest.mark.parametrize("seed", range(max(1, settings().max_examples // 25)))
def test_no_history_of_releases_fails_a_request_or_misreports_its_result(shop, site, seed, monkeypatch):
    monkeypatch.setattr(deploy_stack, "POLLS", replace(deploy_stack.POLLS, first=4, most=4))
    history = History(shop, site, seed)
    steps = [
        lambda: history.release(
            moment="start", ending="ctrl-c", has_check=False, start_seconds=70, replicas=1
        ),
        lambda: history.release(moment="start", fault="crashing"),
        lambda: history.release(fault="hanging", has_check=True),
        lambda: history.release(fault="unreachable", has_check=True),
        lambda: history.release(fault="refusing"),
        lambda: history.release(moment="start", **history.renamed()),
        lambda: history.release(fault=history.random.choice([*FAULTS, "late"]), **history.renamed()),
        history.drop_a_needed_service,
        history.roll_back,
        history.scale_and_fail,
        history.abandon_and_fail,
        history.copy_to_staging,
        history.lose_a_race,
    ]
    history.random.shuffle(steps)
    for step in steps:
        step()
        history.check()
