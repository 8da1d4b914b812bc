"""Cgroups are found from a container's process, and read as the engine reads them.

Each file in `recorded/` holds one task's files as `tail -v -n+1` prints them: cgroup v1 from a lab host, and
cgroup v2 from a VM of the node image.
"""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Any

import pytest

from quorate.agent.sampler.cgroups import CgroupCounters, find_cgroup

COUNTERS = {
    "lab-v1": CgroupCounters(0.375970635, periods=38, throttled=36, memory=479_232, oom_kills=1),
    "image-v2": CgroupCounters(1.300675, periods=123, throttled=116, memory=1_212_416, oom_kills=0),
}


def unpack(name: str, root: Path) -> tuple[int, str]:
    """Write a recorded tree, and return the container's PID and ID."""
    text = (Path(__file__).parent / f"recorded/{name}.txt").read_text()
    for path, content in re.findall(r"==> /(\S+) <==\n(.*?\n)(?:\n|\Z)", text, re.DOTALL):
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(content)
    return int(re.findall(r"/proc/(\d+)/", text)[0]), re.findall("[0-9a-f]{64}", text)[0]


def edit(file: Path, pattern: str, text: Any) -> None:
    changed, count = re.subn(pattern, text, file.read_text(), flags=re.MULTILINE)
    assert count
    file.write_text(changed)


def read(pid: int, container: str, root: Path) -> CgroupCounters | None:
    found = find_cgroup(pid, container, root)
    return found and found.read()


@pytest.mark.parametrize("name", COUNTERS)
def test_cpu_and_memory_counters_are_read_from_sample_cgroup_files(name: str, tmp_path: Path) -> None:
    assert read(*unpack(name, tmp_path), tmp_path) == COUNTERS[name]


@pytest.mark.parametrize("name", COUNTERS)
def test_inactive_file_cache_does_not_count_as_used_memory(name: str, tmp_path: Path) -> None:
    found = unpack(name, tmp_path)
    (stat,) = tmp_path.rglob("memory.stat")
    edit(stat, r"inactive_file (\d+)", lambda old: f"inactive_file {int(old[1]) + 4096}")

    assert read(*found, tmp_path).memory == COUNTERS[name].memory - 4096


@pytest.mark.parametrize("name", COUNTERS)
def test_a_task_whose_init_process_is_in_a_child_cgroup_is_measured_in_full(
    name: str, tmp_path: Path
) -> None:
    pid, container = unpack(name, tmp_path)
    edit(tmp_path / f"proc/{pid}/cgroup", r"(?<=.)$", "/init.scope")

    assert read(pid, container, tmp_path) == COUNTERS[name]


@pytest.mark.parametrize("name", COUNTERS)
def test_an_exited_or_reused_pid_has_no_cgroup_counters(name: str, tmp_path: Path) -> None:
    pid, container = unpack(name, tmp_path)
    found = find_cgroup(pid, container, tmp_path)

    assert find_cgroup(pid + 1, container, tmp_path) is None
    assert find_cgroup(pid, "0" * 64, tmp_path) is None
    shutil.rmtree(tmp_path / "sys")
    assert found and found.read() is None


def test_the_sampler_finds_cgroup_controllers_that_share_a_mount_of_a_subtree(tmp_path: Path) -> None:
    """Most machines mount cpu and cpuacct together, and a container sees only its own subtree."""
    pid, container = unpack("lab-v1", tmp_path)
    groups = tmp_path / "sys/fs/cgroup"
    (part,) = [path.name for path in (groups / "cpu").iterdir()]
    for controller in ("cpu", "cpuacct"):
        shutil.copytree(groups / controller / part, groups / "both", dirs_exist_ok=True)
        shutil.rmtree(groups / controller)
    edit(tmp_path / "proc/self/mountinfo", r"^.*cpuacct\n", "")
    edit(tmp_path / "proc/self/mountinfo", r"/ (\S+)/cpu (.*),cpu$", rf"/{part} \1/both \2,cpu,cpuacct")
    edit(tmp_path / f"proc/{pid}/cgroup", r"^2:cpuacct.*\n1:cpu:", "1:cpu,cpuacct:")

    assert read(pid, container, tmp_path) == COUNTERS["lab-v1"]
