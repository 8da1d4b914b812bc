"""`lab status` describes a cluster. These tests use plain values instead of engines."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from quorate.contract.plan import Plan, PlannedPool, PlannedSlot
from quorate.swarm.docker.client import Membership
from quorate.swarm.state.snapshot import Node
from quorate_lab.desired import DesiredCluster
from quorate_lab.hosts.states import HostState
from quorate_lab.status import (
    CERTIFICATE,
    Status,
    StatusReader,
    missing,
    out_of_swarm,
    read_cluster_id,
)

ZONES = ("use1-az1", "use1-az2", "use1-az4")
PLAN = Plan(
    cluster="quorate-lab",
    survive="zone",
    zones=ZONES,
    slots=tuple(PlannedSlot(f"manager-{zone}-1", zone, f"group-{zone}") for zone in ZONES),
    pools=(PlannedPool("general", "pool"),),
    launch_hook="quorate-launch",
    termination_hook="quorate-termination",
    token_parameter="/quorate-lab/worker-token",
    token_key=None,
)
DESIRED = DesiredCluster(PLAN, workers=1)


def manager(zone: str, reachability: str = "reachable", leader: bool = False, name: str = "") -> Node:
    return Node(
        id=f"id-{zone}-{name}",
        address="10.20.0.4",
        role="manager",
        availability="drain",
        labels={"quorate.zone": zone},
        reachability=reachability,
        leader=leader,
        hostname=name or f"ip-{zone}",
    )


def worker(state: str = "ready", availability: str = "active") -> Node:
    labels = {"quorate.zone": ZONES[0]}
    return Node(
        id="w", address="10.20.0.9", state=state, availability=availability, labels=labels, hostname="w"
    )


HEALTHY = (manager(ZONES[0], leader=True), manager(ZONES[1]), manager(ZONES[2]), worker())


def test_lab_status_reports_no_problems_for_a_cluster_that_matches_its_plan():
    assert missing(DESIRED, HEALTHY, ["cluster"]) == []


def test_lab_status_reports_each_difference_between_the_cluster_and_its_plan():
    assert missing(None, (), []) == ["nothing is provisioned; next: `quorate lab deploy`"]
    (lost,) = missing(None, HEALTHY, ["a"])
    assert "no plan for the 4 nodes" in lost and lost.endswith("next: `quorate lab deploy --refresh`")
    assert missing(DESIRED, HEALTHY, ["a", "b"]) == ["more than one cluster: a, b"]
    assert missing(DESIRED, HEALTHY[:2] + HEALTHY[3:], ["a"]) == ["use1-az4: 0 of 1 manager reachable"]
    unreachable = (HEALTHY[0], HEALTHY[1], manager(ZONES[2], "unreachable"), HEALTHY[3])
    assert missing(DESIRED, unreachable, ["a"]) == [
        "use1-az4: 0 of 1 manager reachable",
        "ip-use1-az4: manager unreachable",
    ]
    astray = (*HEALTHY, manager("use1-az6"))
    assert missing(DESIRED, astray, ["a"]) == [
        "ip-use1-az6: a manager in zone use1-az6, which is not in the plan"
    ]
    twice = (*HEALTHY, manager(ZONES[1], name="second"))
    assert missing(DESIRED, twice, ["a"]) == ["use1-az2: 2 of 1 manager reachable"]
    leaderless = (manager(ZONES[0]), *HEALTHY[1:])
    assert missing(DESIRED, leaderless, ["a"]) == ["no leader"]
    drained = (*HEALTHY[:3], worker(availability="drain"))
    assert missing(DESIRED, drained, ["a"]) == [
        "0 of 1 worker ready and active, 1 more not ready or not active"
    ]
    ghost = (*HEALTHY, worker(state="down"))
    assert missing(DESIRED, ghost, ["a"]) == [
        "1 of 1 worker ready and active, 1 more not ready or not active"
    ]


@pytest.mark.parametrize(
    ("membership", "expected"),
    [
        (Membership("locked"), "docker swarm unlock"),
        (Membership("error", error="can't read WAL"), "can't read WAL; next: if the other managers"),
        (Membership("active"), ""),
        (Membership("pending"), ""),
    ],
)
def test_an_engine_that_cannot_join_its_swarm_is_reported_with_the_next_step(
    membership: Membership, expected: str
):
    problem = out_of_swarm(membership)
    assert expected in problem and bool(problem) == bool(expected)


def test_lab_status_assumes_the_worst_case_zone_for_a_manager_without_a_zone_label():
    """With managers spread 2, 1, 1 and one unlabelled, losing the first zone may lose three."""
    zones = ["use1-az1", "use1-az1", "use1-az2", "use1-az4", ""]
    nodes = [manager(zone, name=str(number)) for number, zone in enumerate(zones)]

    assert Status(None, (), tuple(nodes), (), ()).tolerates == {"nodes": 2, "zones": 0}


def test_the_lab_status_json_has_the_documented_keys():
    status = Status(DESIRED, (), HEALTHY, ("cluster",), ())

    document = status.to_json()

    assert document == {
        "schema": 1,
        "healthy": True,
        "cluster_id": "cluster",
        "leader": "ip-use1-az1",
        "managers": [{"node": f"ip-{zone}", "zone": zone, "reachability": "reachable"} for zone in ZONES],
        "workers": [{"node": "w", "zone": "use1-az1", "state": "ready"}],
        "spread": {"use1-az1": 1, "use1-az2": 1, "use1-az4": 1},
        "tolerates": {"nodes": 1, "zones": 1},
    }


def test_the_cluster_id_is_read_from_a_nodes_certificate(tmp_path):
    _certificate(tmp_path / CERTIFICATE, organization="opter6s7aja5m3qclz5q7qw1d")

    assert read_cluster_id(tmp_path) == "opter6s7aja5m3qclz5q7qw1d"
    assert read_cluster_id(tmp_path / "elsewhere") is None


def test_lab_status_reports_a_hosts_join_failure_even_if_no_engine_responds(tmp_path):
    failed = HostState(
        "ip-a", "manager", "az", "10.0.0.1", None, "i-1", "failed", reason="user-data: malformed"
    )

    status = StatusReader(tmp_path).read([failed], DESIRED)

    assert not status.healthy
    assert status.leader is None and status.cluster_id is None
    assert status.trouble[:2] == (
        "ip-a: join failed: user-data: malformed",
        "no manager's engine is responding yet",
    )


def _certificate(path: Path, organization: str) -> None:
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name(
        [
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, organization),
            x509.NameAttribute(NameOID.ORGANIZATIONAL_UNIT_NAME, "swarm-worker"),
        ]
    )
    now = datetime.datetime.now(datetime.UTC)
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(now)
        .not_valid_after(now + datetime.timedelta(days=1))
        .sign(key, hashes.SHA256())
    )
    path.parent.mkdir(parents=True)
    path.write_bytes(certificate.public_bytes(serialization.Encoding.PEM))
