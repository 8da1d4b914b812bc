"""The address count lists only the tasks that can hold an address."""

from types import SimpleNamespace

from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.networks import Networks

BACK = {"Id": "n", "Name": "back", "Scope": "swarm", "IPAM": {"Config": [{"Subnet": "10.0.0.0/24"}]}}


def count(targets, tasks):
    """Return the count of the network `back` on a ready and a down node, and the number of task listings."""
    listings = []

    def list_tasks(filters):
        listings.append(filters)
        fields = {"node": "NodeID", "desired-state": "DesiredState"}
        return [task for task in tasks if all(task[fields[key]] in filters[key] for key in filters)]

    spec = {"Name": "api", "TaskTemplate": {"Networks": [{"Target": target} for target in targets]}}
    engine = Engine("unix:///unused")
    engine._api = SimpleNamespace(
        networks=lambda: [BACK],
        nodes=lambda: [{"ID": state, "Status": {"State": state}} for state in ("ready", "down")],
        services=lambda: [{"ID": "s", "Spec": spec}],
        tasks=list_tasks,
        iter_tasks=list_tasks,
    )
    (back,) = Networks(engine).count()
    return back, len(listings)


def running(node, desired):
    attachments = [{"Network": {"ID": "n"}, "Addresses": ["10.0.0.2/24"]}]
    task = {"ServiceID": "s", "NodeID": node, "DesiredState": desired, "Status": {"State": "running"}}
    return task | {"NetworksAttachments": attachments}


def test_job_tasks_and_replaced_tasks_on_a_down_node_each_use_an_overlay_address():
    tasks = [running("ready", "complete"), running("down", "shutdown"), running("down", "running")]
    back, _ = count(["n"], tasks)
    assert (len(back.tasks), back.nodes) == (3, {"ready", "down"})


def test_counting_addresses_lists_no_tasks_if_no_service_is_on_an_overlay_network():
    back, listings = count([], [])
    assert (back.needed, listings) == (0, 0)
