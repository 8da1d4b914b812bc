"""Plan the tests that probes run, and turn their outcomes into results. This module performs no I/O.

All tests run at once. A failure that another check explains is not reported again, so that one fault fails
one check.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import urlsplit

from quorate.cluster.verify.probe import PORT
from quorate.cluster.verify.probes import ENCRYPTED, PLAIN, Probe
from quorate.cluster.verify.results import CheckResult, NodeProblem, failed, passed, skipped
from quorate.contract.port_numbers import CREDENTIALS_PORT, GOSSIP_PORT, OVERLAY_PORT
from quorate.plurals import counted
from quorate.suggestions import suggest

_METADATA = ("169.254.169.254", 80)
_REFRESH = "`pulumi up --refresh` restores the security groups"
_NO_IPVS = ("no-ipvs", "the nodes' kernel has no IPVS")
_NO_ENDPOINT = ("no-endpoint", "the nodes name no endpoint for the simulated AWS")
_NOT_TESTED = {
    "encryption": ("no-esp", "the nodes' kernel has no IPsec ESP"),
    "virtual-ip": _NO_IPVS,
    "mesh": _NO_IPVS,
    "egress": _NO_ENDPOINT,
    "service-role": _NO_ENDPOINT,
}


@dataclass(frozen=True)
class AwsEndpoints:
    """The URLs that a node's tasks use. They are empty if they are unknown."""

    region: str
    ec2: str = ""
    sts: str = ""


@dataclass(frozen=True)
class ProbeTest:
    """A test of probe.py, from `node` to `peer`. It runs in the node's probe, or `on_node` itself.

    `depends_on` is the check whose failure on the same path explains this test's.
    """

    check: str
    node: str
    arguments: tuple[object, ...]
    peer: str = ""
    depends_on: str = ""
    on_node: bool = False


def plan_tests(
    source: Probe, probes: Sequence[Probe], checks: Collection[str], aws: AwsEndpoints, timeout: float
) -> list[ProbeTest]:
    """Return one probe's tests for these checks. The first shows that the probe itself works."""
    tests: list[ProbeTest] = []
    for target in probes:
        tests += _to_probe(source, target)
    tests += _to_aws(source, aws, timeout)
    own = ProbeTest("probes", source.node.name, ("exchange", "127.0.0.1", PORT, source.name))
    return [own, *(test for test in tests if test.check in checks)]


def _to_probe(source: Probe, target: Probe) -> Iterator[ProbeTest]:
    node = source.node.name
    peer = target.node.name
    for network, check in ((PLAIN, "overlay"), (ENCRYPTED, "encryption")):
        if target is not source and network in target.addresses:
            destination = (target.addresses[network], PORT, target.name)
            yield ProbeTest(check, node, ("exchange", *destination), peer)
            yield ProbeTest("mtu", node, ("full-size", *destination), peer, depends_on=check)
    if target.virtual_ip:
        yield ProbeTest(
            "virtual-ip", node, ("exchange", target.virtual_ip, PORT, target.name), peer, depends_on="overlay"
        )
    if target.published:
        arguments = ("exchange", source.node.address, target.published, target.name)
        yield ProbeTest("mesh", node, arguments, peer, depends_on="overlay", on_node=True)
    # The final dot keeps the name from being tried with the VPC's search domains.
    lookup = ("resolve", f"tasks.{target.name}.", sorted(target.addresses.values()))
    yield ProbeTest("dns", node, lookup, peer, depends_on="overlay")


def _to_aws(source: Probe, aws: AwsEndpoints, timeout: float) -> Iterator[ProbeTest]:
    node = source.node.name
    # Silence is the expected result, and the service otherwise responds within milliseconds.
    silence_seconds = max(1.0, timeout / 60)
    yield ProbeTest("isolation", node, ("isolated", *_METADATA, silence_seconds))
    if aws.ec2:
        url = urlsplit(aws.ec2)
        tls = url.scheme == "https"
        yield ProbeTest("dns", node, ("resolve", url.hostname, []))
        default_port = 443 if tls else 80
        port = url.port or default_port
        yield ProbeTest("egress", node, ("connect", url.hostname, port, tls), depends_on="dns")
    if source.role and aws.sts:
        role = source.role.arn.rpartition("/")[2]
        yield ProbeTest("service-role", node, ("has-role", aws.sts, aws.region, role), depends_on="egress")


def evaluate(check: str, outcomes: Sequence[tuple[ProbeTest, tuple[str, str]]]) -> CheckResult:
    """Return a check's result from the error and detail of every test of the run."""
    own = [(test, outcome) for test, outcome in outcomes if test.check == check]
    nodes = {test.node for test, _ in outcomes}
    if not own:
        if len(nodes) == 1 and check in {"overlay", "encryption", "mtu"}:
            return skipped(check, "one-node", "it needs probes on two nodes")
        return skipped(check, *_NOT_TESTED[check])
    broken = {(test.check, test.node, test.peer) for test, (error, _) in outcomes if error}
    failures = [(test, error, detail) for test, (error, detail) in own if error]
    problems = [
        NodeProblem(test.node, error, detail, test.peer)
        for test, error, detail in failures
        if (test.depends_on, test.node, test.peer) not in broken
    ]
    success, failure, fix = _texts()[check]
    if problems:
        return failed(check, "tests-failed", failure, fix, problems)
    if failures:
        blocked, _, _ = failures[0]
        return skipped(check, "blocked", f"it cannot be tested where {blocked.depends_on} fails")
    paths = {(test.node, test.peer) for test, _ in own}
    counts: Mapping[str, str] = {"paths": counted(len(paths), "path"), "nodes": counted(len(nodes), "node")}
    return passed(check, success.format_map(counts))


def _texts() -> dict[str, tuple[str, str, str]]:
    """Return each check's message for a success, its message for a failure, and the fix."""
    return {
        "overlay": (
            "{paths} between {nodes}",
            "tasks cannot reach each other",
            f"Allow UDP {OVERLAY_PORT}, and TCP and UDP {GOSSIP_PORT}, between all nodes. {_REFRESH}; "
            "also check network ACLs",
        ),
        "encryption": (
            "{paths} on an encrypted overlay",
            "tasks cannot reach each other on an encrypted overlay",
            f"Allow IP protocol 50 (ESP) between all nodes. {_REFRESH}; also check network ACLs",
        ),
        "mtu": (
            "full-size packets and 1 MiB over {paths}",
            "small packets arrive, but large ones do not",
            "Let the path between the nodes carry packets of 1500 bytes, or set the option "
            "com.docker.network.driver.mtu on every overlay network",
        ),
        "virtual-ip": (
            "every probe responds on its virtual IP",
            "a virtual IP does not reach its task",
            "Check `journalctl -u docker` on the first node of each path, or replace that node",
        ),
        "mesh": (
            "every probe responds on a published port of {nodes}",
            "the routing mesh does not reach a task",
            f"Look for an ingress network warning in {suggest('cluster status')}, or replace the first node "
            "of each path",
        ),
        "dns": (
            "names resolve in tasks on {nodes}",
            "a name does not resolve in a task",
            f"For a task's name, allow TCP and UDP {GOSSIP_PORT} between all nodes. For an AWS name, check "
            "the VPC's DNS support and DHCP options",
        ),
        "egress": (
            "tasks on {nodes} reach AWS",
            "tasks cannot reach AWS",
            f"Check the subnet's route to its NAT gateway, or the VPC endpoints, and network ACLs. "
            f"{_REFRESH}",
        ),
        "isolation": (
            "tasks on {nodes} cannot use the instance's credentials",
            "tasks can use the instance's credentials",
            "Require IMDSv2 with a hop limit of 1, and check nftables.service on the node, or replace the "
            "node",
        ),
        "service-role": (
            "tasks on {nodes} get their role's credentials",
            "a task did not get its role's credentials",
            f"Run {suggest('cluster upgrade')} if nodes predate serviceRoles. Otherwise check TCP "
            f"{CREDENTIALS_PORT} from nodes to managers, and that the role trusts the managers' role",
        ),
    }
