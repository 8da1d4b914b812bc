"""The endpoints that a stack gets and what they let through, and the rules that an operator adds."""

from __future__ import annotations

import json
import re
from fnmatch import fnmatchcase
from typing import Any

import pytest

from quorate.components.iam_reference import FEATURES, with_tables
from quorate.layout.cost import LIST_PRICES, Bill, monthly
from quorate.settings import parse
from quorate.settings.network.endpoints import interface_services

from ..conftest import ROOT, changed
from ..vpc.test_security_groups import EGRESS, NODES, WORLD, reaches

ENDPOINT = "aws:ec2/vpcEndpoint:VpcEndpoint"
OURS, THEIRS = "123456789012", "210987654321"
PARTNER, REPOSITORY = "arn:aws:s3:::partner/*", f"arn:aws:ecr:us-east-1:{THEIRS}:repository/base"
LAYER = "arn:aws:s3:::prod-us-east-1-starport-layer-bucket/a"
FURTHER = {
    "egress": "endpoints",
    "endpoints": ["ecr", "logs"],
    "endpointResources": [PARTNER, REPOSITORY],
    "egressRules": [
        {"to": "203.0.113.0/24", "port": 587, "description": "mail"},
        {"to": "203.0.113.9/32", "port": 8000, "lastPort": 8010, "protocol": "udp"},
        {"to": "sg-0123456789abcdef0", "port": 5432},
        {"to": "pl-12345678", "port": 2049},
    ],
}


def endpoints(stack: Any) -> dict[str, Any]:
    return {
        e.inputs["serviceName"].removeprefix("com.amazonaws.us-east-1."): e.inputs for e in stack.of(ENDPOINT)
    }


def passes(endpoint: Any, action: str, resource: str, caller: str, owner: str | None) -> bool:
    """Decides by an endpoint's policy, which has only Allow statements."""
    keys = {"aws:PrincipalAccount": caller, "aws:ResourceAccount": owner}
    for one in json.loads(endpoint["policy"])["Statement"]:
        assert (one["Effect"], one["Principal"]) == ("Allow", "*")
        resources = [one["Resource"]] if isinstance(one["Resource"], str) else one["Resource"]
        holds = all(
            keys[key] in {"StringEquals": [value], "StringEqualsIfExists": [value, None]}[operator]
            for operator, tests in one.get("Condition", {}).items()
            for key, value in tests.items()
        )
        named = any(fnmatchcase(action, each) for each in one["Action"])
        if holds and named and any(fnmatchcase(resource, each) for each in resources):
            return True
    return False


def test_further_endpoints_come_by_setting(deploy: Any) -> None:
    added = endpoints(deploy(**FURTHER)).keys() - endpoints(deploy(egress="endpoints")).keys()

    assert added == {"ecr.api", "ecr.dkr", "logs"}


@pytest.mark.parametrize(
    ("keys", "differing"),
    [
        ({"access": "none"}, {"ssmmessages"}),
        ({"ecr": True}, {"ecr.api", "ecr.dkr"}),
        ({"sessionKey": f"arn:aws:kms:us-east-1:{OURS}:key/{'a' * 36}"}, {"kms"}),
        ({"sessionLog": f"arn:aws:logs:us-east-1:{OURS}:log-group:sessions"}, {"logs"}),
        ({"sessionLog": "arn:aws:s3:::logs/sessions"}, set()),
        ({"engine": {"logDriver": "awslogs", "logOptions": {"awslogs-group": "swarm"}}}, {"logs"}),
    ],
)
def test_a_key_that_has_nodes_call_a_service_brings_its_endpoint(
    keys: dict[str, Any], differing: set[str]
) -> None:
    def services(**more: Any) -> set[str]:
        return set(
            interface_services(parse(changed(egress="endpoints", **more), project="quorate", stack="lab"))
        )

    assert services(**keys) ^ services() == differing


def test_the_iam_tables_are_up_to_date() -> None:
    page = (ROOT / "docs/reference/iam.md").read_text()
    assert page == with_tables(page), "run: make reference"


def test_the_page_lists_what_a_boundary_has_to_allow_and_no_more(deploy: Any) -> None:
    stack = deploy(**{key: value for _, keys in reversed(FEATURES.values()) for key, value in keys.items()})
    documents = [json.loads(one.inputs["policy"]) for one in stack.of("aws:iam/rolePolicy:RolePolicy")]
    table = (
        (ROOT / "docs/reference/iam.md").read_text().partition("generated: boundary")[2].partition("<!--")[0]
    )
    rows = re.findall(r"^\| `(\w+)`.* \| (.*) \|$", table, re.MULTILINE)

    listed = {f"{service}:{name}" for service, names in rows for name in re.findall(r"\w+", names)}

    assert listed == {action for each in documents for one in each["Statement"] for action in one["Action"]}


def test_the_cost_model_counts_the_endpoints_that_the_program_declares(deploy: Any) -> None:
    interfaces = [e for e in endpoints(deploy(egress="endpoints")).values() if "subnetIds" in e]
    hourly = sum(len(e["subnetIds"]) for e in interfaces) * LIST_PRICES.interface_endpoint
    cost = monthly((2, 2, 1), Bill(egress="endpoints"))

    assert cost - monthly((2, 2, 1), Bill(egress="endpoints", endpoints=0)) == pytest.approx(hourly * 730)
    assert cost < monthly((2, 2, 1), Bill(egress="per-zone"))


def test_every_endpoint_lets_this_account_through_and_no_other(deploy: Any) -> None:
    for service, endpoint in endpoints(deploy(**FURTHER)).items():
        callers = [(OURS, OURS), (OURS, None), (OURS, THEIRS), (THEIRS, THEIRS), (THEIRS, None)]
        decided = [passes(endpoint, f"{service}:Put", "arn:aws:any", *accounts) for accounts in callers]
        assert decided == [True, True, False, False, False], service


@pytest.mark.parametrize(
    ("action", "resource", "through"),
    [
        ("s3:GetObject", LAYER, {"s3"}),
        ("s3:PutObject", LAYER, set()),
        ("s3:PutObject", "arn:aws:s3:::partner/report", {"s3"}),
        ("s3:GetObject", "arn:aws:s3:::partner-not/report", set()),
        ("ecr:BatchGetImage", REPOSITORY, {"ecr.api", "ecr.dkr"}),
    ],
)
def test_of_other_accounts_only_image_layers_and_named_resources_pass(
    deploy: Any, action: str, resource: str, through: set[str]
) -> None:
    found = endpoints(deploy(**FURTHER))

    assert {name for name in found if passes(found[name], action, resource, THEIRS, THEIRS)} == through


def test_behind_nat_the_gateways_leave_it_to_the_caller_s_own_rights(deploy: Any) -> None:
    found = endpoints(deploy())

    assert [passes(one, "s3:PutObject", "arn:aws:s3:::any/a", THEIRS, THEIRS) for one in found.values()] == [
        True,
        True,
    ]


def test_a_role_is_bound_to_the_vpc_only_after_all_endpoints_are_there(deploy: Any) -> None:
    stack = deploy(egress="endpoints")
    denying = [one for one in stack.of("aws:iam/rolePolicy:RolePolicy") if "Deny" in one.inputs["policy"]]
    ways = {one.urn for one in stack.custom if one.type.startswith("aws:ec2/vpcEndpoint")}

    assert {one.inputs["role"] for one in denying} == {
        one.inputs["name"] for one in stack.of("aws:iam/role:Role")
    }
    assert all(ways <= one.dependencies for one in denying)


def test_egress_rules_open_their_ports_to_their_destinations_and_nothing_beside(deploy: Any) -> None:
    stack = deploy(**FURTHER)
    ports = [
        (protocol, port)
        for protocol in ("tcp", "udp")
        for port in (586, 587, 588, 7999, 8000, 8010, 8011, 5432)
    ]

    for role in NODES:
        opened = [each for each in ports if reaches(stack, role, WORLD, *each)]
        assert opened == [("tcp", 587), ("udp", 8000), ("udp", 8010)]
        assert not any(reaches(stack, WORLD, role, *each) for each in ports)
    by_port = {rule.inputs.get("fromPort"): rule.inputs for rule in stack.of(EGRESS)}
    assert by_port[5432]["referencedSecurityGroupId"] == "sg-0123456789abcdef0"
    assert by_port[2049]["prefixListId"] == "pl-12345678"


def test_egress_rules_in_another_order_change_no_resource(deploy: Any) -> None:
    turned = deploy(**{**FURTHER, "egressRules": list(reversed(FURTHER["egressRules"]))})

    assert {one.urn: one.inputs for one in turned.custom} == {
        one.urn: one.inputs for one in deploy(**FURTHER).custom
    }


def test_a_policy_of_another_account_is_refused_before_anything_is_declared(refusal: Any) -> None:
    theirs, of_aws = f"arn:aws:iam::{THEIRS}:policy/a", "arn:aws:iam::aws:policy/ReadOnlyAccess"

    words, recorded = refusal(managerPolicies=[of_aws, theirs])

    assert words.startswith(f"quorate:managerPolicies[1] = {theirs}: must begin with arn:aws:iam::{OURS}:")
    assert len(words.splitlines()) == 1 and recorded.resources == []
