"""The free plan and service control policies stop `up` before it spends, and do not stop `down`."""

import json
from pathlib import Path

import pytest
import yaml
from botocore.exceptions import ClientError
from tests.github_tokens import GITHUB

from quorate.cli import doctor, init
from quorate.cli.lifecycle import down, up
from quorate.client.aws.errors import translate_aws_errors, with_policy_hint
from quorate.cluster.verify.results import result_of_error
from quorate.errors import Failed, Unknown
from quorate_lab.cloud.faults import Fault

from .account_resources import CLUSTER

SCP = "a service control policy denies"


def configure(**keys):
    path = Path("Pulumi.trial.yaml")
    config = yaml.safe_load(path.read_text())["config"]
    path.write_text(json.dumps({"config": config | {f"quorate:{key}": value for key, value in keys.items()}}))


def refused_up(operator, capsys):
    """Return the output of an `up` that must stop at its checks."""
    before = operator.writes()
    with pytest.raises(Failed, match="1 check did not pass"):
        up.run(["--yes"])
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])
    return capsys.readouterr().out


@pytest.mark.slow
def test_the_free_plan_refuses_a_database_so_up_stops_before_the_build(operator, capsys):
    operator.cloud.organization.free_plan = True
    database = {"DBInstanceIdentifier": "db", "DBInstanceClass": "db.t4g.micro", "Engine": "postgres"}
    with pytest.raises(ClientError, match="FreeTierRestrictionError"):
        operator.client("rds").create_db_instance(**database, BackupRetentionPeriod=7)
    configure(managerInstanceType="t3.small")
    assert doctor.run([]) == 0

    configure(zones=["use1-az1", "use1-az2"], databases={"db": {"version": 17}})
    output = refused_up(operator, capsys)
    assert "free plan: quorate:databases: on the free plan, RDS refuses to keep 7 days" in output
    assert "-> Upgrade to the paid plan" in output


@pytest.mark.parametrize("rule", [{"region": "us-east-2"}, {"allowed": ("sts:*", "iam:*")}])
def test_init_and_doctor_name_the_service_control_policy(operator, capsys, tmp_path, monkeypatch, rule):
    vars(operator.cloud.organization).update(rule)
    assert doctor.run([]) == 1
    output = capsys.readouterr().out
    assert f"{SCP} DescribeAvailabilityZones" in output and "-> Allow" not in output

    monkeypatch.chdir(tmp_path)
    with pytest.raises(Failed, match=f"{SCP} .* bound to one region") as raised:
        init.run(["other", "--region=us-east-1"])
    assert "--zones" not in str(raised.value)


@pytest.mark.slow
@pytest.mark.parametrize("by_organization", [True, False])
def test_up_stops_if_it_may_not_read_githubs_identity_provider(operator, capsys, by_organization):
    if by_organization:
        operator.cloud.organization.denied = ("iam:*Provider*",)
    else:
        operator.cloud.faults.add(Fault("error", "iam:GetOpenID*", code="AccessDenied", status=403))
    assert doctor.run([]) == 0

    configure(github=GITHUB)
    assert doctor.run([]) == (1 if by_organization else 0)
    output = refused_up(operator, capsys)
    assert "failed   identity provider: `up` must read it for quorate:github" in output
    assert (SCP in output, "-> Allow iam:" in output) == (by_organization, not by_organization)


@pytest.mark.slow
def test_down_says_that_it_may_not_list_the_identity_providers(operator, capsys):
    configure(github=GITHUB)
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    operator.cloud.organization.denied = ("iam:*Provider*",)
    down.run(["--yes"])
    assert operator.pulumi_calls() == ["destroy"]
    assert "identity provider * (you may not list these" in capsys.readouterr().out


@pytest.mark.slow
def test_down_deletes_all_groups_at_once_on_any_number_of_cpus(operator, capsys):
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    down.run(["--yes"])
    assert "pulumi destroy --yes --skip-preview --parallel 32" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("reason", "policy_helps"),
    [
        ("with an explicit deny in a service control policy", False),
        ("because no service control policy allows the rds:DescribeDBInstances action", False),
        (
            "with an explicit deny in a VPC endpoint policy transitively through a service control policy",
            False,
        ),
        ("because no identity-based policy allows the rds:DescribeDBInstances action", True),
    ],
)
def test_a_policy_is_suggested_only_if_it_could_help(reason, policy_helps):
    details = {"Code": "AccessDenied", "Message": f"User: john is not authorized to perform: rds {reason}"}
    with pytest.raises(Unknown) as raised, translate_aws_errors("rds"):
        raise ClientError({"Error": details}, "DescribeDBInstances")
    assert with_policy_hint(raised.value, "Attach it").endswith("Attach it") == policy_helps
    assert ("attach" in result_of_error("database", raised.value).fix) == policy_helps
