"""Publish a new HAProxy, and run the generated workflow's step for it in the patch role."""

import io
import json
import secrets
import shlex
from dataclasses import replace

import yaml

from quorate.project.github.workflows import Workflow, workflow_files
from quorate_lab.clients import REGION
from quorate_lab.hosts.registry import busybox_rootfs

from ...github_tokens import GITHUB, PATCH_WORKFLOW, assume_patch_role
from .. import engine_api
from ..cluster.operator_user import CLUSTER
from ..uncompressed_images import upload_layer, upload_platforms

PATCH_ROLE = {"quorate:github": json.dumps(GITHUB | {"patchWorkflow": PATCH_WORKFLOW, "renewHaproxy": True})}
WORKFLOW = Workflow(CLUSTER, REGION, "123456789012", "requirements.txt")


def publish_haproxy(lab, rootfs):
    """Give `haproxy:3.0` a new digest in the lab's mirror of Docker Hub. Only amd64 can run HAProxy."""
    with rootfs.open("rb") as archive:
        layers = {
            "amd64": [upload_layer(lab, archive)],
            "arm64": [upload_layer(lab, io.BytesIO(busybox_rootfs()))],
        }
    upload_platforms(lab, "library/haproxy:3.0", layers, {"Labels": {"build": secrets.token_hex(4)}})


def patch_role_keys(lab):
    return assume_patch_role(lab.aws.client("sts"), WORKFLOW.role_arn("patch"))


def renew_as_the_workflow(developer):
    """Return the step's lines of output."""
    text = workflow_files(WORKFLOW)[".github/workflows/quorate-patch.yml"]
    scripts = [step.get("run", "") for step in yaml.safe_load(text)["jobs"]["patch"]["steps"]]
    (script,) = (script for script in scripts if script.startswith("quorate cluster renew"))
    runner = replace(developer, environment=developer.environment | patch_role_keys(developer.lab))
    return runner.quorate(*shlex.split(script)[1:]).stdout.splitlines()


def running_images(developer, service):
    tasks = engine_api.ask(developer.engine, "/tasks", service=[service])
    serving = (task for task in tasks if task["Status"]["State"] == task["DesiredState"] == "running")
    return [task["Spec"]["ContainerSpec"]["Image"] for task in serving]
