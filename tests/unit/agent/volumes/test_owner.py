"""The option `owner` makes a new volume writable, and never takes data from another user."""

import os
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.agent.volumes.disks import DATA
from quorate.agent.volumes.volume import Node, Volume
from quorate.contract.volume_grants import Grant, GrantState


@pytest.fixture
def mount(tmp_path, monkeypatch):
    """Return a function that mounts the volume as a user has left it, and returns its new owner."""
    grants = Mock(**{"grant.return_value": Grant("db", "vol-1", GrantState.USE, 1, owner="1000:2000")})
    volume = Volume("vol-1", Node(Mock(**{"mounts.return_value": []}), grants, tmp_path, None, Mock()))
    data = volume._point("task") / DATA
    data.mkdir(parents=True)

    def mount_as(user, *, with_data):
        if with_data:
            (data / "table").touch()
        found = SimpleNamespace(st_uid=user, st_gid=user)
        with monkeypatch.context() as patch:
            patch.setattr(Path, "lstat", lambda _: found)
            patch.setattr(os, "chown", lambda _, uid, gid, **__: vars(found).update(st_uid=uid, st_gid=gid))
            assert volume.mount("task") == data
        return found.st_uid, found.st_gid

    return mount_as


def test_the_data_of_another_user_keeps_its_owner(mount):
    assert mount(999, with_data=True) == (999, 999)


def test_a_volume_that_belongs_to_root_gets_the_owner(mount):
    assert mount(0, with_data=True) == (1000, 2000)


def test_a_new_volume_gets_the_owner_even_after_docker_has_filled_it_from_the_image(mount):
    assert mount(472, with_data=False) == mount(472, with_data=True) == (1000, 2000)
    assert mount(999, with_data=True) == (999, 999)
