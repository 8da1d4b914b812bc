"""From an empty directory to a cluster on real engines and back, with an installed Quorate."""

import json

from quorate_lab.hosts import sweep
from quorate_lab.hosts.names import Names

from .lab_project import lab_project


def test_a_new_project_forms_a_cluster_deploys_drains_and_leaves_nothing(installed, tmp_path):
    with lab_project(installed, tmp_path) as mine:
        generated = set(mine.root.iterdir())
        state = mine.root / ".lab"

        assert "mine-lab  healthy  5 managers 2-2-1, 3 workers" in mine.quorate("lab up")
        assert mine.status()["tolerates"] == {"nodes": 2, "zones": 1}
        assert "any one zone" in mine.quorate("layout live")

        mine.quorate("lab image busybox")
        mine.quorate("cluster deploy hello compose.yaml")
        before = nodes_of_running_tasks(mine)
        assert len(before) == 3

        worker = before[0]
        mine.quorate(f"cluster drain {worker}")
        after = nodes_of_running_tasks(mine)
        assert len(after) == 3
        assert worker not in after
        assert docker(mine, "node inspect --format {{.Spec.Availability}} " + worker) == ["drain"]

        assert sweep.find(Names.of(state))
        mine.quorate("lab down")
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
