"""The alarm follows a certificate that is a Pulumi output, or that has been replaced."""

import pytest

from ....provisioning.account import ENGINES
from ....pulumi_cli.command import ROOT, PulumiCli
from .user_project import HEADER, UserProject

PROGRAM = """
provider = aws.Provider("lab", region="us-east-1", endpoints=pulumi.Config().require_object("awsEndpoints"))
options = pulumi.ResourceOptions(provider=provider)
certificate = aws.acm.Certificate("own", domain_name="example.com", validation_method="DNS", opts=options)
https = {"name": "https", "port": 443, "protocol": "tls", "certificate": certificate.arn}
Cluster("blue", **SMALL, monitoring=True, managers_schedulable=True, ingress=[https], opts=options)
"""


@pytest.mark.slow
@pytest.mark.parametrize("engine", ENGINES)
def test_a_certificate_that_is_unknown_in_the_preview_gets_an_alarm(tmp_path, cloud, engine):
    project = UserProject(tmp_path, cloud, engine)
    project.write(HEADER + PROGRAM)

    assert "monitoring-certificate-https" in str(project.preview())


@pytest.mark.part("components")
@pytest.mark.timeout(900)
def test_a_replaced_certificate_reaches_the_listener_and_its_alarm(tmp_path, cloud, boto):
    cli = PulumiCli(ROOT, tmp_path / "project", cloud.endpoint, cloud.nonce)
    https = {"name": "https", "port": 443, "protocol": "tls", "domain": "app.example.com"}
    keys = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "monitoring": True, "ingress": [https]}
    cli.configure({f"quorate:{key}": value for key, value in keys.items()})
    cli.up()
    old = cli.outputs()["ingress"]["certificates"]["https"]

    cli("up", "--yes", "--skip-preview", "--replace", "**aws:acm/certificate:Certificate::**")

    (new,) = (entry["CertificateArn"] for entry in boto("acm").list_certificates()["CertificateSummaryList"])
    balancer = cli.outputs()["ingress"]["loadBalancers"]["internet-facing"]["arn"]
    (listener,) = boto("elbv2").describe_listeners(LoadBalancerArn=balancer)["Listeners"]
    (alarm,) = boto("cloudwatch").describe_alarms(AlarmNamePrefix="quorate-lab-certificate")["MetricAlarms"]
    assert listener["Certificates"][0]["CertificateArn"] == alarm["Dimensions"][0]["Value"] == new != old
