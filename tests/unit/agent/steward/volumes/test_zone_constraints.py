"""The steward keeps each service constrained to the zone of its volumes."""

from dataclasses import replace

from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.agent.steward.volumes.zone_constraints import constrain_services
from quorate.contract.durable_volumes import VolumeRegistry
from quorate.contract.labels import LABEL_ZONE
from quorate.swarm.state.services import ServiceTask, SwarmService, constraints_of
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.volume_zone import with_volume_zone

from ....operations.deploy.test_durable_volumes import IN_A, IN_B, PER_SLOT, spec_of, volume
from .world import ZONE_A, ZONE_B

NODES = tuple(Node(zone, "", labels={LABEL_ZONE: zone}) for zone in (ZONE_A, ZONE_B))


def step(spec, *volumes, on=ZONE_A, **changes):
    """Return the specs that the steward writes, and its warnings."""
    service = replace(SwarmService("db", 1, spec), **changes)
    tasks = (ServiceTask("t", "db", on, 1, template=service.template),)
    view = VolumeView(0, 0, "prod", VolumeRegistry(1, volumes), nodes=NODES, services=(service,), tasks=tasks)
    constrain_services(view, draft := VolumeDraft(view))
    return [action.spec for action in draft.actions], [f"{w.code}: {w.message}" for w in draft.warnings]


def test_a_missing_constraint_is_written_once():
    (written,), warnings = step(spec_of(), volume())
    assert (constraints_of(written), warnings) == ([IN_A], [])
    assert step(written, volume()) == ([], [])


def test_nothing_is_written_for_an_unregistered_name_or_the_users_own_constraint():
    assert step(spec_of()) == step(with_volume_zone(spec_of(), ZONE_B)) == ([], [])
    assert step(spec_of(constraints=[IN_A]), volume()) == ([], [])


def test_a_stale_constraint_is_replaced_even_during_a_drain():
    spec = with_volume_zone(spec_of(Labels={"quorate.moving": "{}"}), ZONE_A)
    assert constraints_of(step(spec, volume(zone=ZONE_B))[0][0]) == [IN_B]


def test_an_update_finishes_first_unless_its_task_is_in_the_wrong_zone():
    assert step(spec_of(), volume(), update="updating")[0] == []
    assert constraints_of(step(spec_of(), volume(), on=ZONE_B, update="updating")[0][0]) == [IN_A]


def test_a_conflicting_constraint_is_reported_and_kept():
    written, (warning,) = step(spec_of(constraints=[IN_B]), volume(), on=ZONE_B)
    assert not written
    assert warning.startswith("volume-zone-conflict") and IN_B in warning


def test_volumes_in_two_zones_are_reported():
    written, (warning,) = step(
        spec_of(source=PER_SLOT, replicas=2), volume("data-1"), volume("data-2", ZONE_B)
    )
    assert not written and f"data-2 is in {ZONE_B}" in warning


def test_a_job_is_never_updated():
    job = with_volume_zone(spec_of(Mode={"ReplicatedJob": {}}), ZONE_A)
    written, (warning,) = step(job, volume(zone=ZONE_B))
    assert not written and "Deploy that again" in warning


def test_an_automatic_rollback_cannot_remove_only_the_constraint():
    spec = spec_of(UpdateConfig={"FailureAction": "rollback"})
    constrained = with_volume_zone(spec, ZONE_A)
    assert step(constrained, volume(), former_spec=spec)[0] == [constrained]
    assert step(constrained, volume(), former_spec=constrained)[0] == []


def test_a_service_that_lost_the_driver_is_reported_and_released():
    (written,), (warning,) = step(with_volume_zone(spec_of(options={}), ZONE_A), volume())
    assert not constraints_of(written) and warning.startswith("volume-driver-missing")
