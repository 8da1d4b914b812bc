"""The Pulumi CLI adds and deletes one instance of a protected cluster, and applies nothing else."""

import os
from unittest import mock

import boto3
import pytest

from quorate.errors import Failed
from quorate.project.lifecycle.instance_update import InstanceUpdate
from quorate.project.lifecycle.pulumi_stack import open_stack
from quorate.pulumi_project import find_project
from quorate.timestamps import format_timestamp
from quorate_lab.cloud import Cloud

from ....pulumi_cli.command import ROOT, PulumiCli
from .storage_network import TWO_ZONES

pytestmark = [pytest.mark.part("components"), pytest.mark.timeout(900)]
KEYS = TWO_ZONES | {"egress": "public", "protect": True, "monitoring": True, "logs": {"databases": True}}


def test_a_restored_instance_replaces_a_protected_one(tmp_path):
    with Cloud() as cloud:
        cli = PulumiCli(ROOT, tmp_path / "project", cloud.endpoint, cloud.nonce)
        cli.configure({f"quorate:{key}": value for key, value in KEYS.items()})
        cli.configure({"quorate:databases": {"db": {"version": 17, "class": "db.t4g.small"}}})
        cli.up()
        rds = boto3.Session("lab", "lab").client("rds", "us-east-1", endpoint_url=cloud.endpoint)
        with (
            mock.patch.dict(os.environ, cli._environment, clear=True),
            open_stack(cli.directory, "lab", print) as pulumi,
        ):

            def update(name):
                return InstanceUpdate(
                    find_project(cli.directory).stack("lab"), pulumi, name, mock.Mock(), mock.Mock()
                )

            update("db-2").restore("db", format_timestamp(), 17)
            update("db").unprotect()
            cli.configure({"quorate:protect": False})
            with pytest.raises(Failed, match="would also apply"):
                update("db").delete()
            cli.configure({"quorate:protect": True})
            update("db").delete()

        (instance,) = rds.describe_db_instances()["DBInstances"]
        assert "-db-2-" in instance["DBInstanceIdentifier"]
        assert (instance["DBInstanceClass"], instance["DeletionProtection"]) == ("db.t4g.small", True)
        assert len(rds.describe_db_snapshots(SnapshotType="manual")["DBSnapshots"]) == 1
