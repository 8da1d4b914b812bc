"""What a compromised node can do with its credentials, its certificate and its network access."""

from __future__ import annotations

import json
import subprocess
import sys
from typing import Any
from urllib.request import urlopen

import pytest

from ..waiting import eventually
from .conftest import Witness
from .escalations import POOL, TABLE, TOKEN, escalation_calls, hook, item, own_report
from .host_calls import attempt


def taken_over(shared: Witness, role: str) -> Any:
    return next(host for host in shared.lab.hosts() if host.role == role)


def calls(operation: str) -> str:
    """Turns `get_item` into `GetItem`."""
    return "".join(word.capitalize() for word in operation.split("_"))


def claim(shared: Witness) -> Any:
    return shared.aws("dynamodb").get_item(TableName=TABLE, Key=item("claim"), ConsistentRead=True)["Item"]


def complete_claim(shared: Witness) -> Any:
    """Returns the claim if it has the address of every manager, else None."""
    found = claim(shared)
    addresses = {node["ManagerStatus"]["Addr"] for node in shared.managers()}
    return found if {address["S"] for address in found["addresses"]["L"]} == addresses else None


@pytest.fixture(scope="module")
def facts(shared: Witness) -> dict[str, str]:
    """Names and IDs that an attacker could plausibly know."""
    keys = shared.aws("kms").list_aliases()["Aliases"]
    by_name = {alias["AliasName"]: alias["TargetKeyId"] for alias in keys if "TargetKeyId" in alias}
    manager = taken_over(shared, "manager")
    secret = shared.aws("kms").encrypt(
        KeyId=by_name["alias/quorate-lab-token"], Plaintext=b"x", EncryptionContext={"PARAMETER_ARN": "other"}
    )
    return {
        "token_key": by_name["alias/quorate-lab-token"],
        "volume_key": by_name["alias/quorate-lab-volumes"],
        "manager": manager.instance_id,
        "other_context": secret["CiphertextBlob"].hex(),
    }


def test_worker_credentials_are_denied_every_aws_call_that_could_control_a_manager(
    shared: Witness, facts: dict[str, str]
) -> None:
    # The steward adds the last manager's address a moment after the swarm is healthy.
    before = eventually(lambda: complete_claim(shared))
    attempts = escalation_calls(facts)
    outcome = attempt(shared, taken_over(shared, "worker"), attempts)

    assert {name: response for name, response in outcome.items() if not response.startswith("denied ")} == {}
    assert len(outcome) == len(attempts)
    assert claim(shared) == before
    # The denials are not a gap in the lab: no statement of the role mentions these calls.
    with urlopen(f"{shared.lab.endpoint}/quorate-lab/denials") as reply:
        listed = json.load(reply)["denials"]
    denials = [denial for denial in listed if denial["principal"].startswith(f"{POOL}/")]
    assert {denial["call"] for denial in denials} >= {f"{a[1]}:{calls(a[2])}" for a in attempts}
    assert [denial for denial in denials if denial["kind"] != "implicit"] == []


def test_worker_credentials_allow_the_calls_that_a_worker_needs(shared: Witness) -> None:
    """This shows that the denials above are not caused by invalid credentials."""
    worker = taken_over(shared, "worker")
    outcome = attempt(
        shared,
        worker,
        [
            [
                "claim",
                "dynamodb",
                "get_item",
                {"TableName": TABLE, "Key": item("claim"), "ConsistentRead": True},
            ],
            ["token", "ssm", "get_parameter", {"Name": TOKEN, "WithDecryption": True}],
            [
                "report",
                "dynamodb",
                "put_item",
                {"TableName": TABLE, "Item": item(own_report(worker.instance_id))},
            ],
            ["hook", "autoscaling", "record_lifecycle_action_heartbeat", hook(POOL, worker.instance_id)],
        ],
    )
    assert "cluster_id" in outcome["claim"]
    assert "SWMTKN-1-" in outcome["token"]
    assert "'HTTPStatusCode': 200" in outcome["report"]
    assert outcome["hook"] == "error ValidationError", "nothing waits, and it was allowed to say so"


def test_manager_credentials_are_denied_aws_calls_beyond_managing_swarm_membership(
    shared: Witness, facts: dict[str, str]
) -> None:
    """A manager controls swarm membership, but not what AWS launches, the plan or permissions."""
    names = {
        "write the plan", "delete the claim", "delete the table", "delete the token", "list parameters",
        "read all items", "read all parameters", "run a command on a manager", "open a shell on a manager",
        "use the volumes' key", "grant the token's key", "rewrite the key's policy", "delete the token's key",
        "terminate a manager", "stop a manager", "launch an instance", "change a manager's user-data",
        "change the launch template", "open the firewall", "tag itself as a manager",
        "attach itself to a slot", "empty a slot",
        "give itself more", "read a node's report", "open another text of the token's key",
    }  # fmt: skip
    attempts = [call for call in escalation_calls(facts) if call[0] in names]
    assert len(attempts) == len(names)

    outcome = attempt(shared, taken_over(shared, "manager"), attempts)

    assert {name: response for name, response in outcome.items() if not response.startswith("denied ")} == {}


# The swarm

CERTIFICATES = "/var/lib/docker/swarm/certificates"
CONTROL = [
    # swarmkit's api/control.proto
    "ListClusters",
    "GetCluster",
    "UpdateCluster",
    "ListNodes",
    "UpdateNode",
    "RemoveNode",
    "ListSecrets",
    "CreateService",
]


def control_api(shared: Witness, host: Any, manager: Any, call: str) -> str:
    """Send an empty request to a manager's port with the host's certificate, and return the response."""
    program = f"""
import sys, grpc
read = lambda name: open('{CERTIFICATES}/' + name, 'rb').read()
key = b''.join(line for line in read('swarm-node.key').splitlines(True) if b': ' not in line and line.strip())
held = grpc.ssl_channel_credentials(read('swarm-root-ca.crt'), key, read('swarm-node.crt'))
options = [('grpc.ssl_target_name_override', 'swarm-manager')]
with grpc.secure_channel('{manager.address}:2377', held, options) as channel:
    try:
        channel.unary_unary('/docker.swarmkit.v1.Control/{call}')(b'', timeout=20)
        print('OK')
    except grpc.RpcError as error:
        print(error.code().name, error.details())
"""
    result = shared.lab.exec(host.name, [sys.executable, "-c", program])
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def listener(shared: Witness) -> Any:
    """Find a manager that gRPC's Python client can connect to.

    The client requires ALPN, which an engine offers only if it was started as a manager.
    """
    for manager in (host for host in shared.lab.hosts() if host.role == "manager"):
        if control_api(shared, manager, manager, "ListNodes").startswith("OK"):
            return manager
    raise AssertionError("no manager answers under its own certificate: the test would test nothing")


@pytest.mark.parametrize("call", CONTROL)
def test_managers_reject_control_api_calls_made_with_a_worker_certificate(
    shared: Witness, listener: Any, call: str
) -> None:
    worker = taken_over(shared, "worker")
    assert control_api(shared, worker, listener, call).startswith("PERMISSION_DENIED")
    # A manager's certificate is accepted, so the denial is caused by the role.
    assert control_api(shared, listener, listener, call).startswith(("OK", "INVALID_ARGUMENT"))


@pytest.mark.parametrize(
    "command",
    [
        "node promote self",
        "swarm join-token -q manager",
        "swarm join-token -q worker",
        "node ls",
        "secret ls",
        "config ls",
        "service ls",
        "swarm unlock-key -q",
        "node update --label-add quorate.role=manager self",
    ],
)
def test_a_worker_engine_rejects_swarm_management_commands(shared: Witness, command: str) -> None:
    worker = taken_over(shared, "worker")
    members = {node["ID"] for node in shared.managers()}
    result = subprocess.run(
        ["docker", "-H", worker.docker_host, *command.split()],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert result.returncode != 0
    assert "not a swarm manager" in result.stderr
    assert "SWMTKN" not in result.stdout + result.stderr
    assert {node["ID"] for node in shared.managers()} == members


def test_a_worker_disk_holds_no_manager_secrets(shared: Witness) -> None:
    """Neither the manager's token nor the cluster's signing key."""
    token = shared.docker(shared.manager(), "swarm", "join-token", "-q", "manager").split("-")[-1]
    worker = taken_over(shared, "worker")
    places = "/etc /run /var/lib/docker/swarm"
    search = f"grep -rlsa -D skip -e {token} {places}; ls {CERTIFICATES}; true"
    result = shared.lab.exec(worker.name, ["sh", "-c", search])
    assert sorted(result.stdout.split()) == ["swarm-node.crt", "swarm-node.key", "swarm-root-ca.crt"]
