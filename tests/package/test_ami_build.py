"""An unprivileged user builds and publishes an AMI with the installed wheel, under the patch role.

The account has guardrails and no default VPC, and the project has its own image tasks.

Real: the wheel, Packer, pip's downloads, Ansible over SSH, every role, Debian's packages and the agent's
installation. Simulated: AWS is the lab's cloud, the build instance is a Debian 13 chroot behind sshd on
loopback (set up as root), and the SSM agent is a dummy package. The AMI is only a record, so nothing boots.
"""

import json
import os
import shlex
import shutil

import boto3
import pytest
from moto.core import DEFAULT_ACCOUNT_ID
from moto.ec2.models import ec2_backends
from tests.image.build.host import running_host
from tests.image.build.packages import make_package
from tests.loopback import served

from quorate import __version__
from quorate.image.variables import own_variables, read_variables, write_variables
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.ec2.machine_images import PUBLIC_IMAGES, add_public_images

from ..company_account import assert_image_tasks_ran, has_tags, move_to_company_account, write_image_tasks
from ..pulumi_cli.command import LESS_GARBAGE_COLLECTION, built_program
from .debian_root import create_debian_root
from .installation import run
from .patch_role import PatchRole, tag_like_current_packer
from .tutorial import commands

USER = {"user": "nobody", "group": "nogroup", "extra_groups": []}
BASE_AMI = "debian-13-amd64-20990101-1"
TOOLS = ("packer", "ssh", "scp", "sftp")
"""Everything on the user's PATH, until Pulumi is added."""


@pytest.fixture
def home(workspace):
    folder = workspace / "ami-user"
    (folder / "bin").mkdir(parents=True)
    for tool in TOOLS:
        assert shutil.which(tool), f"{tool} is missing. Run scripts/setup package"
        (folder / "bin" / tool).symlink_to(shutil.which(tool))
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / "key")
    for path in (folder, folder / "key"):
        shutil.chown(path, USER["user"])
    return folder


@pytest.fixture
def instance(home, tmp_path):
    root = tmp_path / "root"
    create_debian_root(root, (home / "key.pub").read_text())
    with running_host(root, home / "key", tmp_path / "sshd.log") as host:
        yield host
    shutil.rmtree(root)


@pytest.fixture
def cloud(monkeypatch):
    tag_like_current_packer(monkeypatch, "mine-trial")
    with Cloud() as running:
        yield running


@pytest.fixture
def aws(cloud):
    """A factory of clients for the lab's cloud."""
    session = boto3.Session("lab", "lab", region_name="us-east-1")
    return lambda service, **keys: session.client(service, endpoint_url=cloud.endpoint, **keys)


@pytest.fixture
def role(cloud, aws, home):
    run("touch", home / "up.log", **USER)
    role = PatchRole(cloud, aws, "mine-trial", home / "up.log")
    # The chroot accepts only its own key, so Packer does not make these two calls here.
    ec2 = aws("ec2", **{name.lower(): value for name, value in role.keys.items()})
    tags = [{"ResourceType": "key-pair", "Tags": [{"Key": "quorate:build", "Value": "1"}]}]
    ec2.create_key_pair(KeyName="packer_1", TagSpecifications=tags)
    ec2.delete_key_pair(KeyName="packer_1")
    yield role
    assert [counted.denial.reason for counted in cloud.denials.all()] == []


@pytest.fixture
def ssm_agent_url(tmp_path):
    site = tmp_path / "site"
    (site / "latest").mkdir(parents=True)
    (site / "latest/VERSION").write_text("3.3.1.0\n")
    unit = {"lib/systemd/system/amazon-ssm-agent.service": "[Service]\nExecStart=/bin/true\n"}
    package = make_package(site / "3.3.1.0", "amazon-ssm-agent", "3.3.1.0-1", unit)
    with served(site) as address:
        yield f"{address}/{{version}}/{package.name}"


@pytest.mark.timeout(1200)
def test_up_pins_the_inputs_builds_an_ami_and_publishes_it(
    without_extras, home, role, instance, aws, *, ssm_agent_url
):
    ec2 = aws("ec2")
    backend = ec2_backends[DEFAULT_ACCOUNT_ID]["us-east-1"]
    add_public_images(backend)
    debian = backend.amis[PUBLIC_IMAGES[0]]
    debian.name, debian.owner_id = BASE_AMI, read_variables("base")["source_ami_owner"]
    ec2.import_key_pair(KeyName="packer_build", PublicKeyMaterial=(home / "key.pub").read_bytes())
    environment = {name: value for name, value in os.environ.items() if name.startswith("PIP_")} | {
        "PATH": str(home / "bin"),
        "HOME": str(home),
        # This user cannot write bytecode into the installation, so each command would compile it again.
        "PYTHONPYCACHEPREFIX": str(home / "bytecode"),
        "QUORATE_CALLER_CIDR": "127.0.0.1/32",
        "AWS_ENDPOINT_URL": ec2.meta.endpoint_url,
        "AWS_ACCESS_KEY_ID": "lab",
        "AWS_SECRET_ACCESS_KEY": "lab",
        "PULUMI_HOME": str(home / ".pulumi"),  # Pulumi ignores HOME.
        "PULUMI_BACKEND_URL": f"file://{home}",
        "PULUMI_CONFIG_PASSPHRASE": "",
        "PULUMI_SKIP_UPDATE_CHECK": "true",
        "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
        **LESS_GARBAGE_COLLECTION,
    }

    def execute(command, **options):
        program, *arguments = shlex.split(command)
        executable = without_extras.commands / program
        return without_extras.run(executable, *arguments, env=environment, **USER, **options)

    _init, up = commands("aws", "Create the cluster")
    parent = home / "my projects"
    run("mkdir", parent, **USER)
    execute("quorate init mine --region us-east-1", cwd=parent)
    project = parent / "mine"
    stack = project / "Pulumi.trial.yaml"
    stack.write_text(
        stack.read_text().replace("/quorate/images", "/quorate/mine-trial/images")
    )  # as with --github
    move_to_company_account(ec2, stack)
    write_image_tasks(project)
    checks = json.loads(execute("quorate doctor --fix --json", cwd=project, code=1).stdout)["checks"]
    statuses = {check["name"]: check["status"] for check in checks}
    assert [statuses[name] for name in ("pulumi", "packer", "credentials")] == ["failed", "ok", "ok"]
    shutil.copy(f"{built_program()}/pulumi", home / "bin")
    (project / ".venv").symlink_to(without_extras.prefix)
    variables = project / "image.pkrvars.hcl"
    write_variables(
        "region",
        variables,
        {
            "engine_version": read_variables("engine")["engine_version"],
            "ssm_agent_url": ssm_agent_url,
            "caller_cidr": "203.0.113.7/32",
            "ssh_host": "127.0.0.1",
            "ssh_port": str(instance.port),
            "ssh_keypair_name": "packer_build",
            "ssh_private_key_file": str(instance.key),
        },
    )

    # This user has no language host for Pulumi. test_pulumi_project.py continues from a published image.
    log = home / "up.log"
    execute(f"/bin/sh -c '{without_extras.commands}/{up} --yes 2>{log}'", cwd=project, code=1)

    assert "$ pulumi up --yes" in log.read_text(), log.read_text()
    assert "SSH only from 127.0.0.1/32" in log.read_text()
    assert {"ec2:RunInstances", "ec2:CopyImage", "ec2:CreateTags", "ssm:PutParameter"} <= role.calls
    assert json.loads(execute(f"{up} --check --json", cwd=project).stdout)["steps"] == ["create the cluster"]
    pins = own_variables("base", variables)
    assert (pins["source_ami_name"], pins["ssm_agent_version"]) == (BASE_AMI, "3.3.1.0")
    parameter = aws("ssm").get_parameter(Name="/quorate/mine-trial/images/manager:stack.mine-trial")[
        "Parameter"
    ]
    (image,) = ec2.describe_images(ImageIds=[parameter["Value"]])["Images"]
    assert {"Key": "quorate:git", "Value": __version__} in image["Tags"]
    assert_tagged(aws, image, parameter["Name"])
    assert_image_tasks_ran(instance.root)
    (reservation,) = ec2.describe_instances()["Reservations"]
    assert reservation["Instances"][0]["State"]["Name"] == "terminated"

    # The engine's pin reads only Debian's package lists, on the internet.
    environment |= role.keys
    for command in (
        "pin base",
        "pin ssm-agent",
        "build --keep-versions --check",
        "prune --yes --built-for mine-trial",
    ):
        execute(f"quorate image {command}", cwd=project)

    run("chroot", instance.root, "/opt/quorate/bin/python", "-I", "-c", "import quorate.agent.steward.leader")
    assert os.access(instance.root / "usr/lib/quorate/set-hostname", os.X_OK)
    sbom = json.loads((project / ".images/ami-manager.sbom.cdx.json").read_text())
    listed = {component["name"] for component in sbom["components"]}
    assert {"docker.io", "docker-cli", "amazon-ssm-agent", "botocore", "tree"} <= listed
    assert "pydantic" not in listed


def assert_tagged(aws, image, parameter):
    (disk,) = image["BlockDeviceMappings"]
    (snapshot,) = aws("ec2").describe_snapshots(SnapshotIds=[disk["Ebs"]["SnapshotId"]])["Snapshots"]
    assert has_tags(image["Tags"]) and has_tags(snapshot["Tags"])
    assert has_tags(
        aws("ssm").list_tags_for_resource(ResourceType="Parameter", ResourceId=parameter)["TagList"]
    )
