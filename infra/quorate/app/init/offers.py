"""Offer the changes to a volume that only the user can decide on."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from quorate.app.compose.cli import Model
from quorate.app.init.decisions import ServiceDecisions, Target
from quorate.app.init.mounts import remove_mount
from quorate.app.init.volumes import (
    Contents,
    Pin,
    pin_of,
)
from quorate.app.storage.drivers import managed_volumes
from quorate.contract.labels import (
    LABEL_DISPOSABLE,
)
from quorate.swarm.data.servers import Program

ChooseRemedy = Callable[[Pin], bool]
"""Returns whether to drop a pin's extra mounts, or to put its unknown files on EFS."""


def offer_remedies(
    model: Model,
    contents: dict[str, Contents],
    decided: Mapping[str, ServiceDecisions],
    target: Target,
    choose_remedy: ChooseRemedy,
) -> None:
    """Only the user knows whether a mount is needed, and what an unknown volume holds."""
    for volume in list(managed_volumes(model)):
        if target.storage_for(volume, contents[volume.key], serving=[]) != "pinned":
            continue
        pin = pin_of(volume, contents[volume.key], durable=target.durable)
        could_use_efs = target.storage_for(volume, Contents.FILES, serving=[]) == "efs"
        if pin.extra and choose_remedy(pin):
            for name, path in pin.extra:
                remove_mount(model["services"][name], decided[name], path)
                decided[name].unshared.append(path)
        elif pin.contents is Contents.UNKNOWN and could_use_efs and choose_remedy(pin):
            contents[volume.key] = Contents.FILES


def offer_empty_restarts(
    model: Model, decided: Mapping[str, ServiceDecisions], choose_empty: Callable[[str], bool]
) -> None:
    """Only the user knows whether Redis holds more than a cache."""
    for volume in list(managed_volumes(model)):
        if len(volume.mounts) != 1:
            continue
        ((name, path),) = volume.mounts
        service = model["services"][name]
        server = Program.of_compose(service).official_server
        is_optional = server and not server.data and server.disposable == path
        if is_optional and LABEL_DISPOSABLE not in service["deploy"]["labels"] and choose_empty(name):
            remove_mount(service, decided[name], path)
            decided[name].disposable = path
            decided[name].restarts_empty = True
