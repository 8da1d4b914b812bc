"""The steward keeps each service constrained to the zone of its volumes."""

from dataclasses import replace

from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.agent.steward.volumes.zone_constraints import constrain_services
from quorate.contract.durable_volumes import VolumeRegistry
from quorate.contract.labels import LABEL_ZONE
from quorate.swarm.state.job_runs import run_spec
from quorate.swarm.state.services import ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_zone import with_volume_zone

from ....deploy.volume_specs import IN_A, IN_B, PER_SLOT, spec_of, volume
from .world import ZONE_A, ZONE_B

NODES = tuple(Node(zone, "", labels={LABEL_ZONE: zone}) for zone in (ZONE_A, ZONE_B))


def step(spec, *volumes, on=ZONE_A, **changes):
    """Return the specs that the steward writes, and its warnings."""
    service = replace(SwarmService("db", 1, spec), **changes)
    tasks = (ServiceTask("t", "db", on, 1, template=service.template),)
    view = VolumeView(0, 0, "prod", VolumeRegistry(1, volumes), nodes=NODES, services=(service,), tasks=tasks)
    constrain_services(view, draft := VolumeDraft(view))
    return [action.spec for action in draft.actions], [f"{w.code}: {w.message}" for w in draft.warnings]


def test_the_steward_adds_a_missing_durable_volume_zone_constraint_once():
    (written,), warnings = step(spec_of(), volume())
    assert (constraints_of(written), warnings) == ([IN_A], [])
    assert step(written, volume()) == ([], [])


def test_no_zone_constraint_is_added_for_an_unknown_volume_or_if_the_user_set_one():
    assert step(spec_of()) == step(with_volume_zone(spec_of(), ZONE_B)) == ([], [])
    assert step(spec_of(constraints=[IN_A]), volume()) == ([], [])


def test_a_stale_durable_volume_zone_constraint_is_replaced_even_during_a_drain():
    spec = with_volume_zone(spec_of(Labels={"quorate.moving": "{}"}), ZONE_A)
    assert constraints_of(step(spec, volume(zone=ZONE_B))[0][0]) == [IN_B]


def test_a_volume_zone_constraint_waits_for_an_update_unless_its_task_is_misplaced():
    assert step(spec_of(), volume(), update="updating")[0] == []
    assert constraints_of(step(spec_of(), volume(), on=ZONE_B, update="updating")[0][0]) == [IN_A]


def test_a_user_constraint_that_excludes_a_durable_volumes_zone_is_reported_and_kept():
    written, (warning,) = step(spec_of(constraints=[IN_B]), volume(), on=ZONE_B)
    assert not written
    assert warning.startswith("volume-zone-conflict") and IN_B in warning


def test_a_service_with_durable_volumes_in_two_zones_is_reported_and_not_updated():
    written, (warning,) = step(
        spec_of(source=PER_SLOT, replicas=2), volume("data-1"), volume("data-2", ZONE_B)
    )
    assert not written and f"data-2 is in {ZONE_B}" in warning


def test_a_job_with_a_stale_volume_zone_constraint_is_reported_and_not_updated():
    job = with_volume_zone(spec_of(Mode={"ReplicatedJob": {}}), ZONE_A)
    written, (warning,) = step(job, volume(zone=ZONE_B))
    assert not written and "Deploy that again" in warning


def test_a_stale_volume_zone_constraint_is_not_reported_for_the_runs_of_a_job():
    job = SwarmService("job", 1, with_volume_zone(spec_of(Mode={"ReplicatedJob": {}}), ZONE_A))
    assert step(run_spec(job, 1), volume(zone=ZONE_B)) == ([], [])


def test_an_automatic_rollback_cannot_remove_a_services_volume_zone_constraint():
    spec = spec_of(UpdateConfig={"FailureAction": "rollback"})
    constrained = with_volume_zone(spec, ZONE_A)
    assert step(constrained, volume(), former_spec=spec)[0] == [constrained]
    assert step(constrained, volume(), former_spec=constrained)[0] == []


def test_removing_the_durable_volume_driver_warns_and_drops_the_zone_constraint():
    (written,), (warning,) = step(with_volume_zone(spec_of(options={}), ZONE_A), volume())
    assert not constraints_of(written) and warning.startswith("volume-driver-missing")
