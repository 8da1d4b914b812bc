"""Two commands take a repository to HTTPS in the lab, with an installed wheel and the small size."""

import json

import pytest

from quorate_lab.hosts import sweep
from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.lab import Lab

from ..package import conftest as package
from ..package.lab_project import LabProject, write_application
from ..package.tutorial import commands
from .project_steps import URL, kill_when, lose_a_zone, tasks

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(2400)]
workspace, wheel, from_wheel = package.workspace, package.wheel, package.from_wheel


def test_up_survives_a_kill_at_each_step_and_the_small_size_survives_a_zone(from_wheel, tmp_path):
    init, up = commands("local", "Create the cluster")
    (curl,) = commands("local", "Open the application")
    (down,) = commands("local", "Remove the cluster")
    shop = LabProject(from_wheel, write_application(tmp_path / "shop", f"{ADDRESS}/busybox"))
    shop.run(f"{init} --size small")
    lab = Lab(shop.root / ".quorate/.lab")
    try:
        kill_when(shop, up, lab.is_running)
        kill_when(shop, up, lambda: lab.aws.client("s3").list_buckets()["Buckets"])
        kill_when(shop, up, lab.hosts)
        kill_when(shop, up, lambda: tasks(lab, "quorate-ingress"))
        shop.quorate("lab image busybox")
        kill_when(shop, up, lambda: lab.aws.client("ecr").describe_repositories()["repositories"])
        kill_when(shop, up, lambda: tasks(lab, "shop"))

        assert shop.run(up).splitlines()[-1].endswith(URL)
        in_image = shop.run(curl).split()
        assert "Dockerfile" in in_image and ".quorate" not in in_image

        before = identities(lab)
        assert URL in json.dumps(json.loads(shop.run(f"{up} --json"))["deployment"])
        assert URL in shop.run("quorate deploy")
        assert identities(lab) == before

        lose_a_zone(shop, lab, tmp_path)

        deleted = json.loads(shop.run(f"{down} --yes --json"))["deleted"]
        assert {item["kind"] for item in deleted} >= {"volume", "backup bucket", "repository", "key"}
        assert not sweep.find(lab.names)
    finally:
        lab.down()


def identities(lab):
    return {host.instance_id for host in lab.hosts()} | {
        task["ID"] for task in tasks(lab, "shop") + tasks(lab, "quorate-ingress")
    }
