"""A lab engine has the same settings as the images' engines, except those that a lab host cannot support."""

from __future__ import annotations

import json
import resource

import pytest

from quorate.contract.bridge_pools import BRIDGE_POOLS
from quorate_lab.hosts.dockerd import IMAGE_SETTINGS, engine_settings


def test_lab_engine_settings_differ_from_the_image_only_where_unsupported(monkeypatch) -> None:
    monkeypatch.setattr(resource, "getrlimit", lambda _: (1024, 1048576))
    image = json.loads(IMAGE_SETTINGS.read_text())

    host = json.loads(engine_settings("/lab/host", "vfs"))

    assert {key for key in image.keys() | host.keys() if image.get(key) != host.get(key)} == {
        *("storage-driver", "exec-opts", "cgroup-parent", "insecure-registries"),
        "registry-mirrors",
    }


@pytest.mark.parametrize(("machine", "expected"), [(20000, 20000), (1048576, 65536)])
def test_containers_get_the_lower_file_limit_of_the_image_and_the_machine(monkeypatch, machine, expected):
    monkeypatch.setattr(resource, "getrlimit", lambda _: (1024, machine))

    limits = json.loads(engine_settings("/lab/host", "vfs"))["default-ulimits"]

    assert limits == {"nofile": {"Name": "nofile", "Soft": expected, "Hard": expected}}


def test_image_and_lab_engines_use_the_bridge_address_pools_that_quorate_reserves() -> None:
    agreed = [{"base": str(pool.base), "size": pool.size} for pool in BRIDGE_POOLS]

    assert json.loads(IMAGE_SETTINGS.read_text())["default-address-pools"] == agreed
    assert json.loads(engine_settings("/lab/host", "vfs"))["default-address-pools"] == agreed
