"""Use the lab in place of an AWS account. It needs no node image, and has its own provider and registry."""

from __future__ import annotations

import json
import os
import secrets
import shlex
import sys
from pathlib import Path
from typing import Any

import boto3
import yaml

from quorate_acceptance.run import Run, Surroundings
from quorate_lab.hosts.engines import cli_plugins, engine_root

CHECKOUT = Path(__file__).parents[2]


def start(run: Run) -> None:
    run.execute(CHECKOUT / "scripts/setup", "tests", cwd=run.directory)
    run.execute("quorate", "init", "lab", "--lab", cwd=run.directory)
    command(run, "start")
    connect(run)


def connect(run: Run) -> None:
    """Point the run's commands at its lab, and at the Pulumi CLI and language host that the tests use."""
    pulumi = run.execute(CHECKOUT / "scripts/setup", "pulumi", cwd=run.directory).splitlines()[-1]
    exports = dict(word.split("=", 1) for word in shlex.split(command(run, "env")) if "=" in word)
    exports.pop("QUORATE_CLUSTER", None)
    inherited = {name: value for name, value in run.environment.items() if not name.startswith("AWS_")}
    path = os.pathsep.join([pulumi, exports["PATH"]])
    run.environment = inherited | exports
    run.environment |= {"PATH": path, "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true"}
    run.environment["PIP_COMPILE"] = "false"  # Compiling pulumi_aws takes a minute.
    curl = [*shlex.split(exports["QUORATE_LAB_HELPER"]), "curl"]
    run.surroundings = Surroundings(stack_keys(run), curl, "dnsrr", _restart_node)


def _restart_node(run: Run) -> None:
    (host,) = json.loads(command(run, "hosts", "--json"))
    command(run, "host", "stop", host["name"])
    command(run, "host", "start", host["name"])


def command(run: Run, *arguments: str) -> str:
    return run.execute("quorate", "lab", *arguments, cwd=run.directory / "lab")


def provide_compose(run: Run) -> None:
    """Use Debian 13's Docker CLI and Compose, and never this machine's engine."""
    config = run.directory / "docker"
    config.mkdir()
    (config / "config.json").write_text(json.dumps({"cliPluginsExtraDirs": [str(cli_plugins())]}))
    path = os.pathsep.join([str(engine_root("26.1") / "usr/bin"), run.environment["PATH"]])
    run.environment |= {"DOCKER_CONFIG": str(config), "PATH": path, "QUORATE_LAB_OFFLINE": "1"}


def push_postgres(run: Run) -> None:
    """Serve the tests' stand-ins for the postgres and python images."""
    script = (
        "import sys; from quorate_lab.lab import Lab; from tests.lab.app import base_images; "
        "base_images.push_base_images(Lab(sys.argv[1]))"
    )
    run.execute(sys.executable, "-c", script, run.directory / "lab/.lab", cwd=CHECKOUT)


def outside(run: Run) -> str:
    """Return the command prefix that runs a program as a client of the lab's load balancers."""
    return shlex.join(["quorate", "lab", "outside", "--directory", str(run.directory / "lab/.lab"), "--"])


def user_sts(run: Run) -> Any:
    """Return STS for a new IAM user. The lab applies a role's policies only to sessions that users start."""
    iam, user = run.client("iam"), {"UserName": f"user-{secrets.token_hex(4)}"}
    statement = {"Effect": "Allow", "Action": "sts:AssumeRole", "Resource": "*"}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    iam.create_user(**user)
    iam.put_user_policy(**user, PolicyName="assume", PolicyDocument=document)
    key = iam.create_access_key(**user)["AccessKey"]
    return boto3.client(
        "sts",
        region_name=run.region,
        endpoint_url=run.environment["AWS_ENDPOINT_URL"],
        aws_access_key_id=key["AccessKeyId"],
        aws_secret_access_key=key["SecretAccessKey"],
    )


def stack_keys(run: Run) -> dict[str, Any]:
    """Return the provider settings and the image of a lab stack."""
    config = yaml.safe_load((run.directory / "lab/Pulumi.lab.yaml").read_text())["config"]
    config["aws:endpoints"] = [dict.fromkeys(config["aws:endpoints"][0], run.environment["AWS_ENDPOINT_URL"])]
    images = dict.fromkeys(("quorate:image", "quorate:workerImage"), config["quorate:image"])
    return {key: value for key, value in config.items() if key.startswith("aws:")} | images
