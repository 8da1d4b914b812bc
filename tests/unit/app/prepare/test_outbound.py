"""`quorate deploy` names the variables whose ports the nodes cannot reach, and never their values."""

from types import SimpleNamespace

import boto3
import pytest

from quorate.app.checks.outbound import check_outbound
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.faults import Fault

from ....sampling import sampled
from ..projects import draft_of


@pytest.fixture(scope="module")
def table():
    with Cloud() as cloud:
        ec2 = boto3.Session("lab", "lab", region_name="us-east-1").client("ec2", endpoint_url=cloud.endpoint)
        vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
        subnet = ec2.create_subnet(VpcId=vpc, CidrBlock="10.0.0.0/24", AvailabilityZone="us-east-1a")[
            "Subnet"
        ]["SubnetId"]
        group = ec2.create_security_group(GroupName="nodes", Description="nodes", VpcId=vpc)["GroupId"]
        ec2.revoke_security_group_egress(
            GroupId=group, IpPermissions=[{"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}]
        )
        rule = {
            "IpProtocol": "tcp",
            "FromPort": 6000,
            "ToPort": 6400,
            "IpRanges": [{"CidrIp": "10.40.0.0/24"}],
        }
        ec2.authorize_security_group_egress(GroupId=group, IpPermissions=[rule])
        ec2.authorize_security_group_ingress(GroupId=group, IpPermissions=[rule | {"FromPort": 1}])
        tags = [{"ResourceType": "instance", "Tags": [{"Key": "quorate:cluster", "Value": "shop"}]}]
        ec2.run_instances(
            ImageId="ami-785db401",
            InstanceType="t3.small",
            MinCount=1,
            MaxCount=1,
            SubnetId=subnet,
            SecurityGroupIds=[group],
            TagSpecifications=tags,
        )
        yield SimpleNamespace(
            cluster="shop", session=SimpleNamespace(client=lambda *_, **__: ec2), cloud=cloud
        )


def findings(root, table, environment):
    services = {
        "web": {"environment": environment},
        "db": {"networks": {"default": {"aliases": ["db.shop"]}}},
    }
    return list(
        check_outbound(
            draft_of(root, "", model={"services": services}, document={"services": services}, table=table)
        )
    )


@pytest.mark.parametrize(
    ("environment", "port"),
    sampled(
        [
            ({"DATABASE_URL": "postgresql+psycopg://app:secret@secret.example.com/app"}, 5432),
            ({"DATABASE_URL": "postgres://a.bc:1234/secret@secret.example.com/app"}, 5432),
            ({"URL": "jdbc:sqlserver://secret.example.com:1433;password=secret"}, 1433),
            ({"MONGO": "mongodb://secret.example.com:27018,b.example.com:27018/app"}, 27018),
            ({"EMAIL_HOST": "secret.example.com", "EMAIL_PORT": "465"}, 465),
            ({"SMTP_ADDRESS": "secret.example.com"}, 587),
            ({"CACHE": "10.50.0.1:6379"}, 6379),
        ],
        every=3,
    ),
)
def test_a_blocked_port_is_reported_with_its_rule(tmp_path, table, environment, port):
    (finding,) = findings(tmp_path, table, environment)
    assert (finding.code, finding.cause.split()[0]) == ("outbound-blocked", next(iter(environment)))
    assert f"port: {port}}}" in finding.remedy and "secret" not in repr(finding)


def test_an_allowed_port_is_not_reported(tmp_path, table):
    assert findings(tmp_path, table, {"A": "redis://cache.example.com", "B": "10.40.0.1:6000"}) == []


def test_values_without_an_outside_host_need_no_call_to_aws(tmp_path):
    values = ["postgres://db/app", "db.shop:5432", "http://tasks.api", "0.0.0.0:80", "https://example.com"]
    values += ["http://[", "app.main:create", "http://a.example:99999", "a." * 10**6, "", None]
    environment = {f"V{index}": value for index, value in enumerate(values)}
    assert findings(tmp_path, None, environment | {"MAIL_FROM_ADDRESS": "shop@example.com"}) == []


def test_a_missing_permission_only_skips_the_check(tmp_path, table):
    table.cloud.faults.add(
        Fault("error", "ec2:DescribeSecurityGroupRules", code="UnauthorizedOperation", status=403, times=1)
    )
    assert [finding.code for finding in findings(tmp_path, table, {"A": "smtp://example.com"})] == [
        "check-skipped"
    ]
