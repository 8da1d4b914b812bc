"""Setup with the real apt, and a release, on a Debian that has packages which conflict with the lab's."""

import json
from pathlib import Path

import pytest

from quorate_lab.hosts.engines import cli_plugins
from quorate_lab.hosts.example_images import example_rootfs
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.registry import ADDRESS
from quorate_lab.hosts.sweep import sweep

from ..workstation import create_workstation

# Debian's archive does not have Docker's packages. These empty ones have their relationships.
CLI = {"docker-ce-cli": "Conflicts: docker-cli, docker.io"}
DESKTOP = CLI | {"docker-desktop": "Depends: docker-ce-cli"}
ENGINE = CLI | {
    "containerd.io": "Conflicts: containerd, runc\nProvides: containerd, runc",
    "docker-ce": "Depends: containerd.io, docker-ce-cli\nConflicts: docker.io",
}
RELEASE = """
ip link set lo up
PATH=$PWD/.venv/bin:$PATH
cd /srv/shop
quorate init . --lab -f compose.yaml --public web:8000
quorate up --no-deploy
quorate lab image busybox
quorate deploy
quorate lab outside -- curl --silent --insecure https://shop.example.com/
quorate run web -- echo one-off task
(cd .quorate && quorate lab exec "$(ls .lab/hosts | grep ^i-)" -- docker service inspect shop_web)
quorate lab down
"""


@pytest.fixture
def workstation(scratch):
    caches = ("uv", "quorate/engines", "quorate/example-images")
    yield create_workstation(scratch / "root", shared_caches=caches)
    sweep(Names(Path("/srv/shop/.quorate/.lab")))  # Control groups outlive a failed script.


def install_empty_packages(workstation, packages):
    for name, relationships in packages.items():
        fields = f"Package: {name}\nVersion: 99\nArchitecture: all\nMaintainer: test\nDescription: test\n"
        workstation.write(f"tmp/{name}/DEBIAN/control", f"{fields}{relationships}\n")
        workstation.run(f"dpkg-deb --build /tmp/{name} && dpkg --install /tmp/{name}.deb")


def assert_setup_only_adds_packages(workstation):
    packages = workstation.packages()
    units = workstation.enabled_units()

    workstation.run("scripts/setup basic && scripts/setup check")

    assert workstation.packages() >= packages | {"docker-registry", "openssh-server"}
    assert workstation.enabled_units() == units
    assert not (workstation.root / "usr/sbin/policy-rc.d").exists()


def test_setup_keeps_docker_ce_and_refuses_a_package_that_would_remove_it(workstation):
    install_empty_packages(workstation, ENGINE)

    assert_setup_only_adds_packages(workstation)

    assert "remove is disabled" in workstation.run("scripts/install-packages docker.io", code=1)
    assert workstation.packages() >= ENGINE.keys()


def test_a_probed_release_works_beside_docker_desktop_and_ordinary_busybox(workstation):
    install_empty_packages(workstation, DESKTOP)
    assert_setup_only_adds_packages(workstation)
    workstation.run("make venv")
    cli_plugins()
    example_rootfs("web")
    web = {
        "image": f"{ADDRESS}/busybox",
        "command": ["sh", "-c", "echo front page >/tmp/index.html && exec httpd -f -p 8000 -h /tmp"],
        "ports": ["8000:8000"],
        "init": True,
    }
    workstation.write("srv/shop/compose.yaml", json.dumps({"services": {"web": web}}))

    output = workstation.run(RELEASE, offline=True)

    assert {"front page", "one-off task"} <= set(output.splitlines())
    assert '"Source": "/usr/bin/busybox"' in output
    assert "libc.so" in workstation.run("ldd /usr/bin/busybox")
