"""A recorded backup stays restorable. Never regenerate it: add a directory for each new format.

It was taken on Docker Engine 20.10 in a lab that no longer exists, so its keys protect nothing.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from quorate.contract.backups import read_manifest
from quorate.resources import resource_path
from quorate.swarm.backup.archive import check_archive
from quorate_lab.hosts.engines import SUITES, engine_root

RECORDED = Path(__file__).parent / "format-1"
ARCHIVE = RECORDED / "archive.tar.gz"
UNIT = resource_path("images/packer/rootfs/steward/usr/lib/systemd/system/quorate-backup.service")
RESTORE = """
import json, pathlib, sys
from quorate.agent.backup.take import _restore
_, objects = _restore(*map(pathlib.Path, sys.argv[1:3]), sys.argv[3])
print(json.dumps({kind: len(found) for kind, found in objects.items()}))
"""
READ_ONLY = 'mount --bind "$0" "$0" && mount -o remount,bind,ro / && exec "$@"'
"""Approximates ProtectSystem=strict in a private mount namespace."""


@pytest.fixture
def manifest():
    return read_manifest((RECORDED / "manifest.json").read_bytes())


def test_a_backup_archive_saved_by_an_earlier_version_is_still_readable(manifest):
    check_archive(ARCHIVE, manifest)
    assert manifest.services == ("web",)


@pytest.mark.part("data")
@pytest.mark.parametrize("version", SUITES)
def test_each_engine_verifies_a_backup_with_only_the_backup_services_capabilities(manifest, version):
    (names,) = re.findall("^CapabilityBoundingSet=(.*)", UNIT.read_text(), re.MULTILINE)
    capabilities = ",".join(["-all", *names.lower().replace("cap_", "+").split()])
    root = engine_root(version)
    with tempfile.TemporaryDirectory() as work:
        result = subprocess.run(
            [
                *("unshare", "--mount", "sh", "-c", READ_ONLY, work),
                *("setpriv", "--no-new-privs", "--inh-caps=-all", f"--bounding-set={capabilities}"),
                *(sys.executable, "-c", RESTORE, ARCHIVE, work, manifest.cluster_id),
            ],
            env={**os.environ, "PATH": f"{root}/usr/sbin:{root}/usr/bin:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
            check=False,
        )
    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout) == manifest.counts
