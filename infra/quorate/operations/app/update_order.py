"""Choose how each service is updated, unless its file does."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from quorate.contract.labels import LABEL_PORT
from quorate.operations.app.compose_cli import Model
from quorate.operations.app.draft import Draft
from quorate.operations.deploy.findings import Finding
from quorate.swarm.state.volumes import VolumePlace, driver_place


def choose_update_order(draft: Draft) -> Iterable[Finding]:
    """Start a server's new task first. Stop any other task first, so that it never runs twice."""
    texts = {name: _settings_text(draft, service) for name, service in draft.services.items()}
    for name, service in draft.services.items():
        deploy = service.setdefault("deploy", {})
        if deploy.get("mode", "").endswith("-job"):
            continue
        serves = LABEL_PORT in draft.labels(name) or service.get("ports") or _is_called(draft, name, texts)
        order = "start-first" if serves and not _is_exclusive(draft, service) else "stop-first"
        deploy.setdefault("update_config", {}).setdefault("order", order)
    return ()


def _is_called(draft: Draft, name: str, texts: dict[str, str]) -> bool:
    """A dependency alone is no evidence: a web server may also wait for its worker or its migration."""
    services = draft.model["services"]
    conditions = {
        (service["depends_on"][name] or {}).get("condition")
        for service in services.values()
        if name in (service.get("depends_on") or {})
    }
    if "service_completed_successfully" in conditions:
        return False
    if conditions and (services[name].get("ports") or services[name].get("expose")):
        return True
    host = re.escape(name)
    address = re.compile(
        rf"(?://|@|(?:host|hostname|addr|address|server)=){host}(?![\w.@-]|:[^\s/]*@)"
        rf"|(?<![\w./-]){host}:\d+(?![\w@])",
        re.IGNORECASE,
    )
    return any(address.search(text) for other, text in texts.items() if other != name and name in text)


def _settings_text(draft: Draft, service: Model) -> str:
    """Return the settings in which a service can name the hosts that it calls."""
    parts = [f"{key}={value}" for key, value in (service.get("environment") or {}).items()]
    parts += [str(service.get(key) or "") for key in ("command", "entrypoint")]
    for entry in service.get("configs") or ():
        with suppress(OSError, KeyError):  # The pipeline reports an unreadable file.
            path = Path(draft.document["configs"][entry["source"]]["file"].replace("$$", "$"))
            with path.open(errors="replace") as file:
                parts.append(file.read(100_000))
    return "\n".join(parts)


def _is_exclusive(draft: Draft, service: Model) -> bool:
    """Return whether a second task would compete with the first for its data or its port."""
    for mount in service.get("volumes") or ():
        if mount.get("type") == "bind" and not mount.get("read_only"):
            return True
        if mount.get("type") == "volume" and mount.get("source"):
            volume = (draft.document.get("volumes") or {}).get(mount["source"]) or {}
            place = driver_place(volume.get("driver") or "local", volume.get("driver_opts") or {})
            if place is VolumePlace.ATTACHED or (place and not mount.get("read_only")):
                return True
    networks = [
        (draft.document.get("networks") or {}).get(key) or {} for key in service.get("networks") or ()
    ]
    on_host = any(network.get("name") == "host" for network in networks)
    return on_host or any(port.get("mode") == "host" for port in service.get("ports") or ())
