"""A living stack allows some changes, and each refusal says the way."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import replace
from itertools import pairwise
from typing import Any

import pytest

from quorate.contract.zone_types import ZoneId
from quorate.errors import QuorateError
from quorate.layout import slots
from quorate.settings import LivingStack, Settings, check_changes, check_names, parse
from quorate.settings.changes.stack import slot_removal_warnings

from ..conftest import ACCEPTED, as_handed_over

ZONES = ["use1-az1", "use1-az2", "use1-az4"]
OTHERS = ["use1-az3", "use1-az5", "use1-az6"]


def settings(**keys: Any) -> Settings:
    return parse(as_handed_over({**ACCEPTED, **keys}), project="quorate", stack="prod")


def standing(present: Settings, silent: tuple[str, ...] = ()) -> LivingStack:
    """Returns a stack that stands as these settings say, with a leader that has reported lately."""
    held: Mapping[str, ZoneId] = {
        slot.name: ZoneId(slot.zone) for slot in slots(present.zones, present.spread)
    }
    return LivingStack(
        cluster="quorate-prod",
        region="us-east-1",
        vpc_cidr=str(present.vpc_cidr),
        overlay_cidr=str(present.overlay_cidr),
        slots=held,
        silent=frozenset(silent),
        whole=not silent,
    )


def refused(wanted: Settings, living: LivingStack) -> list[str]:
    with pytest.raises(QuorateError) as refusal:
        check_changes(wanted, living, "quorate")
    return str(refusal.value).splitlines()


def test_the_same_zones_in_another_order_move_nobody() -> None:
    assert check_changes(settings(zones=ZONES[::-1]), standing(settings()), "quorate") == ()


def test_removing_managers_promises_no_replacement():
    lines = check_changes(settings(managers=3, acceptExposure=True), standing(settings()), "quorate")
    assert len(lines) == 5 and not any("replacement" in line for line in lines)


def test_managers_that_move_one_zone_on_are_named_and_nothing_has_to_be_accepted() -> None:
    lines = check_changes(settings(zones=[*ZONES[:2], "use1-az5"]), standing(settings()), "quorate")
    assert lines[:2] == (
        "manager-use1-az5-1 will be added",
        "manager-use1-az4-1 will be removed after any replacement has joined",
    )
    assert sum(line.endswith("is unchanged") for line in lines) == 4


@pytest.mark.parametrize(
    ("before", "after", "reason"),
    [
        ({"managers": 3}, {}, "intermediate layout 2-1-1 does not survive the loss of any one zone"),
        ({}, {"managers": 3}, "intermediate layout 2-1-1 does not survive the loss of any one zone"),
        ({}, {"zones": OTHERS}, "remaining managers are not a quorum"),
    ],
)
def test_a_change_that_exposes_the_cluster_is_refused_until_it_is_accepted(
    before: dict[str, Any], after: dict[str, Any], reason: str
) -> None:
    living = standing(settings(**before))
    first, *way = refused(settings(**after), living)
    assert first.startswith("quorate:acceptExposure = false: must be true for this change; ")
    assert reason in first and way
    assert check_changes(settings(**after, acceptExposure=True), living, "quorate")


def test_the_steps_that_a_refusal_prints_need_no_acceptance_and_end_at_the_wanted_slots() -> None:
    wanted, present = settings(zones=OTHERS), settings()
    _, _, zones, *layouts, _ = refused(wanted, standing(present))
    given = re.findall(r"use1-az\d", zones)
    steps = [settings(zones=given, layout=json.loads(line.partition(" = ")[2])) for line in layouts]
    for before, after in pairwise([present, *steps, wanted]):
        check_changes(after, standing(before), "quorate")
    assert standing(steps[-1]).slots == standing(wanted).slots


def test_an_acceptance_has_to_go_once_the_change_is_over() -> None:
    accepted = settings(acceptExposure=True)
    (line,) = refused(accepted, standing(accepted))
    assert "pulumi config rm quorate:acceptExposure" in line
    # while not everybody stands at the new plan, the same command goes on
    assert check_changes(accepted, replace(standing(accepted), whole=False), "quorate") == ()


def test_no_manager_goes_while_those_that_answer_and_stay_are_no_quorum() -> None:
    silent = ("manager-use1-az1-1", "manager-use1-az2-1")
    wanted = settings(zones=["use1-az1", "use1-az2", "use1-az5"], acceptExposure=True)
    (line,) = refused(wanted, standing(settings(), silent))
    assert "manager-use1-az1-1, manager-use1-az2-1 unreachable" in line and "the quorum is 3" in line


def test_without_a_late_report_a_manager_goes_only_where_that_is_accepted() -> None:
    living = replace(standing(settings()), silent=None, whole=False)
    wanted = {"zones": [*ZONES[:2], "use1-az5"]}
    assert "no recent report" in refused(settings(**wanted), living)[0]
    assert check_changes(settings(**wanted, acceptExposure=True), living, "quorate")


@pytest.mark.parametrize("key", ["vpcCidr", "overlayCidr"])
def test_the_networks_of_a_cluster_stay(key: str) -> None:
    (line,) = refused(settings(**{key: "10.64.0.0/16"}), standing(settings()))
    assert line.startswith(f"quorate:{key} = 10.64.0.0/16: must stay 10.")


def test_the_name_and_the_region_of_a_cluster_stay() -> None:
    living = standing(settings())
    check_names(living, "quorate-prod", "us-east-1", "quorate")
    with pytest.raises(QuorateError, match="pulumi config set quorate:cluster quorate-prod"):
        check_names(living, "quorate-renamed", "us-east-1", "quorate")
    with pytest.raises(QuorateError, match="aws:region = eu-west-1: must stay us-east-1"):
        check_names(living, "quorate-prod", "eu-west-1", "quorate")


@pytest.mark.parametrize(("deployed", "wanted"), [(True, True), (True, False), (None, True)])
def test_protect_guards_the_slot_of_a_manager_that_runs_tasks(deployed, wanted):
    living = replace(standing(settings()), managers_schedulable=deployed)
    keys = {"zones": [*ZONES[:2], "use1-az5"], "managersSchedulable": wanted}
    (line,) = refused(settings(**keys, protect=True), living)
    assert "manager-use1-az4-1 while protect is true" in line and "local volumes" in line

    assert check_changes(settings(**keys, protect=False), living, "quorate")
    (warning,) = slot_removal_warnings(settings(**keys, protect=False), living)
    assert "manager-use1-az4-1" in warning


def test_the_slot_guard_ignores_added_slots_and_managers_that_never_ran_tasks():
    living = standing(settings(managers=3))
    more = settings(managers=5, managersSchedulable=True, protect=True, acceptExposure=True)
    moved = settings(zones=[*ZONES[:2], "use1-az5"], managersSchedulable=True, protect=True)
    assert slot_removal_warnings(more, living) == []
    assert check_changes(moved, replace(standing(settings()), managers_schedulable=False), "quorate")
