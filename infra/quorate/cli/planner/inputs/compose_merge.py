"""Validate and merge the parts of Compose files that sizing reads, as `docker stack config` does.

Other values are not interpolated, so sizing does not require variables for images or passwords.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from yaml import MappingNode, Node

from quorate.cli.command import nearest
from quorate.cli.planner.inputs.compose_values import interpolate, normalize
from quorate.cli.planner.inputs.yaml_nodes import entries, error_at, mapping, scalar, sequence
from quorate.errors import UsageError

KEYS = {
    "the file": "version name services networks volumes secrets configs include",
    "a service": (
        "build cap_add cap_drop cgroup_parent cgroupns_mode command configs container_name credential_spec "
        "depends_on deploy devices dns dns_search domainname entrypoint env_file environment expose extends "
        "external_links extra_hosts healthcheck hostname image init ipc isolation labels links logging "
        "mac_address network_mode networks oom_score_adj pid ports privileged read_only restart secrets "
        "security_opt shm_size stdin_open stop_grace_period stop_signal sysctls tmpfs tty ulimits user "
        "userns_mode volumes working_dir "
        # The Compose Specification adds these, and only `quorate deploy` reads them.
        "annotations attach blkio_config cgroup cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period "
        "cpu_rt_runtime cpu_shares cpus cpuset develop device_cgroup_rules dns_opt gpus group_add label_file "
        "mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable pids_limit platform "
        "post_start pre_stop profiles pull_policy runtime scale storage_opt uts volumes_from"
    ),
    "deploy": (
        "endpoint_mode labels mode placement replicas resources restart_policy rollback_config update_config"
    ),
    "resources": "limits reservations memswap_limit mem_swappiness",
    "limits": "cpus memory pids",
    "reservations": "cpus memory generic_resources devices",
    "placement": "constraints preferences max_replicas_per_node",
    "preferences": "spread",
    "ports": "mode protocol published target",
    # Sizing does not read these, but a wrongly indented `replicas` or `resources` ends up in them.
    "restart_policy": "condition delay max_attempts window",
    "update_config": "delay failure_action max_failure_ratio monitor order parallelism",
    "rollback_config": "delay failure_action max_failure_ratio monitor order parallelism",
}
UNSUPPORTED = {
    "the file": ("include",),
    "a service": ("extends", "gpus", "profiles"),
    "reservations": ("generic_resources", "devices"),
}
VALUES = ("mode", "replicas", "cpus", "memory", "max_replicas_per_node", "spread")
UNSET = {"mode": "", "cpus": "", "memory": "0", "max_replicas_per_node": "0"}
"""Docker cannot distinguish these values from missing ones, so they do not override an earlier file."""
SHORT_PORT = re.compile(r"(?:.*:)?(\d{1,5})(?:-(\d{1,5}))?:[\d-]+(?:/\w+)?")


class Port(NamedTuple):
    """An entry of `ports`. `host` is its definition if it is published in host mode."""

    published: range
    host: Mapping[str, str] | None = None


def merge_services(files: Iterable[Node | None]) -> dict[str, dict[str, Any]]:
    """Return each service's `deploy` section and host ports. Later files override earlier ones."""
    deploys: dict[str, dict[str, Any]] = {}
    shorthands: dict[str, dict[str, Any]] = {}
    ports: dict[str, list[Port]] = {}
    spellings: dict[str, str] = {}
    unmatched: dict[str, Node] = {}
    for position, root in enumerate(files):
        for name, (key, node) in entries(_section(root, "the file").get("services"), "services").items():
            _value(key, "name")
            if (other := spellings.setdefault(name.lower(), name)) != name:
                raise error_at(key, f"services {other!r} and {name!r} differ only in case: use one spelling")
            service = _section(node, "a service")
            if "image" in service or "build" in service:
                unmatched.pop(name, None)
            elif position and name not in deploys:
                unmatched[name] = key
            _merge_section(deploys.setdefault(name, {}), service.get("deploy"), "deploy")
            _merge_shorthands(shorthands.setdefault(name, {}), service)
            added = [_port(port) for port in sequence(service.get("ports"), "ports")]
            ports[name] = _last_of_each([*ports[name], *added]) if ports.get(name) else added
    for name, key in unmatched.items():
        hint = nearest(name, deploys.keys() - unmatched.keys())
        raise error_at(key, f"service {name!r} has no image and matches no service of an earlier file{hint}")
    return {
        name: {
            "deploy": _with_shorthands(deploy, shorthands[name]),
            "ports": [port.host for port in ports[name] if port.host],
        }
        for name, deploy in deploys.items()
    }


def _section(node: Node | None, subject: str) -> dict[str, Node]:
    found = mapping(node, subject, KEYS[subject].split())
    for key in UNSUPPORTED.get(subject, ()):
        if key in found:
            raise error_at(found[key], f"`{key}` cannot be counted: size a copy of the file without it")
    return found


def _merge_section(merged: dict[str, Any], node: Node | None, subject: str) -> dict[str, Any]:
    """Update and return `merged`: maps are merged, lists are appended and values are replaced."""
    for key, child in _section(node, subject).items():
        if key in ("resources", "reservations", "placement"):
            _merge_section(merged.setdefault(key, {}), child, key)
        elif key == "constraints":
            merged.setdefault(key, []).extend(_value(value, key) for value in sequence(child, key))
        elif key == "preferences":
            merged.setdefault(key, []).extend(
                _merge_section({}, value, key) for value in sequence(child, key)
            )
        elif key == "limits":
            if limit := _memory_limit(_section(child, key).get("memory")):
                merged[key] = {"memory": limit}
        elif key in KEYS:
            _section(child, key)
        elif key in VALUES and (value := _value(child, key)) != UNSET.get(key):
            merged[key] = value
    return merged


def _merge_shorthands(merged: dict[str, Any], service: Mapping[str, Node]) -> None:
    """Read the keys of a service that `quorate deploy` moves to its `deploy` section."""
    if "scale" in service:
        merged["replicas"] = _value(service["scale"], "replicas")
    if "mem_reservation" in service:
        merged["reservations"] = _value(service["mem_reservation"], "memory")
    if limit := _memory_limit(service.get("mem_limit")):
        merged["limits"] = limit


def _with_shorthands(deploy: dict[str, Any], shorthands: Mapping[str, str]) -> dict[str, Any]:
    for key, value in shorthands.items():
        if key == "replicas":
            deploy.setdefault(key, value)
        else:
            deploy.setdefault("resources", {}).setdefault(key, {}).setdefault("memory", value)
    return deploy


def _memory_limit(node: Node | None) -> str | None:
    """A limit only adds advice, so one with an unset variable must not stop the sizing."""
    if node is None:
        return None
    text = scalar(node, "memory")
    try:
        interpolate(text)
    except UsageError:
        return None
    value = _value(node, "memory")
    return None if value == UNSET["memory"] else value


def _value(node: Node, key: str) -> str:
    text = scalar(node, key)
    try:
        if key != "name":  # Docker does not interpolate keys.
            is_octal = node.tag.endswith(":int") and re.fullmatch("0[0-7]{1,20}", text)
            text = str(int(text, 8)) if is_octal else interpolate(text)
        return text if text == UNSET.get(key) and node.value else normalize(key, text)
    except UsageError as error:
        raise error_at(node, f"{key}: {error}") from None


def _port(node: Node) -> Port:
    if not isinstance(node, MappingNode):
        return _mesh_port(scalar(node, "a port"))
    port = _section(node, "ports")
    if "published" not in port:
        return Port(range(0))
    if "mode" not in port or _value(port["mode"], "ports.mode") != "host":
        return _mesh_port(f"{scalar(port['published'], 'published')}:0")
    host: dict[str, str] = {key: _value(port[key], key) for key in ("published", "protocol") if key in port}
    number = int(host["published"])
    return Port(range(number, number + 1), {"mode": "host", **host} if number else None)


def _mesh_port(text: str) -> Port:
    """Parse a routing mesh port. It needs no capacity, but can replace a host port of an earlier file."""
    try:
        match = SHORT_PORT.fullmatch(interpolate(text))
    except UsageError:
        match = None
    return Port(range(int(match[1]), int(match[2] or match[1]) + 1) if match else range(0))


def _last_of_each(ports: list[Port]) -> list[Port]:
    """Drop replaced host ports. Docker merges ports by published number, regardless of protocol."""
    return [
        port
        for at, port in enumerate(ports)
        if not (port.host and any(port.published[0] in later.published for later in ports[at + 1 :]))
    ]
