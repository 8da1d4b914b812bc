"""Apply the engine settings in user data before Docker first starts.

`python -m quorate.agent.configure_engine` runs once per instance, so changed settings apply only to new
instances. Without engine settings, the image's files are left unchanged. Docker waits for this program, so it
imports neither botocore nor the Docker SDK.

Kernel parameters are only written to a file. The image's quorate-sysctl.service applies it, so the agent can
run on hosts that share a kernel, as in the lab.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from quorate.agent.conntrack import conntrack_entries
from quorate.agent.environment import Environment, read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import METADATA_SECONDS, Metadata
from quorate.agent.roles.runtime import RUNTIME, can_wrap, wrapped_settings, wrapper_script
from quorate.atomic_write import write_atomically
from quorate.contract.sysctls import CONNTRACK_MAX
from quorate.contract.user_data import UNSET, UserData, read_user_data
from quorate.errors import QuorateError, UsageError
from quorate.swarm.retry import Deadline

DAEMON_FILE = "daemon.json"
PROXY_FILE = "proxy.env"
"""The Docker unit's `EnvironmentFile`. Docker 20.10 fails to start with `proxies` in daemon.json."""
NEVER_BY_PROXY = ("localhost", "127.0.0.0/8", "169.254.169.254", ".internal")
"""Loopback, the metadata service and EC2 private DNS names."""
_CONTAINER_SLICE = "containers.slice"
"""The image's quorate-reserve.service limits its memory."""


def engine_files(
    user_data: UserData, daemon: Mapping[str, Any], vpc: Sequence[str], aws_endpoint: str = ""
) -> dict[str, str]:
    """Return the files that differ from the image's, keyed by path relative to /etc/docker.

    `daemon` is the image's daemon.json. `vpc` lists the VPC's CIDR blocks, which must bypass the proxy so
    that the engine connects to other nodes directly.
    """
    files = {}
    wanted = {**daemon, **_logging(user_data, daemon)}
    if aws_endpoint and wanted.get("log-driver") == "awslogs":
        wanted["log-opts"] = {**wanted["log-opts"], "awslogs-endpoint": aws_endpoint}
    if user_data.registry_mirror != UNSET:
        wanted["registry-mirrors"] = [user_data.registry_mirror]
    if user_data.reserves:
        wanted.setdefault("cgroup-parent", _CONTAINER_SLICE)
    if wanted != daemon:
        files[DAEMON_FILE] = json.dumps(wanted, indent=2) + "\n"
    if user_data.registry_ca != UNSET:
        files[f"certs.d/{urlsplit(user_data.registry_mirror).netloc}/ca.crt"] = user_data.registry_ca
    if user_data.engine_proxy != UNSET:
        # Like the agent, the log driver calls AWS directly: the role may be valid only inside the VPC.
        logs = [f"logs.{user_data.region}.amazonaws.com"] if user_data.container_log_group != UNSET else []
        direct = ",".join([*NEVER_BY_PROXY, *vpc, *logs, *user_data.hosts_without_proxy])
        proxy = user_data.engine_proxy
        files[PROXY_FILE] = f"HTTP_PROXY={proxy}\nHTTPS_PROXY={proxy}\nNO_PROXY={direct}\n"
    return files


def _logging(user_data: UserData, daemon: Mapping[str, Any]) -> dict[str, Any]:
    if user_data.container_log_group != UNSET:
        options = {
            "awslogs-region": user_data.region,
            "awslogs-group": user_data.container_log_group,
            "tag": "{{.Name}}",  # the stream name: <service>.<slot>.<task ID>
            # In blocking mode, a CloudWatch outage would prevent tasks from starting.
            "mode": "non-blocking",
            "max-buffer-size": "4m",
        }
        return {"log-driver": "awslogs", "log-opts": options}
    if user_data.engine_log_driver not in {UNSET, daemon.get("log-driver")}:
        # Drop the image's options: Docker fails to start with an option that the driver does not support.
        return {"log-driver": user_data.engine_log_driver, "log-opts": user_data.log_options}
    if user_data.log_options:
        # Keep the image's log size limits unless these options override them.
        return {"log-opts": {**daemon.get("log-opts", {}), **user_data.log_options}}
    return {}


def sysctl_file(user_data: UserData, memory_bytes: int) -> str:
    """Return the node's kernel parameters in the format of sysctl.d(5)."""
    parameters = {CONNTRACK_MAX: conntrack_entries(memory_bytes), **user_data.kernel_parameters}
    # The kernel does not resize the hash table when the limit changes. By default, both are equal.
    parameters["net.netfilter.nf_conntrack_buckets"] = parameters[CONNTRACK_MAX]
    return "".join(f"{name} = {value}\n" for name, value in parameters.items())


def configure(environment: Environment, metadata: Metadata, journal: Journal) -> None:
    """Write the engine's files, then the completion marker. Safe to interrupt and repeat.

    Raises Failed if the metadata service does not respond, and OSError if a file cannot be read or written.
    """
    deadline = Deadline(METADATA_SECONDS)
    try:
        user_data = read_user_data(metadata.wait_for("user-data", deadline))
    except UsageError:
        journal.warning("invalid user data; skipping engine configuration. See `journalctl -u quorate-join`")
        return
    if user_data.sets_engine:
        vpc = metadata.vpc_ranges(deadline) if user_data.engine_proxy != UNSET else ()
        daemon = json.loads((environment.engine_files / DAEMON_FILE).read_text())
        for name, text in engine_files(user_data, daemon, vpc, environment.aws_endpoint).items():
            _write(environment.engine_files / name, text)
            journal.info("wrote engine configuration", path=environment.engine_files / name)
    memory_bytes = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    _write(environment.sysctl_file, sysctl_file(user_data, memory_bytes))
    if user_data.mounts_durable_volumes:
        _write(environment.volumes_marker, "")
    if user_data.reserves:
        _write(environment.reserve_marker, "")
    if user_data.serves_roles:
        _wrap_runtime(environment, journal)
        _write(environment.role_endpoint_marker, "")
        if user_data.manages:
            _write(environment.role_issuer_marker, "")
    _write(environment.engine_record, "")


def _wrap_runtime(environment: Environment, journal: Journal) -> None:
    settings = environment.engine_files / DAEMON_FILE
    wrapper = environment.engine_files / RUNTIME
    daemon = json.loads(settings.read_text())
    if daemon.get("default-runtime") == RUNTIME:
        return  # by an interrupted run
    if not can_wrap(daemon):
        journal.warning("service roles are unavailable: the image's default runtime has no `path` to wrap")
        return
    _write(wrapper, wrapper_script(daemon, environment.role_gate), mode=0o700)
    _write(settings, json.dumps(wrapped_settings(daemon, wrapper), indent=2) + "\n")
    journal.info("wrote the runtime wrapper for service roles", path=wrapper)


def _write(path: Path, text: str, *, mode: int = 0o600) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    write_atomically(path, text, mode=mode)


def main() -> int:
    environment = read_environment()
    journal = Journal("configure-engine")
    try:
        configure(environment, Metadata(environment.metadata), journal)
    except (QuorateError, OSError) as error:
        journal.error(f"failed: {error}")
        with suppress(OSError):
            _write(environment.engine_error, str(error))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
