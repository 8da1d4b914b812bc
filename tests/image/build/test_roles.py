"""The Ansible roles are idempotent on a Debian host, and check mode changes no files."""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
from pathlib import Path

import pytest

from quorate.client.ansible_program import find_ansible_playbook
from quorate.image.bundle import make_bundle
from quorate.image.variables import read_variables
from quorate.resources import resource_path

from .conftest import DebianHost

RECAP = re.compile(r"ok=(\d+)\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)")
FOLDERS = ("etc", "opt", "lib/systemd", "usr/lib", "usr/sbin", "home", "var/lib/dpkg")
"""The directories to compare. It omits apt's lists and the bundle's folder, which check mode also uses."""
SUDO_WAS_USED = "home/admin/.sudo_as_admin_successful"
"""The marker file that sudo creates on any run."""


@pytest.fixture(scope="module")
def bundle(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return make_bundle(tmp_path_factory.mktemp("bundle") / "work").archive


def play(host: DebianHost, bundle: Path, role: str, *options: str) -> tuple[int, str]:
    """Run the playbook, which must succeed. Return the number of changed tasks and the output."""
    engine = read_variables("engine")
    variables = {
        "ansible_host": "127.0.0.1",
        "ansible_port": str(host.port),
        "image_role": role,
        "image_bundle": str(bundle),
        "access_ssm_agent_package": "",
        **{name: engine[name] for name in ("engine_source", "engine_package", "engine_version")},
    }
    argv = [str(find_ansible_playbook()), "-i", "node,", "-u", "admin"]
    argv += ["--private-key", str(host.key), *options]
    argv += [argument for name, value in variables.items() for argument in ("-e", f"{name}={value}")]
    result = subprocess.run(
        [*argv, str(resource_path("ansible/playbooks/image.yml"))],
        env={**os.environ, "ANSIBLE_CONFIG": str(resource_path("ansible/ansible.cfg"))},
        capture_output=True,
        text=True,
        check=False,
    )
    output = result.stdout + result.stderr
    assert result.returncode == 0, output[-3000:]
    recap = RECAP.search(output)
    assert recap and int(recap[1]) > 0, output[-3000:]
    return int(recap[2]), output


def changed_tasks(output: str) -> list[str]:
    """Names of the tasks that reported a change."""
    task, changed = "", []
    for line in output.splitlines():
        if match := re.match(r"TASK \[(.*?)\]", line):
            task = match[1]
        elif line.startswith("changed:"):
            changed.append(task)
    return changed


def fingerprints(root: Path) -> dict[str, str]:
    """Return the mode and hash of each file, and the target of each link, under `FOLDERS`."""
    entries = {}
    for folder in FOLDERS:
        for path in sorted((root / folder).rglob("*")):
            if path.is_symlink():
                entries[str(path.relative_to(root))] = f"-> {path.readlink()}"
            elif path.is_file():
                digest = hashlib.sha256(path.read_bytes()).hexdigest()
                entries[str(path.relative_to(root))] = f"{path.stat().st_mode:o} {digest}"
    return {
        path: value for path, value in entries.items() if "/.ansible/" not in path and path != SUDO_WAS_USED
    }


@pytest.mark.parametrize("role", ["manager", "worker"])
def test_a_second_run_of_the_ansible_roles_changes_nothing(
    debian_host: DebianHost, bundle: Path, role: str
) -> None:
    # given a host that was provisioned once
    first, _ = play(debian_host, bundle, role)
    assert first > 10
    before = fingerprints(debian_host.root)
    # when the same roles run again, then no task reports a change, and no file differs
    _, output = play(debian_host, bundle, role)
    assert changed_tasks(output) == []
    assert fingerprints(debian_host.root) == before


def test_ansible_check_mode_reports_changes_without_modifying_files(
    debian_host: DebianHost, bundle: Path
) -> None:
    before = fingerprints(debian_host.root)
    changes, output = play(debian_host, bundle, "manager", "--check")
    assert changes > 5, output[-3000:]
    assert fingerprints(debian_host.root) == before
