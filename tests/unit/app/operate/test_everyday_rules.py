"""One-off tasks, restarts and scaled counts respect data, migrations and releases."""

from dataclasses import replace
from pathlib import Path

import pytest

from quorate.app.application import Application
from quorate.app.operate.one_off_spec import plan_one_off
from quorate.app.operate.services import select_services
from quorate.cli.app import run, scale
from quorate.deploy.adjust.specs import restart_specs, scale_specs, volume_findings
from quorate.deploy.plan.planner import plan_stack
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.specs import read_specs
from quorate.deploy.revisions.store import UNSTORED, Revision, former_revision, record_revision
from quorate.deploy.scaled_counts import keep_scaled_count, with_scaled_count
from quorate.deploy.stack_specs import container_of, mounts_of, with_container, with_force_update
from quorate.errors import Failed, UsageError
from quorate.swarm.state.one_off import LABEL_ATTACHED
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.stacks import LABEL_STACK, StackState, read_stack

from ...agent.steward.jobs.job_steward import JobSteward
from ...job_swarm import JobSwarm

SHOP = Application(Path(), (), "shop", "mine")
HOME = Pin("quorate.instance", "i-1")
LOCAL = {"Type": "volume", "Source": "shop_data", "Target": "/data"}
DURABLE = {**LOCAL, "VolumeOptions": {"DriverConfig": {"Name": "quorate-ebs"}}}
SHARED = {**LOCAL, "VolumeOptions": {"DriverConfig": {"Options": {"type": "nfs"}}}}


def service(name="web", replicas=1, mount=None, *, pin=None, labels=None, mode=None, **template):
    spec = {
        "Name": f"shop_{name}",
        "Labels": {LABEL_STACK: "shop", "quorate.app.project": "mine", **(labels or {})},
        "Mode": {mode: {}} if mode else {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": {"Image": "v1", "Mounts": [mount] if mount else []}, **template},
    }
    return SwarmService(name, 1, with_pin(spec, pin))


def one_off(*services, tasks=(), volumes=True):
    return plan_one_off(services[0], services, tasks, volumes=volumes)


def test_a_one_off_task_has_no_name_port_route_or_health_check_of_its_service():
    web = service(
        labels={"quorate.port": "80", "traefik.enable": "true"},
        Networks=[{"Target": "n", "Aliases": ["web"]}],
    )
    written = with_container(
        web.spec, {"Env": ["A=1"], "Hostname": "web", "Healthcheck": {"Test": ["CMD", "x"]}}
    )
    spec = one_off(replace(web, spec={**written, "EndpointSpec": {"Ports": [{"PublishMode": "host"}]}})).spec
    assert spec["Labels"].keys().isdisjoint({"quorate.port", "traefik.enable"})
    assert spec["TaskTemplate"]["Networks"] == [{"Target": "n", "Aliases": None}]
    assert spec["EndpointSpec"] == {"Mode": "dnsrr"}
    assert [container_of(spec)[key] for key in ("Env", "Hostname", "Healthcheck")] == [
        ["A=1"],
        "",
        {"Test": ["NONE"]},
    ]
    assert not read_stack([{"ID": "x", "Spec": spec}], [], []).services


@pytest.mark.parametrize(
    ("others", "tasks", "read_only"),
    [
        ([], [], False),
        ([service("reader", mount={**LOCAL, "ReadOnly": True})], [], False),
        ([service("crashing", mount=LOCAL)], [], True),
        ([], [ServiceTask("stopping", "web", "n", wanted="remove")], True),
        ([SwarmService("x", 1, one_off(service("web", 0, LOCAL, pin=HOME)).spec)], [], True),
    ],
)
def test_a_local_volume_is_read_only_while_anything_can_write_to_it(others, tasks, read_only):
    plan = one_off(service("web", 0, LOCAL, pin=HOME), *others, tasks=tasks)
    assert mounts_of(plan.spec)[0].get("ReadOnly", False) == bool(plan.notes) == read_only
    assert constraints_of(plan.spec) == [HOME.constraint]


def test_an_unpinned_volume_is_read_on_the_node_of_its_task():
    tasks = [ServiceTask("a", "web", "old", state="failed"), ServiceTask("b", "web", "new")]
    assert constraints_of(one_off(service(mount=LOCAL), tasks=tasks).spec) == ["node.id==new"]


@pytest.mark.parametrize("mount", [DURABLE, LOCAL, {**SHARED, "Source": "data-{{.Task.Slot}}"}])
def test_a_busy_or_unlocated_volume_is_left_out_only_on_request(mount):
    with pytest.raises(Failed, match="--no-volumes"):
        one_off(service(mount=mount))
    assert mounts_of(one_off(service(mount=mount), volumes=False).spec)[:-1] == []


@pytest.mark.parametrize("web", [service("web", 2, SHARED), service("web", 0, DURABLE)])
def test_shared_and_unused_volumes_are_writable(web):
    assert mounts_of(one_off(web).spec)[:-1] == mounts_of(web.spec)


@pytest.mark.parametrize("attached", [True, False])
def test_the_steward_starts_a_one_off_task_and_removes_it_without_a_client(attached):
    swarm, spec = JobSwarm(), one_off(service()).spec
    steward, name = JobSteward(swarm, same_leader=True), spec["Name"]
    steward.login = lambda original: original.name
    swarm.deploy(service().spec)
    swarm.deploy(spec)
    steward.leader.step()
    assert swarm.started[1:] == [(name, "shop_web")]
    swarm.all_tasks = [replace(task, changed=swarm.now) for task in swarm.all_tasks]
    steward.poll(0.02)
    if attached:
        swarm.service(name).spec["Labels"][LABEL_ATTACHED] = "true"
    assert swarm.service(name)
    steward.poll(48 if attached else 0.05)
    assert bool(swarm.service(name)) == attached
    swarm.end("failed")
    steward.poll(49)
    assert list(swarm.by_name) == ["shop_web"]


@pytest.mark.parametrize(
    "job",
    [
        service("migrate"),
        service("job", mode="ReplicatedJob"),
        service("once", RestartPolicy={"Condition": "none"}),
        service("hourly", RestartPolicy={"Delay": 3600 * 10**9}),
    ],
)
def test_jobs_and_migrations_are_neither_restarted_nor_scaled(job):
    stack = StackState((service(), service("stopped", 0), job)), {"shop_migrate"}
    assert restart_specs([], *stack) == {"shop_web": with_force_update(service().spec, 1)}
    for adjust in (restart_specs, scale_specs):
        with pytest.raises(Failed, match="would run again"):
            adjust({job.name: 2}, *stack)


@pytest.mark.parametrize(
    ("web", "reason"),
    [
        (service(mount=LOCAL, pin=HOME), "shop_data"),
        (service(mode="Global"), "each node"),
        (service(labels={"quorate.scale.max": "4"}), "autoscaled"),
    ],
)
def test_a_count_that_cannot_work_is_refused(web, reason):
    with pytest.raises(Failed, match=reason):
        scale_specs({"shop_web": 2}, StackState((web,)), ())


@pytest.mark.parametrize("adjust", [restart_specs, scale_specs])
def test_a_paused_release_is_not_resumed(adjust):
    working = ServiceTask("t", "web", template={"ContainerSpec": {"Image": "v0"}})
    with pytest.raises(Failed, match="quorate rollback"):
        adjust({"shop_web": 2}, StackState((service(),), (working,), frozenset("t")), ())


def test_new_tasks_neither_miss_their_data_nor_join_another_writer():
    def codes(spec):
        return [finding.code for finding in volume_findings({"shop_web": spec})]

    pinned = service(mount=LOCAL, pin=HOME).spec
    assert codes(pinned) == codes(service("web", 0, LOCAL).spec) == []
    assert codes(service(mount=LOCAL).spec) == ["not-pinned"]
    assert codes({**pinned, "UpdateConfig": {"Order": "start-first"}}) == ["pin-start-first"]


def test_a_scaled_count_lasts_until_the_count_in_the_file_changes():
    one, two = service().spec, service(replicas=2).spec
    live = with_scaled_count(with_scaled_count(one, 2), 0)
    assert keep_scaled_count(one, live) == live
    assert keep_scaled_count(two, live) == two
    assert keep_scaled_count(live, one) == with_scaled_count(live, 1) == one


def test_a_rollback_ignores_and_keeps_restarts_and_scaled_counts():
    swarm, first = JobSwarm(), service().spec
    second = with_container(first, {"Image": "v2"})
    live = with_force_update(with_scaled_count(second, 5), 3)
    revisions = [
        record_revision(swarm, "shop", {"shop_web": spec}, {}, converged=True)
        for spec in (first, second, live)
    ]
    request = DeployRequest(stack="shop", files=None, ask=lambda call: call(swarm))

    def planned(revision):
        state = StackState((SwarmService("web", 1, live),))
        return plan_stack(request, read_specs(request, revision), state).specs.services["shop_web"]

    assert planned(former_revision(revisions, {"shop_web": live})) == with_container(live, {"Image": "v1"})
    assert former_revision(revisions, {"shop_web": first}).specs["shop_web"] == live
    assert planned(Revision(UNSTORED, {"shop_web": second}, {})) == second


@pytest.mark.parametrize(
    ("application", "message"),
    [
        (SHOP, "Use one of web"),
        (replace(SHOP, project="theirs"), "belongs to"),
        (replace(SHOP, env="qa"), "not deployed"),
    ],
)
def test_only_the_own_deployed_services_can_be_named(application, message):
    with pytest.raises((Failed, UsageError), match=message):
        select_services(application, [service()], ["wbe"])


@pytest.mark.parametrize("counts", ["web", "=2", "web=", "web=-1", "web=1001", "web=1 web=2"])
def test_an_invalid_count_is_a_usage_error(counts):
    with pytest.raises(UsageError, match=r"expected|two different"):
        scale.run(counts.split())


def test_an_entrypoint_that_would_ignore_the_command_is_omitted():
    assert not run.command_prefix(["/bin/sh", "-c", "gunicorn shop"])
    for entrypoint in (["/entrypoint.sh"], ["sh", "-c", 'exec "$@"', "-"], ["app", "-c", "app.conf"]):
        assert run.command_prefix(entrypoint) == entrypoint
