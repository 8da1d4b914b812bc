"""`quorate doctor` in generated projects, against the lab's cloud and tools that only print a version."""

import json
import os
import re
import sys
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from unittest import mock

import boto3
import pytest
import yaml
from tests.company_account import delete_default_vpc
from tests.existing_vpc import ZONES, ForeignVpc
from tests.github_tokens import GITHUB
from tests.loopback import http_server

from quorate.cli import doctor, init
from quorate.contract.metrics import namespace
from quorate.project.doctor import tools
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.faults import Fault

from ...sampling import sampled

VERSIONS = {
    "pulumi": "v3.274.1",
    "packer": "Packer v1.6.6",
    "ssh": "OpenSSH_9.2p1",
    "docker": "Docker version 28.2.2",
    "session-manager-plugin": "1.2.835.0",
    "ansible-playbook": "ansible-playbook [core 2.19.15]",
    "python3": "Python 3.11.2",
}


def install(tool, script):
    path = Path(os.environ["PATH"], tool)
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)


def configure(**keys):
    path = Path("Pulumi.prod.yaml")
    config = yaml.safe_load(path.read_text())["config"]
    config |= {key if ":" in key else f"quorate:{key}": value for key, value in keys.items()}
    path.write_text(json.dumps({"config": config}))


def client(service):
    return boto3.Session(region_name="us-east-1").client(service)


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    environment = {"PATH": str(tmp_path), "HOME": str(tmp_path), "AWS_MAX_ATTEMPTS": "1"}
    environment |= {"AWS_ENDPOINT_URL": "http://127.0.0.1:1", "AWS_EC2_METADATA_DISABLED": "true"}
    monkeypatch.setattr(tools, "find_ansible_playbook", lambda: tmp_path / "ansible-playbook")
    with mock.patch.dict(os.environ, environment, clear=True):
        for tool, version in VERSIONS.items():
            install(tool, f"echo '{version}'")
        init.run(
            [str(tmp_path / "shop"), "--size=production", "--region=us-east-1", "--zones", ",".join(ZONES)]
        )
        monkeypatch.chdir(tmp_path / "shop")
        yield


@pytest.fixture
def cloud(project):
    with Cloud() as running:
        os.environ.update(AWS_ENDPOINT_URL=running.endpoint)
        os.environ.update(dict.fromkeys(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"], "lab"))
        yield running


@pytest.fixture
def problems(capsys):
    """Run doctor, and return the checks that did not pass as lines of text."""

    def run(*options, code=1):
        capsys.readouterr()
        exit_code = doctor.run([*options, "--json"])
        result = json.loads(capsys.readouterr().out)
        found = [check for check in result["checks"] if check["status"] != "ok"]
        assert (exit_code, result["ok"], result["schema"]) == (code, code == 0, 1), found
        assert all(check["fix"] for check in found)
        return "\n".join("{status} {name}: {message} -> {fix}".format(**check) for check in found)

    return run


def test_a_new_project_passes_doctor_before_any_image_exists(cloud, problems):
    assert problems(code=0) == "skipped images: not built yet -> Run `quorate image build`"


@pytest.mark.slow
def test_doctor_reports_a_low_quota_with_the_command_that_raises_it(cloud, problems):
    quota = {"ServiceCode": "ec2", "QuotaCode": "L-1216C47A", "DesiredValue": 5}
    client("service-quotas").request_service_quota_increase(**quota)
    assert "-> Run `aws service-quotas request-service-quota-increase" in problems()
    configure(preflight="warn")
    assert "warning preflight" in problems(code=0)


def test_doctor_creates_the_service_linked_role_only_with_the_fix_option(cloud, problems):
    client("iam").delete_service_linked_role(RoleName="AWSServiceRoleForAutoScaling")
    assert "quorate doctor --fix" in problems()
    assert not client("iam").list_roles()["Roles"]
    problems("--fix", code=0)
    assert len(client("iam").list_roles()["Roles"]) == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({"zones": ["euw1-az1", "euw1-az2", "euw1-az3"]}, "failed configuration: quorate:zones[0]"),
        ({"image": "ami-00000000"}, "failed preflight: quorate:image"),
    ],
)
def test_doctor_checks_the_settings_against_the_account(cloud, problems, keys, expected):
    configure(**keys)
    assert expected in problems()


@pytest.mark.slow
def test_doctor_requires_nat_gateways_or_endpoints_in_an_existing_vpc(cloud, problems):
    configure(ecr=False, serviceRoles={})
    vpc = ForeignVpc(client("ec2"))
    configure(network=vpc.network)
    assert problems().count("failed preflight: quorate:network") == 3
    vpc.with_nat_gateways()
    assert "preflight" not in problems(code=0)

    configure(egress="endpoints")
    assert "ssmmessages" in problems()
    for service in ("autoscaling", "ec2", "ssm", "ssmmessages", "logs", "monitoring", "dynamodb", "s3"):
        vpc.endpoint(service)
    assert "preflight" not in problems(code=0)


@pytest.mark.parametrize(
    ("action", "error", "code", "expected"),
    [
        ("iam:GetRole", "AccessDenied", 0, "-> Allow iam:GetRole"),
        ("iam:GetRole", "InternalFailure", 3, "unknown aws"),
        ("freetier:*", "InternalFailure", 0, "warning aws: freetier:GetAccountPlanState"),
        ("*:GetServiceQuota", "InternalFailure", 0, "warning aws: servicequotas:GetServiceQuota"),
        ("sts:*", "ExpiredToken", 1, "failed credentials"),
        ("sts:*", "InternalFailure", 3, "unknown credentials"),
    ],
)
def test_doctor_never_reports_a_failed_aws_call_as_a_pass(cloud, problems, *, action, error, code, expected):
    cloud.faults.add(Fault("error", action, code=error, status=403))
    assert expected in problems("--fix", code=code)


class EmptyRefusal(BaseHTTPRequestHandler):
    """Answers as a firewall does."""

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(403)
        self.send_header("Content-Length", "0")
        self.end_headers()


@pytest.mark.parametrize(
    ("service", "subject"), [("STS", "credentials: STS in us-east-1"), ("EC2", "aws: ec2:DescribeAvail")]
)
def test_doctor_explains_a_response_that_is_not_from_aws(cloud, problems, service, subject):
    with http_server(EmptyRefusal) as firewall:
        os.environ[f"AWS_ENDPOINT_URL_{service}"] = firewall.url
        assert re.search(f"unknown {subject}.*not one of AWS -> Check AWS_ENDPOINT_URL", problems(code=3))


def test_doctor_refuses_a_disk_that_is_smaller_than_its_image(cloud, problems):
    configure(image="ami-785db401", workerImage="ami-785db401", disk={"gib": 8})
    assert "disk" not in problems(code=0)
    image = client("ec2").register_image(Name="large", Architecture="x86_64", RootDeviceName="/dev/xvda")
    configure(image=image["ImageId"])
    assert "failed preflight: quorate:disk.gib = 8: must be at least 15" in problems()


def test_doctor_refuses_a_retyped_value_only_until_a_cluster_runs_with_it(cloud, problems):
    with Path("Pulumi.prod.yaml").open("a") as file:
        file.write("  quorate:tags: {release: 1.10}\n")
    assert "failed preflight: quorate:tags.release = 1.10: must be quoted" in problems()

    client("dynamodb").create_table(
        TableName="shop-prod",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
    )
    assert 'To keep the value of a running cluster, write "1.1"' in problems(code=0)


def test_doctor_warns_about_an_alarm_topic_without_a_subscriber(cloud, problems):
    topic = client("sns").create_topic(Name="shop-prod-alarms")["TopicArn"]
    metric = {"Namespace": namespace("shop-prod"), "MetricName": "a", "Statistic": "Sum", "Period": 60}
    rule = {"EvaluationPeriods": 1, "Threshold": 1, "ComparisonOperator": "LessThanThreshold"}
    client("cloudwatch").put_metric_alarm(AlarmName="shop-prod-a", AlarmActions=[topic], **metric, **rule)
    assert "topic shop-prod-alarms has no confirmed subscriber -> Subscribe" in problems(code=0)


def test_doctor_warns_about_a_manager_with_too_little_memory(cloud, problems):
    configure(managerInstanceTypes=["t3.nano"])
    assert "warning preflight: quorate:managerInstanceTypes" in problems(code=0)


def test_doctor_reports_a_missing_subnet_for_image_builds(cloud, problems):
    Path("image.pkrvars.hcl").write_text('subnet_id = "subnet-00000000"')
    assert "failed build network" in problems()


@pytest.mark.slow
def test_without_a_default_vpc_doctor_needs_a_public_subnet_for_builds(cloud, problems):
    delete_default_vpc(client("ec2"))
    assert "has no default subnet -> Set subnet_id" in problems()

    vpc = ForeignVpc(client("ec2")).with_nat_gateways()
    configure(network=vpc.network, preflight="warn")
    assert "build network" not in problems(code=0)

    Path("image.pkrvars.hcl").write_text(f'subnet_id = "{vpc.private[ZONES[0]]}"')
    assert "has no route to an internet gateway" in problems()


@pytest.mark.slow
def test_doctor_names_the_default_ebs_key_only_if_patching_needs_it(cloud, problems):
    key = client("kms").create_key()["KeyMetadata"]["Arn"]
    client("ec2").modify_ebs_default_kms_key_id(KmsKeyId=key)
    configure(github=GITHUB)
    assert "imageKeys" not in problems(code=0)

    Path("image.pkrvars.hcl").write_text('kms_key_id = ""')
    assert f"Add {key} to imageKeys" in problems(code=0)

    configure(imageKeys=[key])
    assert "imageKeys" not in problems(code=0)


def test_doctor_reports_unknown_image_variables_and_invalid_tasks(problems):
    Path("image.pkrvars.hcl").write_text('kms_key = "alias/mine"')
    Path("image").mkdir()
    Path("image/tasks.yml").write_text("- hosts: all")
    found = problems()
    assert "warning image variables" in found and "did you mean kms_key_id?" in found
    assert "failed image tasks" in found


def test_doctor_reports_all_local_problems_in_one_run(problems):
    install("packer", "echo Packer v1.5.0")
    install("python3", "echo Python 3.9.6")
    install("pulumi", '[ "$1" = version ] && echo v3.274.1')
    Path("../docker").unlink()
    Path("image.pkrvars.hcl").write_text('region = "eu-west-1"')
    Path("requirements.txt").write_text("quorate-swarm @ file:///deleted/quorate.whl")
    configure(managers=4)

    assert [line.partition(":")[0] for line in problems().splitlines()] == [
        *("failed pulumi login", "failed packer", "warning docker", "failed python3", "failed requirements"),
        *("failed configuration", "failed image variables", "failed credentials", "skipped preflight"),
    ]


def test_doctor_warns_about_a_pulumi_that_has_no_install_command(problems):
    install("pulumi", "echo v3.90.1")
    assert "warning pulumi: 3.90.1 is too old; 3.91 or later" in problems()


def test_doctor_uses_the_aws_profile_of_the_stack(problems):
    configure(**{"aws:profile": "nope"})
    assert "(nope) could not be found" in problems()


@pytest.mark.parametrize(
    ("text", "expected"),
    sampled(
        [
            (
                "  quorate:managers: 5",
                "failed configuration: Pulumi.prod.yaml, line {line}: quorate:managers is also set on",
            ),
            ("  quorate:tags: {a: b, a: c}", "line {line}: a is also set on line {line}"),
            (
                "  efs: true",
                "efs is ignored by Quorate -> If it is meant for the cluster, rename it to quorate:efs",
            ),
            ("  shop:efs: true", "rename it to quorate:efs"),
            ("  qourate:backup: true", "rename it to quorate:backup"),
            ("  Quorate:flowlogs: s3", "rename it to quorate:flowLogs"),
            ("  quorate.efs: true", "rename it to quorate:efs"),
            ("  quorate: {efs: true}", "Write each of its keys directly under `config:`"),
            ("quorate:efs: true", "line {line}: quorate:efs is ignored by Quorate -> Move it directly under"),
            ("  aws:defaultTags:\n    quorate:efs: true", "Move it directly under"),
        ],
        every=2,
    ),
)
def test_doctor_reports_duplicate_misplaced_and_misspelt_keys(problems, text, expected):
    stack = Path("Pulumi.prod.yaml")
    before = stack.read_text()
    stack.write_text(f"{before}{text}\n")
    assert expected.format(line=before.count("\n") + 1) in problems()


def test_doctor_refuses_an_oversized_stack_file_before_parsing_it(problems):
    Path("Pulumi.prod.yaml").write_bytes(b"a: [" * 1_000_001)
    assert "is larger than 4,000,000 bytes" in problems()


def test_doctor_accepts_the_keys_of_the_users_program_and_other_providers(problems):
    configure(
        **{"shop:bucket": "a", "shop:image": "app:1", "helm:tags": "a", "aws:defaultTags": {"tags": {}}}
    )
    assert "configuration:" not in problems()


def test_doctor_reports_instance_types_that_the_free_plan_cannot_launch(cloud, problems):
    cloud.organization.free_plan = True
    found = problems()
    assert "failed free plan: quorate:workers[0].instanceTypes" in found and "m6i.large" in found
    eligible = found.partition("or use one of ")[2].splitlines()[0].split(", ")
    assert "t3.small" in eligible and "m6i.large" not in eligible


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        (
            "exit 1",
            "failed virtual environment: .venv lacks Quorate or Pulumi's packages -> Run `rm -r .venv",
        ),
        ("echo 0.1.0", "warning virtual environment: .venv has Quorate 0.1.0"),
    ],
)
def test_doctor_reports_an_incomplete_or_outdated_virtual_environment(problems, script, expected):
    Path(".venv/bin").mkdir(parents=True)
    install("shop/.venv/bin/python", script)
    assert expected in problems()


@pytest.mark.slow
def test_doctor_accepts_a_complete_virtual_environment(problems):
    Path(".venv/bin").mkdir(parents=True)
    install("shop/.venv/bin/python", f'exec {sys.executable} "$@"')
    assert "virtual environment" not in problems()


def test_doctor_checks_the_virtual_environment_that_the_project_names(problems):
    project = Path("Pulumi.yaml")
    project.write_text(project.read_text().replace("virtualenv: .venv", "virtualenv: venv"))
    for name in ("venv", ".venv"):
        Path(name, "bin").mkdir(parents=True)
        install(f"shop/{name}/bin/python", "exit 1")
    found = problems()
    assert "rm -r venv &&" in found and ".venv" not in found


@pytest.mark.parametrize("runtime", ["python", "{name: python, options: {toolchain: uv, virtualenv: .venv}}"])
def test_doctor_needs_no_ensurepip_if_pulumi_does_not_use_it(problems, runtime):
    Path("Pulumi.yaml").write_text(f"name: shop\nruntime: {runtime}\n")
    install("python3", '[ "$1" = --version ] && echo Python 3.11.2')
    assert "virtual environment" not in problems()


def test_doctor_reports_a_python_that_cannot_create_a_virtual_environment(problems):
    install("python3", '[ "$1" = --version ] && echo Python 3.11.2')
    assert "no ensurepip -> Install python3-venv" in problems()


def test_below_a_uv_lock_file_doctor_requires_the_pip_toolchain_that_init_sets(problems):
    Path("../uv.lock").touch()
    assert "toolchain" not in problems()
    project = Path("Pulumi.yaml")
    project.write_text(project.read_text().replace("toolchain:", "# toolchain:"))
    assert "failed toolchain" in problems()


def test_doctor_reports_credentials_for_another_account_and_changes_nothing(cloud, problems):
    configure(**{"aws:allowedAccountIds": ["210987654321"]})
    client("iam").delete_service_linked_role(RoleName="AWSServiceRoleForAutoScaling")
    assert "failed credentials: stack prod is in AWS account 210987654321" in problems("--fix")
    assert not client("iam").list_roles()["Roles"]


def test_doctor_does_not_report_encrypted_configuration_values_as_invalid(problems):
    configure(engine={"proxy": {"secure": "v1:abc"}})
    assert "warning configuration: encrypted" in problems()


def test_outside_a_project_doctor_checks_only_tools_and_credentials(cloud, problems, monkeypatch):
    monkeypatch.chdir("..")
    assert problems(code=0).startswith("skipped preflight: not in a project -> Run `quorate init")


def test_in_a_lab_project_doctor_requires_root_but_no_aws_tools(problems, monkeypatch):
    init.run(["../local", "--lab"])
    monkeypatch.chdir("../local")
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    Path("../packer").unlink()
    found = problems()
    assert "failed host" in found and "packer" not in found and "credentials" not in found


@pytest.mark.parametrize("lab", [False, True])
def test_doctor_reports_that_debian_12s_docker_cli_is_too_old_for_deploy_checks(problems, monkeypatch, lab):
    install("docker", "echo 'Docker version 20.10.24+dfsg1'")
    if lab:
        init.run(["../local", "--lab"])
        monkeypatch.chdir("../local")
        monkeypatch.setattr(os, "geteuid", lambda: 1000)
        monkeypatch.setattr("quorate_lab.hosts.requirements.describe_missing", lambda packages: "")
    assert "warning docker: 20.10.24 is too old; 23 or later" in problems()
