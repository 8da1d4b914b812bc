"""Decide how many replicas the site's services run, and whether a release must stop them."""

from __future__ import annotations

from collections.abc import Mapping

from quorate.app.compose.cli import Model
from quorate.app.init import site
from quorate.app.init.decisions import ServiceDecisions, Target
from quorate.app.init.mounts import keeps_sqlite
from quorate.app.init.service_settings import build_of
from quorate.app.init.volumes import (
    has_database_server,
)
from quorate.contract.labels import (
    LABEL_COMPRESS,
    LABEL_FINISH_REQUESTS,
    LABEL_STICKY,
)
from quorate.scaling.scale_labels import scale_labels


def plan_public(
    service: Model,
    services: Mapping[str, Model],
    decided: ServiceDecisions,
    storage: Mapping[str, str],
    target: Target,
) -> None:
    written = [mount for mount in service["volumes"] if mount.get("source") and not mount.get("read_only")]
    kinds = {storage.get(mount["source"]) for mount in written if mount["type"] == "volume"}
    # Some ready-made applications cannot run twice on the same data.
    has_data = bool(kinds) or has_database_server(service, services)
    may_run_twice = build_of(service, services) is not None or site.is_proxy(service) or not has_data
    decided.lacks_volume = not may_run_twice and not kinds
    # A single replica must stop before its successor may use its volume.
    uses_efs = any(storage.get(mount.get("source")) == "efs" for mount in service["volumes"])
    if may_run_twice and (target.zones > 1 or uses_efs) and _can_replicate(service, storage):
        _replicate(service, decided)
        decided.sticky = LABEL_STICKY not in service["deploy"]["labels"]
    if decided.port:
        decided.compress = LABEL_COMPRESS not in service["deploy"]["labels"]
        decided.finishes_requests = LABEL_FINISH_REQUESTS not in service["deploy"]["labels"]
    # `deploy` itself removes the host name of a routed service that writes no data.
    hostname: str = service.get("hostname", "")
    if written and hostname and "{{" not in hostname:
        decided.hostname_aliases = dict.fromkeys(service.get("networks", ()), hostname)
        decided.stable_hostname = bool(kinds - {"efs"})


def plan_backend(
    service: Model, build: Model, decided: ServiceDecisions, storage: Mapping[str, str], target: Target
) -> None:
    """The router's cookie selects a task of the proxy, so it cannot keep a visitor on one of these."""
    decided.lacks_health_check = not site.has_health_check(service, build)
    if not _can_replicate(service, storage):
        return
    decided.starts_first = "order" not in service["deploy"].get("update_config", {})
    decided.local_sessions = site.local_sessions({**service, "build": build})
    if target.zones > 1 and not decided.local_sessions:
        _replicate(service, decided)


def _can_replicate(service: Model, storage: Mapping[str, str]) -> bool:
    deploy = service["deploy"]
    has_count = "scale" in service or "replicas" in deploy or "mode" in deploy
    if has_count or scale_labels(deploy["labels"]) or "network_mode" in service:
        return False
    for mount in service["volumes"]:
        is_unshared = mount["type"] == "volume" and storage.get(mount.get("source")) != "efs"
        if is_unshared or keeps_sqlite(service, mount):
            return False
    return True


def _replicate(service: Model, decided: ServiceDecisions) -> None:
    decided.replicas = 2
    alias: str = service.get("container_name", "")
    if alias:
        decided.aliases = dict.fromkeys(service["networks"], alias)


def exclusive_volumes(service: Model, decided: ServiceDecisions, storage: Mapping[str, str]) -> list[str]:
    """Return the volumes that a task must release before its successor starts."""
    deploy = service["deploy"]
    replicas = decided.replicas or int(deploy.get("replicas", service.get("scale", 1)))
    starts_first = decided.starts_first or deploy.get("update_config", {}).get("order") == "start-first"
    exclusive = []
    for mount in service["volumes"]:
        kind = storage.get(mount.get("source"))
        has_one_writer = kind == "pinned" or (kind == "efs" and replicas == 1 and not starts_first)
        if kind == "durable" or (has_one_writer and not mount.get("read_only")):
            exclusive.append(mount["source"])
    return exclusive
