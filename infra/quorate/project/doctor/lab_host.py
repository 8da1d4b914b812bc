"""Check that this machine can run the lab."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from importlib import import_module

from quorate.errors import QuorateError
from quorate.project.doctor.check import Check, Status
from quorate.project.doctor.tools import TOOLS, Tool, check_ansible, check_tool
from quorate.project.lab_install import INSTALL, SOURCE, missing_module


def diagnose_lab() -> Iterator[Check]:
    yield check_ansible()
    if missing_module():
        fix = f"Run `{INSTALL}`, where {SOURCE}"
        yield Check("lab extra", Status.FAILED, "not installed", fix)
        return
    requirements = import_module("quorate_lab.hosts.requirements")
    try:
        requirements.check_root()
    except QuorateError as error:
        yield Check("host", Status.FAILED, str(error), "Run the lab as root on Linux")
    else:
        yield Check("host", Status.OK, "Linux, running as root")
    if missing := requirements.describe_missing(requirements.PACKAGES | requirements.ACCESS_PACKAGES):
        yield Check("system packages", Status.FAILED, missing.cause, missing.remedy)
    else:
        yield Check("system packages", Status.OK, "all installed")
        if not shutil.which("docker"):
            yield Check("docker", Status.OK, "not installed, so the lab provides it")
            return
        docker = check_tool(Tool("docker", "--version", (20, 10), "run the lab", "Upgrade Docker"))
        if docker.status is Status.OK:
            # Deploy checks need a newer CLI than the lab does.
            docker = check_tool(next(tool for tool in TOOLS if tool.name == "docker"))
        yield docker
