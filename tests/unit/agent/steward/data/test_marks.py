"""Which of a node's volumes a service's marks cover."""

import pytest

from quorate.contract.inventory import LocalMount, MountKind
from quorate.swarm.rules.service_mounts import ServiceSpecs, may_run_on
from quorate.swarm.state.services import read_service
from quorate.swarm.state.snapshot import Node

from ..autoscale.played_pools import Fleet, PlayedPools


def volume(name):
    return ({"Type": "volume", "Source": name, "Target": "/data"},)


def service(source, labels):
    template = {"ContainerSpec": {"Image": "app", "Mounts": list(volume(source))}}
    spec = {
        "Name": "app",
        "Labels": labels,
        "TaskTemplate": template,
        "Mode": {"Replicated": {"Replicas": 2}},
    }
    return read_service({"ID": "s1", "Version": {"Index": 1}, "Spec": spec})


@pytest.mark.parametrize("labels", [{}, {"quorate.volumes.disposable": "true"}], ids=["control", "marked"])
def test_a_disposable_label_does_not_cover_a_volume_that_is_no_longer_mounted(labels):
    cluster = PlayedPools(Fleet(desired=2))
    cluster.swarm.deploy("app", 1, mounts=volume("uploads"))
    cluster.run(60)
    assert any("uploads" in node.volumes for node in cluster.workers())
    # The next release mounts only a cache. `uploads` stays on its node, waiting to be migrated.
    cluster.swarm.deploy("app", 0, mounts=volume("cache"), labels=labels)
    cluster.run(1800)
    assert "uploads" not in cluster.deleted and len(cluster.workers()) == 1


@pytest.mark.parametrize("mark", ["disposable", "replicated"])
@pytest.mark.parametrize(
    ("value", "source", "mount", "covered"),
    [
        ("true", "cache", LocalMount(MountKind.VOLUME, "cache", ("app",)), True),
        ("true", "cache", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("*", "cache", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("true", "cache", LocalMount(MountKind.BIND, "/srv/uploads", ("app",)), False),
        ("true", "cache-{{.Task.Slot}}", LocalMount(MountKind.VOLUME, "cache-2", ("app",)), True),
        ("true", "cache-{{.Task.Slot}}", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("true", "cache-{{.Task.Slot}}", LocalMount(MountKind.VOLUME, "cache-keys", ("app",)), False),
        ("true", "{{.Service.Name}}", LocalMount(MountKind.VOLUME, "app", ("app",)), True),
        ("true", "{{.Service.Name}}", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("true", "{{ .Task.Name }}", LocalMount(MountKind.VOLUME, f"app.2.{'x' * 25}", ("app",)), True),
        ("true", "{{ .Task.Name }}", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("true", "{{.Task.ID}}", LocalMount(MountKind.VOLUME, "x" * 25, ("app",)), True),
        ("true", "{{.Task.ID}}", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("true", "cache-{{.Node.Hostname}}", LocalMount(MountKind.VOLUME, "cache-ip-10", ("app",)), True),
        ("true", "{{.Node.Hostname}}", LocalMount(MountKind.VOLUME, "uploads", ("app",)), False),
        ("true", "cache", LocalMount(MountKind.ANONYMOUS, "app:/from-the-image", ("app",)), True),
        ("cache-*", "cache-v2", LocalMount(MountKind.VOLUME, "cache-v1", ("app",)), True),
    ],
)
def test_a_volume_label_of_true_covers_current_mounts_and_a_pattern_covers_old_ones(
    mark, value, source, mount, covered
):
    specs = ServiceSpecs([service(source, {f"quorate.volumes.{mark}": value})], ())
    assert getattr(specs.classify([mount]), mark if covered else "data") == (mount,)


@pytest.mark.parametrize("schedulable", [True, False])
def test_a_demoted_manager_may_hold_an_idle_services_volume_only_if_it_ran_tasks(schedulable):
    node = Node(
        "n1", "10.0.0.1", availability="drain", labels={"quorate.schedulable": str(schedulable).lower()}
    )
    assert may_run_on(service("rows", {}), node) == schedulable


def test_status_is_silent_only_about_a_disposable_volume():
    cluster = PlayedPools(Fleet(desired=2))
    cluster.swarm.deploy("app", 1, mounts=volume("uploads"))
    cluster.swarm.deploy("other", 1, mounts=volume("cache"), labels={"quorate.volumes.disposable": "cache"})
    cluster.run(60)
    assert "volume uploads" in cluster.warnings
    assert "cache" not in cluster.warnings
