"""A configuration change cannot leave a durable volume's zone without nodes."""

import pytest

from quorate.contract.durable_volumes import DurableVolume, Role, VolumeRegistry
from quorate.contract.volume_options import VolumeOptions
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack
from quorate.settings.changes.volume_zones import check_volume_zones
from quorate.settings.problems import SettingsRefused

from .sample_pool import WEB

ZONES = ["use1-az1", "use1-az2", "use1-az4"]


def check(zones=ZONES, volume=None, **keys):
    record = DurableVolume("key", "data", ZONES[2], VolumeOptions(1), **(volume or {}))
    deployed = DeployedStack("prod", zones=tuple(ZONES), volumes=VolumeRegistry(1, (record,)))
    settings = Settings(zones=zones, image="ami-12345678", protect=False, **keys)
    return check_volume_zones(settings, deployed, "quorate")


def test_a_stack_cannot_drop_the_zone_of_a_durable_volume_even_if_it_is_unprotected():
    with pytest.raises(SettingsRefused, match=r"must include use1-az4.*volume move data"):
        check(ZONES[:1], workers=[WEB])
    assert check(ZONES[:1], {"role": Role.RETIRED}, workers=[WEB]) == []


@pytest.mark.parametrize("workers", [[], [WEB | {"zones": ZONES[:2]}]])
def test_a_stack_change_that_leaves_an_attached_durable_volume_no_node_is_refused(workers):
    with pytest.raises(SettingsRefused, match="a pool that can launch in use1-az4"):
        check(volume={"holder": "i-1"}, workers=workers, managers_schedulable=False)
    assert check(volume={"holder": "i-1"}, workers=workers, managers_schedulable=True) == []
    assert check(volume={"holder": "i-1"}, workers=[*workers, WEB | {"name": "db"}]) == []


def test_a_stack_change_that_leaves_an_unused_durable_volume_no_pool_only_warns():
    (warning,) = check(workers=[WEB | {"zones": ZONES[:2]}])
    assert "no pool can launch a node in use1-az4" in warning
