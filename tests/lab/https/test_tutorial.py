"""Follow the steps that `init` prints with the Pulumi CLI, up to a verified TLS request from outside."""

import json
import os
import shlex
import sys
from pathlib import Path

import pytest
import yaml

from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.clients import REGION
from quorate_lab.lab import Lab
from quorate_lab.outside.outside_client import OutsideClient

from ...package.installation import run
from ...package.tutorial import SAMPLE_SITE
from ...pulumi_cli.command import built_program
from ..cluster.conftest import Witness, folder
from ..waiting import PATIENCE, eventually
from .stand_in_images import HAPROXY_VERSION, push_haproxy
from .trust import trust_certificate

pytestmark = pytest.mark.part("ingress")


def test_the_eight_commands_of_the_https_tutorial_lead_to_a_verified_https_response(tmp_path):
    init, cd, login, doctor, build, up, deploy, curl = SAMPLE_SITE
    project = tmp_path / cd.removeprefix("cd ")
    with folder() as directory:
        lab = Lab(directory)
        lab.start()
        environment = operator_environment(lab, tmp_path)

        def shell(command, cwd=project, **options):
            return run(*shlex.split(command), cwd=cwd, env=environment, **options).stdout

        shell(init.replace("eu-central-1", REGION), cwd=tmp_path)
        point_to_lab(project, lab)
        shell(f"{login} {environment['PULUMI_BACKEND_URL']}")
        checks = json.loads(shell(f"{doctor} --json", code=None))["checks"]
        assert [check["status"] for check in checks if check["name"] == "preflight"] == ["ok"]
        # tests/package runs the build. Lab nodes boot no AMI, so publish the cloud's built-in one instead.
        assert build == "quorate image build"
        lab.aws.client("ssm").put_parameter(
            Name="/quorate/images/manager", Type="String", Value="ami-785db401"
        )
        shell("pulumi stack init trial")  # `pulumi up` offers this only on a terminal.
        shell(f"{up} --yes")

        lab.wait_healthy(PATIENCE)
        replace_image(project / "compose.yaml", "busybox:stable", lab.image("busybox"))
        haproxy = push_haproxy(Witness(lab).manager(), tmp_path)
        replace_image(project / "ingress.yaml", f"haproxy:{HAPROXY_VERSION}", haproxy)
        shell(deploy)

        client, request = OutsideClient(lab.names), [*shlex.split(curl), *trust_certificate(lab, tmp_path)]
        response = client.run(request, timeout=400)
        assert response.stdout.startswith("hello from "), response.stderr
        eventually(lambda: shell("quorate cluster ingress"), pause=3)

        # Updates rely on this HAProxy version serving after its stop signal, while health checks fail.
        (node,) = lab.hosts()
        lab.exec(node.name, ["sh", "-c", "docker kill --signal USR1 $(docker ps -qf name=hello_proxy)"])
        eventually(
            lambda: "503" in lab.exec(node.name, ["curl", "-si", "http://127.0.0.1:8404/health"]).stdout
        )
        assert client.run([*request, "--retry", "0"]).stdout.startswith("hello from ")


def operator_environment(lab, home):
    variables = lab.environment()
    path = [Path(sys.executable).parent, built_program(), variables["PATH"]]
    return variables | {
        "PATH": os.pathsep.join(map(str, path)),
        "HOME": str(home),
        "LANG": "C.UTF-8",
        "AWS_EC2_METADATA_DISABLED": "true",
        "CHECKPOINT_DISABLE": "1",
        "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
    }


def point_to_lab(project, lab):
    (project / ".venv").symlink_to(sys.prefix)
    file = project / "Pulumi.trial.yaml"
    stack = yaml.safe_load(file.read_text())
    stack["config"]["aws:endpoints"] = [dict.fromkeys(AWS_SERVICES, lab.endpoint)]
    file.write_text(yaml.safe_dump(stack))


def replace_image(file, public, local):
    assert public in file.read_text()
    file.write_text(file.read_text().replace(public, local))
