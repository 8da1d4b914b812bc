"""A trial with data grows into the small size by the manual's steps, without a failed request."""

import re
from pathlib import Path

import pytest
import yaml

from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.outside.steady_load import SteadyLoad

from ..package import conftest as package
from ..package.installation import CHECKOUT
from ..package.lab_project import LabProject, write_application
from ..package.tutorial import commands
from .https.trust import trust_certificate
from .project_steps import URL, lose_a_zone, merge

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(2400)]
workspace, wheel, from_wheel = package.workspace, package.wheel, package.from_wheel


def lasting(lab):
    (balancer,) = lab.aws.client("elbv2").describe_load_balancers()["LoadBalancers"]
    durable = [{"Name": "tag-key", "Values": ["quorate:data-of"]}]
    (volume,) = lab.aws.client("ec2").describe_volumes(Filters=durable)["Volumes"]
    return balancer["LoadBalancerArn"], balancer["DNSName"], volume["VolumeId"]


def test_a_trial_grows_under_requests_and_then_survives_a_zone(from_wheel, tmp_path):
    page = (CHECKOUT / "docs/start/aws.md").read_text()
    keys, deploy = map(yaml.safe_load, re.findall(r"```yaml\n(.*?)```", page, re.DOTALL))
    shop = LabProject(from_wheel, write_application(tmp_path / "shop", f"{ADDRESS}/busybox"))
    shop.quorate("init . --lab --size trial --domain example.com")
    lab, stack = Lab(shop.root / ".quorate/.lab"), shop.root / ".quorate/Pulumi.lab.yaml"
    merge(stack, ["config"], {"quorate:deregistrationDelay": 10})  # The lab's load balancer reacts sooner.
    try:
        for command in (
            "up --no-deploy",
            "lab image busybox",
            "up",
            "exec db -- sh -c 'echo kept >/data/row'",
        ):
            shop.quorate(command)
        before, (first,) = lasting(lab), lab.hosts()
        trusted = Path(trust_certificate(lab, tmp_path)[1]).read_text()
        merge(stack, ["config"], keys)
        merge(shop.root / "compose.quorate.yaml", ["services", "web", "deploy"], deploy)

        with SteadyLoad(OutsideClient(lab.names), f"{URL}/", 5, timeout=30, certificates=trusted) as load:
            for command in commands("aws", "Grow a trial"):
                print(f"$ {command}\n{shop.run(command)}{load.tally()}", flush=True)

        assert load.tally().answers and not load.tally().failures
        assert (lasting(lab), shop.quorate("exec db -- cat /data/row").strip()) == (before, "kept")
        assert sorted(lab.status().spread.values()) == [1, 1, 1]
        assert first.instance_id not in {host.instance_id for host in lab.hosts() if host.pid}
        lose_a_zone(shop, lab, tmp_path)
    finally:
        lab.down()
