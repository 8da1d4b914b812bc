"""Aged swarms go from the oldest to the newest engine with `quorate cluster upgrade`."""

import json
import shutil
import time

import pytest

from quorate_lab.hosts.units import IMAGE_PRODUCT
from quorate_lab.outside.outside_client import OutsideClient

from ..ingress.ingress_lab import IngressSite
from ..ingress.steps_under_load import under_load
from ..waiting import eventually
from .broken_engine import break_engine
from .operator_user import REPOSITORY
from .upgrading import NEWEST, OLDEST, aged_cluster

pytestmark = pytest.mark.part("releases")


def test_a_single_manager_cluster_upgrades_and_individual_nodes_can_be_replaced():
    with aged_cluster(1) as site:
        site.publish(NEWEST)
        assert {node["outdated"] for node in site.run("status")["nodes"]} == {True}
        site.run("upgrade --bake-time 1s --timeout 4m")
        site.assert_upgraded()
        assert not site.run("upgrade --check")["changes"]

        (worker,), manager = site.hosts("worker"), site.leader()
        site.docker(worker.docker_host, "volume", "create", "db")
        assert site.run(f"replace {worker.name} --check", 1)["code"] == "holds-data"
        assert site.run(f"replace {worker.name} --bake-time 1s --delete-volumes db")["went"] == [
            worker.instance_id
        ]
        assert site.run(f"replace {manager}")["roll"]["replaced"] == [manager]

        site.publish(OLDEST)
        assert site.run("roll --managers", 1)["code"] == "engine-downgrade"


def disable_forced_snapshots(image):
    agent = image / IMAGE_PRODUCT.removeprefix("/") / "quorate"
    shutil.copytree(REPOSITORY / "infra/quorate", agent)
    with (agent / "agent/steward/membership/mixed_engines.py").open("a") as module:
        module.write('STRICT_ENGINE = "0.0.0"\n')


def test_without_forced_raft_snapshots_an_engine_upgrade_hangs_and_status_reports_it():
    with aged_cluster(1, customize=disable_forced_snapshots) as site:
        old = site.leader()
        site.publish(NEWEST)
        site.aws("autoscaling").terminate_instance_in_auto_scaling_group(
            InstanceId=old, ShouldDecrementDesiredCapacity=False
        )

        def detected():
            status = site.run("status", 1)
            assert "not applied the Raft log" in str(status["report"]["troubles"])
            return status["writable"] is False

        eventually(detected, seconds=150, pause=15)
        assert len(site.voters()) == 2, "Swarm lists both as reachable"


def test_three_managers_upgrade_the_engine_after_a_broken_image_and_an_interruption():
    upgrade = "upgrade --bake-time 1s --timeout 4m"
    with aged_cluster(3) as site, site.watching_voters() as seen:
        before, leader = set(site.voters()), site.leader()
        shutil.rmtree(broken := site.publish(NEWEST))
        break_engine(broken)
        failure = site.run("roll --managers --timeout 4m", 1)
        assert (failure["code"], set(site.voters())) == ("launch-failed", before)
        assert "reported: the engine at" in failure["reason"]

        # No request is open, so automatic replacement is the first to meet the new engine.
        site.publish(NEWEST)
        eventually(
            lambda: failure["roll"]["current"] not in {host.instance_id for host in site.hosts("manager")}
        )
        assert site.operator.interrupt(*upgrade.split())[0] == 130
        assert site.run("follow")["roll"]["replaced"][1:] == [leader]
        site.run(f"{upgrade} --resume")
        site.assert_upgraded()
    assert min(map(len, seen)) == 3


def test_five_managers_upgrade_under_traffic_despite_losing_a_leader_and_a_zone():
    # The lost zone has no workers: requests in flight on a node that loses power always fail.
    pool, lost_zone = {"desired": 2, "zones": ["use1-az1", "use1-az2"]}, "use1-az4"
    listeners = json.dumps([{"name": "http", "port": 80}])
    with aged_cluster(5, pool=pool, ingress=listeners, deregistrationDelay="5", backup="true") as site:
        web = IngressSite(site.lab, site, OutsideClient(site.lab.names), {}, site.outputs)
        web.serve_web(2)
        old, during_faults = set(site.voters()), set()

        def kill_leader():
            leader = site.leader()
            site.lab.switches.host_kill(leader)
            eventually(lambda: leader not in site.voters())

        def lose_zone():
            site.lab.switches.zone_down(lost_zone)
            eventually(lambda: len(site.voters()) == 4)
            time.sleep(20)
            assert old & set(site.voters()), "the roll must pause"
            site.lab.switches.zone_up(lost_zone)

        def inject(line):
            if faults and "replaced by" in line:
                first = len(seen)
                faults.pop(0)()
                eventually(lambda: len({node.labels["quorate.slot"] for node in site.voters().values()}) == 5)
                polls = len(seen)
                eventually(lambda: len(seen) > polls + 1 and len(seen[-1]) >= 5)
                during_faults.update(range(first, len(seen)))

        faults = [lose_zone, kill_leader]
        site.publish(NEWEST)
        with under_load(web, "upgrade"), site.watching_voters() as seen:
            result = site.run("upgrade --bake-time 1s --timeout 5m", on_line=inject)
        assert not faults
        assert any(event["text"].startswith("stored ") for event in result["managers"]["events"])
        # Each fault takes one voter. The roll itself takes none.
        assert min(len(voters) + (index in during_faults) for index, voters in enumerate(seen)) == 5
        site.assert_upgraded()
