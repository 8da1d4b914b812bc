"""Adapts a project for AWS to the lab that the environment selects, for the tutorial "Create a cluster".

python -m tests.package.simulated_account prepare FOLDER    run in the project; then put FOLDER on PATH
python -m tests.package.simulated_account serve FOLDER      serve the SSM agent until terminated

FOLDER gets a `packer` that runs the real one, with a new Debian chroot as the instance of each build.
The SSM agent is a dummy package. An AMI is only a record: the lab boots the same host for each of them.
"""

import os
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import boto3
import yaml
from tests.image.build.host import running_host
from tests.image.build.packages import make_package
from tests.loopback import served

from quorate.image.variables import read_variables, write_variables
from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.cloud.ec2.machine_images import OWNER, PUBLIC_IMAGES

from .debian_root import create_debian_root
from .installation import CHECKOUT, run

KEY_PAIR = "packer_build"


def prepare(folder):
    endpoint = os.environ["AWS_ENDPOINT_URL"]
    point_stack_at(endpoint)
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / "key")
    public_key = (folder / "key.pub").read_text()
    ec2 = boto3.client("ec2", endpoint_url=endpoint)
    ec2.import_key_pair(KeyName=KEY_PAIR, PublicKeyMaterial=public_key.encode())
    (image,) = ec2.describe_images(ImageIds=[PUBLIC_IMAGES[0]])["Images"]
    set_variables(
        source_ami_owner=OWNER,
        source_ami_name=image["Name"],
        engine_version=read_variables("engine")["engine_version"],
        caller_cidr="127.0.0.1/32",
        ssh_host="127.0.0.1",
        ssh_keypair_name=KEY_PAIR,
        ssh_private_key_file=str(folder / "key"),
    )
    write_packer(folder)
    create_debian_root(folder / "debian", public_key)


def point_stack_at(endpoint):
    file = Path("Pulumi.prod.yaml")
    stack = yaml.safe_load(file.read_text())
    stack["config"]["aws:endpoints"] = [dict.fromkeys(AWS_SERVICES, endpoint)]
    file.write_text(yaml.safe_dump(stack))


def set_variables(**values):
    write_variables("region", Path("image.pkrvars.hcl"), values)


def write_packer(folder):
    real = shutil.which("packer")
    assert real, "packer is missing. Run scripts/setup package"
    wrapper = ["env", f"PYTHONPATH={CHECKOUT}", sys.executable, "-m", __spec__.name, "build", str(folder)]
    script = folder / "packer"
    script.write_text(
        f'#!/bin/sh\n[ "$1" = build ] || exec {shlex.quote(real)} "$@"\n'
        f'exec {shlex.join([*wrapper, real])} "$@"\n'
    )
    script.chmod(0o755)


def build(folder, *packer):
    """Run Packer against a copy of the chroot, because a build removes its own login."""
    root = folder / "instance"
    shutil.rmtree(root, ignore_errors=True)
    run("cp", "--archive", folder / "debian", root)
    with running_host(root, folder / "key", folder / "sshd.log") as host:
        return subprocess.call(packer, env=os.environ | {"PKR_VAR_ssh_port": str(host.port)})


def serve_ssm_agent(folder):
    site = folder / "site"
    (site / "latest").mkdir(parents=True)
    (site / "latest/VERSION").write_text("3.3.1.0\n")
    unit = {"lib/systemd/system/amazon-ssm-agent.service": "[Service]\nExecStart=/bin/true\n"}
    package = make_package(site / "3.3.1.0", "amazon-ssm-agent", "3.3.1.0-1", unit)
    with served(site) as address:
        set_variables(ssm_agent_url=f"{address}/{{version}}/{package.name}")
        signal.pause()


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # Stop sshd, which has its own session.
    action, directory, *arguments = sys.argv[1:]
    actions = {"prepare": prepare, "serve": serve_ssm_agent, "build": build}
    sys.exit(actions[action](Path(directory), *arguments))
