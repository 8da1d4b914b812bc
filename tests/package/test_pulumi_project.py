"""Follow the AWS tutorial with the real Pulumi CLI, and with the installed lab as the account."""

import json
import os
import shlex
import signal
import subprocess
from functools import partial
from pathlib import Path

import pytest
import yaml

from quorate_acceptance.leftovers import find_leftovers
from quorate_acceptance.run import Run
from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.lab import Lab

from ..lab.project_steps import URL, merge
from ..lab.waiting import eventually
from ..loopback import served
from ..upload_restore import restore_uploads_as_documented
from .installation import Installation, install_into_venv
from .lab_project import LabProject, lab_project, pulumi_environment, upload_busybox, write_application
from .tutorial import commands

ADDED_ACTION = "ssm:GetParameterHistory"


@pytest.mark.timeout(1800)
def test_up_resumes_deploys_and_follows_a_reinstall_and_down_leaves_nothing(from_wheel, wheel, tmp_path):
    init, up = commands("aws", "Create the cluster")
    down, delete_data = commands("aws", "Remove the cluster")
    shop = LabProject(from_wheel, write_application(tmp_path / "shop", f"{ADDRESS}/busybox"))
    (tmp_path / "github/repos/acme").mkdir(parents=True)
    repository = {"id": 22, "full_name": "Acme/Shop", "owner": {"id": 11}, "default_branch": "main"}
    (tmp_path / "github/repos/acme/shop").write_text(json.dumps(repository))
    with lab_project(from_wheel, tmp_path) as account, served(tmp_path / "github") as github:
        account.quorate("lab start")
        lab = Lab(account.root / ".lab")
        upload_busybox(lab, "busybox:latest", "sh", "ls", "httpd")
        store_uploads(shop, upload_busybox(lab, "no-shell:1", "sleep"))
        environment = pulumi_environment(account) | {"GITHUB_API_URL": github}

        def run(command):
            return json.loads(shop.run(f"{command} --json", env=environment))

        run(f"{init.replace('eu-central-1', 'us-east-1')} --stack test --github acme/shop")
        prepare_project(shop.root / ".quorate", lab)
        merge(shop.root / "compose.quorate.yaml", ("volumes", "uploads"), {"x-quorate": {"storage": "efs"}})

        kill_during_update(shop, f"{up} --yes", environment, lab)
        created = run(f"{up} --yes")
        assert created["steps"] == ["build the application's images", "create the cluster"]
        assert URL in json.dumps(created["deployment"])
        assert "Dockerfile" in account.quorate(f"lab outside -- curl --silent --insecure {URL}").split()
        assert sorted(lab.wait_healthy().spread.values()) == [1, 1, 1]
        restore_uploads_as_documented(
            lab.directory / "efs/:", partial(from_wheel.run, "quorate", cwd=shop.root, env=environment)
        )

        up += " --no-deploy"
        assert run(up)["steps"] == []
        role = lab.aws.client("iam").get_role(RoleName="shop-test-github-deploy")["Role"]
        assert "Acme@11/Shop@22" in json.dumps(role["AssumeRolePolicyDocument"])
        assert role["Arn"] in (shop.root / ".github/workflows/quorate-deploy.yml").read_text()

        changed = reinstall_with_another_policy(wheel, tmp_path / "changed")
        assert run(f"{changed.commands}/{up} --yes")["steps"][1:] == [
            "install requirements.txt into .venv",
            "update the cluster",
        ]
        assert ADDED_ACTION in policies(lab, role["RoleName"])

        assert {item["kind"] for item in run(f"{down} --yes")["left"]} == {
            "backup bucket",
            "repository",
            "data record",
            "file system",
            "key",
            "backup vault",
            "identity provider",
            "validation record",
        }
        audit = Run(tmp_path, "shop", None, "us-east-1", "small")
        audit.environment = environment
        assert [line.split()[0] for line in find_leftovers(audit)] == [
            "file",
            "parameter",
            "parameter",
            "repository",
            "bucket",
            "KMS",
            "KMS",
        ]
        assert [item["kind"] for item in run(f"{delete_data} --yes")["left"]] == [
            "backup vault",
            "identity provider",
            "validation record",
        ]
        # Node images outlive the cluster, and so does the parameter that publishes them.
        assert find_leftovers(audit) == ["parameter /quorate/shop-test/images/manager"]


@pytest.mark.timeout(1800)
def test_up_follows_a_reinstall_in_a_project_without_workflows(from_wheel, wheel, tmp_path):
    shop = LabProject(from_wheel, tmp_path / "shop")
    shop.root.mkdir()
    with lab_project(from_wheel, tmp_path) as account:
        account.quorate("lab start")
        environment = pulumi_environment(account)
        shop.quorate("init . --region us-east-1 --stack test", env=environment)
        prepare_project(shop.root, Lab(account.root / ".lab"))
        shop.quorate("up --yes", env=environment)

        changed = reinstall_with_another_policy(wheel, tmp_path / "changed")
        shop.run(f"{changed.commands}/quorate up --yes", env=environment)

        policy = shop.run("pulumi stack output operatorPolicy --stack test", env=environment)
        assert ADDED_ACTION in policy


def store_uploads(shop, image):
    """Give the service with data this image, and the volume that the manual's examples have."""
    compose = shop.root / "compose.yaml"
    merge(compose, ("services", "db"), {"image": image, "volumes": ["uploads:/uploads"]})
    merge(compose, (), {"volumes": {"uploads": {}}})


def kill_during_update(shop, command, environment, lab):
    """Kill `quorate up` and Pulumi while resources are being created, as a power failure would."""
    environment = shop.installation.environment | environment
    s3, logs = lab.aws.client("s3"), lab.aws.client("logs")

    def has_begun():
        return s3.list_buckets()["Buckets"] and logs.describe_log_groups()["logGroups"]

    with subprocess.Popen(shlex.split(command), cwd=shop.root, env=environment) as process:
        eventually(lambda: process.poll() or has_begun(), 600)
        assert process.poll() is None
        (lock,) = Path(environment["PULUMI_BACKEND_URL"].removeprefix("file://")).glob(
            ".pulumi/locks/**/*.json"
        )
        process.kill()
        os.killpg(json.loads(lock.read_text())["pid"], signal.SIGKILL)
    # Sometimes the kill falls between the two calls that create a log group and set its retention.
    for group in logs.describe_log_groups()["logGroups"]:
        logs.delete_retention_policy(logGroupName=group["logGroupName"])


def reinstall_with_another_policy(wheel, home):
    """Install a Quorate of the same version, whose deployment policies allow one more action."""
    install_into_venv(home / "venv", wheel)
    (module,) = home.glob("venv/lib/*/site-packages/quorate/components/iam/deploy_policies.py")
    text = module.read_text()
    module.unlink()  # It is a hard link into uv's cache.
    action = '"ssm:GetParametersByPath"'
    module.write_text(text.replace(action, f'{action}, "{ADDED_ACTION}"'))
    return Installation(home / "venv", home / "venv/bin", home)


def policies(lab, role):
    iam = lab.aws.client("iam")
    names = iam.list_role_policies(RoleName=role)["PolicyNames"]
    return json.dumps(
        [iam.get_role_policy(RoleName=role, PolicyName=name)["PolicyDocument"] for name in names]
    )


def prepare_project(folder, lab):
    """Give the stack `test` an environment, the lab's endpoints and a published image."""
    # uv is faster than Pulumi's pip, which tests/lab/cluster/test_pulumi_cli.py covers.
    install_into_venv(folder / ".venv", "--requirements", "requirements.txt", cwd=folder)
    file = folder / "Pulumi.test.yaml"
    stack = yaml.safe_load(file.read_text())
    stack["config"] |= {
        "quorate:protect": False,
        "aws:endpoints": [dict.fromkeys(AWS_SERVICES, lab.endpoint)],
    }
    file.write_text(yaml.safe_dump(stack))
    # test_ami_build.py covers the build. Lab nodes boot only the cloud's built-in image.
    parameter = stack["config"]["quorate:image"].removeprefix("resolve:ssm:")
    lab.aws.client("ssm").put_parameter(Name=parameter, Type="String", Value="ami-785db401")
