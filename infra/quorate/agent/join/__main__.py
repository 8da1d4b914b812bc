"""`python -m quorate.agent.join`: exit 0 as a verified member, or standing by in a warm pool.

Else it says why not, and the launch hook is abandoned.
"""

from __future__ import annotations

import sys
import traceback
from pathlib import Path

from quorate.agent.dissolve_without_leader import release_hook
from quorate.agent.environment import Environment, read_environment
from quorate.agent.join.boot import Boot
from quorate.agent.join.cluster_id_check import read_certificate
from quorate.agent.join.context import JoinContext
from quorate.agent.join.launch_hook import LaunchHook, ServiceRecord
from quorate.agent.join.warming import pull_images, stands_by
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.agent.report_node import report_node
from quorate.contract.cluster_names import LAUNCH_HOOK
from quorate.contract.user_data import UserData, group_in, read_user_data
from quorate.errors import NOT_KNOWN, Failed, QuorateError
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.local_socket import answers
from quorate.swarm.docker.node_lookup import has_node
from quorate.swarm.retry import Backoff, Deadline

ENGINE_SECONDS = 180.0  # for which the engine has time to answer
SERVICE_RECORD = "in-service"  # under the agent's directory on disk
STANDBY_RECORD = "stood-by"  # beside it


def main() -> int:
    environment, journal = read_environment(), Journal("join")
    metadata = Metadata(environment.metadata)
    body = b""
    try:
        body = metadata.wait_for("user-data", Deadline(METADATA_SECONDS))
        user_data = read_user_data(body)
    except Exception as error:  # noqa: BLE001 - whatever it is, the launch hook is answered
        reason, code = _describe(error)
        journal.say(f"failed: {reason}")
        _abandon_without_user_data(environment, metadata, journal, reason, body)
        return code
    if user_data.warning:
        journal.say(f"user-data: {user_data.warning}")
    return _boot(environment, journal, metadata, user_data)


def _boot(environment: Environment, journal: Journal, metadata: Metadata, user_data: UserData) -> int:
    try:
        identity = metadata.identity(Deadline(METADATA_SECONDS))
    except Exception as error:  # noqa: BLE001 - without its id no instance can answer its hook
        reason, code = _describe(error)
        journal.say(f"failed: {reason}")
        return code
    aws = Aws(user_data.region, environment.metadata)
    hook = LaunchHook(
        aws,
        user_data.launch_hook,
        user_data.group,
        identity.instance,
        journal,
        ServiceRecord(environment.state / SERVICE_RECORD),
        is_ending=metadata.must_terminate,
        lists_group=user_data.manages,
        termination=user_data.termination_hook,
    )
    table = CoordinationTable(aws, user_data.table)
    context = JoinContext(
        user_data,
        identity,
        Engine(environment.docker),
        aws,
        table,
        journal,
        certificate=lambda: read_certificate(environment.certificate),
        has_node=lambda managers, node: has_node(managers, environment.root_certificate, node),
    )
    boot = Boot(
        context,
        hook,
        lambda: metadata.must_terminate() and release_hook(user_data, identity, metadata.endpoint),
    )
    try:
        _wait_for_engine(environment.docker)
        _require_configured_engine(user_data, environment)
        stood_by = ServiceRecord(environment.state / STANDBY_RECORD)
        if user_data.warm == "yes" and not stood_by.names(identity.instance) and stands_by(metadata, journal):
            pull_images(context.engine, user_data.images_to_pull, hook.heartbeat, journal)
            # First: AWS stops the instance as soon as it has the answer.
            stood_by.write(identity.instance)
            hook.complete_warming()
            return 0
        boot.become_member()
        hook.complete()
    except Exception as error:  # noqa: BLE001 - whatever it is, the launch hook is answered
        reason, code = _describe(error)
        journal.say(f"failed: {reason}")
        report_node(table, metadata, reason, journal)
        boot.give_up(reason)
        return code
    return 0


def _describe(error: Exception) -> tuple[str, int]:
    """Return what to say of an error in one line, and the exit code."""
    if isinstance(error, QuorateError):
        return str(error), error.exit_code
    at = traceback.extract_tb(error.__traceback__)[-1]
    place = f"{Path(at.filename).name}:{at.lineno}"
    return f"a fault of join itself, {type(error).__name__} in {place}: {error}. Please report it", NOT_KNOWN


def _wait_for_engine(docker: str) -> None:
    for _ in Backoff(first=0.1, most=1.0, factor=1.2).rounds(Deadline(ENGINE_SECONDS)):
        if answers(docker):
            return
    raise Failed(f"the engine at {docker} did not answer within {ENGINE_SECONDS:.0f} s. Look at its journal")


def _require_configured_engine(user_data: UserData, environment: Environment) -> None:
    if user_data.sets_engine and not environment.engine_record.exists():
        raise Failed(
            "the engine has started without the stack's keys registry and engine. "
            "`journalctl -u quorate-configure-engine` says why"
        )


def _abandon_without_user_data(
    environment: Environment, metadata: Metadata, journal: Journal, reason: str, body: bytes
) -> None:
    """Abandon the launch hook of an instance whose user-data cannot be used.

    Instance and region are the metadata service's to say. The group is named by the instance's tags, where
    the service shows them, or by the user-data, as far as it can be read: the role's policy sees to it that
    no hook but one of this cluster can be meant.
    """
    if environment.certificate.exists():
        journal.say("launch hook: not abandoned, as this node may be a member")
        return
    try:
        instance, region, group = (
            (metadata.get(path) or b"").decode("utf-8", "replace").strip()
            for path in (
                "meta-data/instance-id",
                "meta-data/placement/region",
                "meta-data/tags/instance/aws:autoscaling:groupName",
            )
        )
    except QuorateError as error:
        journal.say(f"launch hook: not abandoned: {error}")
        return
    group = group or group_in(body)
    if not (instance and region and group):
        journal.say("launch hook: not abandoned, as nothing names this instance's group: it will time out")
        return
    record = ServiceRecord(environment.state / SERVICE_RECORD)
    aws = Aws(region, metadata.endpoint)
    LaunchHook(aws, LAUNCH_HOOK, group, instance, journal, record, metadata.must_terminate).abandon(reason)


if __name__ == "__main__":
    sys.exit(main())
