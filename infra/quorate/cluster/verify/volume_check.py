"""Create a durable volume, read a file that an earlier task wrote to it, and delete it again."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.verify.probe_nodes import SwarmNode
from quorate.cluster.verify.probes import ProbeRun
from quorate.cluster.verify.results import CheckResult, NodeProblem, failed, passed, skipped
from quorate.cluster.volumes.client import VolumeClient
from quorate.cluster.volumes.operator_ebs import OperatorEbs
from quorate.cluster.volumes.ownership import delete_retired
from quorate.contract.verification import SCRATCH_VOLUME
from quorate.contract.volume_options import DRIVER, NO_SNAPSHOTS, VolumeOptions
from quorate.contract.volume_requests import DELETE, VolumeRequest
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.swarm.cloud.ebs import error_code

_RELEASE_SECONDS = 30.0  # until the leader has noticed that the probe's service is gone


def volume_client(table: RequestTable, seconds: float) -> VolumeClient:
    return VolumeClient(table, OperatorEbs(table.session), lambda _subject, _message: None, seconds)


def check_volume(client: VolumeClient, run: ProbeRun, nodes: Sequence[SwarmNode]) -> CheckResult:
    """Move the volume to a second node if one of these is in the same zone."""
    nodes = [node for node in nodes if node.has_volume_plugin]
    if not nodes:
        fix = f"Run {suggest('cluster upgrade')}"
        return failed("volume", "no-plugin", f"no probed node has the {DRIVER} plugin", fix)
    if request := client.open_request():
        return skipped("volume", "busy", f"`{request.subject}` is running")
    writer, reader = _choose_writer_and_reader(nodes)
    driver = {"Name": DRIVER, "Options": VolumeOptions(size=1, snapshots=NO_SNAPSHOTS).to_driver_opts()}
    mount = {"Type": "volume", "Source": SCRATCH_VOLUME, "Target": "/data"}
    mounts = [{**mount, "VolumeOptions": {"NoCopy": True, "DriverConfig": driver}}]
    for action, node in (("write", writer), ("read", reader)):
        container = {"Args": [action, "/data", run.id]}
        service = run.create_service(f"{run.name}-{action}", node, container, mounts=mounts)
        outcome = run.wait_for_task(service, node, "complete")
        if isinstance(outcome, NodeProblem):
            report = client.table.report()
            volumes = report.volumes if report else ()
            message = f"a task cannot {action} a durable volume"
            for volume in volumes:
                if volume.name == SCRATCH_VOLUME and volume.waiting:
                    message += f": {volume.waiting}"
            fix = f"Check {suggest('cluster events')}, and the managers' permissions for EBS and KMS"
            return failed("volume", f"cannot-{action}", message, fix, [outcome])
        run.leader.remove_service(service)
    return passed("volume", f"a second task read a file from a new volume in {writer.zone}")


def _choose_writer_and_reader(nodes: Sequence[SwarmNode]) -> tuple[SwarmNode, SwarmNode]:
    """Return two nodes in one zone, or else the first node twice."""
    for writer in nodes:
        for reader in nodes:
            if reader != writer and reader.zone == writer.zone:
                return writer, reader
    return nodes[0], nodes[0]


def delete_scratch_volume(client: VolumeClient) -> None:
    """Delete the volume as `volume delete` does, and then its final snapshot. Safe to repeat."""
    snapshots = set[str]()
    request = _request_deletion(client) if client.registry().named(SCRATCH_VOLUME) else None
    if request:
        operation = client.follow(request)
        delete_retired(client, operation.request)
        client.acknowledge(request)
        if operation.snapshot:
            snapshots.add(operation.snapshot)  # EC2's list may lag.
    snapshots |= {
        listed.id for listed in client.ebs.snapshots(client.table.cluster) if listed.name == SCRATCH_VOLUME
    }
    for snapshot in snapshots:
        try:
            with translate_aws_errors(f"ec2 DeleteSnapshot of {snapshot}"):
                ec2: Any = client.table.session.client("ec2", config=CALLS)
                ec2.delete_snapshot(SnapshotId=snapshot)
        except Unknown as error:
            if error_code(error) != "InvalidSnapshot.NotFound":
                raise


def _request_deletion(client: VolumeClient) -> VolumeRequest | None:
    wanted = VolumeRequest(id="", kind=DELETE, name=SCRATCH_VOLUME)
    for _ in polls(1.0, _RELEASE_SECONDS):
        try:
            if request := client.interrupted(wanted):
                return request
            preview = client.preview(wanted)
            return client.submit(replace(preview.request, check=False)) if preview.effects else None
        except Failed as error:
            refusal = error
    raise refusal
