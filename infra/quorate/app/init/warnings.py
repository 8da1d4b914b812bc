"""Say what to change where `init` could not make a good decision by itself."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from quorate.app.application import OVERLAY_FILE
from quorate.app.compose.cli import Model
from quorate.app.init import site
from quorate.app.init.decisions import Decisions, Target
from quorate.app.init.volumes import Contents, Pin


def decision_warnings(decisions: Decisions, target: Target) -> Iterator[str]:
    if not decisions.public and target.routes:
        yield unrouted(decisions.candidates)
    elif decisions.public and decisions.candidates:
        yield (
            f"{decisions.public[0]} is public, although another web server depends on it. If visitors must "
            f"go through that one, {_choose_again(decisions.candidates)}"
        )
    for name, service in decisions.services.items():
        if service.lacks_volume:
            yield (
                f"{name} has no volume, so a restart deletes any uploads, even in its image's VOLUME. If it "
                f"stores files, mount a named volume there in {OVERLAY_FILE}. If it stores none and can run "
                "twice, set `replicas: 2`"
            )
    if names := ", ".join(decisions.with_dotenv):
        yield (
            f"the image of {names} would contain your .env. Add .env to .dockerignore, and "
            "pass its variables with `env_file`"
        )
    for name, volume, path in decisions.hidden_code:
        yield (
            f"volume {volume} hides the files that the image of {name} has at {path}, so deploy will refuse "
            "a change to them. Copy the files into each image that needs them, and list the mounts in "
            "`x-quorate.drop_mounts`"
        )
    for pin in decisions.pins:
        yield f"{_pin_cause(pin)}. {_pin_remedy(pin, target)}"


def tls_warnings(decisions: Decisions, services: Mapping[str, Model]) -> Iterator[str]:
    """Warn about each proxy with its own port 443 that is public, or that `init` offers to make public."""
    for name in decisions.public or decisions.candidates:
        if name in services and site.ends_tls(services[name]):
            warning = (
                f"{name} has its own port 443, but the load balancer terminates TLS. To be public, {name} "
                "must serve plain HTTP, without a certificate or a redirect to HTTPS"
            )
            if backend := site.sole_backend(name, services):
                warning += f". To route to the application behind it instead, {_choose_again(backend)}"
            yield warning


def unrouted(candidates: Mapping[str, int]) -> str:
    return f"no service is public, so the domain serves nothing. To route one, {_choose_again(candidates)}"


def pin_question(pin: Pin) -> str:
    if pin.extra:
        return f"{_pin_cause(pin)}.\nDrop the mount of {_listed(pin.extra)}?"
    return (
        f"{_pin_cause(pin)}.\nPut it on EFS? That is safe only if it has no database files, such as SQLite's."
    )


def _choose_again(candidates: Mapping[str, int]) -> str:
    options = " or ".join(f"`--public {name}:{port}`" for name, port in candidates.items())
    return f"delete {OVERLAY_FILE} if it exists, and run init with {options or '`--public SERVICE:PORT`'}"


def _pin_cause(pin: Pin) -> str:
    return (
        f"volume {pin.volume} is pinned to one node, without a backup: it holds {pin.contents}, and is "
        f"mounted by {_listed(pin.mounts)}"
    )


def _pin_remedy(pin: Pin, target: Target) -> str:
    if pin.contents is Contents.SOCKET:
        return "To let its users run on any node, connect them over TCP, and remove the volume"
    if pin.extra:
        drops = ", ".join(f"`x-quorate: {{drop_mounts: [{path}]}}` on {name}" for name, path in pin.extra)
        return (
            f"If only the server needs it, set {drops} and `storage: durable` on the volume in {OVERLAY_FILE}"
        )
    if len(pin.mounts) > 1 and pin.contents in {Contents.FILES, Contents.UNKNOWN}:
        remedy = f"If it has no database files, set `storage: efs` in {OVERLAY_FILE}"
        return remedy if target.efs else f"{remedy}, and the cluster's `efs: true`"
    remedy = f"Mount it once, in a service with one replica, and set `storage: durable` in {OVERLAY_FILE}"
    return remedy if target.durable else f"{remedy}. The cluster also needs `durableVolumes`"


def _listed(mounts: Iterable[tuple[str, str]]) -> str:
    return " and ".join(f"{name} at {path}" for name, path in mounts)
