"""`up` and `down` in an account with guardrails, with real Packer, Pulumi and engines.

See simulated_account.py for the build's fakes.
"""

import json
import os
import subprocess
import sys
from contextlib import contextmanager

import pytest

from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.lab import Lab

from ..company_account import (
    TAGS,
    assert_image_tasks_ran,
    has_tags,
    move_to_company_account,
    write_image_tasks,
)
from ..lab.project_steps import URL, merge
from ..lab.waiting import eventually
from .installation import CHECKOUT, install_into_venv, run
from .lab_project import LabProject, lab_project, pulumi_environment, upload_busybox, write_application
from .tutorial import commands


@contextmanager
def simulated_builder(project, folder, environment):
    folder.mkdir()
    command = [sys.executable, "-m", "tests.package.simulated_account"]
    options = {"cwd": project, "env": environment | {"PYTHONPATH": str(CHECKOUT)}}
    run(*command, "prepare", folder, **options)
    with subprocess.Popen([*command, "serve", folder], **options) as server:
        try:
            eventually(lambda: "ssm_agent_url" in (project / "image.pkrvars.hcl").read_text(), 60)
            yield
        finally:
            server.terminate()


@pytest.mark.part("releases")
@pytest.mark.timeout(1800)
def test_up_builds_and_deploys_under_guardrails_and_down_removes_it(from_wheel, tmp_path):
    shop = LabProject(from_wheel, write_application(tmp_path / "shop", f"{ADDRESS}/busybox"))
    project = shop.root / ".quorate"
    builder = tmp_path / "builder"
    with lab_project(from_wheel, tmp_path) as account:
        account.quorate("lab start")
        lab = Lab(account.root / ".lab")
        ec2 = lab.aws.client("ec2")
        upload_busybox(lab, "busybox:latest", "sh", "ls", "httpd", "sleep")
        environment = pulumi_environment(account)
        environment["PATH"] = f"{builder}:{environment['PATH']}"

        def quorate(command):
            return json.loads(shop.quorate(f"{command} --json", env=environment))

        init, _ = commands("aws", "Create the cluster")
        shop.run(f"{init.replace('eu-central-1', 'us-east-1')} --stack prod", env=environment)
        install_into_venv(project / ".venv", "--requirements", "requirements.txt", cwd=project)
        merge(project / "Pulumi.prod.yaml", ("config",), {"quorate:protect": False})
        vpc = move_to_company_account(ec2, project / "Pulumi.prod.yaml")
        network = vpc.description()
        write_image_tasks(project)

        with simulated_builder(project, builder, os.environ | environment):
            assert "build the manager image" in quorate("up --yes")["steps"]

        assert_image_tasks_ran(builder / "instance")
        assert "Dockerfile" in account.quorate(f"lab outside -- curl --silent --insecure {URL}").split()
        (image,) = ec2.describe_images(Filters=[{"Name": "tag-key", "Values": ["quorate:image"]}])["Images"]
        volumes = ec2.describe_volumes(Filters=[{"Name": "status", "Values": ["in-use"]}])["Volumes"]
        assert [volume["Encrypted"] for volume in volumes] == [True] * 4  # Three nodes, and the database.
        assert all(has_tags(resource["Tags"]) for resource in [image, *volumes, *instances(ec2)])

        assert "tasks.yml" not in str(quorate("up --check --no-deploy")["warnings"])
        (project / "image/files/motd").write_text("Changed\n")
        assert "tasks.yml" in str(quorate("up --check --no-deploy")["warnings"])

        _, delete_data = commands("aws", "Remove the cluster")
        shop.run(f"{delete_data} --yes", env=environment)
        assert {instance["State"]["Name"] for instance in instances(ec2)} == {"terminated"}
        left = ec2.describe_volumes(Filters=[{"Name": "tag-key", "Values": list(TAGS)}])["Volumes"]
        assert {volume["State"] for volume in left} <= {"deleting"}
        assert vpc.description() == network


def instances(ec2):
    return [instance for found in ec2.describe_instances()["Reservations"] for instance in found["Instances"]]
