"""Runs `quorate cluster verify` against VMs, through the image's own sshd."""

import json
import os
import shutil
import subprocess

from quorate.resources import resource_path
from quorate_lab.clients import CREDENTIALS, REGION
from quorate_lab.hosts.fabric import AWS_ADDRESS
from quorate_lab.plugins import write_plugins
from quorate_lab.vms.fleet import AWS_PORT
from quorate_lab.vms.vm_sessions import serve_sessions

from ..vms.conftest import PATIENCE

NAME_ENDPOINT = (
    f"install -d -m 755 /etc/quorate && echo AWS_ENDPOINT_URL=http://{AWS_ADDRESS}:{AWS_PORT} "
    ">/etc/quorate/environment && chmod 644 /etc/quorate/environment"
)
"""Points the probes at the lab's AWS, as on a lab host."""
CONNECT_SECONDS = 300
DIAGNOSTICS = (
    "systemctl status --no-pager ssh quorate-lab-ssm.socket quorate-lab-ssm",
    "journalctl --no-pager -n 60 -u ssh -u docker",
    "timeout 60 docker ps --all --no-trunc",
)


def login_environment(cluster, folder):
    """Return the environment of a command that logs in to the VMs."""
    return os.environ | login_variables(cluster.fleet, folder, os.environ["PATH"])


def login_variables(fleet, folder, path):
    """Return the variables that select the fleet's account, and put `folder`/bin before `path`."""
    serve_sessions(fleet)
    programs = write_plugins(folder / "bin")
    # An emulated node can be silent for longer than the command's keepalives allow. The first option wins.
    options = f"-oServerAliveCountMax=60 -oConnectTimeout={CONNECT_SECONDS}"
    (programs / "ssh").write_text(f'#!/bin/sh\nexec {shutil.which("ssh")} {options} "$@"\n')
    (programs / "ssh").chmod(0o755)
    return {
        **{name.upper(): value for name, value in CREDENTIALS.items()},
        "AWS_ENDPOINT_URL": fleet.cloud.endpoint,
        "AWS_REGION": REGION,
        "AWS_DEFAULT_REGION": REGION,
        "PATH": f"{programs}{os.pathsep}{path}",
    }


def verify_vms(cluster, folder, *checks):
    """Return the status of each check. Everything is printed, and after a failure also the VMs' logs."""
    consoles = {node.name: node.vm.qemu.console for node in cluster.nodes}
    for console in consoles.values():
        console.run(NAME_ENDPOINT)
    environment = login_environment(cluster, folder)
    command = [resource_path("scripts/cluster"), "verify", "--cluster", "quorate-lab", "--timeout", "3m"]
    command += ["--json", "--report", folder / "report.json", "--only", *checks]
    result = subprocess.run(
        ["timeout", "-k", "300", str(PATIENCE), *command],
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    print(f"exit code {result.returncode}", result.stderr, result.stdout.replace("}, {", "},\n{"), sep="\n")
    if result.returncode:
        for report in folder.glob("report.json"):
            print(report.read_text())
        for name, console in consoles.items():
            print(f"--- {name}", console.attempt("; ".join(DIAGNOSTICS))[1], sep="\n")
    assert result.stdout, result.stderr
    return {check["name"]: check["status"] for check in json.loads(result.stdout)["checks"]}
