"""The example `postgres` keeps its rows in a pool that has fewer nodes than zones."""

import json
import re

import pytest

from quorate.contract.labels import LABEL_ZONE
from quorate.swarm.state.services import constraints_of

from .. import engine_api
from ..cluster.database_cluster import SERVICE, database_cluster
from ..cluster.deploying import STACK
from ..cluster.postgres import OFFICIAL_START, push_postgres
from ..docker_cli import docker
from ..example_stacks import EXAMPLES, deploy_stack, running_tasks
from ..waiting import eventually

pytestmark = pytest.mark.part("data")

FIRST, SECOND = "use1-az1", "use1-az2"
"""The lab's Auto Scaling breaks ties in favor of the first zone, so the volume goes into the second."""


def workers(cluster):
    """Return the zone of each ready worker, by instance ID."""
    nodes = engine_api.ask(cluster.manager(), "/nodes", role=["worker"])
    ready = (node["Spec"] for node in nodes if node["Status"]["State"] == "ready")
    return {spec["Name"]: spec["Labels"][LABEL_ZONE] for spec in ready if spec.get("Name")}


def entries(cluster):
    """Return the counts that the running ledger has logged."""
    tasks = [task["ID"] for task in running_tasks(cluster.manager(), f"{STACK}_ledger")]
    log = docker(cluster.manager(), "service", "logs", "--raw", tasks[0]) if tasks else ""
    return [int(count) for count in re.findall(r"(\d+) entries", log)]


def assert_ledger_continues(cluster, before):
    """Wait for a new commit, and return the count. A blank volume would have started again at 1."""
    seen = len(entries(cluster))
    counts = eventually(lambda: len(found := entries(cluster)) > seen and found, pause=1)
    assert counts == sorted(counts) and counts[-1] > before and (counts[0] > 1 or not before)
    return counts[-1]


def test_the_postgres_example_keeps_its_volume_through_scale_in_roll_and_termination(tmp_path, monkeypatch):
    zones = [FIRST, SECOND]
    with database_cluster(tmp_path, pool={"zones": zones}) as cluster:
        engine, compose = cluster.manager(), str(EXAMPLES / "postgres/compose.yaml")
        image = push_postgres(engine, "official-postgres", OFFICIAL_START, ["psql", "pg_isready"])
        monkeypatch.setenv("POSTGRES_IMAGE", image)
        monkeypatch.setenv("DB_SIZE", "2")
        (password := tmp_path / "password").write_text("example")
        docker(engine, "secret", "create", "postgres-password", str(password))
        other, home = sorted(workers(cluster), key=workers(cluster).get)

        cluster.run(f"drain {other}")
        deployed = cluster.deployer.deploy(compose, "--json")
        assert (deployed.code, deployed.document["volume_zones"]) == (0, {SERVICE: SECOND}), deployed.said
        cluster.run(f"undrain {other}")
        assert_ledger_continues(cluster, 0)

        monkeypatch.setenv("DB_SIZE", "1")
        shrunk = cluster.deployer.deploy(compose, "--check", "--json")
        assert [problem["code"] for problem in shrunk.document["problems"]] == ["volume-shrink"]

        (task,) = running_tasks(engine, SERVICE)
        refused = cluster.run(f"drain {home} --interrupt", exit_code=1)
        assert f"is in zone {SECOND}" in json.dumps(refused)
        cluster.run("scale general=1 --accept-exposure")
        assert [running["ID"] for running in running_tasks(engine, SERVICE)] == [task["ID"]]

        # `docker stack deploy` removes the zone constraint.
        deploy_stack(engine, STACK, "postgres/compose.yaml", POSTGRES_IMAGE=image, DB_SIZE=2)
        constraint = f"node.labels.{LABEL_ZONE}=={SECOND}"
        eventually(
            lambda: constraints_of(engine_api.ask(engine, f"/services/{SERVICE}")["Spec"]) == [constraint]
        )
        count = assert_ledger_continues(cluster, 0)

        cluster.publish_image()
        cluster.run("roll general --interrupt --bake-time 1s")
        eventually(lambda: list(workers(cluster).values()) == [SECOND])
        (successor,) = workers(cluster)
        assert successor != home
        count = assert_ledger_continues(cluster, count)

        cluster.aws("autoscaling").terminate_instance_in_auto_scaling_group(
            InstanceId=successor, ShouldDecrementDesiredCapacity=False
        )
        eventually(lambda: FIRST in workers(cluster).values(), pause=1)
        eventually(
            lambda: SECOND in [zone for key, zone in workers(cluster).items() if key != successor], pause=1
        )
        eventually(lambda: list(workers(cluster).values()) == [SECOND], pause=1)
        assert_ledger_continues(cluster, count)
        assert len(cluster.ebs_volumes()) == 1
        assert cluster.control("GET", "denials")["denials"] == []
