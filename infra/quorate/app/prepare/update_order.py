"""Choose the order in which tasks start and stop, and name the services that it interrupts."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from quorate.app.build.image_config import has_health_check
from quorate.app.build.plan import image_sources
from quorate.app.compose.cli import Model
from quorate.app.compose.host_mentions import is_addressed
from quorate.app.draft import Draft
from quorate.contract.labels import LABEL_PORT
from quorate.contract.routed_hosts import routed_hosts
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import published, referenced
from quorate.deploy.write.rollout_order import taken_over
from quorate.deploy.written_data import written_data
from quorate.swarm.state.services import START_FIRST, Raw
from quorate.swarm.state.stacks import StackState
from quorate.swarm.state.volumes import VolumePlace, driver_place, zonal_volumes

_SEARCHED_CONFIG_CHARACTERS = 100_000


def choose_update_order(draft: Draft) -> Iterable[Finding]:
    """Start a server's new task first. Stop any other task first, so that it never runs twice."""
    called = called_services(draft)
    for name, service in draft.services.items():
        deploy = service.setdefault("deploy", {})
        if deploy.get("mode", "").endswith("-job"):
            continue
        serves = LABEL_PORT in draft.labels(name) or service.get("ports") or name in called
        order = "start-first" if serves and not _is_exclusive(draft, service) else "stop-first"
        deploy.setdefault("update_config", {}).setdefault("order", order)
    return ()


def called_services(draft: Draft) -> set[str]:
    """Return the keys of the services that others connect to."""
    texts = {name: _settings_text(draft, service) for name, service in draft.services.items()}
    return {name for name in draft.services if _is_called(draft, name, texts)}


def interruptions(prepared: Prepared, before: StackState, needed: Collection[str]) -> Iterator[Finding]:
    """Name each running service that stops before its successor is ready, and say why."""
    specs = prepared.specs.services
    present = before.specs
    for service in filter(before.serving_tasks, before.services):
        name = service.name
        reason = ""
        if name in prepared.replaced and name not in prepared.preview.migrations:
            reason = _why_stop_first(specs[name], is_needed=name in needed)
        elif name in needed and service.id in prepared.removed:
            taken = taken_over(service.spec, specs.values(), present)
            reason = f"because its successor needs {', '.join(taken)}" if taken else ""
        if reason:
            is_only_server = bool(routed_hosts(service.labels)) and service.replicas == 1
            effect = "Its URL is unavailable meanwhile" if is_only_server else ""
            yield Finding("stops-first", name, f"{name} stops before its new task starts, {reason}", effect)


def _why_stop_first(spec: Raw, *, is_needed: bool) -> str:
    if (spec.get("UpdateConfig") or {}).get("Order") == START_FIRST:
        return ""
    if volumes := sorted(written_data(spec)) or zonal_volumes(spec["TaskTemplate"]):
        return f"because only one task may use {volumes[0]}"
    port_modes = published(spec.get("EndpointSpec")).values()
    if "host" in port_modes or "host" in referenced(spec, "network"):
        return "because it uses a port of its node"
    return "as its update_config.order says" if is_needed else "so that it never runs twice"


def _is_called(draft: Draft, name: str, texts: dict[str, str]) -> bool:
    """A dependency alone is no evidence: a web server may also wait for its worker or its migration."""
    services = draft.model["services"]
    dependencies = (service.get("depends_on") or {} for service in services.values())
    conditions = {(awaited[name] or {}).get("condition") for awaited in dependencies if name in awaited}
    if "service_completed_successfully" in conditions:
        return False
    written = services.get(name, {})
    if conditions and (written.get("ports") or written.get("expose")):
        return True
    aliases = {name, draft.application.service(name)}
    for network in (draft.services[name].get("networks") or {}).values():
        aliases.update((network or {}).get("aliases", ()))
    if is_addressed(name, aliases, texts):
        return True
    # A web server's image often has the address of its backend.
    routed = (service for key, service in draft.services.items() if LABEL_PORT in draft.labels(key))
    if not any(name in (service.get("depends_on") or {}) for service in routed):
        return False
    return "service_healthy" in conditions or _has_check(draft, name)


def _has_check(draft: Draft, name: str) -> bool:
    check = draft.services[name].get("healthcheck") or {}
    if check.get("disable"):
        return False
    if check.get("test"):
        return bool(check["test"] != ["NONE"])
    return name in image_sources(draft) and bool(has_health_check(draft, name))


def _settings_text(draft: Draft, service: Model) -> str:
    """Return the settings in which a service can name the hosts that it calls."""
    parts = [f"{key}={value}" for key, value in (service.get("environment") or {}).items()]
    parts += [str(service.get(key) or "") for key in ("command", "entrypoint")]
    for entry in service.get("configs") or ():
        with suppress(OSError, KeyError):  # The pipeline reports an unreadable file.
            path = Path(draft.document["configs"][entry["source"]]["file"].replace("$$", "$"))
            with path.open(errors="replace") as file:
                parts.append(file.read(_SEARCHED_CONFIG_CHARACTERS))
    return "\n".join(parts)


def _admits_another_task(deploy: Model, volume: Model) -> bool:
    """Return whether the replicas already use the same files, and one more may run beside them."""
    is_limited = (deploy.get("placement") or {}).get("max_replicas_per_node")
    # A plugin's volume may be on its node, and a template gives each replica its own files.
    is_common = (volume.get("driver") or "local") == "local" and "{{" not in str(volume)
    return int(deploy.get("replicas", 1)) > 1 and is_common and not is_limited


def _is_exclusive(draft: Draft, service: Model) -> bool:
    """Return whether a second task would compete with the first for its data or its port."""
    for mount in service.get("volumes") or ():
        if mount.get("type") == "bind" and not mount.get("read_only"):
            return True
        if mount.get("type") == "volume" and mount.get("source"):
            volume = (draft.document.get("volumes") or {}).get(mount["source"]) or {}
            place = driver_place(volume.get("driver") or "local", volume.get("driver_opts") or {})
            if place is VolumePlace.SHARED and _admits_another_task(service["deploy"], volume):
                continue
            if place is VolumePlace.ATTACHED or (place and not mount.get("read_only")):
                return True
    definitions = draft.document.get("networks") or {}
    networks = [definitions.get(key) or {} for key in service.get("networks") or ()]
    on_host = any(network.get("name") == "host" for network in networks)
    return on_host or any(port.get("mode") == "host" for port in service.get("ports") or ())
