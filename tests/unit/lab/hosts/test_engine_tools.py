"""The lab finds its downloaded programs, and pushes with either image store."""

import io
import subprocess
import sys
from unittest.mock import Mock

from quorate_lab.daemon import spawn
from quorate_lab.docker_tools import docker_tools
from quorate_lab.hosts import engines, registry
from quorate_lab.hosts.names import Names

from ....lab.debian_13 import cli_folder


def test_the_daemon_uses_the_engine_cache_of_its_starter(tmp_path, monkeypatch):
    monkeypatch.setattr(spawn, "CACHE_HOME", tmp_path)
    monkeypatch.setattr(spawn, "fork_server", server := Mock())
    spawn.spawn(Names(tmp_path), 0)

    script = "from quorate_lab.hosts.engines import CACHE; print(CACHE)"
    cache = subprocess.check_output(
        [sys.executable, "-c", script], env=server.run.call_args.kwargs["environment"]
    )

    assert cache.decode().startswith(str(tmp_path))


def test_the_engine_wrapper_names_a_missing_engine_instead_of_running_itself(tmp_path, monkeypatch):
    monkeypatch.setattr(engines, "engine_root", lambda _: tmp_path / "missing")
    engines.install_engine(tmp_path, "26.1")

    path = {"PATH": f"{tmp_path}/usr/local/sbin"}
    result = subprocess.run(["dockerd"], env=path, capture_output=True, text=True, check=False)

    assert "missing/usr/sbin/dockerd" in result.stderr


def test_a_push_without_an_aux_record_returns_the_digest(monkeypatch):
    lines = [{"status": "Pushed"}, {"status": "1: digest: sha256:abc size: 527"}]
    monkeypatch.setattr("docker.api.client.APIClient", lambda **_: Mock(push=Mock(return_value=lines)))

    assert registry.push_rootfs("unix:///none", io.BytesIO(), "image", "1") == "sha256:abc"


def test_the_labs_shell_has_compose_and_buildx(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(cli_folder()), prepend=":")
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/none")
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path / "own"))

    for name, value in docker_tools(tmp_path).items():
        monkeypatch.setenv(name, value)

    assert [subprocess.call(["docker", plugin, "version"]) for plugin in ("compose", "buildx")] == [0, 0]
    assert docker_tools(tmp_path) == {}
    assert not (tmp_path / "own").exists()
