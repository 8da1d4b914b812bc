"""The rules that protect a device's data, on a plain file. `tests/lab/volume_plugin` uses the real kernel."""

import errno
import os
import struct
from types import SimpleNamespace

import pytest

from quorate.agent.journal import Journal
from quorate.agent.volumes import disks
from quorate.agent.volumes.volume import Node, Volume
from quorate.contract.volume_grants import Grant, GrantState

VOLUME = "vol-0123456789abcdef0"


@pytest.fixture
def machine(tmp_path, monkeypatch):
    """A file as the volume's device. Programs are recorded instead of run."""
    serial = tmp_path / "block/nvme1n1/device/serial"
    serial.parent.mkdir(parents=True)
    serial.write_text(VOLUME.replace("-", ""))
    (device := tmp_path / "nvme1n1").write_bytes(bytes(4096))
    programs = []
    monkeypatch.setattr(disks, "_attempt", lambda *argv: (programs.append(argv[0]), (0, ""))[1])
    return SimpleNamespace(disks=disks.Disks(tmp_path / "block", tmp_path), device=device, programs=programs)


def write_superblock(device):
    content = bytearray(4096)
    struct.pack_into("<H", content, 1024 + 0x38, 0xEF53)  # s_magic in the kernel's ext4 documentation
    device.write_bytes(content)


def hold_exclusively(monkeypatch):
    """Make exclusive opens fail, as the kernel does for a device that any namespace has mounted."""
    real_open = os.open

    def open_unless_exclusive(path, flags, *mode, **settings):
        if flags & os.O_EXCL and not flags & os.O_CREAT:
            raise OSError(errno.EBUSY, "busy")
        return real_open(path, flags, *mode, **settings)

    monkeypatch.setattr(os, "open", open_unless_exclusive)


def granted(machine, state):
    grant = Grant(name="db", volume_id=VOLUME, generation=1, state=state)
    grants, journal = SimpleNamespace(grant=lambda _: grant), Journal("volumes", quiet=True)
    return Volume(
        VOLUME, Node(machine.disks, grants, machine.device.parent / "mounts", lambda _: None, journal)
    )


def test_only_a_device_without_a_file_system_is_formatted(machine):
    device = machine.disks.find(VOLUME)
    assert machine.disks.format_if_blank(VOLUME, device)
    write_superblock(machine.device)
    assert not machine.disks.format_if_blank(VOLUME, device)
    assert machine.programs == ["mkfs.ext4"]


@pytest.mark.parametrize("held", [True, False])
def test_a_release_is_confirmed_only_after_an_exclusive_open(machine, held, monkeypatch):
    volume = granted(machine, GrantState.RELEASE)
    if held:
        hold_exclusively(monkeypatch)
    volume.advance()
    assert (volume.status.done, volume.status.error) == (not held, "")


def test_a_device_that_another_namespace_has_mounted_is_not_mounted_again(machine, monkeypatch):
    write_superblock(machine.device)
    hold_exclusively(monkeypatch)
    assert granted(machine, GrantState.USE).mount("container") is None
    assert machine.programs == []
