"""Files for a node are appended to its ramdisk as a separate archive."""

from __future__ import annotations

from pathlib import Path

from quorate_lab.vms.ramdisk import with_files

MAGIC = b"070701"
HEADER_BYTES = 110


def unpack(archive: bytes, into: Path) -> None:
    """Unpacks an archive by the rules of kernel.org's "initramfs buffer format", as the kernel does at boot.

    That format is cpio's newc: thirteen numbers of eight hexadecimal digits follow the magic; name and
    content are padded to four bytes each. A folder that a file lies in must come before it.
    """
    at = 0
    while True:
        header = archive[at : at + HEADER_BYTES]
        assert header.startswith(MAGIC), f"no entry begins at byte {at}"
        numbers = [int(header[place : place + 8], 16) for place in range(len(MAGIC), HEADER_BYTES, 8)]
        mode, content_bytes, name_bytes = numbers[1], numbers[6], numbers[11]
        name_ends = at + HEADER_BYTES + name_bytes
        name = archive[at + HEADER_BYTES : name_ends]
        assert name.endswith(b"\0")
        begins = name_ends + -name_ends % 4
        at = begins + content_bytes + -content_bytes % 4
        if name == b"TRAILER!!!\0":
            assert at == len(archive)
            return
        path = into / name.rstrip(b"\0").decode()
        if mode & 0o170000 == 0o040000:
            path.mkdir()
        else:
            assert mode & 0o170000 == 0o100000, "neither a folder nor a file"
            path.write_bytes(archive[begins : begins + content_bytes])
        path.chmod(mode & 0o7777)


def test_the_archive_appended_to_a_vms_ramdisk_follows_the_initramfs_format(tmp_path: Path) -> None:
    # given a ramdisk whose length is no multiple of four
    initrd = tmp_path / "initrd"
    initrd.write_bytes(b"first" * 3)
    # when files are added
    target = with_files(initrd, tmp_path / "with", {"systemd/system/a.service": "[Unit]\n"})
    # then the original bytes are unchanged, and the rest unpacks
    body = target.read_bytes()
    assert body.startswith(b"first" * 3) and body[16:22] == MAGIC
    out = tmp_path / "out"
    out.mkdir()
    unpack(body[16:], out)
    assert (out / "quorate-lab/systemd/system/a.service").read_text() == "[Unit]\n"
    script = out / "scripts/init-bottom/quorate-lab"
    assert script.stat().st_mode & 0o111
    assert "/scripts/init-bottom/udev" in (out / "scripts/init-bottom/ORDER").read_text()
