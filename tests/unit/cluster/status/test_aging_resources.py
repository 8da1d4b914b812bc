"""Commands notice a certificate that expires, and a node image that is gone."""

import json
import time
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import pytest
from moto.acm.models import acm_backends
from moto.ec2.models import ec2_backends

from quorate.cli import main
from quorate.client import follow_request
from quorate.client.aws.session import new_session
from quorate.client.request_table import RequestTable
from quorate.cluster.verify import ingress_check
from quorate.contract.items import REPORT_ITEM
from quorate.contract.published_ports import SwarmIngress
from quorate.contract.reports import Report
from quorate_lab.cloud.faults import Fault

from ....provisioning.account import new_account
from ....provisioning.running_cluster import RunningCluster

pytestmark = pytest.mark.slow  # Each worker that runs one of these tests provisions a stack.

CLUSTER, REGION, ACCOUNT = "quorate-lab", "us-east-1", "123456789012"
PARAMETER = "/quorate/images/worker"
HTTPS = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "app.example.com"}
STACK = {
    "managers": 1,
    "survive": "none",
    "zones": ["use1-az1"],
    "egress": "public",
    "monitoring": True,
    "workerImage": f"resolve:ssm:{PARAMETER}",
    "workers": [{"name": "general", "min": 0, "max": 2, "instanceTypes": ["t3.small"]}],
    "ingress": [HTTPS, HTTPS | {"name": "other", "port": 8443}],
}
RECORD = ".app.example.com. CNAME _c9edd76ee4a0e2a74388032f3861cc50.ykybfrwcxw.acm-validations.aws"


@pytest.fixture(scope="module")
def account(tmp_path_factory):
    """The managers name an AMI, and the empty pool names a parameter."""
    with new_account(tmp_path_factory.mktemp("stack"), "in process") as made:
        made.images = {
            role: made.aws("ec2").copy_image(Name=role, SourceImageId="ami-785db401", SourceRegion=REGION)[
                "ImageId"
            ]
            for role in ("manager", "worker")
        }
        made.aws("ssm").put_parameter(Name=PARAMETER, Value=made.images["worker"], Type="String")
        made.warned("up", **STACK, image=made.images["manager"])
        RunningCluster(made.aws).write(0)
        (topic,) = made.aws("sns").list_topics()["Topics"]
        made.aws("sns").subscribe(**topic, Protocol="sqs", Endpoint=f"arn:aws:sqs:{REGION}:{ACCOUNT}:alarms")
        made.session = new_session(REGION)
        made.session._session.set_credentials("k", "s")
        yield made


@pytest.fixture
def run(account, monkeypatch, capsys):
    """Run a command. The steward has reported, and knows of no listener whose path could have a gap."""
    monkeypatch.setenv("AWS_ENDPOINT_URL", account.cloud.endpoint)
    # Each new session would load the service models again.
    monkeypatch.setattr("quorate.client.request_table.new_session", lambda _: account.session)
    for module in (follow_request, ingress_check):
        monkeypatch.setattr(module, "forecast", lambda *_: SimpleNamespace(ingress=SwarmIngress(backends=())))
    report = Report(time.time(), "swarm", "manager", 1, 1, "none", agent="9.0.0")
    RequestTable(CLUSTER, REGION).write(REPORT_ITEM, document=report.to_json())

    def run(command):
        capsys.readouterr()
        code = main.run([*command.split(), "--cluster", CLUSTER, "--region", REGION])
        text = capsys.readouterr().out
        return SimpleNamespace(code=code, text=text, json=json.loads(text) if "--json" in command else None)

    yield run
    account.cloud.faults.clear()


@pytest.fixture
def certificate(account, monkeypatch):
    """Change what ACM says about the stack's certificate. The lab cannot wait for months."""
    (bundle,) = acm_backends[ACCOUNT][REGION]._certificates.values()
    described = bundle.describe()["Certificate"]

    def change(days, **fields):
        expiry = (datetime.now(UTC) + timedelta(days)).timestamp()
        changed = {"Certificate": described | {"NotAfter": expiry} | fields}
        monkeypatch.setattr(bundle, "describe", lambda: changed)

    return change


def problems(status):
    return [f"{problem['severity']} {problem['code']}" for problem in status.json["problems"]]


def test_listeners_that_share_a_certificate_share_its_alarm(account):
    (issued,) = account.aws("acm").list_certificates()["CertificateSummaryList"]
    alarms = account.aws("cloudwatch").describe_alarms()["MetricAlarms"]

    (alarm,) = (alarm for alarm in alarms if alarm["MetricName"] == "DaysToExpiry")

    assert alarm["Dimensions"] == [{"Name": "CertificateArn", "Value": issued["CertificateArn"]}]
    assert (alarm["Namespace"], alarm["TreatMissingData"]) == ("AWS/CertificateManager", "ignore")
    assert alarm["ComparisonOperator"] == "LessThanThreshold" and 14 <= alarm["Threshold"] < 45
    assert alarm["Period"] >= 12 * 3600 and alarm["AlarmActions"]


def test_a_certificate_in_its_normal_renewal_is_healthy(run, certificate):
    certificate(40, RenewalSummary={"RenewalStatus": "PENDING_AUTO_RENEWAL"})

    status = run("status --json")

    assert (status.code, status.json["verdict"], problems(status)) == (0, "healthy", [])
    assert "certificate-https" in [alarm["name"] for alarm in status.json["alarms"]]
    assert "No problems found" in run("cluster ingress").text


@pytest.mark.parametrize("command", ["status", "cluster ingress", "cluster verify --only cluster ingress"])
def test_a_missed_renewal_is_one_warning_with_the_reason_and_the_record(run, certificate, command):
    certificate(2, RenewalSummary={"RenewalStatus": "PENDING_VALIDATION"})

    result = run(command)

    assert result.code == 0
    assert result.text.count("the certificate of app.example.com expires") == 1
    assert "PENDING_VALIDATION" in result.text and RECORD in result.text
    assert "No problems" not in result.text and f"{CLUSTER}: healthy" not in result.text


def test_an_imported_certificate_has_no_validation_record(run, certificate):
    certificate(20, Type="IMPORTED")

    text = run("status").text

    assert "does not renew an imported certificate" in text and "CNAME" not in text


def test_an_expired_certificate_is_not_healthy(run, certificate):
    certificate(-0.01)

    status, text = run("status --json"), run("cluster status")
    ingress, verify = run("cluster ingress --json"), run("cluster verify --only ingress --json")

    assert (status.json["verdict"], problems(status)) == ("unhealthy", ["error certificate-expired"])
    assert text.text.startswith(f"{CLUSTER}: unhealthy: a certificate has expired")
    assert [gap["part"] for gap in ingress.json["gaps"]] == ["certificate"]
    assert verify.json["checks"][0]["code"] == "certificate-expired"
    assert {status.code, text.code, ingress.code, verify.code} == {1}


def test_a_throttled_call_neither_hides_an_expiry_nor_fails_verify(account, run, certificate):
    certificate(-1)
    for action in ("acm:DescribeCertificate", "ec2:DescribeImages"):
        account.cloud.faults.add(Fault("throttle", action, times=1))

    assert run("cluster verify --only cluster").code == 0
    assert problems(run("status --json")) == ["error certificate-expired"]


def test_a_certificate_that_cannot_be_read_is_neither_fine_nor_a_failure(account, run):
    account.deny("acm:DescribeCertificate")

    status, ingress = run("status --json"), run("cluster ingress")

    assert (status.code, problems(status)) == (0, ["warning certificate-unknown"])
    assert ingress.code == 0 and "operatorPolicy" in ingress.text and "No problems" not in ingress.text
    assert run("cluster verify --only ingress").code == 3


@pytest.mark.parametrize(
    ("role", "state"), [("manager", "deregistered"), ("worker", "disabled"), ("worker", "failed")]
)
def test_an_unavailable_image_is_a_warning_and_fails_verify(account, run, monkeypatch, role, state):
    group = "manager-use1-az1-1" if role == "manager" else "pool general"
    image, images = account.images[role], ec2_backends[ACCOUNT][REGION].amis
    if state == "deregistered":
        monkeypatch.delitem(images, image)
    else:
        monkeypatch.setattr(images[image], "state", state)

    status, verify = run("status"), run("cluster verify --only cluster --json")

    warning = f"{group} cannot launch a node: image {image} is {state}"
    assert status.code == 0 and "needs attention: 1 warning" in status.text and warning in status.text
    assert "at least 0 days" not in status.text
    assert (verify.code, verify.json["checks"][0]["code"]) == (1, "image-unavailable")


def test_a_missing_image_parameter_is_a_warning(account, run):
    account.aws("ssm").delete_parameter(Name=PARAMETER)
    try:
        status = run("status --json")
    finally:
        account.aws("ssm").put_parameter(Name=PARAMETER, Value=account.images["worker"], Type="String")

    assert problems(status) == ["warning image-unavailable"]
    assert f"parameter {PARAMETER}:1 does not exist" in status.json["problems"][0]["message"]


@pytest.mark.parametrize("action", ["ec2:DescribeImages", "ssm:GetParameters"])
def test_an_image_that_cannot_be_read_is_not_called_unavailable(account, run, action):
    account.deny(action)

    status, verify = run("status"), run("cluster verify --only cluster --json")

    assert status.code == 0 and "cannot launch" not in status.text
    assert "check that new nodes have an image" in status.text
    assert (verify.code, verify.json["checks"][0]["code"]) == (3, "denied")
