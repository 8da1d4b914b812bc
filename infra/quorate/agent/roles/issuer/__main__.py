"""The entry point of `python -m quorate.agent.roles.issuer`, which can be killed at any time."""

from __future__ import annotations

import socket
import sys
import time
from functools import partial
from threading import Thread

from quorate.agent.environment import read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.agent.roles.issuer.grants import Grants
from quorate.agent.roles.issuer.issue import Issuer
from quorate.agent.roles.issuer.server import IssuerServer
from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.contract.service_roles import SESSION_SECONDS
from quorate.contract.user_data import read_user_data
from quorate.errors import EXIT_FAILURE, QuorateError
from quorate.swarm.cloud.dynamodb import CoordinationTable
from quorate.swarm.cloud.sts import Sts
from quorate.swarm.retry import Deadline

_BACKLOG = 512


def main() -> int:
    environment = read_environment()
    journal = Journal("role-issuer")
    try:
        metadata = Metadata(environment.metadata)
        user_data = read_user_data(metadata.wait_for("user-data", Deadline(METADATA_SECONDS)))
        address = metadata.identity(Deadline(METADATA_SECONDS)).address
        aws = Sts(user_data.region, environment.metadata)
        aws.preload("sts", "dynamodb")
        listener = socket.create_server((address, CREDENTIALS_PORT), backlog=_BACKLOG)
    except (QuorateError, OSError) as error:
        journal.error(f"failed: {error}")
        return EXIT_FAILURE
    grants = Grants(environment.docker, environment.state / "role-issuer/tasks.json")
    assume_role = partial(aws.assume_role, seconds=SESSION_SECONDS)
    issuer = Issuer(grants.find, CoordinationTable(aws, user_data.table).read_plan, assume_role)
    server = IssuerServer(environment.root_certificate, issuer.issue, journal)
    serving = Thread(target=server.serve, args=(listener,), daemon=True)
    serving.start()
    journal.info(f"started on port {CREDENTIALS_PORT}")
    while serving.is_alive():
        try:
            grants.refresh()
            journal.info("the list of tasks is current", once="list")
        except (QuorateError, OSError) as error:
            journal.warning(f"cannot update the list of tasks: {error}", once="list")
        time.sleep(environment.timers.role_tasks)
    return EXIT_FAILURE


if __name__ == "__main__":
    sys.exit(main())
