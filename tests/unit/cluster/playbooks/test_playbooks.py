"""Commands run through real Ansible, with `run_task` replaced by a function that records its arguments."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from tests.broken_ansible import CAUSE, break_ansible

from quorate.client.access.ssh import proxy_command
from quorate.cluster.playbooks import run_playbook
from quorate.errors import UsageError
from quorate.resources import resource_path

TEMPLATE = "{{ 6*7 }}{{ lookup('pipe', 'echo > $HOME/evaluated') }}"
NAMES = [
    TEMPLATE,
    "{% if",
    "$(echo > $HOME/evaluated)",
    "no",
    "010",
    "null",
    "a,b",
    "[1]",
    "a\nb: 'c",
    "\x1b[K🐳",
]
RECORDER = """\
import json, pathlib, sys, time, types

def run_task(say, **options):
    with (pathlib.Path.home() / "calls").open("a") as calls:
        print(json.dumps(options), file=calls, flush=True)
        if options["pool"] == "endless":
            time.sleep(300)
    services = [{"service": name} for name in options["nodes"]]
    say(" ".join(["started", *options["nodes"]]))
    return {"exit_code": 0, "msg": "done", "forecast": {"services": services}}

sys.modules["quorate.cluster.playbooks.playbook_task"] = types.SimpleNamespace(run_task=run_task)
"""
COMMAND = [sys.executable, "-m", "quorate", "cluster", "--cluster", "abc", "--region", "us-east-1", "--json"]


@pytest.fixture
def environment(tmp_path):
    """A minimal environment: no UTF-8 locale, and neither the virtual environment nor setpriv on PATH."""
    (tmp_path / "sitecustomize.py").write_text(RECORDER)
    (tmp_path / "env").symlink_to("/usr/bin/env")
    isolated = {"AWS_EC2_METADATA_DISABLED": "true", "AWS_ENDPOINT_URL": "http://127.0.0.1:9"}
    return {
        **dict.fromkeys(["HOME", "PATH", "PYTHONPATH", "TMPDIR"], str(tmp_path)),
        "LC_ALL": "C",
        **isolated,
    }


@pytest.fixture
def cluster(tmp_path, environment):
    def run(*argv):
        done = subprocess.run([*COMMAND, *argv], env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        assert not (tmp_path / "evaluated").exists()
        assert "\x1b" not in done.stderr
        return [json.loads(line) for line in (tmp_path / "calls").read_text().splitlines()], json.loads(
            done.stdout
        )

    return run


def error_of_drain(environment):
    done = subprocess.run(
        [*COMMAND, "drain", "a"], env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode != 0
    assert "Traceback" not in done.stderr
    return done.stderr.splitlines()[-1]


@pytest.mark.slow
@pytest.mark.parametrize("package", ["ansible", "ansible_runner"])
def test_a_crash_at_import_shows_its_cause_without_verbose_output(environment, tmp_path, package):
    assert error_of_drain(environment | break_ansible(tmp_path, package)).endswith(CAUSE)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fault", "cause"),
    [
        ("worker = lambda **_: os._exit(9)", "A worker was found in a dead state"),
        ("worker = lambda **_: 1 / 0", "division by zero"),
        ("sys.modules['ansible.executor.playbook_executor'] = Mock(PlaybookExecutor=divide)", "by zero"),
        ("sys.modules['ansible.executor.play_iterator'] = Mock(PlayIterator=divide)", "by zero"),
    ],
    ids=["dead worker", "task", "before the play", "during the play"],
)
def test_a_later_crash_shows_its_cause_without_verbose_output(environment, tmp_path, fault, cause):
    (tmp_path / "sitecustomize.py").write_text(
        "import os, sys\nfrom unittest.mock import Mock\n"
        "worker = divide = lambda *_, **__: 1 / 0\n"
        f"{fault}\n"
        "if 'playbook' in sys.orig_argv:\n"
        "    sys.modules['quorate.cluster.playbooks.playbook_task'] = Mock(run_task=worker)\n"
    )

    assert cause in error_of_drain(environment)


def test_ansible_does_not_expand_templates_in_node_names_and_results(cluster):
    [options], result = cluster("drain", *NAMES, "--check", "--verbose")
    assert (options["nodes"], options["check"]) == (NAMES, True)
    assert [service["service"] for service in result["services"]] == NAMES


@pytest.mark.slow
@pytest.mark.parametrize(
    ("argv", "expected"),
    [
        (["undrain", *NAMES], [{"nodes": NAMES, "check": False}]),
        (["level", *NAMES], [{"kind": "level", "services": NAMES}]),
        (["scale", f"{TEMPLATE}=0", "--interrupt"], [{"pool": TEMPLATE, "delete_volumes": None}]),
        (
            ["scale", "no=1", "--delete-volumes", "--rebalance"],
            [{"pool": "no", "delete_volumes": []}, {"kind": "level"}],
        ),
        (["scale", "a=1", "--delete-volumes", *NAMES], [{"delete_volumes": NAMES}]),
        (
            ["roll", "a", "--window", TEMPLATE, "--only", *NAMES, "--delete-volumes"],
            [{"window": TEMPLATE, "only": NAMES, "delete_volumes": []}],
        ),
        (
            ["roll", "a", "--force", "--delete-volumes", "x", "--delete-volumes", "y"],
            [{"force": True, "delete_volumes": ["x", "y"]}],
        ),
    ],
)
def test_command_line_options_reach_the_ansible_task_unchanged(cluster, argv, expected):
    calls, _ = cluster(*argv)
    assert [{key: call[key] for key in keys} for call, keys in zip(calls, expected, strict=True)] == expected


@pytest.mark.slow
@pytest.mark.timeout(120)
def test_the_ansible_task_stops_when_the_cli_is_killed(environment, tmp_path):
    os.mkfifo(tmp_path / "calls")
    with (
        subprocess.Popen([*COMMAND, "roll", "endless"], env=environment) as command,
        (tmp_path / "calls").open() as task,
    ):
        assert task.readline()
        command.kill()
        command.wait()
        assert task.read() == ""  # returns when the task's process exits


@pytest.mark.slow
def test_the_status_playbook_does_not_expand_variables(environment):
    playbook = resource_path("ansible/playbooks/status.yml")
    command = [Path(sys.executable).with_name("ansible-playbook"), playbook, "-e", "cluster=$HOME"]
    env = {**environment, "PATH": os.defpath, "LC_ALL": "C.UTF-8"}
    done = subprocess.run(command, env=env, input="", capture_output=True, text=True, check=False)
    assert "invalid cluster name '$HOME'" in done.stdout


@pytest.fixture
def ansible_playbook(environment, tmp_path):
    """Run a play from another directory, without ansible.cfg, and return the exit code and the requests."""

    def run(play, *argv):
        playbook = resource_path(play) if "/" in play else play
        command = [Path(sys.executable).with_name("ansible-playbook"), playbook, *argv]
        env = {**environment, "LC_ALL": "C.UTF-8", "PATH": os.defpath}
        done = subprocess.run(
            command, env=env, cwd=tmp_path, input="", capture_output=True, text=True, check=False
        )
        assert (tmp_path / "calls").exists(), done.stdout + done.stderr
        calls = map(json.loads, (tmp_path / "calls").read_text().splitlines())
        return done.returncode, [" ".join([call["kind"], *call["nodes"]]) for call in calls]

    return run


EXAMPLE = "examples/rolling-maintenance/play.yml"
MANUAL = "docs/clusters/ansible.md"


@pytest.mark.parametrize("ssh_exit", [pytest.param(1, id="failed"), pytest.param(255, id="unreachable")])
def test_the_rolling_play_leaves_one_node_drained_if_its_work_fails(ansible_playbook, tmp_path, ssh_exit):
    (ssh := tmp_path / "ssh").write_text(f"#!/bin/sh\nexit {ssh_exit}\n")
    ssh.chmod(0o755)
    (tmp_path / "hosts").write_text("[role_worker]\nw1\nw2\n")
    # Without pipelining, Ansible reports every failure of this program as an unreachable host.
    variables = f"ansible_ssh_executable={ssh} ansible_pipelining=true ansible_python_interpreter=python3"
    code, requests = ansible_playbook(EXAMPLE, "-i", "hosts", "-e", variables)
    assert code == (run_playbook.UNREACHABLE if ssh_exit == 255 else run_playbook.FAILED)
    assert requests == ["drain w1"]


def test_the_manuals_play_drains_undrains_and_rebalances(ansible_playbook):
    example = "examples/drain-node/play.yml"
    assert f"```yaml\n{resource_path(example).read_text()}```" in resource_path(MANUAL).read_text()
    assert ansible_playbook(example, "-e", "node=a") == (0, ["drain a", "undrain a", "level"])


@pytest.mark.slow
def test_a_play_can_import_every_requesting_playbook_of_the_collection(ansible_playbook, tmp_path):
    names = ["drain", "undrain", "rebalance", "scale", "roll", "roll_managers", "replace", "upgrade"]
    imports = [{"import_playbook": f"quorate.swarm.{name}"} for name in names]
    (tmp_path / "all.yml").write_text(json.dumps(imports))

    code, requests = ansible_playbook("all.yml", "-e", "node=a pool=general size=1")

    assert code == 0
    assert ", ".join(requests) == (
        "drain a, undrain a, level, scale, roll, roll-managers, replace a, upgrade"
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "variable", "expected"),
    [
        ("drain", "node=a", "drain a"),
        ("undrain", "node=a", "undrain a"),
        ("drain", "misspelt=a", "drain"),
        ("replace", "node=a", "replace a"),
        ("replace", "nodes=a", "replace a"),
    ],
)
def test_playbooks_take_either_node_or_nodes(ansible_playbook, name, variable, expected):
    assert ansible_playbook(f"ansible/playbooks/{name}.yml", "-e", variable) == (0, [expected])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "variables", "expected"),
    [
        ("drain", "pattern=pool_general node=m1", "drain w1 w2"),
        ("undrain", "pattern=pool_general node=m1", "undrain w1 w2"),
        ("drain", "pattern=pool_misspelt node=m1", "drain"),
        ("drain", "nodes=w2 pattern=pool_general node=m1", "drain w2"),
        ("replace", "nodes=w2 pattern=pool_general node=m1", "replace m1"),
    ],
)
def test_a_variable_for_another_playbook_does_not_change_the_selected_nodes(
    ansible_playbook, tmp_path, name, variables, expected
):
    (tmp_path / "hosts").write_text("m1\n[pool_general]\nw1\nw2\n")
    result = ansible_playbook(f"ansible/playbooks/{name}.yml", "-i", "hosts", "-e", variables)
    assert result == (0, [expected])


@pytest.mark.parametrize("names", [[], [""], None])
def test_an_empty_volume_list_in_a_playbook_is_not_consent_to_delete_volumes(names):
    assert run_playbook.task_options({"kind": "scale", "delete_volumes": names})["delete_volumes"] is None


@pytest.mark.parametrize(
    ("proxies", "expected"), [({}, {"no_proxy": "*"}), ({"https": "http://p"}, {"https_proxy": "http://p"})]
)
def test_on_macos_http_proxy_settings_are_read_before_ansible_forks(proxies, expected, monkeypatch, tmp_path):
    monkeypatch.setattr(sys, "platform", "darwin")
    monkeypatch.setattr(run_playbook, "getproxies", lambda: proxies)
    assert expected.items() <= run_playbook._environment(tmp_path).items()


def test_an_aws_profile_name_cannot_inject_an_ssh_directive_or_a_shell_command():
    assert proxy_command(["env", "AWS_PROFILE=$(id) %h"]) == "env 'AWS_PROFILE=$(id) %%h'"
    with pytest.raises(UsageError, match="control characters"):
        proxy_command(["env", "AWS_PROFILE=a\nUser root"])
