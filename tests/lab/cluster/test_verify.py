"""`quorate cluster verify` on real engines, with only the stack's operatorPolicy."""

import json
import re
import signal
import tempfile
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from quorate.client.request_table import RequestTable
from quorate.cluster.verify.efs_check import check_efs, use_shared_file
from quorate.cluster.verify.probe_nodes import NodeLogins, choose_nodes
from quorate.cluster.verify.probes import ProbeRun
from quorate.contract.verification import LABEL_VERIFY
from quorate_lab.hosts.fabric import AWS_ADDRESS, ECR_HOST

from .. import engine_api
from ..waiting import eventually
from .verified_cluster import CLUSTER, MARKER, verified_cluster

pytestmark = pytest.mark.part("operations")

KERNEL_CODES = {"no-ipvs", "no-esp", "no-nfs"}
QUICK = ("--skip", "backup", "volume", "--timeout", "15s")
SLOW = ("--only", "isolation", "--timeout", "10m")  # The probes wait ten seconds for the metadata service.


@pytest.fixture(scope="module")
def cluster():
    with verified_cluster() as started:
        yield started


def having(results, status):
    return {name for name, result in results.items() if result["status"] == status}


def assert_only(results, name, status="failed"):
    """Assert that one check has this status and a remedy, and that no other is failed or unknown."""
    assert having(results, "failed") | having(results, "unknown") == having(results, status) == {name}
    assert results[name]["fix"]


def probe_tasks(cluster):
    return engine_api.ask(cluster.witness.manager(), "/tasks", label=[LABEL_VERIFY])


@contextmanager
def dropped(run, table, chain, *match):
    run("iptables", "-w", "-t", table, "-I", chain, *match, "-j", "DROP")
    try:
        yield
    finally:
        run("iptables", "-w", "-t", table, "-D", chain, *match, "-j", "DROP")


def test_a_healthy_cluster_passes_every_check_and_is_left_unchanged(cluster, tmp_path):
    before = cluster.objects()

    results = cluster.verify("--report", tmp_path / "report.json")

    assert results.pop("database")["code"] == "disabled"
    assert {result["code"] for result in results.values()} <= {"", *KERNEL_CODES}
    assert len(having(results, "ok")) >= 15
    if not Path("/proc/net/ip_vs").exists():
        assert results["mesh"]["status"] == "skipped" and "IPVS" in results["mesh"]["message"]
    assert results["overlay"]["message"] == "6 paths between 3 nodes"
    assert cluster.objects() ^ before == set()
    report = json.loads((tmp_path / "report.json").read_text())
    print(report)
    assert all(node[key] for node in report["nodes"] for key in node.keys() - {"pool"})
    assert [node["zone"] for node in report["nodes"]] == report["zones"]
    assert all(report["features"][key] for key in ("efs", "ingress", "serviceRoles"))


def test_the_report_of_failed_checks_has_no_marker_address_or_id(cluster, tmp_path):
    path, image = tmp_path / f"{MARKER}.json", cluster.image.replace(MARKER, f"{MARKER}-missing")
    denial = {"kind": "error", "action": "logs:FilterLogEvents", "code": "AccessDeniedException"}

    with cluster.witness.fault(**denial):
        results = cluster.verify(*QUICK, "--image", image, "--report", path, code=1)

    text = path.read_text()
    assert MARKER in results["registry"]["message"]
    assert MARKER not in text
    assert not re.search(r"ip-\d|\d+\.\d+\.\d+\.\d+|\bi-[0-9a-f]|\d{12}|arn:|amazonaws", text)
    checks = {check["name"]: check for check in json.loads(text)["checks"]}
    assert checks["registry"]["problems"][0] == {"node": "node-1", "peer": None, "error": "pull-failed"}
    assert checks["logs"]["aws_error"] == "AccessDeniedException"


def test_blocked_vxlan_fails_only_the_overlay_check(cluster):
    ec2 = cluster.witness.aws("ec2")
    named = [{"Name": "group-name", "Values": [f"{CLUSTER}-nodes"]}]
    (group,) = ec2.describe_security_groups(Filters=named)["SecurityGroups"]
    (rule,) = (rule for rule in group["IpPermissions"] if rule.get("FromPort") == 4789)
    ec2.revoke_security_group_ingress(GroupId=group["GroupId"], IpPermissions=[rule])
    try:
        results = cluster.verify(*QUICK, code=1)
    finally:
        ec2.authorize_security_group_ingress(GroupId=group["GroupId"], IpPermissions=[rule])

    assert_only(results, "overlay")
    assert "UDP 4789" in results["overlay"]["fix"]
    assert results["mtu"]["code"] == "blocked"


def test_a_small_mtu_on_one_path_fails_only_the_mtu_check(cluster):
    source, target = cluster.workers
    # Only tunnel packets are lost: TCP between nodes would adapt to the path.
    path = ("-s", source.address, "-d", target.address, "-p", "udp", "--dport", "4789")

    with dropped(cluster.in_vpc, "raw", "PREROUTING", *path, "-m", "length", "--length", "1401:65535"):
        results = cluster.verify(*QUICK, code=1)

    assert_only(results, "mtu")
    assert results["mtu"]["message"].endswith(
        f"({source.name} to {target.name}: packets of 1450 bytes are lost)"
    )


def test_tasks_without_egress_fail_only_the_egress_check(cluster):
    worker = cluster.workers[0]

    def on_worker(*argv):
        assert cluster.lab.exec(worker.name, argv).returncode == 0

    with dropped(on_worker, "filter", "DOCKER-USER", "-d", AWS_ADDRESS):
        results = cluster.verify(*QUICK, code=1)

    assert_only(results, "egress")
    assert results["egress"]["message"].endswith(f"({worker.name}: timed out)")


def test_a_pool_without_the_permission_to_ship_logs_fails_only_the_logs_check(cluster):
    iam, role = cluster.witness.aws("iam"), {"RoleName": f"{CLUSTER}-worker-{MARKER}", "PolicyName": "deny"}
    statement = {"Effect": "Deny", "Action": "logs:PutLogEvents", "Resource": "*"}
    iam.put_role_policy(
        **role, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    )
    try:
        results = cluster.verify(*QUICK, code=1)
    finally:
        iam.delete_role_policy(**role)

    assert_only(results, "logs")
    assert re.findall(r"ip-[\d-]+", results["logs"]["message"]) == [host.name for host in cluster.workers]


def test_a_permission_that_the_operator_lacks_makes_its_check_unknown(cluster):
    iam, user = cluster.witness.aws("iam"), {"UserName": "operator", "PolicyName": "deny"}
    statement = {"Effect": "Deny", "Action": "cloudwatch:GetMetricData", "Resource": "*"}
    iam.put_user_policy(
        **user, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    )
    try:
        results = cluster.verify("--only", "cluster", "metrics", code=3)
    finally:
        iam.delete_user_policy(**user)

    assert_only(results, "metrics", "unknown")
    assert results["metrics"]["code"] == "denied"


def test_a_listener_that_one_zone_does_not_serve_fails_the_ingress_check(cluster):
    (balancer,) = cluster.lab.balancers()["balancers"]
    address = [node["address"] for node in balancer["nodes"] if node["in_dns"]][-1]

    with dropped(cluster.in_vpc, "raw", "PREROUTING", "-d", address):
        results = cluster.verify("--skip", "probes", "backup", "--timeout", "3s", code=1)

    assert_only(results, "ingress")
    assert address in results["ingress"]["message"]


def test_a_closed_listener_fails_only_the_ingress_check(cluster):
    elb = cluster.witness.aws("elbv2")
    (balancer,) = elb.describe_load_balancers()["LoadBalancers"]
    (listener,) = elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]
    elb.delete_listener(ListenerArn=listener["ListenerArn"])
    try:
        results = cluster.verify(*QUICK, code=1)
    finally:
        elb.create_listener(
            **{key: listener[key] for key in ("LoadBalancerArn", "Protocol", "Port", "DefaultActions")}
        )
        eventually(lambda: cluster.run("--only", "cluster", "ingress").returncode == 0, 60, pause=2)

    assert_only(results, "ingress")
    assert "does not listen on 80/tcp" in results["ingress"]["message"]


def test_an_ecr_image_is_pulled_with_the_leaders_login_and_removed_again(cluster):
    cluster.lab.image("private")
    before = cluster.objects()

    results = cluster.verify("--only", "registry", "--image", f"{ECR_HOST}/private")

    assert having(results, "ok") == {"probes", "registry", "cleanup"}
    assert cluster.objects() ^ before == set()


def start_and_wait_for_probes(cluster, *arguments):
    process = cluster.start(*arguments)
    eventually(lambda: sum(task["Status"]["State"] == "running" for task in probe_tasks(cluster)) >= 3, 60)
    return process


def test_probes_of_a_killed_run_expire_and_cleanup_removes_the_rest(cluster):
    before = cluster.objects()
    with start_and_wait_for_probes(cluster, "--only", "isolation", "volume", "--timeout", "5s") as process:
        process.kill()
    started = {task["ID"] for task in probe_tasks(cluster)}
    assert cluster.objects() != before

    eventually(
        lambda: {task["Status"]["State"] for task in probe_tasks(cluster)} == {"complete"}, 90, pause=2
    )
    planned = json.loads(cluster.run("--cleanup", "--check", "--json").stdout)
    assert {task["ID"] for task in probe_tasks(cluster)} == started
    assert any(str(item).startswith("vol-") for item in cluster.objects())
    result = cluster.run("--cleanup")

    assert result.returncode == 0, result.stdout + result.stderr
    assert f"removed {len(planned['leftovers'])} objects" in result.stdout
    assert cluster.objects() ^ before == set()
    assert "nothing was left" in cluster.run("--cleanup").stdout


def test_the_next_run_removes_the_probes_of_a_suspended_one_which_reports_that(cluster):
    before = cluster.objects()
    with start_and_wait_for_probes(cluster, *SLOW, "--json") as first:
        first.send_signal(signal.SIGSTOP)
        try:
            results = cluster.verify("--only", "overlay")
            assert cluster.objects() ^ before == set()
        finally:
            first.send_signal(signal.SIGCONT)
        output, errors = first.communicate()

    assert having(results, "ok") == {"probes", "overlay", "cleanup"}
    assert first.returncode == 3, output + errors
    assert "has removed this run's probes" in output


def test_ctrl_c_removes_the_probes(cluster):
    before = cluster.objects()
    with start_and_wait_for_probes(cluster, *SLOW) as process:
        process.send_signal(signal.SIGINT)
        _, errors = process.communicate()

    assert process.returncode == 130, errors
    assert cluster.objects() ^ before == set()


def test_check_lists_the_nodes_and_changes_nothing(cluster):
    before = cluster.objects()

    result = cluster.run("--check", "--only", "mtu")

    names = ", ".join(host.name for host in sorted(cluster.lab.hosts(), key=lambda host: host.zone))
    assert result.stdout.splitlines() == [f"would start probes on {names}", "would check probes, mtu"]
    assert cluster.objects() ^ before == set()


def test_the_efs_check_reads_across_nodes_and_keeps_other_files(cluster, monkeypatch):
    """The hosts have no NFS client, so a directory that they share stands in for the file system."""
    for name, value in cluster.user.environment.items():
        monkeypatch.setenv(name, value)
    with ExitStack() as stack:
        shared = Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/var/tmp")))
        (shared / "data").write_text("the user's")
        logins = NodeLogins(RequestTable(CLUSTER, None), stack, 60)
        nodes = [logins.open(node).result() for node in choose_nodes(logins.nodes)]
        run, options = ProbeRun(logins.leader, 60), {"type": "none", "o": "bind,rw", "device": str(shared)}
        for node in nodes:
            run.load_image(node)
            stack.callback(node.engine.discard, "image", run.images[node.node.id])

        readable = check_efs(nodes, run.images, options, run.id, 60)
        use_shared_file(nodes[0], run.images[nodes[0].node.id], options, "remove", run=run.id, seconds=60)
        remaining = [path.name for path in shared.iterdir()]
        unshared = check_efs(nodes, run.images, {**options, "device": "/opt"}, run.id, 60)
        unmounted = check_efs(nodes, run.images, {**options, "device": "/missing"}, run.id, 60)

    assert readable.message == "a new file is readable in 3 zones"
    assert remaining == ["data"]
    assert [problem.node for problem in unshared.problems] == [node.node.name for node in nodes[1:]]
    assert unmounted.code == "not-written" and "no such file or directory" in unmounted.message
