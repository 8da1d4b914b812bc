"""The checks of `cluster restore` while EC2 describes only the instances outside a failed zone."""

import pytest

from quorate.cluster.restore.check import RestoreOptions, check_restore
from quorate.contract.restore import RestoreFailed
from quorate.swarm.state.snapshot import Claim

from .outage_region import FAILED, HEALTHY, OutageRegion

ACCEPTED = RestoreOptions("latest", "old-bucket", source_is_down=True)


def refusal(client, options):
    with pytest.raises(RestoreFailed) as raised:
        check_restore(client, options)
    return raised.value


@pytest.mark.parametrize("consent", [False, True])
def test_restoring_in_place_during_a_zone_outage_is_refused_with_next_steps(consent):
    error = refusal(OutageRegion("old"), RestoreOptions("latest", source_is_down=consent))
    assert error.code == "zone-outage"
    assert f"i-old because of a zone outage in {FAILED}" in str(error)
    assert "--from old-bucket --source-is-down" in str(error)


def test_a_restore_refused_in_a_zone_outage_names_the_managers_in_other_zones():
    client = OutageRegion("old")
    client.add("i-other", "old-manager-use1-az2-1", HEALTHY)
    error = refusal(client, RestoreOptions("latest"))
    assert error.code == "zone-outage"
    assert "i-other (running)" in str(error)


def test_restoring_into_a_new_stack_in_the_same_region_needs_consent_and_warns():
    assert refusal(OutageRegion("new"), RestoreOptions("latest", "old-bucket")).code == "source-unknown"

    preview = check_restore(OutageRegion("new"), ACCEPTED)

    assert preview.survivors.waiting == ("i-new",)
    (warning,) = preview.warnings
    assert "i-old" in warning


@pytest.mark.parametrize(
    ("group", "zone", "code"),
    [
        ("old-manager-use1-az2-1", HEALTHY, "managers-remain"),
        ("old-worker-general", HEALTHY, "workers-remain"),
        ("new-manager-use1-az1-1", FAILED, "zone-outage"),
    ],
)
def test_consent_to_restore_covers_only_the_old_stacks_instances_in_the_failed_zone(group, zone, code):
    client = OutageRegion("new")
    client.add("i-other", group, zone)
    assert refusal(client, ACCEPTED).code == code


def test_in_a_zone_outage_restore_is_refused_if_the_new_stack_already_ran_the_swarm():
    client = OutageRegion("new")
    client.claimed = Claim("READY", cluster_id="swarm")
    assert refusal(client, ACCEPTED).code == "zone-outage"
