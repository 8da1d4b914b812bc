"""No request fails, at 100 a second from an external client, while tasks move and nodes are replaced."""

from __future__ import annotations

import json

import pytest

from quorate_lab.cloud.timing import AWS_BALANCER_TIMING, BalancerTiming
from quorate_lab.hosts.example_images import push_example_image
from quorate_lab.outside.steady_load import RequestTally

from ..cluster.operator_user import OperatorUser, operator_of
from ..example_stacks import deploy_web, running_tasks, wait_running
from ..waiting import eventually
from .ingress_lab import IngressSite, ingress_lab
from .steps_under_load import drain_and_undrain, run, under_load, worker_with_task, workers

pytestmark = pytest.mark.part("ingress")

LATE = BalancerTiming(initial=5, after_deregistration=8, after_unhealthy=4)
"""Propagation delays long enough that any skipped drain step loses hundreds of requests."""
ACROSS_ZONES = {"quorate:crossZone": "true"}
"""Without this, a zone leaves DNS with its only target, and clients move before any delay matters."""


def change_tasks(site: IngressSite, image: str) -> None:
    engine = site.witness.manager()
    other = push_example_image(engine, "web", version="2")
    with under_load(site, "scale 1 -> 5 -> 1"):
        for replicas in (5, 1):
            deploy_web(engine, image, replicas)
            wait_running(engine, "web_web", replicas)
    with under_load(site, "rolling update"):
        deploy_web(engine, image, 3)
        wait_running(engine, "web_web", 3)
        deploy_web(engine, other, 3)

        def images() -> list[str]:
            return [task["Spec"]["ContainerSpec"]["Image"] for task in running_tasks(engine, "web_web")]

        eventually(lambda: images() == [other] * 3)
    assert json.loads(site.client.get(site.url(path="/who"))[1])["version"] == "2"


def change_nodes(site: IngressSite, operator: OperatorUser) -> None:
    with under_load(site, "a drain whose command is interrupted, and which is cancelled"):
        instance = worker_with_task(site)
        assert operator.interrupt("drain", instance)[0] == 130
        eventually(lambda: site.targets().get(instance) != "healthy")
        # On a busy machine the drain may be over by now.
        if "nothing is drained" not in operator.cluster("cancel").stderr:
            run(operator, "undrain", instance)
        site.wait_healthy(count=3)

    old = workers(site).keys()
    site.config["quorate:workerImage"] = "ami-0900d0900d0900d09"
    site.lab.deploy(site.config)
    with under_load(site, "roll of the pool"):
        assert "is not a healthy target yet" in run(
            operator, "roll", "general", "--bake-time", "1", "--surge", "2"
        )
        eventually(lambda: old.isdisjoint(workers(site)))
    assert site.wait_healthy(count=3) == workers(site).keys()

    with under_load(site, "an instance that Auto Scaling replaces"):
        instance = worker_with_task(site)
        site.witness.aws("autoscaling").terminate_instance_in_auto_scaling_group(
            InstanceId=instance, ShouldDecrementDesiredCapacity=False
        )
        eventually(lambda: instance not in workers(site))
        site.wait_healthy(count=3)


def lose_a_zone(site: IngressSite) -> None:
    instance = worker_with_task(site)
    zone = site.lab.host(instance).zone
    others = workers(site).keys() - {host.instance_id for host in site.lab.hosts() if host.zone == zone}
    lost: list[RequestTally] = []
    with under_load(site, "a zone's power cut", lost=lost):
        site.lab.switches.zone_down(zone)
        assert site.wait_healthy(count=len(others)) == others
        eventually(lambda: workers(site)[instance]["Status"]["State"] == "down")
        wait_running(site.witness.manager(), "web_web", 3)
    assert lost[0].failures, "the requests would not show a loss"
    with under_load(site, "the zone's return"):
        site.lab.switches.zone_up(zone)
        site.wait_healthy(count=3)
        eventually(lambda: site.lab.status().healthy)


def drain_by_docker(site: IngressSite) -> None:
    """Show that a plain Docker drain does lose requests, and that the target is still deregistered."""
    instance, node = next(iter(workers(site).items()))
    update = (site.witness.manager(), "node", "update", node["ID"], "--availability")
    lost: list[RequestTally] = []
    with under_load(site, "Docker's own drain", lost=lost):
        site.witness.docker(*update, "drain")
        eventually(lambda: instance not in site.targets())
    assert lost[0].failures
    site.witness.docker(*update, "active")
    site.wait_healthy(count=3)


@pytest.mark.timeout(1200)
def test_requests_fail_during_a_zone_outage_but_not_during_updates_or_recovery() -> None:
    with ingress_lab({"quorate:managers": "3", "quorate:survive": "zone"}) as site:
        image = site.serve_web()
        site.lab.set_balancer_timing(LATE)
        change_tasks(site, image)
        lose_a_zone(site)


@pytest.mark.timeout(1800)
def test_no_request_fails_while_workers_are_drained_rolled_and_replaced() -> None:
    config = {"quorate:deregistrationDelay": "10", **ACROSS_ZONES}
    with ingress_lab(config) as site, operator_of(site.witness, site.outputs["operatorPolicy"]) as operator:
        site.serve_web(3)
        site.lab.set_balancer_timing(LATE)
        change_nodes(site, operator)
        with under_load(site, "drain of each worker"):
            for instance in workers(site):
                drain_and_undrain(site, operator, instance)
        drain_by_docker(site)


def test_a_spot_interruption_fails_no_request_with_real_aws_delays() -> None:
    pool = {"name": "general", "min": 2, "max": 2, "spot": True, "instanceTypes": ["t3.small", "t3a.small"]}
    config = {"quorate:workers": json.dumps([pool]), "quorate:deregistrationDelay": "180"}
    with ingress_lab(config | ACROSS_ZONES) as site:
        site.serve_web()
        site.lab.set_balancer_timing(AWS_BALANCER_TIMING)
        instance = worker_with_task(site)
        with under_load(site, "a spot interruption"):
            site.lab.switches.host_interrupt(instance)
            eventually(
                lambda: instance not in {listed["InstanceId"] for listed in site.witness.instances()}, pause=2
            )
