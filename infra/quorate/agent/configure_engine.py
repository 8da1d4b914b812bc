"""`python -m quorate.agent.configure_engine`: gives the engine what user-data sets, before its first start.

It runs once in an instance's life, so a change reaches a cluster with its next instances. Where user-data
sets nothing of the engine, the image's files stay as they are. The engine waits for this program, which
therefore imports the standard library alone.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from quorate.agent.environment import Environment, read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.contract.user_data import UNSET, UserData, read_user_data
from quorate.errors import QuorateError, UsageError
from quorate.swarm.retry import Deadline

DAEMON_FILE = "daemon.json"
PROXY_FILE = "proxy.env"
"""The engine's unit reads it as its `EnvironmentFile`: 20.10 does not start with `proxies` in daemon.json."""
NEVER_BY_PROXY = ("localhost", "127.0.0.0/8", "169.254.169.254", ".internal")
"""This node, the metadata service, and the names that EC2 gives to instances."""


def engine_files(user_data: UserData, daemon: Mapping[str, Any], vpc: Sequence[str]) -> dict[str, str]:
    """Return the files that are to differ from the image's, by their path below /etc/docker.

    `daemon`: the image's daemon.json. `vpc`: the VPC's address ranges. They go past the proxy, which the
    engine would otherwise take to reach the other nodes as well.
    """
    files = {}
    wanted = {**daemon, **_logging(user_data, daemon)}
    if user_data.registry_mirror != UNSET:
        wanted["registry-mirrors"] = [user_data.registry_mirror]
    if wanted != daemon:
        files[DAEMON_FILE] = json.dumps(wanted, indent=2) + "\n"
    if user_data.registry_ca != UNSET:
        files[f"certs.d/{urlsplit(user_data.registry_mirror).netloc}/ca.crt"] = user_data.registry_ca
    if user_data.engine_proxy != UNSET:
        direct = ",".join([*NEVER_BY_PROXY, *vpc, *user_data.hosts_without_proxy])
        proxy = user_data.engine_proxy
        files[PROXY_FILE] = f"HTTP_PROXY={proxy}\nHTTPS_PROXY={proxy}\nNO_PROXY={direct}\n"
    return files


def _logging(user_data: UserData, daemon: Mapping[str, Any]) -> dict[str, Any]:
    if user_data.engine_log_driver not in {UNSET, daemon.get("log-driver")}:
        # The engine does not start with an option that its driver does not know, such as the image's own.
        return {"log-driver": user_data.engine_log_driver, "log-opts": user_data.log_options}
    if user_data.log_options:
        # The image's bounds on the size of logs stay, unless these options name others.
        return {"log-opts": {**daemon.get("log-opts", {}), **user_data.log_options}}
    return {}


def configure(environment: Environment, metadata: Metadata, journal: Journal) -> None:
    """Write the engine's files, and then the record of that. It may be interrupted and repeated.

    Raises Failed if the metadata service does not answer, OSError if a file cannot be read or written.
    """
    deadline = Deadline(METADATA_SECONDS)
    try:
        user_data = read_user_data(metadata.wait_for("user-data", deadline))
    except UsageError:
        journal.say("nothing is changed: join says what is wrong with this instance's document")
        return
    if user_data.sets_engine:
        vpc = metadata.vpc_ranges(deadline) if user_data.engine_proxy != UNSET else ()
        daemon = json.loads((environment.engine_files / DAEMON_FILE).read_text())
        for name, text in engine_files(user_data, daemon, vpc).items():
            _write(environment.engine_files / name, text)
            journal.say(f"wrote {environment.engine_files / name}")
    _write(environment.engine_record, "")


def _write(path: Path, text: str) -> None:
    """Replace a file so that a power cut leaves the old one or the new one, and never half of one."""
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f"{path.name}.new")
    with new.open("w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    new.replace(path)


def main() -> int:
    environment, journal = read_environment(), Journal("configure-engine")
    try:
        configure(environment, Metadata(environment.metadata), journal)
    except (QuorateError, OSError) as error:
        journal.say(f"failed: {error}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
