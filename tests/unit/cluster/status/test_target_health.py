"""`cluster status` names unhealthy targets, and the commands that leave an impaired zone."""

import json
import re
import shlex
import time
from dataclasses import replace
from types import SimpleNamespace

import boto3
import pytest
from botocore.validate import validate_parameters
from moto import mock_aws

from quorate.cli.cluster import drain, main
from quorate.client.request_table import RequestTable
from quorate.components.iam.ingress_policies import INGRESS_DESCRIBES
from quorate.contract.items import PLAN_ITEM, REPORT_ITEM
from quorate.contract.node_list import NODE_LIST_ITEM, ListedNode, NodeList
from quorate.contract.plan import Plan
from quorate.contract.reports import Report, ReportedServices
from quorate.contract.requests import Request

from ....memory_swarm.site import HTTPS

CLUSTER, REGION = "shop", "us-east-1"
ZONES = {"a": "use1-az1", "b": "use1-az2", "c": "use1-az4"}
SHIFT, DRAIN = "aws arc-zonal-shift start-zonal-shift", "quorate cluster drain"


class Balancer:
    """A load balancer in moto, which cannot fail a check. A node's first letter is its zone."""

    def __init__(self):
        self.table = RequestTable(CLUSTER, REGION)
        boto3.client("dynamodb").create_table(
            TableName=CLUSTER,
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            BillingMode="PAY_PER_REQUEST",
        )
        subnet = boto3.client("ec2").describe_subnets()["Subnets"][0]["SubnetId"]
        created = boto3.client("elbv2").create_load_balancer(
            Name="shop-public", Type="network", Scheme="internal", Subnets=[subnet]
        )
        self.arn = created["LoadBalancers"][0]["LoadBalancerArn"]
        self.table.session.events.register("before-call.elastic-load-balancing-v2", self._respond)

    def _respond(self, model, params, **_):
        assert f"elasticloadbalancing:{model.name}" in INGRESS_DESCRIBES
        if model.name in self.denied:
            return SimpleNamespace(status_code=403), {"Error": {"Code": "AccessDenied", "Message": "no"}}
        if model.name != "DescribeTargetHealth":
            return None
        response = {"TargetHealthDescriptions": []}
        for name, state in self.states[params["body"]["TargetGroupArn"]].items():
            override = "zonal_shift_active" if name[0] == self.shifted else "no_override"
            assert state in model.service_model.shape_for("TargetHealthStateEnum").enum
            health = {"TargetHealth": {"State": state}, "AdministrativeOverride": {"State": override}}
            response["TargetHealthDescriptions"].append({"Target": {"Id": f"i-{name}"}, **health})
        validate_parameters(response, model.output_shape)
        return SimpleNamespace(status_code=200), response

    def reset(self):
        self.denied, self.shifted = set(), ""
        if request := self.table.request():
            self.table.withdraw(request)
        self.list_nodes()
        self.report()
        self.listen(https={"b1": "unhealthy"})

    def listen(self, *, own_health=False, zonal_shift=True, **listeners):
        """Each listener also has the healthy targets a1, b1 and c1."""
        healthy = dict.fromkeys(("a1", "b1", "c1"), "healthy")
        self.states = {name: healthy | states for name, states in listeners.items()}
        common = replace(HTTPS, balancer="shop-public", own_health=own_health, zonal_shift=zonal_shift)
        planned = tuple(replace(common, name=name, protocol="tcp", target_group=name) for name in listeners)
        names = dict.fromkeys(("launch_hook", "termination_hook", "token_parameter", "token_key"), "name")
        plan = Plan(cluster=CLUSTER, survive="none", zones=(), slots=(), pools=(), listeners=planned, **names)
        self.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))

    def list_nodes(self, **changes):
        nodes = []
        for name in dict.fromkeys(("a1", "b1", "c1", *changes)):
            node = ListedNode(f"id-{name}", name, f"i-{name}", zone=ZONES[name[0]], state="ready")
            nodes.append(replace(node, **changes.get(name, {})))
        self.table.write(NODE_LIST_ITEM, document=NodeList(time.time(), tuple(nodes)).to_document())

    def report(self, age=0, stacks=("quorate-ingress",), **fields):
        services = ReportedServices(states={"running": len(stacks)} if stacks else {}, stacks=stacks)
        report = Report(time.time() - age, "swarm", "a1", 1, 3, "none", services=services, **fields)
        self.table.write(REPORT_ITEM, document=report.to_json())


@pytest.fixture(scope="module")
def account():
    with pytest.MonkeyPatch.context() as patch, mock_aws():
        patch.setenv("AWS_DEFAULT_REGION", REGION)
        patch.delenv("AWS_ENDPOINT_URL", raising=False)
        balancer = Balancer()
        # Each new session would load the service models again.
        session = balancer.table.session
        patch.setattr("quorate.client.request_table.new_session", lambda _: session)
        yield balancer


@pytest.fixture
def balancer(account):
    account.reset()
    return account


@pytest.fixture
def status(capsys):
    def status():
        main.run(["status", "--json", "--cluster", CLUSTER])
        document = json.loads(capsys.readouterr().out)
        codes = [problem["code"] for problem in document["problems"]]
        return SimpleNamespace(
            unhealthy=document["unhealthy_targets"],
            codes=[code for code in codes if code.startswith(("zone-", "target", "listener-"))],
            commands=[step.split(" --")[0] for step in document["leave_zone"] if not step.startswith("#")],
            steps="\n".join(document["leave_zone"]),
        )

    return status


def test_an_impaired_zone_is_shown_with_valid_commands_that_leave_it(balancer, capsys):
    balancer.list_nodes(b2={}, b3={"availability": "drain"}, b4={"state": "down"})

    assert main.run(["status", "--cluster", CLUSTER]) == 0

    *text, heading, shift, command = capsys.readouterr().out.splitlines()
    assert "reports b1 in use1-az2 as unhealthy" in text[-2] and "`quorate docs " in text[-2]
    assert heading.endswith("leave use1-az2:")
    parsed = drain.parser().parse_args(shlex.split(command.removeprefix(f"  {DRAIN}")))
    assert (parsed.nodes, parsed.cluster, parsed.region) == (["b1", "b2"], CLUSTER, REGION)
    words = shlex.split(shift.removeprefix(f"  {SHIFT}"))
    options = dict(zip(words[::2], words[1::2], strict=True))
    assert options.pop("--region") == REGION
    request = {re.sub(r"-(\w)", lambda word: word[1].upper(), key[2:]): options[key] for key in options}
    shape = boto3.client("arc-zonal-shift").meta.service_model.operation_model("StartZonalShift").input_shape
    validate_parameters(request, shape)
    assert re.fullmatch(shape.members["expiresIn"].metadata["pattern"], request["expiresIn"])
    assert (request["resourceIdentifier"], request["awayFrom"]) == (balancer.arn, "use1-az2")


@pytest.mark.parametrize("state", ["healthy", "initial", "draining", "unused", "unavailable"])
def test_a_target_that_has_failed_no_check_is_no_problem(balancer, status, state):
    balancer.listen(https={"b1": state})
    found = status()
    assert (found.unhealthy, found.codes, found.steps) == ({}, [], "")


def test_a_drained_or_joining_node_is_no_problem(balancer, status):
    balancer.list_nodes(b1={"availability": "drain"})
    balancer.listen(https={"b1": "unhealthy", "c2": "unhealthy"})
    assert status().unhealthy == {}


@pytest.mark.parametrize(
    ("listeners", "zones"),
    [
        ({"https": {"a1": "unhealthy", "b1": "unhealthy.draining"}}, 2),
        ({"https": {"b1": "unhealthy", "b2": "healthy"}}, 1),
        ({"https": {"b1": "unhealthy"}, "mail": {"a1": "unused", "c1": "unused"}}, 1),
    ],
    ids=["two zones", "one node of two", "a listener in that zone only"],
)
def test_unhealthy_targets_that_single_out_no_zone_get_no_commands(balancer, status, listeners, zones):
    balancer.list_nodes(b2={})
    balancer.listen(**listeners)
    found = status()
    assert (found.codes, found.steps) == (["target-unhealthy"] * zones, "")


@pytest.mark.parametrize("stack", ["quorate-ingress", "traefik"])
@pytest.mark.parametrize("own_health", [False, True])
@pytest.mark.parametrize("states", ["unhealthy unhealthy unhealthy", "initial unhealthy draining", ""])
def test_a_listener_without_a_healthy_target_is_reported_with_any_proxy(
    balancer, status, stack, own_health, states
):
    balancer.report(stacks=(stack,))
    balancer.listen(https={}, own_health=own_health)
    balancer.states["https"] = dict(zip(("a1", "b1", "c1"), states.split(), strict=False))
    found = status()
    assert (found.codes, found.steps) == (["listener-down"], "")


def test_a_listener_that_is_down_is_named_and_does_not_hide_another_listeners_zone(balancer, capsys):
    balancer.report(stacks=("traefik",))
    balancer.listen(https={"b1": "unhealthy"}, mail=dict.fromkeys(("a1", "b1", "c1"), "unhealthy"))

    assert main.run(["status", "--cluster", CLUSTER]) == 0

    text = capsys.readouterr().out
    assert "listener mail has no healthy target" in text and "listener https" not in text
    assert "that zone may be impaired" in text


def test_a_listener_whose_targets_are_all_new_is_no_problem(balancer, status):
    balancer.listen(https=dict.fromkeys(("a1", "b1", "c1"), "initial"))
    assert status().codes == []


def test_targets_of_a_cluster_without_services_are_no_problem(balancer, status):
    balancer.report(stacks=())
    assert status().codes == ["zone-impaired"]
    balancer.listen(https=dict.fromkeys(("a1", "b1", "c1"), "unhealthy"))
    assert status().codes == []


def test_a_custom_check_counts_only_where_the_steward_expects_it_to_pass(balancer, status):
    balancer.listen(https={"b1": "unhealthy"}, own_health=True)
    assert status().codes == []
    balancer.report(awaited={"i-b1": "listener https reports it as unhealthy"})
    assert status().unhealthy == {"use1-az2": ["b1"]}


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (lambda balancer: balancer.report(age=300), "needs a leader"),
        (lambda balancer: balancer.report(writable=False), "needs a leader"),
        (lambda balancer: balancer.list_nodes(b1={"state": "down"}), "no ready node"),
        (lambda balancer: balancer.list_nodes(a1={"state": "down"}, c1={"state": "down"}), "another zone"),
    ],
)
def test_a_drain_that_cannot_work_is_replaced_by_the_reason(balancer, status, change, reason):
    change(balancer)
    found = status()
    assert found.commands == [SHIFT] and reason in found.steps


def test_no_command_is_advised_while_a_request_changes_nodes(balancer, status):
    balancer.table.post(Request("1", "drain", ("b1",)), None)
    found = status()
    assert found.commands == [] and "active request" in found.steps


def test_no_shift_is_advised_if_it_is_disabled_or_already_active(balancer, status):
    balancer.shifted = "b"
    assert status().commands == [f"{DRAIN} b1"]
    balancer.shifted = ""
    balancer.listen(https={"b1": "unhealthy"}, zonal_shift=False)
    found = status()
    assert found.commands == [f"{DRAIN} b1"] and "zonalShift" in found.steps


def test_a_load_balancer_that_cannot_be_read_does_not_hide_the_zone(balancer, status):
    balancer.denied = {"DescribeLoadBalancers"}
    found = status()
    assert found.codes == ["targets-unknown", "zone-impaired"] and found.steps.startswith(DRAIN)


def test_targets_that_cannot_be_read_are_not_shown_as_healthy(balancer, status):
    balancer.denied = {"DescribeTargetHealth"}
    found = status()
    assert (found.unhealthy, found.codes, found.steps) == (None, ["targets-unknown"], "")
