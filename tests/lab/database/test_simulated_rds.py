"""The lab's RDS keeps commits through a failover and restores, and refuses what RDS would."""

import json
import os
import subprocess
from contextlib import closing
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from botocore.exceptions import ClientError

from quorate.app.database.logs import DatabaseLogs
from quorate.client.logs.line_store import LineStore
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ..cluster.conftest import folder
from ..waiting import eventually


@pytest.mark.part("data")
def test_an_instance_fails_over_and_is_restored_to_a_time_and_from_its_final_snapshot():
    with folder() as directory:
        (lab := Lab(directory)).start()
        rds, ec2 = lab.aws.client("rds"), lab.aws.client("ec2")
        subnets = [subnet["SubnetId"] for subnet in ec2.describe_subnets()["Subnets"][:2]]
        rds.create_db_subnet_group(
            DBSubnetGroupName="default", DBSubnetGroupDescription="-", SubnetIds=subnets
        )
        group = ec2.create_security_group(GroupName="db", Description="-")["GroupId"]
        ec2.authorize_security_group_ingress(
            GroupId=group, IpProtocol="tcp", FromPort=5432, ToPort=5432, CidrIp="0.0.0.0/0"
        )
        shared = {
            "DBSubnetGroupName": "default",
            "VpcSecurityGroupIds": [group],
            "ManageMasterUserPassword": True,
        }

        def describe(name):
            return rds.describe_db_instances(DBInstanceIdentifier=name)["DBInstances"][0]

        def sql(name, statement, sslmode="require"):
            eventually(lambda: describe(name)["DBInstanceStatus"] in ("available", "failed"))
            found = describe(name)
            assert found["DBInstanceStatus"] == "available", lab.names.daemon_log.read_text()
            secret = lab.aws.client("secretsmanager").get_secret_value(
                SecretId=found["MasterUserSecret"]["SecretArn"]
            )
            host = found["Endpoint"]["Address"]
            url = f"postgresql://master@{host}/postgres?sslmode={sslmode}"
            environment = os.environ | {"PGPASSWORD": json.loads(secret["SecretString"])["password"]}
            argv = OutsideClient(lab.names).argv(["psql", "-XAtqc", statement, url])
            result = subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)
            return (result.stdout + result.stderr).strip()

        options = {
            "Engine": "postgres",
            "DBInstanceClass": "db.t4g.micro",
            "AllocatedStorage": 20,
            "MultiAZ": True,
        }
        own = {"DBParameterGroupName": "own"}
        rds.create_db_parameter_group(**own, DBParameterGroupFamily="postgres18", Description="-")
        rds.create_db_instance(
            DBInstanceIdentifier="first", MasterUsername="master", **own, **options, **shared
        )
        assert sql("first", "CREATE TABLE t AS SELECT 1 AS n") == ""
        changes = [
            {"ParameterName": name, "ParameterValue": "50", "ApplyMethod": method}
            for name, method in (
                ("tcp_keepalives_idle", "immediate"),
                ("join_collapse_limit", "pending-reboot"),
            )
        ]
        rds.modify_db_parameter_group(**own, Parameters=changes)
        eventually(lambda: sql("first", "SHOW tcp_keepalives_idle") == "50")
        assert sql("first", "SHOW join_collapse_limit") == "8"
        assert "no encryption" in sql("first", "TABLE t", "disable")
        with pytest.raises(ClientError, match="InvalidDBSubnetGroupState"):
            rds.delete_db_subnet_group(DBSubnetGroupName="default")
        time, standby = datetime.now(UTC), describe("first")["SecondaryAvailabilityZone"]

        rds.reboot_db_instance(DBInstanceIdentifier="first", ForceFailover=True)
        assert sql("first", "UPDATE t SET n = n + 1 RETURNING n") == "2"
        assert describe("first")["AvailabilityZone"] == standby
        assert sql("first", "SHOW tcp_keepalives_idle") == "50"
        logs = DatabaseLogs(
            SimpleNamespace(session=SimpleNamespace(client=lambda *_, **__: rds)), "db", pytest.fail, "first"
        )
        with closing(LineStore()) as store:
            logs.read_into(store, None, 1000)
            assert any("received promote request" in line.text for line in store.last(1000))
        sql("first", "TABLE missing")
        assert any('"missing" does not exist' in line.text for line in logs.follow())

        rds.restore_db_instance_to_point_in_time(
            SourceDBInstanceIdentifier="first",
            TargetDBInstanceIdentifier="second",
            RestoreTime=time,
            **shared,
        )
        assert sql("second", "UPDATE t SET n = n + 10 RETURNING n") == "11"
        rds.delete_db_instance(DBInstanceIdentifier="second", FinalDBSnapshotIdentifier="final")
        rds.restore_db_instance_from_db_snapshot(
            DBInstanceIdentifier="third", DBSnapshotIdentifier="final", **shared
        )
        assert sql("third", "TABLE t") == "11"
