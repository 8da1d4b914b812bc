"""How `deploy` expands and checks the label that selects an IAM role."""

import pytest

from quorate.deploy.check.context import involves_roles
from quorate.deploy.check.service_roles import role_findings
from quorate.deploy.stack_specs import container_of
from quorate.placement.inputs import NodeInfo

from .role_specs import MANAGER, OLD_WORKER, TOKEN, URI, WORKER, expanded, spec

PORT = {"Ports": [{"Protocol": "tcp", "PublishedPort": 9378, "TargetPort": 80, "PublishMode": "ingress"}]}


def check(given, nodes=(MANAGER, WORKER), roles=("uploads", "reports")):
    return list(role_findings({"shop_api": expanded(given)}, nodes, roles))


def test_the_role_label_expands_to_the_variables_that_a_plain_deployment_sets():
    plain = spec(env=["A=1", TOKEN, URI, "Z=1"])

    assert expanded(spec(env=["A=1", "Z=1"])) == plain == expanded(plain)
    assert container_of(expanded(spec(None)))["Env"] == []
    assert check(spec()) == []


def test_a_stack_without_roles_is_checked_without_reading_the_plan():
    assert not involves_roles({"shop_api": spec(None)})
    assert check(spec(None), [OLD_WORKER], roles=None) == []


@pytest.mark.parametrize(
    ("given", "roles", "code", "text"),
    [
        (spec("upload"), ["uploads", "reports"], "role-unknown", "has only reports, uploads. Correct"),
        (spec(), [], "role-unknown", "the stack has no serviceRoles"),
        (spec(None, [URI, TOKEN]), ["reports"], "role-unknown", "'uploads'"),
        (spec(""), ["uploads"], "role-unknown", "''"),
        (spec("arn:aws:iam::1:role/x"), None, "role-unknown", "expected a name from serviceRoles"),
        (spec(Networks=[{"Target": "host"}]), ["uploads"], "role-host-network", "Use an overlay network"),
        (spec("reports", [URI]), ["uploads", "reports"], "role-variables", "9378/reports"),
        (spec(None, [URI]), ["uploads"], "role-variables", TOKEN),
        (spec(None) | {"EndpointSpec": PORT}, ["uploads"], "reserved-port", "9378/tcp"),
    ],
)
def test_a_service_that_could_get_no_credentials_is_refused_with_a_remedy(given, roles, code, text):
    (problem,) = [finding for finding in check(given, roles=roles) if finding.code != "check-skipped"]
    assert problem.code == code and text in problem.message


def test_the_credentials_port_can_be_published_in_a_cluster_without_roles():
    assert not check(spec(None) | {"EndpointSpec": PORT}, [OLD_WORKER], roles=[])


def test_outdated_nodes_are_refused_only_if_they_could_run_the_tasks_or_are_managers():
    on_web = spec(Placement={"Constraints": ["node.labels.quorate.pool==web"]})
    old_manager = NodeInfo("n", "manager-2", role="manager", active=False)

    (problem,) = check(spec(), [MANAGER, WORKER, OLD_WORKER])
    assert problem.code == "role-nodes-outdated"
    assert "of batch-1 predate" in problem.message and "quorate cluster upgrade" in problem.message
    assert not check(on_web, [MANAGER, WORKER, OLD_WORKER])
    assert not check(spec(), [MANAGER, NodeInfo("d", ready=False), NodeInfo("e", active=False)])
    assert "of manager-2 predate" in check(on_web, [MANAGER, old_manager, WORKER])[0].message


def test_an_unreadable_plan_and_keys_that_hide_the_role_are_warnings():
    found = check(spec(env=["AWS_ACCESS_KEY_ID=AKIASECRET"]), roles=None)

    assert "AKIASECRET" not in str(found)
    assert [finding.code for finding in found] == ["check-skipped", "role-overridden"]
