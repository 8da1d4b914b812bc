"""The move that a refused update suggests can be saved, and verified against the swarm."""

import pytest

from quorate.cli.planner.inputs import engines
from quorate.errors import Failed
from quorate.layout.live_tolerance import Member
from quorate.settings.changes.stack import DeployedStack, ExposureRefused, check_changes
from quorate.settings.parsing import parse_arguments

ZONES = ("use1-az1", "use1-az2", "use1-az4")


@pytest.fixture
def verify(planner, monkeypatch):
    """Verify the saved plan against a swarm with one manager in each of the given zones."""

    def call(*zones):
        members = tuple(Member(f"node-{number}", zone, True) for number, zone in enumerate(zones))
        monkeypatch.setattr(engines, "engine", lambda host: None)
        monkeypatch.setattr(engines, "steady_members", lambda engine: members)
        return planner("move --verify plan")

    return call


def suggested_move():
    settings = parse_arguments({"zones": list(ZONES), "managers": 5, "image": "ami-12345678"}, "shop")
    slots = {f"manager-{zone}-1": zone for zone in ZONES}
    with pytest.raises(ExposureRefused) as refusal:
        check_changes(settings, DeployedStack("shop", zones=ZONES, slots=slots), "quorate")
    return str(refusal.value).partition("quorate layout ")[2].splitlines()[0]


def test_every_step_of_the_suggested_growth_to_five_managers_is_verified(planner, verify):
    planner(f"{suggested_move()} --out plan")
    spare = "use1-az6"
    swarms = [ZONES, (*ZONES, spare), (*ZONES, spare, ZONES[0]), (*ZONES, spare, *ZONES[:2])]

    results = [verify(*zones) for zones in swarms]

    assert [(result["allowed"], result["done"]) for result in results] == [(True, n) for n in range(4)]


def test_two_unplanned_zones_are_not_taken_for_the_spare_zone(planner, verify):
    planner(f"{suggested_move()} --out plan")

    with pytest.raises(Failed, match="outside the plan's zones"):
        verify(*ZONES, "use1-az5", "use1-az6")


def test_verifying_a_plan_without_zone_names_asks_for_them(planner, verify):
    planner("move 1,1,1 2,2,1 --spare-zone --out plan")

    with pytest.raises(Failed, match="pass --zone"):
        verify(*ZONES)
