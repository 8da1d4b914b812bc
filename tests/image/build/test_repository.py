"""Docker Engine is installed from a separate apt repository only if the pinned key has signed it."""

from __future__ import annotations

import json
import os
import subprocess
import tarfile
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.client.ansible_program import find_ansible_playbook
from quorate.image.build import build_ami
from quorate.image.variables import write_variables
from quorate.resources import resource_path

from ...loopback import served
from .conftest import DebianHost
from .packages import make_package, make_repository

VERSION = "5:28.5.2-1~debian.13~trixie"
REBUILT = f"{VERSION}+b2"
"""The repository's package version, which has the suffix of a Debian binary rebuild."""
PINNED = {"docker-ce": REBUILT, "docker-ce-cli": REBUILT, "containerd.io": "1.7.28-1~debian.13~trixie"}


@pytest.fixture
def repository(tmp_path: Path) -> Iterator[tuple[str, str]]:
    """Serve a signed repository, and yield its URL and its key's fingerprint."""
    top = tmp_path / "repository"
    top.mkdir()
    packages = []
    for name, pinned in PINNED.items():
        for age, version in (("pinned", pinned), ("newer", "9:99.0.0-1")):
            package = make_package(tmp_path / age, name, version, {})
            packages.append(package.rename(tmp_path / f"{name}-{age}.deb"))
    fingerprint = make_repository(top, *packages)
    with served(top) as address:
        yield address, fingerprint


def install(
    host: DebianHost, folder: Path, address: str, fingerprint: str
) -> subprocess.CompletedProcess[str]:
    bundle = host.root / "var/tmp/bundle/rootfs"
    bundle.mkdir(parents=True, exist_ok=True)
    with tarfile.open(bundle / "engine.tar", "w") as tar:
        tar.add(resource_path("images/packer/rootfs/engine"), "./")
    play = {
        "hosts": "all",
        "become": True,
        "roles": ["engine"],
        "pre_tasks": [{"apt": {"update_cache": True}}],
    }
    (folder / "play.json").write_text(json.dumps([play]))
    variables = {
        "ansible_host": "127.0.0.1",
        "ansible_port": host.port,
        "engine_bundle": "/var/tmp/bundle",
        "engine_source": "docker",
        "engine_package": "docker-ce",
        "engine_version": VERSION,
        "engine_containerd": PINNED["containerd.io"],
        "engine_repository": address,
        "engine_repository_key": f"{address}/key.asc",
        "engine_repository_fingerprint": fingerprint,
    }
    argv = [find_ansible_playbook(), folder / "play.json", "-i", "node,"]
    argv += [
        "-u",
        "admin",
        "--private-key",
        host.key,
        "-e",
        json.dumps(variables),
    ]
    return subprocess.run(
        [str(argument) for argument in argv],
        env={**os.environ, "ANSIBLE_CONFIG": str(resource_path("ansible/ansible.cfg"))},
        capture_output=True,
        text=True,
        check=False,
    )


def installed(host: DebianHost) -> set[str]:
    fields = "${Package} ${Version} ${Status}\n"
    query = ["dpkg-query", f"--admindir={host.root}/var/lib/dpkg", "-W", "-f", fields, *PINNED]
    return set(subprocess.run(query, capture_output=True, text=True, check=False).stdout.splitlines())


def test_an_ami_gets_the_pinned_engine_cli_and_containerd(debian_host, shop, tmp_path, repository):
    address, fingerprint = repository
    variables = tmp_path / "image.pkrvars.hcl"
    pins = {"engine_version": VERSION, "containerd_version": PINNED["containerd.io"]}
    write_variables("engine", variables, {"engine_source": "docker", **pins})
    playbook = tmp_path / "ansible-playbook"
    playbook.write_text(
        f'#!/bin/sh\nexec {find_ansible_playbook()} "$@" -e engine_repository={address} '
        f"-e engine_repository_key={address}/key.asc -e engine_repository_fingerprint={fingerprint}\n"
    )
    playbook.chmod(0o755)
    packer = replace(shop.packer, vars_folder=variables, ansible_playbook=playbook)

    build_ami(replace(shop, packer=packer), "worker", without_ssm_agent=True)

    assert installed(debian_host) == {
        f"{name} {version} hold ok installed" for name, version in PINNED.items()
    }


def test_a_repository_signed_by_an_unpinned_key_installs_no_engine(
    debian_host: DebianHost, tmp_path: Path, repository: tuple[str, str]
) -> None:
    result = install(debian_host, tmp_path, repository[0], "0" * 40)
    output = " ".join(result.stdout.split())  # Ansible wraps long messages in its YAML output.
    assert result.returncode == 2 and "is not signed" in output, result.stdout[-2000:]
    assert installed(debian_host) == set()
