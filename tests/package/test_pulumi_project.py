"""The real Pulumi engine runs a generated project, with the installed lab's provider."""

import json
import shlex

import yaml

from quorate_lab.lab import DEFAULT_PORT, Lab

from ..pulumi_cli.command import built_program
from .installation import CHECKOUT, SYSTEM_PATH, install_into_venv
from .lab_project import lab_project
from .tutorial import commands


def test_the_pulumi_cli_creates_and_destroys_the_cluster_that_quorate_init_generates(from_wheel, tmp_path):
    _init, _cd, login, _doctor, _build, up = commands("aws", "Create the cluster")
    select, show_destroy, destroy = commands("aws", "Remove the cluster")
    with lab_project(from_wheel, tmp_path) as project:
        install_into_venv(project.root / ".venv", "--requirements", project.root / "requirements.txt")
        project.quorate("lab start")
        lab = Lab(project.root / ".lab")
        stack_file = project.root / "Pulumi.lab.yaml"
        # Another lab on this machine may have the default port.
        stack_file.write_text(
            stack_file.read_text().replace(f"http://127.0.0.1:{DEFAULT_PORT}", lab.endpoint)
        )
        environment = pulumi_environment(project, tmp_path)

        def run(command):
            """Run a Pulumi command, with the lab's stack in place of the tutorial's."""
            return project.shell(f"{command.replace('trial', 'lab')} --non-interactive", env=environment)

        run(f'{login} "${{PULUMI_BACKEND_URL:?}}"')
        run("pulumi stack init lab")
        run(f"{up} --yes --skip-preview")

        assert sorted(lab.wait_healthy().spread.values()) == [1, 2, 2]
        assert json.loads(run("pulumi stack output --json"))["cluster"] == "mine-lab"
        run("pulumi preview --expect-no-changes")

        run(select)
        assert "aws autoscaling" in run(show_destroy)
        run(f"{destroy} --yes --skip-preview")

        assert lab.aws.client("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"] == []
        assert lab.aws.client("dynamodb").list_tables()["TableNames"] == []


def pulumi_environment(project, directory):
    """Put the Pulumi CLI on PATH, with the tests' language host in the project's virtual environment."""
    runtime = yaml.safe_load((project.root / "Pulumi.yaml").read_text())["runtime"]
    python = project.root / runtime["options"]["virtualenv"] / "bin/python"
    command = shlex.join([str(python), "-P", str(CHECKOUT / "tests/pulumi_cli/language_host.py")])
    host = directory / "pulumi-language-python"
    host.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
    host.chmod(0o755)
    return {
        "PATH": f"{project.installation.commands}:{built_program()}:{directory}:{SYSTEM_PATH}",
        "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
    }
