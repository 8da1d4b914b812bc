"""The planner takes zones as `init` does, and agrees with the Pulumi program."""

import pytest

from quorate.cli.quorum_layout import run
from quorate.errors import UsageError
from quorate.settings import Settings
from quorate.settings.schema.cluster import Egress
from quorate.settings.validation.rules import problems


def is_refused(result):
    return any("would refuse" in line for line in result["advice"])


@pytest.mark.parametrize("egress", Egress)
@pytest.mark.parametrize("goal", ["none", "node", "zone", "zone+node", "2-zones"])
def test_the_planner_warns_of_exactly_the_egress_modes_that_the_program_refuses(planner, egress, goal):
    zones = [f"use1-az{number}" for number in range(1, 6)]
    config = {"zones": zones, "managers": 5, "survive": goal, "egress": egress, "image": "ami-12345678"}
    refused = bool(problems(Settings.model_validate(config)))
    for command in ("plan --managers 5", "frontier --managers 5", "check 1,1,1,1,1"):
        result = planner(f"{command} --zones 5 --survive {goal} --egress {egress}")
        assert (result["code"], is_refused(result)) == (0, refused)


@pytest.mark.parametrize(
    ("managers", "zones", "refused"), [(7, 7, False), (9, 3, True), (3, 8, True), (6, 3, True)]
)
def test_the_planner_warns_of_counts_that_the_program_refuses(planner, managers, zones, refused):
    assert is_refused(planner(f"plan --managers {managers} --zones {zones}")) == refused


def test_public_egress_costs_an_address_per_manager_and_needs_no_gateway_price(planner):
    prices = {
        "date": "2026",
        "currency": "EUR",
        "instances": {"t3.small": 1},
        "disk_gib": 1,
        "public_address": 2,
    }
    result = planner("check 2,2,1 --egress public --prices f", f=prices)
    assert result["monthly_cost"]["amount"] == 5 * (730 + 30 + 2 * 730)


@pytest.mark.parametrize(
    "command", ["plan --managers 5", "check 3,1,1", "frontier --managers 3-5", "pool --compose c"]
)
def test_a_list_of_zone_names_means_the_same_as_repeating_the_option(planner, command):
    listed = planner(f"{command} --zones x,y,1c", c="services: {a: {}}")
    assert listed == planner(f"{command} --zone x --zone y --zone 1c")


@pytest.mark.parametrize("zones", ["three", "a,,b", "3,x", "a,a", "a,b --zone c", "a,\x1bb"])
def test_an_unclear_list_of_zone_names_is_refused(planner, zones):
    with pytest.raises(UsageError, match="zone"):
        planner(f"plan --managers 3 --zones {zones}")


def test_the_planner_says_when_a_number_means_one_zone(planner):
    assert "use --zones" in planner("plan --managers 5 --zone 3")["stderr"]
    assert "means one zone" in planner("move 3 5")["advice"][0]


def test_a_plan_shows_zone_names_and_yearly_downtime_and_its_json_keeps_the_details(planner, capsys):
    run(["plan", "--managers", "5", "--zones", "x,y,z"])
    text = capsys.readouterr().out
    assert "2 in x, 2 in y, 1 in z" in text
    assert "2 min 14 s a year" in text

    result = planner("plan --managers 5 --zones x,y,z")
    assert result["layouts"][0]["unavailability"] == pytest.approx(4.27e-06, rel=0.01)
    assert result["ties"]
