"""Name the keys and definitions that the Docker CLI rejects, each with its replacement."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from difflib import get_close_matches

from yaml import Node

from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import (
    ComposeDocument,
    entries,
    items,
    label_keys,
    locate,
    pairs,
    scalar,
)
from quorate.deploy.read.compose_edits import HIDDEN_KEYS
from quorate.deploy.stack_specs import LABEL_SOURCE

_FILE = "external file labels name template_driver"
_UPDATE = "delay failure_action max_failure_ratio monitor order parallelism"
_REFERENCE = "gid mode source target uid"
SUPPORTED_KEYS = {
    "": "configs name networks secrets services version volumes",
    "services.*": " ".join(HIDDEN_KEYS)
    + " build cap_add cap_drop cgroup_parent cgroupns_mode command configs container_name credential_spec"
    " depends_on deploy devices dns dns_search domainname entrypoint env_file environment expose"
    " external_links extra_hosts healthcheck hostname image init ipc isolation labels links logging"
    " mac_address network_mode networks oom_score_adj pid ports privileged read_only restart secrets"
    " security_opt shm_size stdin_open stop_grace_period stop_signal sysctls tmpfs tty ulimits user"
    " userns_mode volumes working_dir",
    "services.*.configs": _REFERENCE,
    "services.*.secrets": _REFERENCE,
    "services.*.deploy": "endpoint_mode labels mode placement replicas resources restart_policy"
    " rollback_config update_config",
    "services.*.deploy.placement": "constraints max_replicas_per_node preferences",
    "services.*.deploy.resources": "limits reservations",
    "services.*.deploy.resources.limits": "cpus memory pids",
    "services.*.deploy.resources.reservations": "cpus generic_resources memory",
    "services.*.deploy.restart_policy": "condition delay max_attempts window",
    "services.*.deploy.rollback_config": _UPDATE,
    "services.*.deploy.update_config": _UPDATE,
    "services.*.healthcheck": "disable interval retries start_interval start_period test timeout",
    "services.*.logging": "driver options",
    "services.*.networks.*": "aliases driver_opts ipv4_address ipv6_address",
    "services.*.ports": "mode protocol published target",
    "services.*.volumes": "bind cluster consistency image read_only source target tmpfs type volume",
    "configs.*": _FILE,
    "networks.*": "attachable driver driver_opts external internal ipam labels name",
    "secrets.*": f"{_FILE} driver driver_opts",
    "volumes.*": "driver driver_opts external labels name",
}
"""The keys of each map in Docker's schema for format 3.13. The items of a list have the list's path."""
_CPU_LIMIT = "Use `deploy.resources.limits.cpus`"
REPLACEMENTS = {
    "include": "Pass several files instead, which are merged in order",
    "services.*.annotations": "Use `labels`",
    "services.*.cpu_count": _CPU_LIMIT,
    "services.*.cpu_percent": _CPU_LIMIT,
    "services.*.cpu_period": _CPU_LIMIT,
    "services.*.cpu_quota": _CPU_LIMIT,
    "services.*.cpu_shares": "Use `deploy.resources.reservations.cpus`",
    "services.*.cpus": _CPU_LIMIT,
    "services.*.cpuset": _CPU_LIMIT,
    "services.*.extends": "Use a YAML anchor, or pass several files, which are merged in order",
    "services.*.group_add": "Set the primary group with `user: UID:GID`",
    "services.*.mem_limit": "Use `deploy.resources.limits.memory`",
    "services.*.mem_reservation": "Use `deploy.resources.reservations.memory`",
    "services.*.pids_limit": "Use `deploy.resources.limits.pids`",
    "services.*.profiles": "Move the service to a file that you do not deploy, or remove the key",
    "services.*.scale": "Use `deploy.replicas`",
    "services.*.volume_driver": "Set `driver` in the top-level `volumes`",
    "services.*.volumes_from": "Mount the same named volume in both services",
    "services.*.ports.host_ip": "Remove it. Swarm publishes a port on all addresses",
    "configs.*.content": "Use `file`",
    "configs.*.environment": "Use `file`",
    "secrets.*.environment": f"Use `file`, or the label {LABEL_SOURCE}",
}
_KEY_ERROR = re.compile(r"forbidden properties|Additional property|additional properties", re.IGNORECASE)


def invalid_definitions(
    stack: str, documents: Sequence[ComposeDocument], *, rejected: bool
) -> Iterator[Finding]:
    """Find what no Docker CLI can deploy. Keys count only if it `rejected` the files: it may be newer."""
    if rejected:
        for document in documents:
            yield from _unsupported_keys(stack, document, document.root, pattern="", path=())
    if any(document.error for document in documents):
        return
    for name, nodes in _merged(documents, "services").items():
        if not any(entries(node).keys() & {"image", "extends"} for node in nodes):
            yield no_image(f"{stack}_{name}", *locate(documents, "services", name))
    for name, nodes in _merged(documents, "secrets").items():
        keys = {key for node in nodes for key in (*entries(node), *label_keys(node))}
        if not keys & {"file", "external", "driver", "environment", LABEL_SOURCE}:
            remedy = f"Set `file`, `external: true`, or `labels: {{{LABEL_SOURCE}: SOURCE}}`"
            cause = f"secret {name:.80} has no source"
            yield Finding("secret-without-source", name, cause, remedy, *locate(documents, "secrets", name))


def no_image(service: str, file: str, line: int) -> Finding:
    cause = f"service {service:.80} has no image, and Swarm does not build images"
    return Finding("no-image", service, cause, "Push one and set `image`", file, line)


def explains(cli_error: str) -> bool:
    """Return whether the Docker CLI's error is about an unsupported key."""
    return bool(_KEY_ERROR.search(cli_error))


def _merged(documents: Sequence[ComposeDocument], section: str) -> Mapping[str, list[Node]]:
    merged: dict[str, list[Node]] = {}
    for document in documents:
        for name, node in document.section(section).items():
            merged.setdefault(name, []).append(node)
    return merged


def _unsupported_keys(
    stack: str, document: ComposeDocument, node: Node | None, pattern: str, path: tuple[str, ...]
) -> Iterator[Finding]:
    supported = SUPPORTED_KEYS.get(pattern, "").split()
    has_names = f"{pattern}.*" in SUPPORTED_KEYS
    if not (supported or has_names):
        return
    maps = items(node) or [node]  # A list of maps, or a single one.
    settings = [pair for item in maps for pair in pairs(item)]
    for key, value in settings:
        name = scalar(key)
        segment = "*" if has_names else name
        inner = f"{pattern}.{segment}".lstrip(".")
        if has_names or name in supported:
            yield from _unsupported_keys(stack, document, value, inner, (*path, name))
        elif not name.startswith("x-"):
            subject = stack
            setting = name
            if path:
                _section, owner, *parents = path
                subject = f"{stack}_{owner}"
                setting = ".".join([*parents, name])
            cause = f"{subject:.80}: Swarm does not support `{setting:.80}`"
            remedy = REPLACEMENTS.get(inner) or _guess(name, supported)
            yield Finding("unsupported-key", subject, cause, remedy, document.name, key.start_mark.line + 1)


def _guess(key: str, supported: Sequence[str]) -> str:
    similar = get_close_matches(key[:80], supported, n=1, cutoff=0.8)
    return f"Correct it to `{similar[0]}`, or remove it" if similar else "Remove it. Swarm has no equivalent"
