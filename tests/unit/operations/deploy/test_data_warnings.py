"""`deploy` warns about data that will exist on one disk only."""

import pytest
import yaml

from quorate.operations.deploy.check.data_warnings import data_warnings

NFS = {"DriverConfig": {"Options": {"type": "nfs"}}}
MOUNTS = [
    {"Type": "volume", "Source": "shop_rows", "Target": "/rows"},
    {"Type": "volume", "Target": "/scratch"},
    {"Type": "bind", "Source": "/srv/logs", "Target": "/logs"},
    {"Type": "bind", "Source": "/etc/localtime", "Target": "/etc/localtime", "ReadOnly": True},
    {"Type": "bind", "Source": "/var/run/docker.sock", "Target": "/docker"},
    {"Type": "volume", "Source": "shop_files", "Target": "/files", "VolumeOptions": NFS},
    {"Type": "tmpfs", "Target": "/ram"},
]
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
def test_deploy_warns_only_of_local_mounts_not_labelled_disposable_or_replicated(replicas, labels, expected):
    marks = {key: str(value) for key, value in yaml.safe_load(f"{{{labels}}}").items()}
    spec = {
        "Name": "shop_db",
        "Labels": {"com.docker.stack.namespace": "shop", **marks},
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": {"Mounts": MOUNTS}},
    }
    warnings = data_warnings([spec])
    for warning, text in zip(warnings, expected, strict=True):
        assert text in warning
