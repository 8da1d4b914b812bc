"""Deployed jobs hold no reservations, and the steward warns about those that do."""

from types import SimpleNamespace

import pytest

from quorate.agent.steward.reporting import job_warnings
from quorate.deploy.plan.jobs import plan_jobs
from quorate.deploy.stack_specs import StackSpecs
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.stacks import StackState

RESERVED = {"NanoCPUs": 10**9, "MemoryBytes": 2**30}
LIMITS = {"MemoryBytes": 2**31}


def spec(mode="ReplicatedJob", reservations=RESERVED):
    resources = {"Reservations": reservations, "Limits": LIMITS}
    template = {"ContainerSpec": {"Image": "app"}, "Resources": resources}
    return {"Name": "migrate", "Mode": {mode: {}}, "TaskTemplate": template}


def managers(*versions):
    return [
        Node(f"n{number}", "", role="manager", engine=version, leader=not number)
        for number, version in enumerate(versions)
    ]


def after_a_run(live, ran=None):
    template = (ran or live)["TaskTemplate"]
    task = ServiceTask("t", "id", "n0", 0, "complete", "complete", template=template)
    return StackState((SwarmService("id", 1, live),), (task,))


def plan(wanted, before=None, *, versions=("26.1.5",), public=True, login="", rollback=False, elections=1):
    engine = SimpleNamespace(
        nodes=lambda: managers(*versions),
        digest=lambda _: "sha256:1" if public else None,
        count_job_orchestrators=lambda: elections,
    )
    specs = StackSpecs({"migrate": wanted}, logins={"migrate": login})
    return plan_jobs(engine, specs, before or StackState(), rollback=rollback)


@pytest.mark.parametrize("rollback", [False, True])
@pytest.mark.parametrize("mode", ["ReplicatedJob", "GlobalJob"])
def test_deploy_drops_a_jobs_resource_reservations_with_a_note_and_keeps_its_limits(mode, rollback):
    result = plan(spec(mode), rollback=rollback)
    assert result.specs.services == {"migrate": spec(mode, {})}
    assert (
        len(result.findings) == 1
        and "migrate is deployed without its reservations" in result.findings[0].message
    )


@pytest.mark.parametrize(
    ("wanted", "versions", "dropped"),
    [
        (spec("Replicated"), ["26.1.5"], False),
        (spec(), ["29.6.0"], False),
        (spec(), ["29.6.0", "29.5.3"], True),
        (spec(), ["dev"], True),
    ],
)
def test_deploy_drops_reservations_only_from_jobs_and_only_on_engines_that_leak_them(
    wanted, versions, dropped
):
    result = plan(wanted, versions=versions)
    assert (result.specs.services["migrate"] != wanted) == bool(result.findings) == dropped


@pytest.mark.parametrize(
    ("options", "recreated"),
    [({}, True), ({"public": False, "login": "x"}, True), ({"public": False}, False)],
)
def test_deploy_recreates_a_job_whose_old_runs_hold_reservations_if_its_image_pulls(options, recreated):
    result = plan(spec(reservations={}), after_a_run(spec()), **options)
    assert result.recreated == (("id",) if recreated else ())
    assert ("is recreated" if recreated else "--with-registry-auth") in result.findings[0].message


def test_deploy_warns_if_the_leaders_engine_would_run_its_jobs_more_than_once():
    assert "more than once" in plan(spec(reservations={}), elections=2).findings[0].message
    assert not plan(spec("Replicated"), elections=2).findings


@pytest.mark.parametrize("mode", ["ReplicatedJob", "GlobalJob"])
def test_a_rollback_does_not_rerun_an_unchanged_job_to_drop_its_reservations(mode):
    result = plan(spec(mode), after_a_run(spec(mode)), rollback=True)
    assert (result.specs.services, result.recreated) == ({"migrate": spec(mode)}, ())


def test_deploy_does_not_recreate_a_job_without_reservations_or_a_global_job():
    plain = spec(reservations={})
    assert not plan(spec(), after_a_run(plain)).recreated
    assert not plan(spec("GlobalJob"), after_a_run(spec("GlobalJob"))).recreated
    assert not plan(plain, after_a_run(plain, ran=spec()), rollback=True).recreated


@pytest.mark.parametrize(
    ("stack", "version", "orchestrators", "codes"),
    [
        (after_a_run(spec()), "28.5.2", 1, ["job-reservations"]),
        (after_a_run(spec(reservations={}), ran=spec()), "28.5.2", 1, ["job-reservations"]),
        (after_a_run(spec(reservations={})), "28.5.2", 1, []),
        (after_a_run(spec()), "30.0.0", 2, ["duplicate-job-runs"]),
        (after_a_run(spec("Replicated")), "28.5.2", 2, []),
    ],
)
def test_the_steward_warns_about_jobs_that_hold_reservations_or_could_run_twice(
    monkeypatch, stack, version, orchestrators, codes
):
    monkeypatch.setattr(job_warnings, "count_job_orchestrators", lambda _: orchestrators)
    engine = SimpleNamespace(services=lambda: stack.services, tasks=lambda services: stack.tasks)
    jobs = job_warnings.JobWarnings(engine, "")
    jobs.step(managers(version))
    assert [warning.code for warning in jobs.warnings] == codes
    assert all(len(warning.message) <= 300 for warning in jobs.warnings)
