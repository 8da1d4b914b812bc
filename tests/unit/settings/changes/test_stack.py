"""A deployed stack allows only safe changes, and each refusal explains how to proceed."""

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
from quorate.settings import Settings
from quorate.settings.changes.stack import DeployedStack, check_changes, check_names, slot_removal_warnings
from quorate.settings.parsing import parse

from ..conftest import ACCEPTED, as_pulumi_config

ZONES = ["use1-az1", "use1-az2", "use1-az4"]
OTHERS = ["use1-az3", "use1-az5", "use1-az6"]


def settings(**keys: Any) -> Settings:
    return parse(as_pulumi_config({**ACCEPTED, **keys}), project="quorate", stack="prod")


def deployed_stack(current: Settings, silent: tuple[str, ...] = ()) -> DeployedStack:
    """Return a stack that is deployed with these settings, and whose leader has reported recently."""
    held: Mapping[str, ZoneId] = {
        slot.name: ZoneId(slot.zone) for slot in slots(current.zones, current.spread)
    }
    return DeployedStack(
        cluster="quorate-prod",
        region="us-east-1",
        vpc_cidr=str(current.vpc_cidr),
        overlay_cidr=str(current.overlay_cidr),
        slots=held,
        silent=frozenset(silent),
        whole=not silent,
    )


def refused(wanted: Settings, stack: DeployedStack) -> list[str]:
    with pytest.raises(QuorateError) as refusal:
        check_changes(wanted, stack, "quorate")
    return str(refusal.value).splitlines()


def test_reordering_the_zones_moves_no_manager() -> None:
    assert check_changes(settings(zones=ZONES[::-1]), deployed_stack(settings()), "quorate") == ()


def test_the_preview_of_reducing_the_manager_count_does_not_mention_a_replacement():
    lines = check_changes(settings(managers=3, acceptExposure=True), deployed_stack(settings()), "quorate")
    assert len(lines) == 5 and not any("replacement" in line for line in lines)


def test_moving_a_manager_to_another_zone_is_listed_and_needs_no_consent() -> None:
    lines = check_changes(settings(zones=[*ZONES[:2], "use1-az5"]), deployed_stack(settings()), "quorate")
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
def test_a_change_that_reduces_fault_tolerance_needs_the_accept_exposure_setting(
    before: dict[str, Any], after: dict[str, Any], reason: str
) -> None:
    stack = deployed_stack(settings(**before))
    first, *steps = refused(settings(**after), stack)
    assert first.startswith("quorate:acceptExposure = false: must be true for this change; ")
    assert reason in first and steps
    assert check_changes(settings(**after, acceptExposure=True), stack, "quorate")


def test_the_suggested_intermediate_layouts_are_safe_and_reach_the_target() -> None:
    wanted, current = settings(zones=OTHERS), settings()
    _, _, zones, *layouts, _ = refused(wanted, deployed_stack(current))
    given = re.findall(r"use1-az\d", zones)
    steps = [settings(zones=given, layout=json.loads(line.partition(" = ")[2])) for line in layouts]
    for before, after in pairwise([current, *steps, wanted]):
        check_changes(after, deployed_stack(before), "quorate")
    assert deployed_stack(steps[-1]).slots == deployed_stack(wanted).slots


def test_the_accept_exposure_setting_must_be_removed_once_the_change_is_complete() -> None:
    accepted = settings(acceptExposure=True)
    (line,) = refused(accepted, deployed_stack(accepted))
    assert "pulumi config rm quorate:acceptExposure" in line
    # The same command is accepted until the cluster matches the new plan.
    assert check_changes(accepted, replace(deployed_stack(accepted), whole=False), "quorate") == ()


def test_no_manager_is_removed_unless_the_remaining_ones_form_a_quorum() -> None:
    silent = ("manager-use1-az1-1", "manager-use1-az2-1")
    wanted = settings(zones=["use1-az1", "use1-az2", "use1-az5"], acceptExposure=True)
    (line,) = refused(wanted, deployed_stack(settings(), silent))
    assert "manager-use1-az1-1, manager-use1-az2-1 unreachable" in line and "the quorum is 3" in line


def test_removing_a_manager_without_a_recent_status_report_needs_explicit_consent() -> None:
    stack = replace(deployed_stack(settings()), silent=None, whole=False)
    wanted = {"zones": [*ZONES[:2], "use1-az5"]}
    assert "no recent report" in refused(settings(**wanted), stack)[0]
    assert check_changes(settings(**wanted, acceptExposure=True), stack, "quorate")


@pytest.mark.parametrize("key", ["vpcCidr", "overlayCidr"])
def test_the_vpc_and_overlay_cidrs_of_a_cluster_cannot_change(key: str) -> None:
    (line,) = refused(settings(**{key: "10.64.0.0/16"}), deployed_stack(settings()))
    assert line.startswith(f"quorate:{key} = 10.64.0.0/16: must stay 10.")


def test_the_name_and_region_of_a_cluster_cannot_change() -> None:
    stack = deployed_stack(settings())
    check_names(stack, "quorate-prod", "us-east-1", "quorate")
    with pytest.raises(QuorateError, match="pulumi config set quorate:cluster quorate-prod"):
        check_names(stack, "quorate-renamed", "us-east-1", "quorate")
    with pytest.raises(QuorateError, match="aws:region = eu-west-1: must stay us-east-1"):
        check_names(stack, "quorate-prod", "eu-west-1", "quorate")


@pytest.mark.parametrize(("deployed", "wanted"), [(True, True), (True, False), (None, True)])
def test_a_protected_stack_refuses_to_remove_the_slot_of_a_manager_that_runs_tasks(deployed, wanted):
    stack = replace(deployed_stack(settings()), managers_schedulable=deployed)
    keys = {"zones": [*ZONES[:2], "use1-az5"], "managersSchedulable": wanted}
    (line,) = refused(settings(**keys, protect=True), stack)
    assert "manager-use1-az4-1 while protect is true" in line and "local volumes" in line

    assert check_changes(settings(**keys, protect=False), stack, "quorate")
    (warning,) = slot_removal_warnings(settings(**keys, protect=False), stack)
    assert "manager-use1-az4-1" in warning


def test_a_protected_stack_may_add_managers_or_remove_ones_that_never_ran_tasks():
    stack = deployed_stack(settings(managers=3))
    more = settings(managers=5, managersSchedulable=True, protect=True, acceptExposure=True)
    moved = settings(zones=[*ZONES[:2], "use1-az5"], managersSchedulable=True, protect=True)
    assert slot_removal_warnings(more, stack) == []
    assert check_changes(moved, replace(deployed_stack(settings()), managers_schedulable=False), "quorate")


def test_the_only_manager_can_move_to_another_zone() -> None:
    def single(*layout: int, **keys: Any) -> Settings:
        return settings(zones=ZONES[:2], managers=1, survive="none", layout=list(layout), **keys)

    stack = deployed_stack(single(1, 0))
    first, *_ = refused(single(0, 1), stack)
    assert "remaining managers are not a quorum" in first
    assert "manager-use1-az2-1 will be added" in check_changes(
        single(0, 1, acceptExposure=True), stack, "quorate"
    )
