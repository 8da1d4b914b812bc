"""A node reports how full a mounted file system is, and whether it has errors."""

import os
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.agent.volumes.volume import Node, Volume
from quorate.contract.volume_grants import Grant, GrantState, MountStatus


@pytest.mark.parametrize(
    ("flags", "has_errors", "damaged"), [(0, False, False), (os.ST_RDONLY, False, True), (0, True, True)]
)
def test_a_node_reports_usage_and_damage(tmp_path, monkeypatch, flags, has_errors, damaged):
    disks = SimpleNamespace(
        find=lambda _: SimpleNamespace(number=1),
        mounts=lambda _: [SimpleNamespace(device=1, point=tmp_path)],
        has_errors=lambda _: has_errors,
        sizes=lambda _: (1000, 1000),
    )
    grants = SimpleNamespace(grant=lambda _: Grant("db", "vol-1", GrantState.USE, 1))
    usage = SimpleNamespace(f_frsize=10, f_blocks=100, f_bavail=60, f_files=200, f_favail=20, f_flag=flags)
    monkeypatch.setattr(os, "statvfs", lambda _: usage)
    volume = Volume("vol-1", Node(disks, grants, tmp_path, None, Mock()))

    volume.advance()

    error = "its file system is read-only after an error" if damaged else ""
    assert volume.status == MountStatus("vol-1", 1, False, error, 1000, 400, 90, damaged)
