"""Follow the local tutorial on real engines, with an installed Quorate."""

import json

from quorate_lab.hosts import sweep
from quorate_lab.hosts.names import Names

from ..lab.waiting import eventually
from .lab_project import lab_project
from .tutorial import commands


def test_the_aws_tutorial_deploys_with_commands_that_the_local_tutorial_runs():
    local = commands("local", "Deploy a service") + commands("local", "Drain a node and lose a zone")
    assert set(commands("aws", "Deploy a service")) <= set(local)


def test_a_new_project_forms_a_cluster_deploys_drains_and_leaves_nothing(installed, tmp_path):
    _init, _cd, doctor, up = commands("local", "Create the cluster")
    push, deploy, list_tasks = commands("local", "Deploy a service")
    status, drain, undrain, zone_down, lab_status, zone_up = commands("local", "Drain a node and lose a zone")
    (down,) = commands("local", "Remove the cluster")
    with lab_project(installed, tmp_path) as mine:
        generated = set(mine.root.iterdir())
        state = mine.root / ".lab"

        mine.run(doctor)
        assert "mine-lab  healthy  5 managers 2-2-1, 3 workers" in mine.run(up)
        assert mine.status()["tolerates"] == {"nodes": 2, "zones": 1}
        assert "any one zone" in mine.quorate("layout live")

        mine.run(push)
        mine.run(deploy)
        assert "hello_web.3" in mine.run(list_tasks)
        before = nodes_of_running_tasks(mine)
        assert len(before) == 3

        worker = before[0]
        eventually(lambda: mine.run(status))
        mine.run(drain.replace("NODE", worker))
        after = nodes_of_running_tasks(mine)
        assert len(after) == 3
        assert worker not in after
        assert docker(mine, "node inspect --format {{.Spec.Availability}} " + worker) == ["drain"]
        mine.run(undrain.replace("NODE", worker))
        assert docker(mine, "node inspect --format {{.Spec.Availability}} " + worker) == ["active"]

        mine.run(zone_down)
        eventually(lambda: mine.run(lab_status, code=1))
        eventually(lambda: mine.status()["leader"])
        mine.run(zone_up)

        assert sweep.find(Names.of(state))
        mine.run(down)
        assert not sweep.find(Names.of(state))
        assert {path.name for path in state.iterdir()} == {"lab", "lock", "log"}
        assert set(mine.root.iterdir()) == generated | {state}


def docker(project, arguments):
    return project.quorate(f"lab exec {project.status()['leader']} -- docker {arguments}").splitlines()


def nodes_of_running_tasks(project):
    tasks = docker(project, "service ps hello_web --format '{{.Node}} {{.CurrentState}}'")
    # Docker shows the node's name, which the steward sets to its instance ID.
    hostnames = {
        host["instance_id"]: host["name"] for host in json.loads(project.quorate("lab hosts --json"))
    }
    return [hostnames.get(node, node) for node, state, *_ in map(str.split, tasks) if state == "Running"]
