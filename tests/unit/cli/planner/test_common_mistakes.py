"""Layouts, member lists and tables as people write them."""

import json
from pathlib import Path

import pytest

from quorate.errors import UsageError

YEN = {"date": "2026-12-01", "region": "ap-northeast-1", "currency": "JPY", "instances": {"t3.medium": 8.2}}
PRICES, MEMBERS, ZONES = "check 2,2,1 --prices f", "check --members f", "check --members abc --zone-of f"


def members(*zones):
    return "\n".join(json.dumps({"name": f"db{n}", "zone": zone}) for n, zone in enumerate(zones, 1))


@pytest.mark.parametrize("layout", ["2-2-1", "[2,2,1]"])
def test_all_ways_of_writing_a_layout_give_the_same_planner_result(planner, layout):
    found = planner(f"check {layout}")
    assert found == planner("check 2,2,1")
    assert found["monthly_cost"]["amount"] == 197.42


MISTAKES = [
    ("check 2--1", "", "invalid layout"),
    ("check 1,1 --zone a --zone A", "", "zones 'a' and 'A' differ"),
    ("check 1,1 --zone eu/a --zone EU/b --survive region", "", "regions 'eu' and 'EU' differ"),
    (MEMBERS, members("us-east-1a", "US-East-1a", "us-east-1b"), "'f': line 2: zones .* only in case"),
    (MEMBERS, members("a", "b", "a "), "line 3: zones"),
    (MEMBERS, '[\n{"name": "a"},\n{"name": "A"}]', "line 3: members"),
    (MEMBERS, members("a", "\x1b"), "line 2: .* control characters"),
    (MEMBERS, '\n{"name": "a"}\n{name}', "'f', line 3: Expecting"),
    (MEMBERS, '\n{"name": "a", "zone": "a", "zone": "b"}', "line 2: duplicate key 'zone'"),
    (MEMBERS, "Node Voter\na true\nb", "line 3: the entry is truncated"),
    (MEMBERS, "server.1=a:1:2\nserver.1=b:1:2", "line 2: duplicate key server.1"),
    (MEMBERS, "server.1=a:1:2\ngroup.1=1\nweight.2=3", "line 3: weight.2 matches no server"),
    (ZONES, "", "is empty"),
    (ZONES, "DB2 a", "line 1 of 'f': 'DB2' matches no member .did you mean 'db2'"),
    (ZONES, "db1 a\ndb2 A", "line 2 of 'f': zones"),
    (PRICES, YEN, "no price for t3.small, disk_gib, nat_gateway, public_address"),
    (PRICES, {"date": "2026\x1b[31m"}, "date .* control characters"),
    ("frontier --managers 3-5 --zones 3 --prices f --svg out", YEN | {"currency": "<b>&\x01"}, "control"),
    (PRICES, {"date": "2026", "instances": {"T3.small": 1}}, "instance types .* only in case"),
    (PRICES, '{"date": "2026", "hours": 1, "hours": 2}', "duplicate key 'hours'"),
    ("check 1 --rtt f", {"zones": ["a", "a"], "rtt_ms": [[1, 1], [1, 1]]}, "a zone twice"),
]


@pytest.mark.parametrize(("command", "content", "cause"), MISTAKES, ids=[row[2] for row in MISTAKES])
def test_the_planner_rejects_a_common_input_mistake_and_names_its_cause(planner, command, content, cause):
    with pytest.raises(UsageError, match=cause) as error:
        planner(command, f=content, abc=members(*"abc"))
    assert str(error.value).isprintable()
    assert not Path("out").exists()


@pytest.mark.parametrize(
    ("command", "content", "warning"),
    [
        (ZONES, "other a", "no member matches other (line 1)"),
        (PRICES, {"date": "2026", "instances": {"t3.smal": 1}}, "did you mean 't3.small'"),
        (PRICES, YEN | {"currency": "USD"}, "using us-east-1 prices for t3.small"),
    ],
)
def test_the_planner_reports_unused_input_entries_and_the_use_of_default_prices(
    planner, command, content, warning
):
    assert warning in planner(command, f=content, abc=members(*"abc"))["stderr"]


def test_a_price_table_in_another_currency_needs_only_the_items_in_use(planner):
    services = "services: {a: {mem_reservation: 64m}}"
    found = planner("pool --zones 2 --compose c --prices f", c=services, f=YEN | {"disk_gib": 10})
    assert [offer["monthly_cost"] for offer in found["workers"]] == [pytest.approx(2 * (8.2 * 730 + 300))]


def test_a_layout_move_file_from_the_first_release_is_verified_in_any_key_order(planner):
    move = json.loads((Path(__file__).parents[3] / "compat/move_files/87ab50c-grow.json").read_text())
    zones = [zone for zone, count in zip(move["zones"], move["from"], strict=True) for _ in range(count)]
    found = planner(
        "move --verify f --members m --all-up", f=json.dumps(move, sort_keys=True), m=members(*zones)
    )
    assert found["allowed"]
