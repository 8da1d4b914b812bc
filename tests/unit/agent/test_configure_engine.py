"""User data configures the engine before its first start, and unset keys change nothing."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from quorate.agent import configure_engine
from quorate.agent.environment import Environment
from quorate.agent.join import __main__ as join_main
from quorate.agent.journal import Journal
from quorate.agent.metadata import Metadata
from quorate.contract.user_data import read_user_data
from quorate.errors import Failed

from .fake_metadata import FACTS, MetadataService, service

__all__ = ["service"]

ROOT = Path(__file__).parents[3]
ROOTFS = ROOT / "images/packer/rootfs"
IMAGE = json.loads((ROOTFS / "engine/etc/docker/daemon.json").read_text())
WORKER = json.loads((ROOT / "tests/contract/reader_1/user_data_worker.json").read_text())
RANGES = "/latest/meta-data/network/interfaces/macs/02:00:00:00:00:05/vpc-ipv4-cidr-blocks"

Boot = Callable[..., dict[str, str]]


@pytest.fixture
def node(tmp_path: Path) -> Environment:
    """A node's disk with the image's /etc/docker."""
    files = shutil.copytree(ROOTFS / "engine/etc/docker", tmp_path / "docker")
    return Environment("", "", tmp_path, tmp_path / "state", tmp_path / "none", files)


@pytest.fixture
def boot(node: Environment, service: MetadataService, monkeypatch: pytest.MonkeyPatch) -> Boot:
    """Configure the node from user data with these keys, and return all files in /etc/docker."""
    monkeypatch.setitem(FACTS, RANGES, "10.20.0.0/16\n100.64.0.0/16")

    def run(**keys: Any) -> dict[str, str]:
        monkeypatch.setitem(FACTS, "/latest/user-data", json.dumps(WORKER | keys))
        metadata = Metadata(f"http://127.0.0.1:{service.server_port}")
        configure_engine.configure(node, metadata, Journal("test", quiet=True))
        files = (path for path in node.engine_files.rglob("*") if path.is_file())
        return {str(path.relative_to(node.engine_files)): path.read_text() for path in files}

    return run


def test_engine_configuration_files_are_unchanged_without_settings_in_user_data(
    boot: Boot, node: Environment
) -> None:
    assert boot() == {"daemon.json": (ROOTFS / "engine/etc/docker/daemon.json").read_text()}
    assert node.engine_record.exists()


def test_a_reserve_puts_containers_in_the_slice_that_the_images_unit_limits(boot, node):
    boot()
    assert not node.reserve_marker.exists()

    parent = json.loads(boot(reserve="yes")["daemon.json"])["cgroup-parent"]

    assert f"set-property --runtime {parent} " in (ROOTFS / "steward/usr/lib/quorate/reserve").read_text()
    unit = (ROOTFS / "steward/usr/lib/systemd/system/quorate-reserve.service").read_text()
    assert node.reserve_marker.exists() and f"=/var/lib/quorate/{node.reserve_marker.name}\n" in unit


def test_a_registry_mirror_is_added_and_its_ca_is_trusted_only_for_the_mirror(boot: Boot) -> None:
    files = boot(registry_mirror="https://hub.example.com:8443", registry_ca="PEM\n")

    assert json.loads(files.pop("daemon.json")) == IMAGE | {
        "registry-mirrors": ["https://hub.example.com:8443"]
    }
    assert files == {"certs.d/hub.example.com:8443/ca.crt": "PEM\n"}


@pytest.mark.parametrize(
    ("keys", "driver", "options"),
    [
        ({"engine_log_options": '{"max-size": "1m"}'}, "json-file", {"max-size": "1m", "max-file": "3"}),
        ({"engine_log_driver": "journald"}, "journald", {}),
        ({"engine_log_driver": "journald", "engine_log_options": '{"tag": "t"}'}, "journald", {"tag": "t"}),
    ],
)
def test_default_log_options_apply_only_to_the_default_driver_on_every_boot(
    boot: Boot, keys: dict[str, str], driver: str, options: dict[str, str]
) -> None:
    first = boot(**keys)

    assert json.loads(first["daemon.json"]) == IMAGE | {"log-driver": driver, "log-opts": options}
    assert boot(**keys) == first


def test_an_http_proxy_is_configured_for_the_engine_and_skips_metadata_and_the_vpc(boot: Boot) -> None:
    files = boot(engine_proxy="http://proxy.example.com:3128", engine_no_proxy=".amazonaws.com")

    assert json.loads(files["daemon.json"]) == IMAGE
    assert files["proxy.env"].splitlines() == [
        "HTTP_PROXY=http://proxy.example.com:3128",
        "HTTPS_PROXY=http://proxy.example.com:3128",
        "NO_PROXY=localhost,127.0.0.0/8,169.254.169.254,.internal,10.20.0.0/16,100.64.0.0/16,.amazonaws.com",
    ]


def test_invalid_user_data_leaves_the_engine_configuration_unchanged(boot: Boot, node: Environment) -> None:
    assert json.loads(boot(role="leader", engine_log_driver="journald")["daemon.json"]) == IMAGE
    assert not node.engine_record.exists()


def test_a_node_does_not_join_if_its_engine_started_without_its_configuration(
    boot: Boot, node: Environment
) -> None:
    user_data = read_user_data(json.dumps(WORKER | {"engine_log_driver": "local"}).encode())
    with pytest.raises(Failed, match="journalctl -u quorate-configure-engine"):
        join_main._require_configured_engine(user_data, node)

    boot(engine_log_driver="local")

    join_main._require_configured_engine(user_data, node)


def test_the_systemd_units_refer_to_the_engine_configuration_files_that_are_written() -> None:
    node = Environment("", "", Path(), Path("/var/lib/quorate"), Path())
    own = (ROOTFS / "agent/usr/lib/systemd/system/quorate-configure-engine.service").read_text().splitlines()
    engine = (ROOTFS / "engine/etc/systemd/system/docker.service.d/10-quorate.conf").read_text().splitlines()

    assert {f"ConditionPathExists=!{node.engine_record}", f"ReadWritePaths={node.engine_files}"} <= set(own)
    assert f"EnvironmentFile=-{node.engine_files / configure_engine.PROXY_FILE}" in engine


def test_the_engine_configuration_program_imports_neither_botocore_nor_docker() -> None:
    script = "import sys, quorate.agent.configure_engine; print({'botocore', 'docker'} & sys.modules.keys())"
    variables = os.environ | {"PYTHONPATH": str(ROOT / "infra")}
    assert subprocess.check_output([sys.executable, "-c", script], env=variables, text=True) == "set()\n"


def test_a_log_group_selects_non_blocking_awslogs_that_bypasses_the_proxy(boot: Boot) -> None:
    files = boot(container_log_group="/shop", engine_proxy="http://proxy.example:3128")

    daemon = json.loads(files["daemon.json"])
    assert (daemon["log-driver"], daemon["log-opts"]["mode"]) == ("awslogs", "non-blocking")
    assert not {"awslogs-endpoint", "max-size"} & daemon["log-opts"].keys()
    assert "logs.us-east-1.amazonaws.com" in files["proxy.env"]


def test_a_failed_join_reports_why_the_engine_was_not_configured(node, monkeypatch):
    monkeypatch.setattr(configure_engine, "read_environment", lambda: node)
    monkeypatch.setattr(configure_engine, "configure", Mock(side_effect=OSError("read-only file system")))
    user_data = read_user_data(json.dumps(WORKER | {"engine_log_driver": "local"}).encode())

    assert configure_engine.main() == 1

    with pytest.raises(Failed, match="read-only file system"):
        join_main._require_configured_engine(user_data, node)


def test_a_node_enables_the_volume_plugin_only_if_user_data_sets_durable_volumes(boot, node):
    boot()
    assert not node.volumes_marker.exists()
    boot(durable_volumes="yes")
    assert node.volumes_marker.exists()


@pytest.mark.parametrize("role", ["worker", "manager"])
def test_service_roles_install_the_wrapper_and_meet_the_conditions_of_their_units(boot, node, role):
    keys = json.loads((ROOT / f"tests/contract/reader_1/user_data_{role}.json").read_text())
    boot(**keys)
    assert not node.role_endpoint_marker.exists() and not node.role_issuer_marker.exists()

    files = boot(**keys, service_roles="yes")

    wrapper = node.engine_files / "quorate-roles"
    assert json.loads(files["daemon.json"]) == IMAGE | {
        "runtimes": {"quorate-roles": {"path": str(wrapper)}},
        "default-runtime": "quorate-roles",
        "labels": [*IMAGE["labels"], "quorate.service-roles=1"],
    }
    assert os.access(wrapper, os.X_OK) and files["quorate-roles"].endswith('exec runc "$@"\n')
    assert boot(**keys, service_roles="yes") == files
    assert node.role_endpoint_marker.exists() and node.role_issuer_marker.exists() == (role == "manager")
    for name, marker in (("endpoint", node.role_endpoint_marker), ("issuer", node.role_issuer_marker)):
        (unit,) = ROOTFS.rglob(f"quorate-role-{name}.service")
        assert f"ConditionPathExists=/var/lib/quorate/{marker.name}" in unit.read_text().splitlines()


def test_a_default_runtime_that_is_a_shim_is_left_alone_and_the_node_gets_no_label(boot, node):
    daemon = IMAGE | {"default-runtime": "io.containerd.runsc.v1"}
    (node.engine_files / "daemon.json").write_text(json.dumps(daemon))

    assert boot(service_roles="yes") == {"daemon.json": json.dumps(daemon)}
