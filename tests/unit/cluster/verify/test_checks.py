"""What `quorate cluster verify` chooses to test, and how it reads the outcomes."""

import json
import re
from dataclasses import replace
from types import SimpleNamespace

import pytest
from boto3 import Session

from quorate.cli.cluster import verify as command
from quorate.cluster.ingress.load_balancers import AwsIngress
from quorate.cluster.verify.ingress_check import listener_gaps
from quorate.cluster.verify.network_checks import AwsEndpoints, evaluate, plan_tests
from quorate.cluster.verify.node_checks import aws_endpoints
from quorate.cluster.verify.probe_nodes import NodeLogin, SwarmNode, choose_nodes, read_outcomes
from quorate.cluster.verify.probes import Probe, ProbeRun, used_ports
from quorate.cluster.verify.registry_check import choose_image, exact_reference
from quorate.cluster.verify.report import build_report
from quorate.cluster.verify.results import CHECKS, NETWORK_CHECKS, NodeProblem, failed, select_checks
from quorate.cluster.verify.run import Verification
from quorate.contract.listeners import PlannedListener
from quorate.contract.plan import Plan, PlannedPool, PlannedSlot
from quorate.contract.published_ports import PublishedPort, SwarmIngress
from quorate.contract.service_roles import PlannedRole
from quorate.errors import Unknown, UsageError

AWS = AwsEndpoints("us-east-1", "https://ec2.example", "https://sts.example")
ROLE = PlannedRole("uploads", "arn:aws:iam::123456789012:role/shop-service-uploads")
ECR = "123456789012.dkr.ecr.us-east-1.amazonaws.com"


def node(name, zone="use1-az1", pool="general", **changes):
    return SwarmNode(name, name, f"i-{name}", "10.20.0.4", zone, pool, **changes)


def probes(*names):
    addresses = {"plain": "10.128.1.3", "encrypted": "10.128.2.3"}
    return [Probe(node(name), f"probe-{name}", "", addresses, "10.128.1.2", 30001, ROLE) for name in names]


def results(running, is_broken=lambda test: False, checks=NETWORK_CHECKS):
    tests = [test for source in running for test in plan_tests(source, running, checks, AWS, 60)]
    outcomes = [(test, ("timeout", "timed out") if is_broken(test) else ("", "")) for test in tests]
    return {check: evaluate(check, outcomes) for check in checks}


def codes(found):
    return {name: result.code for name, result in found.items() if result.code}


def test_one_ready_active_node_is_chosen_per_zone_and_pool():
    nodes = [
        node("a", ready=False),
        node("b"),
        node("c"),
        node("d", pool="gpu"),
        node("e", "use1-az2", ready=False),
        node("manager", pool="", active=False),
    ]

    assert [chosen.name for chosen in choose_nodes(nodes)] == ["b", "d", "e"]
    assert [chosen.name for chosen in choose_nodes(nodes[:3])] == ["b", "c"]


@pytest.mark.parametrize("check", NETWORK_CHECKS)
def test_a_failing_test_fails_only_its_own_check(check):
    found = results(probes("a", "b"), lambda test: test.check == check)

    assert codes(found) == {check: "tests-failed"}
    assert found[check].fix


def test_checks_that_need_a_broken_overlay_path_are_skipped():
    found = results(probes("a", "b"), lambda test: {test.node, test.peer} == {"a", "b"})

    blocked = dict.fromkeys(("mtu", "virtual-ip", "mesh", "dns"), "blocked")
    assert codes(found) == {"overlay": "tests-failed", "encryption": "tests-failed", **blocked}


def test_a_broken_overlay_path_does_not_hide_a_small_mtu_on_another():
    broken = {(check, "a", "b") for check in ("overlay", "encryption", "mtu")} | {("mtu", "b", "c")}

    found = results(probes("a", "b", "c"), lambda test: (test.check, test.node, test.peer) in broken)

    assert {(problem.node, problem.peer) for problem in found["mtu"].problems} == {("b", "c")}


def test_a_check_fails_itself_if_the_check_that_would_explain_it_is_not_selected():
    assert codes(results(probes("a", "b"), lambda test: bool(test.peer), ["mesh"])) == {
        "mesh": "tests-failed"
    }


def test_checks_without_kernel_support_or_a_second_node_are_skipped_with_the_reason():
    plain = [
        replace(each, addresses={"plain": "10.128.1.3"}, virtual_ip="", published=0) for each in probes(*"ab")
    ]

    assert codes(results(plain)) == {"encryption": "no-esp", "virtual-ip": "no-ipvs", "mesh": "no-ipvs"}
    assert codes(results(probes("a"))) == dict.fromkeys(("overlay", "encryption", "mtu"), "one-node")


@pytest.mark.parametrize("output", [b"", b"null", b"[]", b"[1]", b'[["", ""], ["", ""]]', b"\xff"])
def test_unexpected_output_of_a_probe_is_unknown_and_never_a_pass(output):
    with pytest.raises(Unknown, match="unexpected output"):
        read_outcomes(output, 1, "a")


@pytest.mark.parametrize(
    ("region", "operator", "node_endpoint", "expected"),
    [
        ("eu-west-1", "", "", ["https://ec2.eu-west-1.amazonaws.com", "https://sts.eu-west-1.amazonaws.com"]),
        (
            "cn-north-1",
            "https://proxy.example",
            "",
            [f"https://{s}.cn-north-1.amazonaws.com.cn" for s in ("ec2", "sts")],
        ),
        ("us-east-1", "http://127.0.0.1:1", "http://169.254.171.1:1", ["http://169.254.171.1:1"] * 2),
        ("us-east-1", "http://127.0.0.1:1", "", ["", ""]),
    ],
)
def test_probes_use_the_regional_endpoints_except_with_a_simulated_aws(
    region, operator, node_endpoint, expected, monkeypatch
):
    monkeypatch.setenv("AWS_ENDPOINT_URL", operator)
    table = SimpleNamespace(session=Session("key", "secret", region_name=region))

    assert aws_endpoints(table, node_endpoint) == AwsEndpoints(region, *expected)


def test_a_probe_that_has_stopped_during_the_tests_makes_the_result_unknown():
    states = {"a": "running", "b": "shutdown"}
    tasks = [
        {"Status": {"State": state, "ContainerStatus": {"ContainerID": name}}}
        for name, state in states.items()
    ]
    run = ProbeRun(SimpleNamespace(labelled=lambda _kind, _run: tasks), 60)

    with pytest.raises(Unknown, match=r"stopped during the tests, on b$"):
        run.require_running([Probe(node(name), name, container=name) for name in states])


def test_the_mesh_test_avoids_ports_that_services_publish_in_any_mode():
    host = {"Spec": {"EndpointSpec": {"Ports": [{"PublishedPort": 30005, "PublishMode": "host"}]}}}
    assigned = {"Spec": {}, "Endpoint": {"Ports": [{"PublishedPort": 30000}]}}

    assert used_ports([host, assigned, {"Spec": {}}]) == {30000, 30005}


def test_the_default_image_is_a_running_services_that_came_from_a_registry():
    def service(image, running=1):
        spec = {"TaskTemplate": {"ContainerSpec": {"Image": image}}}
        return {"Spec": spec, "ServiceStatus": {"RunningTasks": running}}

    unsuitable = [service("local:1", 9), service("stopped@sha256:1", 0)]
    public = service("nginx:1@sha256:1", 3)

    assert choose_image(unsuitable, ECR) == ""
    assert choose_image([*unsuitable, public], ECR) == "nginx:1@sha256:1"
    assert choose_image([public, service(f"{ECR}/web:1")], ECR) == f"{ECR}/web:1"


def test_an_image_is_pulled_by_one_digest_or_tag():
    images = ("host:5000/web", "host:5000/web:2", "host:5000/web:2@sha256:1")

    assert [*map(exact_reference, images)] == ["host:5000/web:latest", images[1], "host:5000/web@sha256:1"]


def test_an_unused_listener_or_port_is_no_gap_but_a_missing_load_balancer_is():
    listener = PlannedListener(
        **dict.fromkeys(("name", "target_group", "balancer", "client_address", "health_path"), "web"),
        **dict.fromkeys(("port", "target", "health_port"), 80),
        protocol="tcp",
        groups=(),
        sources=(),
        own_health=True,
    )
    swarm = SwarmIngress((listener,), (PublishedPort("db", "tcp", 5432),))
    served = replace(swarm, published=(PublishedPort("web", "tcp", 80),))

    assert [gap.part for gap in listener_gaps(swarm, AwsIngress())] == ["listener"]
    assert [gap.part for gap in listener_gaps(served, AwsIngress())] == ["listener", "target"]


@pytest.mark.parametrize(
    "text", ["{}", "1.2.3-{}", "{}-az1", "use1-az1{}", "t3.{}", "10.20.0.4", "123456789012"]
)
def test_a_marker_in_every_string_never_appears_in_the_report(text):
    marker = text.format("zqmarker")
    keys = ("cluster", "region", "survive", "launch_hook", "termination_hook", "token_parameter", "token_key")
    plan = Plan(
        **dict.fromkeys((*keys, "overlay_cidr", "ecr_registry", "restore_from", "file_system"), marker),
        zones=(marker,),
        slots=(PlannedSlot(*[marker] * 3),),
        pools=(PlannedPool(marker, marker, {marker: marker}),),
        service_roles=(PlannedRole(marker, marker),),
    )
    login = NodeLogin(SwarmNode(*[marker] * 8), None, None, marker, frozenset([marker]), marker)
    result = failed("overlay", "tests-failed", marker, marker, [NodeProblem(*[marker] * 4)])
    verification = Verification(plan, [replace(result, aws_error=marker)], [login])

    report = json.dumps(build_report(verification, {marker: marker}, {marker: marker}, marker))

    assert not re.search("zqmarker|10.20|1234", report)
    assert '"problems": [{"node": "node-1", "peer": "node-1", "error": "other"}]' in report


def test_selecting_a_check_on_nodes_adds_probes_and_skipping_probes_drops_it():
    assert select_checks([], []) == set(CHECKS)
    assert select_checks(["mtu", "backup"], ["backup"]) == {"probes", "mtu"}
    assert select_checks([], ["probes"]) == {"cluster", "ingress", "metrics", "backup"}


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--only", "overlai"], "did you mean 'overlay'"),
        (["--only", "mtu", "--skip", "probes"], "leaves no check"),
        (["--cleanup", "--only", "mtu"], "remove --only"),
        (["--check", "--report", "report.json"], "remove --report"),
        (["--only", "mtu", "--image", "nginx"], "add registry to --only"),
        (["--image", "nginx 1"], "expected an image"),
        (["--image", "nginx:"], "expected an image"),
        (["--via", "'ssh"], "balanced quotes"),
        (["--report", "missing/report.json"], "existing directory"),
        (["--report", "."], "writable file"),
        (["--timeout", "0"], "invalid value"),
    ],
)
def test_invalid_arguments_are_refused_before_any_aws_call(arguments, message, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delattr(command.common, "open_table")

    with pytest.raises(UsageError, match=message):
        command.run(arguments)
