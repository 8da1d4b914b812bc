"""Operate the sample project on real engines, with an installed Quorate."""

import json
import re
import shlex
import subprocess

from quorate_lab.hosts import sweep
from quorate_lab.hosts.names import Names

from ..lab.waiting import eventually
from .lab_project import lab_project


def test_the_sample_project_runs_from_start_to_end_and_cleans_up(installed, tmp_path):
    forward, curl = "quorate cluster forward hello_web 8080:8080", "curl http://127.0.0.1:8080/"
    with lab_project(installed, tmp_path) as project:
        generated = set(project.root.iterdir())
        state = project.root / ".lab"

        project.quorate("doctor")
        assert "mine-lab  healthy  5 managers 2-2-1, 3 workers" in project.quorate("lab up")
        assert project.status()["tolerates"] == {"nodes": 2, "zones": 1}
        assert "any one zone" in project.quorate("layout live")

        project.quorate("lab image busybox")
        project.quorate("cluster deploy hello compose.yaml")
        with subprocess.Popen(
            shlex.split(forward), env=installed.environment, cwd=project.root, stdout=subprocess.PIPE
        ) as forwarding:
            try:
                assert forwarding.stdout.readline().startswith(b"Forwarding 127.0.0.1:8080 ")
                assert eventually(lambda: project.run(curl)).startswith("hello from ")
            finally:
                forwarding.terminate()
        before = nodes_of_running_tasks(project)
        assert len(before) == 3

        worker = before[0]
        eventually(lambda: project.quorate("cluster status"))
        project.quorate(f"cluster drain {worker}")
        after = nodes_of_running_tasks(project)
        assert len(after) == 3
        assert worker not in after
        assert docker(project, "node inspect --format {{.Spec.Availability}} " + worker) == ["drain"]
        project.quorate(f"cluster undrain {worker}")
        assert docker(project, "node inspect --format {{.Spec.Availability}} " + worker) == ["active"]

        if (installed.commands / "ansible-playbook").exists():
            drain_through_the_collection(project, worker, tmp_path / "plays")

        project.quorate("lab zone down use1-az1")
        eventually(lambda: project.quorate("lab status", code=1))
        eventually(lambda: project.status()["leader"])
        project.quorate("lab zone up use1-az1")

        assert sweep.find(Names.of(state))
        project.quorate("lab down")
        assert not sweep.find(Names.of(state))
        assert {path.name for path in state.iterdir()} == {"lab", "lock", "log"}
        assert set(project.root.iterdir()) == generated | {state}


def drain_through_the_collection(project, worker, folder):
    """Run the manual's play and the playbooks in an empty directory, with only the lab's variables."""
    folder.mkdir()
    play, _deployment = re.findall(r"```yaml\n(.*?)```", project.quorate("docs ansible"), re.DOTALL)
    (folder / "play.yml").write_text(play)

    def run(arguments):
        return project.shell(f"cd {folder}; ansible-playbook {arguments} -e node={worker}", input="")

    def availability():
        return docker(project, "node inspect --format {{.Spec.Availability}} " + worker)

    assert "drain would change" in run("play.yml --check")
    assert availability() == ["active"]

    assert "changed=1" in run("quorate.swarm.drain")
    assert "changed=0" in run("quorate.swarm.drain")
    assert availability() == ["drain"]

    # The first run finds the node drained, and the second has to move a task off it.
    for drain in ("ok", "changed"):
        results = re.findall(r"^(\w+): \[localhost\]", run("play.yml"), re.MULTILINE)
        assert results == [drain, "ok", "changed", "changed"]
        assert availability() == ["active"]
        assert worker in nodes_of_running_tasks(project)

    assert "changed=0" in run("quorate.swarm.undrain")
    assert "survives the loss of any one zone" in eventually(lambda: run("quorate.swarm.status"))


def docker(project, arguments):
    return project.quorate(f"lab exec {project.status()['leader']} -- docker {arguments}").splitlines()


def nodes_of_running_tasks(project):
    tasks = docker(project, "service ps hello_web --format '{{.Node}} {{.CurrentState}}'")
    # Docker shows the node's name, which the steward sets to its instance ID.
    hostnames = {
        host["instance_id"]: host["name"] for host in json.loads(project.quorate("lab hosts --json"))
    }
    return [hostnames.get(node, node) for node, state, *_ in map(str.split, tasks) if state == "Running"]
