"""Slot names stay stable as a layout grows and shrinks."""

from __future__ import annotations

from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate import layout
from quorate.layout import LayoutError, slots

ZONES = ("use1-az1", "use1-az2", "use1-az4")


def test_manager_slots_are_named_by_zone_and_counted_from_one():
    assert [slot.name for slot in slots(ZONES, (2, 2, 1))] == [
        "manager-use1-az1-1",
        "manager-use1-az1-2",
        "manager-use1-az2-1",
        "manager-use1-az2-2",
        "manager-use1-az4-1",
    ]


@given(spread=st.tuples(*[st.integers(0, 4)] * 3).filter(sum), zone=st.integers(0, 2))
def test_adding_a_manager_to_a_zone_adds_exactly_one_slot_name(spread, zone):
    grown = tuple(count + (index == zone) for index, count in enumerate(spread))
    before, after = ({slot.name for slot in slots(ZONES, s)} for s in (spread, grown))
    assert before < after
    assert len(after - before) == 1


@pytest.mark.parametrize("zones", [("a", "b"), ("a", "a", "b"), ("a", "b", "")])
def test_naming_slots_needs_one_distinct_zone_name_per_layout_entry(zones):
    with pytest.raises(LayoutError):
        slots(zones, (1, 1, 1))


def test_no_module_of_the_layout_package_shadows_a_function_of_the_same_name() -> None:
    """Importing a module makes it an attribute of its package."""
    package = Path(layout.__file__).parent
    assert {path.stem for path in package.glob("*.py")}.isdisjoint(layout.__all__)
