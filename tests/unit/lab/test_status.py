"""`lab status` describes a cluster, here from values alone."""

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
ASKED = DesiredCluster(PLAN, workers=1)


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


WHOLE = (manager(ZONES[0], leader=True), manager(ZONES[1]), manager(ZONES[2]), worker())


def test_a_cluster_as_it_was_asked_for_lacks_nothing():
    assert missing(ASKED, WHOLE, ["cluster"]) == []


def test_each_thing_that_is_not_as_asked_for_is_named():
    assert missing(None, (), []) == ["nothing is provisioned; next: `quorate lab deploy`"]
    (lost,) = missing(None, WHOLE, ["a"])
    assert "no plan for the 4 nodes" in lost and lost.endswith("next: `quorate lab deploy --refresh`")
    assert missing(ASKED, WHOLE, ["a", "b"]) == ["more than one cluster: a, b"]
    assert missing(ASKED, WHOLE[:2] + WHOLE[3:], ["a"]) == ["use1-az4: 0 of 1 managers reachable"]
    unreachable = (WHOLE[0], WHOLE[1], manager(ZONES[2], "unreachable"), WHOLE[3])
    assert missing(ASKED, unreachable, ["a"]) == [
        "use1-az4: 0 of 1 managers reachable",
        "ip-use1-az4: manager unreachable",
    ]
    astray = (*WHOLE, manager("use1-az6"))
    assert missing(ASKED, astray, ["a"]) == [
        "ip-use1-az6: a manager in zone use1-az6, which is not in the plan"
    ]
    twice = (*WHOLE, manager(ZONES[1], name="second"))
    assert missing(ASKED, twice, ["a"]) == ["use1-az2: 2 of 1 managers reachable"]
    leaderless = (manager(ZONES[0]), *WHOLE[1:])
    assert missing(ASKED, leaderless, ["a"]) == ["no leader"]
    drained = (*WHOLE[:3], worker(availability="drain"))
    assert missing(ASKED, drained, ["a"]) == [
        "0 of 1 workers ready and active, 1 more not ready or not active"
    ]
    ghost = (*WHOLE, worker(state="down"))
    assert missing(ASKED, ghost, ["a"]) == ["1 of 1 workers ready and active, 1 more not ready or not active"]


@pytest.mark.parametrize(
    ("membership", "words"),
    [
        (Membership("locked"), "docker swarm unlock"),
        (Membership("error", error="can't read WAL"), "can't read WAL; next: if the other managers"),
        (Membership("active"), ""),
        (Membership("pending"), ""),
    ],
)
def test_an_engine_that_is_out_of_its_swarm_is_said_with_the_next_step(membership: Membership, words: str):
    said = out_of_swarm(membership)
    assert words in said and bool(said) == bool(words)


def test_a_manager_without_a_zone_may_stand_in_the_one_that_fails():
    """Given five managers as 2, 1, 1 and one without a label, the loss of the zone of two may cost three."""
    zones = ["use1-az1", "use1-az1", "use1-az2", "use1-az4", ""]
    nodes = [manager(zone, name=str(number)) for number, zone in enumerate(zones)]

    assert Status(None, (), tuple(nodes), (), ()).tolerates == {"nodes": 2, "zones": 0}


def test_the_document_has_the_promised_keys():
    status = Status(ASKED, (), WHOLE, ("cluster",), ())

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


def test_a_cluster_id_is_read_from_a_node_s_certificate(tmp_path):
    _certificate(tmp_path / CERTIFICATE, organization="opter6s7aja5m3qclz5q7qw1d")

    assert read_cluster_id(tmp_path) == "opter6s7aja5m3qclz5q7qw1d"
    assert read_cluster_id(tmp_path / "elsewhere") is None


def test_without_an_engine_that_answers_the_look_says_so_and_why_a_boot_failed(tmp_path):
    failed = HostState(
        "ip-a", "manager", "az", "10.0.0.1", None, "i-1", "failed", reason="user-data: malformed"
    )

    status = StatusReader(tmp_path).read([failed], ASKED)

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
