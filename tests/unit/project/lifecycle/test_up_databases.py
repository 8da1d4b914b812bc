"""`quorate up` checks RDS's offer before it asks, and reports what RDS did not provide."""

import json
from pathlib import Path

import pytest
import yaml

from quorate.cli.lifecycle import readiness, up
from quorate.client.request_table import RequestTable
from quorate.contract.databases import DATABASES_ITEM, ManagedDatabase, ManagedDatabases, instance_identifier
from quorate.errors import Failed
from quorate_lab.cloud import Fault

from .account_resources import publish


def configure(keys):
    file = Path("Pulumi.trial.yaml")
    document = yaml.safe_load(file.read_text())
    document["config"]["quorate:zones"] = ["use1-az1", "use1-az2"]
    document["config"]["quorate:databases"] = {"db": {"version": 17} | keys}
    file.write_text(yaml.safe_dump(document))


@pytest.mark.slow
def test_up_refuses_what_rds_does_not_offer_and_warns_if_that_is_unknown(operator, capsys):
    publish(operator)
    for keys, message in (
        ({"version": 19}, "15, 16, 17, 18"),
        ({"class": "db.t9.nano"}, "lists the classes"),
    ):
        configure(keys)
        with pytest.raises(Failed, match=f"does not offer.*{message}"):
            up.run([])
    operator.cloud.faults.add(
        Fault(
            "error", "rds:DescribeOrderableDBInstanceOptions", code="AccessDenied", message="no", status=403
        )
    )

    up.run(["--check"])

    assert "cannot check that RDS offers" in capsys.readouterr().out
    assert not operator.pulumi_calls()


def test_up_prepares_the_service_role_and_explains_a_lack_of_capacity(operator):
    publish(operator)
    configure({})
    operator.set_state()
    Path("locked").write_text("InsufficientDBInstanceCapacity")

    with pytest.raises(Failed, match=r"lacks capacity.*databases\.db\.class"):
        up.run(["--yes"])

    assert any("rds.amazonaws.com" in role["Path"] for role in operator.client("iam").list_roles()["Roles"])


def test_up_keeps_a_discontinued_class_and_reports_a_missing_standby(operator, monkeypatch, capsys):
    publish(operator)
    configure({"class": "db.t2.micro"})
    identifier = instance_identifier("shop-trial", "db")
    rds = operator.client("rds")
    subnets = [subnet["SubnetId"] for subnet in operator.client("ec2").describe_subnets()["Subnets"]]
    rds.create_db_subnet_group(DBSubnetGroupName="default", DBSubnetGroupDescription="-", SubnetIds=subnets)
    rds.create_db_instance(
        DBInstanceIdentifier=identifier, Engine="postgres", DBInstanceClass="db.t2.micro", AllocatedStorage=20
    )
    operator.set_state(operator.create_table("shop-trial"), cluster="shop-trial")
    database = ManagedDatabase(
        name="db", identifier=identifier, resource_id="", host="", version=17, secret=""
    )
    RequestTable("shop-trial", "us-east-1").write(
        DATABASES_ITEM, document=ManagedDatabases((database,)).to_json()
    )
    monkeypatch.setattr(readiness, "wait_for_nodes", lambda *_: None)

    up.run(["--yes", "--json"])

    assert "database db has no standby" in json.loads(capsys.readouterr().out)["warnings"][-1]
