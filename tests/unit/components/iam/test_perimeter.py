"""A stack's VPC endpoints, their policies, and the egress rules that an operator adds."""

from __future__ import annotations

import json
import re
from fnmatch import fnmatchcase
from typing import Any

import pytest

from quorate.components.iam_reference import FEATURES, with_tables
from quorate.layout.cost import LIST_PRICES, Bill, monthly
from quorate.settings.network.endpoints import interface_services
from quorate.settings.parsing import parse

from ..conftest import ROOT, changed
from ..vpc.reachability import EGRESS, NODES, WORLD, reaches

ENDPOINT = "aws:ec2/vpcEndpoint:VpcEndpoint"
OURS, THEIRS = "123456789012", "210987654321"
PARTNER, REPOSITORY = "arn:aws:s3:::partner/*", f"arn:aws:ecr:us-east-1:{THEIRS}:repository/base"
LAYER = "arn:aws:s3:::prod-us-east-1-starport-layer-bucket/a"
EXTRA_KEYS = {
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
    """Evaluate an endpoint's policy, which has only Allow statements."""
    keys = {"aws:PrincipalAccount": caller, "aws:ResourceAccount": owner}
    for statement in json.loads(endpoint["policy"])["Statement"]:
        assert (statement["Effect"], statement["Principal"]) == ("Allow", "*")
        resources = (
            [statement["Resource"]] if isinstance(statement["Resource"], str) else statement["Resource"]
        )
        holds = all(
            keys[key] in {"StringEquals": [value], "StringEqualsIfExists": [value, None]}[operator]
            for operator, tests in statement.get("Condition", {}).items()
            for key, value in tests.items()
        )
        named = any(fnmatchcase(action, pattern) for pattern in statement["Action"])
        if holds and named and any(fnmatchcase(resource, pattern) for pattern in resources):
            return True
    return False


def test_the_endpoints_setting_adds_optional_vpc_endpoints(deploy: Any) -> None:
    added = endpoints(deploy(**EXTRA_KEYS)).keys() - endpoints(deploy(egress="endpoints")).keys()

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
def test_a_feature_that_makes_nodes_call_an_aws_service_adds_its_vpc_endpoint(
    keys: dict[str, Any], differing: set[str]
) -> None:
    def services(**more: Any) -> set[str]:
        return set(
            interface_services(parse(changed(egress="endpoints", **more), project="quorate", stack="lab"))
        )

    assert services(**keys) ^ services() == differing


def test_the_iam_permission_tables_in_the_docs_are_up_to_date() -> None:
    page = (ROOT / "docs/reference/security.md").read_text()
    assert page == with_tables(page), "run: make reference"


@pytest.mark.slow
def test_the_docs_list_exactly_the_actions_that_a_permissions_boundary_must_allow(deploy: Any) -> None:
    stack = deploy(**{key: value for _, keys in reversed(FEATURES.values()) for key, value in keys.items()})
    policies = [*stack.of("aws:iam/rolePolicy:RolePolicy"), *stack.of("aws:iam/policy:Policy")]
    documents = [json.loads(policy.inputs["policy"]) for policy in policies]
    table = (
        (ROOT / "docs/reference/security.md")
        .read_text()
        .partition("generated: boundary")[2]
        .partition("<!--")[0]
    )

    listed = set(re.findall(r"`([\w-]+:\w+)`", table))

    assert listed == {
        action
        for document in documents
        for statement in document["Statement"]
        for action in statement["Action"]
    }


def test_the_cost_estimate_counts_the_vpc_endpoints_that_the_pulumi_program_declares(deploy: Any) -> None:
    interfaces = [e for e in endpoints(deploy(egress="endpoints")).values() if "subnetIds" in e]
    hourly = sum(len(e["subnetIds"]) for e in interfaces) * LIST_PRICES.interface_endpoint
    cost = monthly((2, 2, 1), Bill(egress="endpoints"))

    assert cost - monthly((2, 2, 1), Bill(egress="endpoints", endpoints=0)) == pytest.approx(hourly * 730)
    assert cost < monthly((2, 2, 1), Bill(egress="per-zone"))


def test_every_vpc_endpoint_policy_allows_only_this_account(deploy: Any) -> None:
    for service, endpoint in endpoints(deploy(**EXTRA_KEYS)).items():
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
def test_vpc_endpoints_reach_other_accounts_only_for_image_layers_and_listed_arns(
    deploy: Any, action: str, resource: str, through: set[str]
) -> None:
    found = endpoints(deploy(**EXTRA_KEYS))

    assert {name for name in found if passes(found[name], action, resource, THEIRS, THEIRS)} == through


def test_with_nat_egress_the_gateway_endpoints_do_not_restrict_requests(deploy: Any) -> None:
    found = endpoints(deploy())

    assert [
        passes(endpoint, "s3:PutObject", "arn:aws:s3:::any/a", THEIRS, THEIRS) for endpoint in found.values()
    ] == [
        True,
        True,
    ]


def test_node_roles_are_restricted_to_the_vpc_only_after_all_vpc_endpoints_exist(deploy: Any) -> None:
    stack = deploy(egress="endpoints")
    denying = [
        policy
        for policy in stack.of("aws:iam/rolePolicy:RolePolicy")
        if "aws:SourceVpc" in policy.inputs["policy"]
    ]
    endpoint_urns = {
        resource.urn for resource in stack.custom if resource.type.startswith("aws:ec2/vpcEndpoint")
    }

    assert {policy.inputs["role"] for policy in denying} == {
        role.inputs["name"] for role in stack.of("aws:iam/role:Role")
    }
    assert all(endpoint_urns <= policy.dependencies for policy in denying)


def test_egress_rules_open_only_their_ports_to_their_destinations(deploy: Any) -> None:
    stack = deploy(**EXTRA_KEYS)
    ports = [
        (protocol, port)
        for protocol in ("tcp", "udp")
        for port in (586, 587, 588, 7999, 8000, 8010, 8011, 5432)
    ]

    for role in NODES:
        opened = [traffic for traffic in ports if reaches(stack, role, WORLD, *traffic)]
        assert opened == [("tcp", 587), ("udp", 8000), ("udp", 8010)]
        assert not any(reaches(stack, WORLD, role, *traffic) for traffic in ports)
    by_port = {rule.inputs.get("fromPort"): rule.inputs for rule in stack.of(EGRESS)}
    assert by_port[5432]["referencedSecurityGroupId"] == "sg-0123456789abcdef0"
    assert by_port[2049]["prefixListId"] == "pl-12345678"


@pytest.mark.slow
def test_reordering_egress_rules_changes_no_resource(deploy: Any) -> None:
    reordered = deploy(**{**EXTRA_KEYS, "egressRules": list(reversed(EXTRA_KEYS["egressRules"]))})

    assert {resource.urn: resource.inputs for resource in reordered.custom} == {
        resource.urn: resource.inputs for resource in deploy(**EXTRA_KEYS).custom
    }


def test_an_iam_policy_of_another_account_is_refused_before_any_resource_is_declared(refusal: Any) -> None:
    theirs, of_aws = f"arn:aws:iam::{THEIRS}:policy/a", "arn:aws:iam::aws:policy/ReadOnlyAccess"

    message, recorded = refusal(managerPolicies=[of_aws, theirs])

    assert message.startswith(f"quorate:managerPolicies[1] = {theirs}: must begin with arn:aws:iam::{OURS}:")
    assert len(message.splitlines()) == 1 and recorded.resources == []
