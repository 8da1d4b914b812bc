"""Kernel parameters reach the kernel only through the image's systemd unit, which the lab does not run."""

import json
import re

import pytest

from quorate.agent.configure_engine import sysctl_file
from quorate.agent.conntrack import conntrack_warning
from quorate.agent.environment import read_environment
from quorate.agent.memory_usage import memory_percent
from quorate.contract import compatibility
from quorate.contract.sysctls import ALLOWED_SYSCTLS
from quorate.contract.user_data import read_user_data
from quorate.errors import Unknown, UsageError
from quorate.resources import resource_path, source_checkout

ROOTFS = resource_path("images/packer/rootfs")
WORKER = json.loads((source_checkout() / "tests/contract/reader_1/user_data_worker.json").read_text())
GIB = 2**30


def user_data(**keys):
    return read_user_data(json.dumps(WORKER | keys).encode())


def parameters(text):
    return dict(re.findall(r"^([\w.-]+) = (\d+)$", text, re.MULTILINE))


def test_the_image_sets_the_max_map_count_sysctl_to_debian_13s_default():
    files = sorted(ROOTFS.glob("*/etc/sysctl.d/*.conf"), key=lambda path: path.name)

    assert parameters("".join(path.read_text() for path in files))["vm.max_map_count"] == "1048576"


def test_a_pool_cannot_override_the_images_hardening_sysctls():
    hardening = parameters((ROOTFS / "hardening/etc/sysctl.d/60-quorate-hardening.conf").read_text())

    assert hardening and not hardening.keys() & ALLOWED_SYSCTLS.keys()


@pytest.mark.parametrize(("gib", "entries"), [(0.4, 65536), (2, 262144), (8, 1048576), (512, 2097152)])
def test_the_conntrack_table_is_sized_by_memory(gib, entries):
    assert parameters(sysctl_file(user_data(), int(gib * GIB))) == {
        "net.netfilter.nf_conntrack_max": str(entries),
        "net.netfilter.nf_conntrack_buckets": str(entries),
    }


def test_a_pools_sysctls_override_the_conntrack_size():
    pool = user_data(sysctls="net.netfilter.nf_conntrack_max=100000 vm.overcommit_memory=1")

    assert pool.sets_engine  # so join fails if the file was not written
    assert parameters(sysctl_file(pool, 8 * GIB)) == {
        "net.netfilter.nf_conntrack_max": "100000",
        "net.netfilter.nf_conntrack_buckets": "100000",
        "vm.overcommit_memory": "1",
    }


@pytest.mark.parametrize(
    "sysctls",
    [
        "kernel.core_pattern=1",
        "vm.*=1",
        "vm.swappiness",
        "vm.swappiness=-1",
        "vm.swappiness=201",
        "vm.swappiness=²",
        "vm.swappiness=1\nnet.ipv4.ip_forward=0",
    ],
)
def test_a_node_rejects_sysctls_outside_the_allow_list(sysctls):
    with pytest.raises(UsageError, match=r"^user-data: sysctls: .*(not an allowed|must be an integer)"):
        user_data(sysctls=sysctls)


def test_an_older_image_rejects_only_user_data_with_sysctls(monkeypatch):
    with_key, without_key = user_data(sysctls="vm.swappiness=1").to_json(), user_data().to_json()
    monkeypatch.setattr(compatibility, "READER", 3)

    assert compatibility.OLDER_IMAGE in compatibility.older_than(with_key)
    assert without_key == WORKER


def test_a_systemd_unit_applies_the_agents_sysctl_file_before_docker_starts():
    unit = (ROOTFS / "agent/usr/lib/systemd/system/quorate-sysctl.service").read_text().splitlines()
    settings = dict(line.split("=", 1) for line in unit if re.match(r"\w+=", line))

    assert settings["ExecStart"] == f"/lib/systemd/systemd-sysctl {read_environment({}).sysctl_file}"
    assert "quorate-configure-engine.service" in settings["After"]
    assert settings["Before"] == "docker.service"
    assert not {"ProtectKernelTunables", "ProcSubset", "PrivateNetwork"} & settings.keys()


def test_neither_the_agent_nor_the_lab_can_apply_sysctls_to_the_running_kernel():
    """Lab hosts share the machine's kernel."""
    sources = [
        *resource_path("infra/quorate/agent").rglob("*.py"),
        *(source_checkout() / "lab").rglob("*.py"),
    ]
    texts = {path.name: text for path in sources if "sysctl" in (text := path.read_text())}

    assert {name for name, text in texts.items() if re.search(r"sysctl(_file|\.conf)", text)} == {
        "configure_engine.py",
        "environment.py",
    }
    assert not [name for name, text in texts.items() if "systemd-sysctl" in text]
    assert not re.search(r"subprocess|/proc/sys", texts["configure_engine.py"])


@pytest.mark.parametrize(
    ("count", "size", "warns"),
    [("799", "1000", False), ("800", "1000", True), ("5", "0", False), ("", "1000", False)],
)
def test_a_nearly_full_conntrack_table_is_a_warning(tmp_path, count, size, warns):
    assert conntrack_warning(tmp_path) == ""
    (tmp_path / "nf_conntrack_count").write_text(f"{count}\n")
    (tmp_path / "nf_conntrack_max").write_text(f"{size}\n")

    warning = conntrack_warning(tmp_path)

    assert "80% full (800 of 1000)" in warning if warns else warning == ""


def test_reported_host_memory_usage_excludes_caches(tmp_path):
    meminfo = tmp_path / "meminfo"
    with pytest.raises(Unknown):
        memory_percent(meminfo)
    meminfo.write_text("MemTotal: 2000 kB\nMemFree: 20 kB\nMemAvailable: 1500 kB\nHugePages_Total: 0\n")

    assert memory_percent(meminfo) == 25
    assert 0 < memory_percent() <= 100
