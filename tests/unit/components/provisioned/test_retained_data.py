"""The `destroy` output of a user's own program names the command that deletes what remains billed."""

import os
import re
import shlex
from unittest import mock

import boto3

from quorate.cli import main

from ....provisioning.running_cluster import delete_hooks
from .user_project import HEADER, UserProject

PROGRAM = """
cluster = Cluster("sthree", **SMALL, efs=True)
pulumi.export("destroy", cluster.exports["destroy"])
"""


def test_the_command_in_the_destroy_output_deletes_everything_that_remains(
    cloud, boto, inventory, tmp_path, monkeypatch
):
    project = UserProject(tmp_path, cloud, "in process")
    project.write(HEADER + PROGRAM)
    (command,) = re.findall("^# +quorate (down .*)", project.up()["destroy"], re.MULTILINE)
    delete_hooks(boto)
    project.stack.destroy()
    assert inventory() == {"keys": 2, "rotating keys": 2, "file systems": 1}
    assert len(boto("s3").list_buckets()["Buckets"]) == 1

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(boto3, "DEFAULT_SESSION", None)
    environment = {"AWS_ENDPOINT_URL": cloud.endpoint, "AWS_EC2_METADATA_DISABLED": "true"}
    environment |= {"AWS_ACCESS_KEY_ID": "lab", "AWS_SECRET_ACCESS_KEY": "lab", "HOME": str(tmp_path)}
    with mock.patch.dict(os.environ, environment, clear=True):
        assert main.run([*shlex.split(command), "--yes"]) == 0

    assert (inventory(), boto("s3").list_buckets()["Buckets"]) == ({}, [])
