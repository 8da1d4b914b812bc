"""`deploy` warns about data that will exist on one disk only."""

import pytest

from quorate.operations.deploy.data_warnings import data_warnings
from quorate.operations.deploy.stack_file import read_stack_file

PRINTED = """
services:
  db:
    deploy: {replicas: %d, labels: {%s}}
    volumes:
      - {type: volume, source: rows, target: /rows}
      - {type: volume, target: /scratch}
      - {type: bind, source: /srv/logs, target: /logs}
      - {type: bind, source: /etc/localtime, target: /etc/localtime, read_only: true}
      - {type: bind, source: /var/run/docker.sock, target: /docker}
      - {type: volume, source: files, target: /files}
      - {type: tmpfs, target: /ram}
volumes:
  rows: {}
  files: {driver_opts: {type: nfs}}
"""
ALL = "(volume shop_rows, anonymous volume shop_db:/scratch, bind mount /srv/logs)"


@pytest.mark.parametrize(
    ("replicas", "labels", "expected"),
    [
        (1, "", [ALL]),
        (1, "quorate.volumes.disposable: true", []),
        (1, "quorate.volumes.disposable: false", [ALL]),
        (1, "quorate.volumes.disposable: '/scratch, /srv/*'", ["(volume shop_rows)"]),
        (3, "quorate.volumes.replicated: rows, quorate.volumes.disposable: true", []),
        (1, "quorate.volumes.replicated: rows, quorate.volumes.disposable: true", ["only one replica"]),
        (3, "quorate.volumes.replicated: 'a b', quorate.volumes.disposable: true", ["invalid label", ALL]),
        (3, "quorate.volumes.replicted: rows, quorate.volumes.disposable: true", ["invalid label", ALL]),
    ],
)
def test_only_unmarked_local_mounts_are_named(replicas, labels, expected):
    warnings = data_warnings([read_stack_file("shop", PRINTED % (replicas, labels))["shop_db"].storage])
    for warning, text in zip(warnings, expected, strict=True):
        assert text in warning
