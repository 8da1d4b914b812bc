"""`quorate up` reaches HTTPS through a DNS host outside Route 53, although it is killed at each step."""

import json

import pytest

from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.lab import Lab

from ..package import conftest as package
from ..package.lab_project import LabProject, write_application
from .https.trust import trust_certificate
from .project_steps import kill_when, merge, tasks
from .waiting import eventually

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(2400)]
workspace, wheel, from_wheel = package.workspace, package.wheel, package.from_wheel
UP, URL = "quorate up", "https://shop.example.org"


def statuses(lab):
    return [entry["Status"] for entry in lab.aws.client("acm").list_certificates()["CertificateSummaryList"]]


def create_records(shop, output):
    print(output)
    return len([shop.run(line) for line in output.splitlines() if line.startswith("  quorate lab dns")])


def test_the_printed_records_lead_to_https(from_wheel, tmp_path):
    shop = LabProject(from_wheel, write_application(tmp_path / "shop", f"{ADDRESS}/busybox"))
    shop.quorate("init . --lab --size trial --domain example.org")
    lab, stack = Lab(shop.root / ".quorate/.lab"), shop.root / ".quorate/Pulumi.lab.yaml"
    merge(stack, ["config"], {"quorate:flowLogs": "cloudwatch"})
    try:
        kill_when(shop, UP, lab.is_running)
        kill_when(shop, UP, lambda: statuses(lab))
        waiting = shop.run(f"{UP} --timeout 6s", code=1)
        assert (statuses(lab), len(lab.hosts())) == (["PENDING_VALIDATION"], 0)

        assert create_records(shop, waiting) == 1
        kill_when(shop, UP, lambda: lab.aws.client("dynamodb").list_tables()["TableNames"])
        kill_when(shop, UP, lab.hosts)
        kill_when(shop, UP, lambda: tasks(lab, "quorate-ingress"))
        shop.quorate("lab image busybox")
        kill_when(shop, UP, lambda: tasks(lab, "shop"))
        released = shop.run(UP)
        assert f"{URL} works through the load balancer" in released and statuses(lab) == ["ISSUED"]

        assert create_records(shop, released) == 2
        curl = f"lab outside -- curl -fsS {' '.join(trust_certificate(lab, tmp_path))} {URL}"
        eventually(lambda: "Dockerfile" in shop.quorate(curl, code=None))
        result = json.loads(shop.run(f"{UP} --json"))
        assert (result["records"], result["changes"], result["deployment"]["urls"][0]["state"]) == (
            [],
            [],
            "ok",
        )

        merge(stack, ["config"], {"quorate:flowLogs": "none"})
        assert "log group shop-lab-flow-logs [delete-logs]" in shop.run(f"{UP} --yes", code=1)
        shop.quorate("down --yes")
        assert statuses(lab) == []
    finally:
        lab.down()
