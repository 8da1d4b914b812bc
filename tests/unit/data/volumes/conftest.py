"""The volume stores of a stack whose services are given as specs."""

from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from quorate.app.application import Application
from quorate.contract.labels import LABEL_INSTANCE
from quorate.data.stores import Context
from quorate.data.volumes import selection
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

from .local_nodes import local_volumes


def service(name="shop_web", *, volume="shop_uploads", path="/app/uploads", image="web", **settings):
    """`settings` may have `labels`, `env`, the driver's `options`, fields of the `mount`, and a `pin`."""
    driver = {"Name": "local", "Options": settings.get("options", {})}
    mount = {"Type": "volume", "Source": volume, "Target": path, "VolumeOptions": {"DriverConfig": driver}}
    mount |= settings.get("mount", {})
    spec = {
        "Name": name,
        "Labels": {LABEL_STACK: name.partition("_")[0], **settings.get("labels", {})},
        "TaskTemplate": {"ContainerSpec": {"Image": image, "Mounts": [mount], "Env": settings.get("env")}},
    }
    return SwarmService(name, 1, with_pin(spec, settings.get("pin", Pin(LABEL_INSTANCE, "i-1"))))


@pytest.fixture
def notes():
    return []


@pytest.fixture
def find(tmp_path, monkeypatch, notes):
    local_volumes(monkeypatch, tmp_path)

    def find(*services):
        context = Context(
            application=Application(tmp_path, (), "shop", "project"),
            table=SimpleNamespace(read_item=lambda *_: None),
            leader=None,
            services=services,
            tasks=(),
            open_shell=None,
            resources=ExitStack(),
            say=lambda _, text: notes.append(text),
        )
        return selection.stores(context)

    return find
