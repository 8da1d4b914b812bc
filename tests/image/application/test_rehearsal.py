"""What an AWS user runs: the installed wheel, the Pulumi CLI and the built disk, without the lab's helper.

The steps are those of `scripts/acceptance --domain`. Each command's output is in the run's `logs` folder.
"""

import re
import shlex
import shutil

import pytest
import yaml

from quorate_acceptance.cleanup import DESTROY, clean_up
from quorate_acceptance.leftovers import find_leftovers
from quorate_acceptance.public_report import public_report
from quorate_acceptance.run import Run, Surroundings
from quorate_acceptance.site_project import write_repository
from quorate_acceptance.site_steps import check_site
from quorate_acceptance.steps import create_cluster
from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.clients import REGION
from quorate_lab.cloud import sessions
from quorate_lab.hosts.builder import builder_host
from quorate_lab.outside.outside_client import OutsideClient

from ...lab.debian_13 import cli_folder, compose_environment
from ...package.conftest import wheel, without_extras, workspace
from ...package.installation import SYSTEM_PATH
from ...pulumi_cli.command import LESS_GARBAGE_COLLECTION, built_program, installer_environment
from ..workloads.vm_verify import CONNECT_SECONDS, login_variables
from .vm_account import CERTIFICATES, vm_account

__all__ = ["wheel", "without_extras", "workspace"]

pytestmark = pytest.mark.timeout(7200)

IMAGE = "ami-785db401"
"""One of the simulated account's AMIs. The fleet boots the built disk for it."""
EXPECTED_WARNING = re.compile("using pulumi-resource-aws from|alarms notify nobody|no-backup")
STALLED_NODE = re.compile("quorate logs: warning: cannot read the output of .*, which did not respond")
"""An emulated node can be silent for longer than `logs` waits. The step still requires the upload's line."""


@pytest.fixture
def fleet(tmp_path_factory, monkeypatch):
    # A key outlasts ssh's connection timeout, which is longer for an emulated node.
    monkeypatch.setattr(sessions, "KEY_SECONDS", 2 * CONNECT_SECONDS)
    with vm_account(tmp_path_factory.mktemp("vms")) as fleet:
        yield fleet


@pytest.fixture
def run(fleet, without_extras, tmp_path):
    """A run on a developer's machine, which has Quorate without the lab's dependencies."""
    run = Run(tmp_path, "accept-01234567", None, REGION, "trial", domain="example.com")
    path = f"{without_extras.commands}:{built_program()}:{cli_folder()}:{SYSTEM_PATH}"
    run.environment = {
        **installer_environment(),
        **compose_environment(tmp_path / "docker"),
        **login_variables(fleet, tmp_path, path),
        **LESS_GARBAGE_COLLECTION,
        "HOME": str(without_extras.home),
        "AWS_EC2_METADATA_DISABLED": "true",
        "DOCKER_HOST": builder_host(fleet.names),
        "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
        "QUORATE_DNS_SERVER": f"127.0.0.1:{fleet.cloud.port}",
        "QUORATE_LAB_NONCE": fleet.cloud.nonce,  # Only the provider reads it.
    }
    run.surroundings = Surroundings(
        {"aws:endpoints": [dict.fromkeys(AWS_SERVICES, fleet.cloud.endpoint)]},
        release_options=("--timeout=40m",),  # An emulated node can take eight minutes to pull the images.
    )
    write_curl(tmp_path / "bin/curl", fleet)
    run.client("ssm").put_parameter(Name=f"{run.image_prefix}/manager", Type="String", Value=IMAGE)
    return run


def write_curl(file, fleet):
    """Write a `curl` that is on the simulated internet, and trusts the account's certificate."""
    trust = f"CURL_CA_BUNDLE={fleet.names.directory / CERTIFICATES}"
    command = OutsideClient(fleet.names).argv(["env", trust, shutil.which("curl")])
    file.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n')
    file.chmod(0o755)


def probe_less_often(file):
    """Each probe starts several programs, which is expensive on an emulated node."""
    compose = yaml.safe_load(file.read_text())
    compose["services"]["web"]["healthcheck"] = {"interval": "15s", "timeout": "5m"}
    file.write_text(yaml.safe_dump(compose))


def other_warnings(run):
    """A command that has fallen back to a slower or unverified way still succeeds, but it warns."""
    lines = []
    for errors in sorted(run.directory.glob("logs/*.err")):
        command, *output = (errors.read_text() + errors.with_suffix(".out").read_text()).splitlines()
        if command != "$ quorate status":  # Its report may be from before the tasks restarted.
            lines += output
    warnings = [line for line in lines if "warning: " in line]
    return [line for line in warnings if not EXPECTED_WARNING.search(line) and not STALLED_NODE.match(line)]


def test_an_application_is_deployed_operated_and_removed_as_on_aws(run, fleet):
    write_repository(run)
    probe_less_often(run.repository / "compose.yaml")

    create_cluster(run)
    (vm,) = fleet.vms().values()
    check_site(run)

    assert list(fleet.vms().values()) == [vm], "the node was replaced"
    assert f":/{run.name}_uploads " in vm.qemu.console.run("grep ' nfs4\\? ' /proc/mounts")
    images = vm.qemu.console.run("docker service ls --format '{{.Image}}'")
    assert f".amazonaws.com/{run.cluster}/quorate-ingress/haproxy" in images

    clean_up(run)

    assert run.status_of(DESTROY) == "ok"
    assert find_leftovers(run) == []
    assert fleet.cloud.denials.news() == []
    assert other_warnings(run) == [
        "warning: the new data of database db differs:",
        "warning: the new data of volume uploads differs:",
    ]
    print(public_report(run, "passed", []))
