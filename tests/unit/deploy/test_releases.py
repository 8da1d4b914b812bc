"""Migrations, rollbacks and their records, through the command and against the in-memory engine."""

import gc
import gzip
import json
import subprocess

import pytest

from quorate.contract.durable_volumes import DurableVolume, VolumeRegistry
from quorate.contract.volume_options import parse_options
from quorate.deploy.read import cluster as cluster_readers
from quorate.swarm.state.deployments import LABEL_LOG, LABEL_LOG_ENTRIES, LOCK_SECONDS
from quorate.swarm.state.job_runs import run_spec

from ...memory_swarm.cluster import CALLER, IMAGE, service
from ...memory_swarm.steward import ECR, MemorySteward
from ...sampling import sampled
from .release_steps import MIGRATED, NOWHERE, PINNED, deploy, interrupt, release, with_database

FAILING_PROBE = {"Test": ["CMD-SHELL", "exit 1"], "Interval": 10**9}
GRACEFUL = "trap 'exit 0' TERM; sleep 6; echo finished"


@pytest.fixture
def steward(cluster, monkeypatch):
    return MemorySteward(cluster, monkeypatch)


def test_the_health_check_of_an_image_stops_no_migration_or_job(cluster):
    cluster.swarm.registry.push(IMAGE, healthcheck=FAILING_PROBE)
    job, web = (
        service("1", GRACEFUL, deploy={"mode": "replicated-job"}),
        {"image": "web", "depends_on": MIGRATED},
    )
    deploy(cluster, cluster.file({"migrate": service("1", GRACEFUL), "job": job, "web": web}))

    # The runs of a job are protected even if another tool has deployed it.
    template = cluster.engine.service("shop_job")
    del template.template["ContainerSpec"]["Healthcheck"]
    cluster.engine.create_service(run_spec(template, 1))
    cluster.sleep(10)

    finished = [task.name for task in cluster.swarm.tasks if b"finished" in cluster.swarm.logs(task.id)]
    assert sorted(finished) == ["shop_job", "shop_job-run-1", "shop_migrate"]


def test_a_migration_that_its_own_health_check_stops_fails_with_the_masked_output(cluster):
    cluster.aws_secrets["db"] = json.dumps({"user": "shop", "key": "hunter2#x"})
    probe = {"test": "echo refused hunter2%23x; exit 1", "interval": "1s"}
    top = {"secrets": {"db": {"labels": {"quorate.source": "secretsmanager:db"}}}}
    migration = {"healthcheck": probe, "secrets": ["db"]}

    result = cluster.deploy(release(cluster, "1", f"echo using hunter2#x; {GRACEFUL}", migration, top))

    assert (result.code, cluster.running()) == (1, [])
    assert "using ***" in result.stderr and "refused ***" in result.stderr and "hunter2" not in result.output


@pytest.mark.parametrize(
    "migration",
    sampled(
        [
            {"image": f"{ECR}/late:1"},
            {"deploy": NOWHERE},
            {"command": ["sh", "-c", "exit 3"], "deploy": {"restart_policy": {"condition": "on-failure"}}},
            {"command": ["sh", "-c", "exit 3"], "deploy": {"mode": "replicated-job"}},
        ],
        every=2,
    ),
    ids=["image pushed later", "node added later", "retries", "job"],
)
def test_a_failed_migration_never_starts_by_itself(cluster, migration):
    cluster.swarm.registry.missing.add(f"{ECR}/late:1")
    deploy(cluster, release(cluster, "1", migration=migration), "--force", "--allow", "image-missing", code=1)
    started = [task for task in cluster.swarm.history if task.started]

    cluster.swarm.registry.push(f"{ECR}/late:1")
    cluster.swarm.add_node("use1-az1", labels={"rack": "new"})
    cluster.swarm.elect_leader()
    migrate = cluster.engine.service("shop_migrate")
    cluster.engine.write_service(migrate, migrate.spec, "new credentials from an older steward")
    cluster.sleep(600)

    assert [task for task in cluster.swarm.history if task.started] == started and len(started) <= 3
    (row,) = cluster.run("cluster", "services", "--json").document["services"]
    assert (row["state"], "runs again in the next deployment" in row["cause"]) == ("failed", True)


def test_the_steward_withdraws_the_migration_of_a_killed_deployment_once_its_lock_expires(cluster, steward):
    def kill(*_request):
        if cluster.runs("shop_migrate") and not steward.is_acting:
            raise SystemExit(137)

    cluster.before_call.append(kill)
    cluster.deploy(release(cluster, "1", migration={"deploy": NOWHERE}), "--force")
    steward.pass_time(LOCK_SECONDS - 10)
    assert cluster.runs("shop_migrate") == ["1 pending"]

    steward.pass_time(30)
    cluster.swarm.add_node("use1-az1", labels={"rack": "new"})
    steward.pass_time(30)
    assert cluster.runs("shop_migrate") == ["1 shutdown"]


@pytest.mark.slow
def test_a_migration_that_nothing_waits_for_any_more_stays_a_migration(cluster):
    deploy(cluster, release(cluster, "1"))
    deploy(cluster, cluster.file({"migrate": service("1", "true"), "web": service("2")}))
    cluster.sleep(60)
    assert (cluster.runs("shop_migrate"), cluster.running()) == (["1 complete"], ["web 2"])

    server = service("3", deploy={"restart_policy": {"condition": "any"}})
    assert deploy(cluster, cluster.file({"migrate": server, "web": service("2")}))["migrations"] == {}


def test_migrations_run_one_at_a_time_even_after_a_rename(cluster):
    interrupt(cluster, release(cluster, "1", "sleep 8"), lambda: cluster.running() == ["migrate 1"])
    web = service("2", depends_on=dict.fromkeys("ab", MIGRATED["migrate"]))

    deploy(
        cluster,
        cluster.file({"a": service("2", "sleep 2"), "b": service("2", "sleep 2"), "web": web}),
        "--prune",
    )

    first, second, third, _ = cluster.swarm.history
    assert first.state == "complete" and first.ended < second.started and second.ended < third.started


def test_a_migration_runs_again_on_a_new_volume_and_with_rerun(cluster):
    deploy(cluster, with_database(cluster, "first"))
    file = with_database(cluster, "second")
    replaced = cluster.deploy(file, "--prune", "--allow", "volume-replaced")
    assert "because it has not run on volume shop_second" in replaced.stdout
    assert deploy(cluster, file, "--rerun", "migrate")["migration_reasons"] == {
        "shop_migrate": "--rerun names it"
    }
    assert cluster.runs("shop_migrate") == ["1 complete"] * 3
    assert [found["code"] for found in deploy(cluster, file, "--rerun", "web", code=1)["problems"]] == [
        "not-a-migration"
    ]


@pytest.mark.slow
def test_a_migration_runs_again_if_its_database_gets_another_host_path_or_none(cluster):
    def reason(volumes, *options):
        file = release(
            cluster, "1", migration={"depends_on": ["db"]}, db=service(volumes=volumes, deploy=PINNED)
        )
        return deploy(cluster, file, "--allow", "volume-replaced", *options)["migration_reasons"].get(
            "shop_migrate"
        )

    assert reason(["/mnt/old:/data"]) == "it is new"
    assert reason(["/mnt/old:/data", "/etc/ssl:/ssl:ro", "/run/db:/run/db"], "--check") is None
    assert reason(["/mnt/new:/data"], "--check") == "it has not run on volume /mnt/new"
    assert reason([]) == "shop_db no longer mounts its data"
    assert cluster.runs("shop_migrate") == ["1 complete"] * 2


def test_a_migration_runs_again_if_the_deployment_moves_its_database_to_another_node(cluster):
    for host in ("ip-10-0-0-2", "ip-10-0-0-3"):
        placement = {"placement": {"constraints": [f"node.hostname=={host}"]}}
        result = cluster.deploy(with_database(cluster, "data", deploy=placement))
    assert "because volume shop_data is on another node" in result.stderr
    assert (result.code, cluster.runs("shop_migrate")) == (0, ["1 complete"] * 2)


def test_a_migration_runs_again_after_its_durable_volume_is_restored(cluster, monkeypatch):
    def register(volume_id):
        volume = DurableVolume(
            volume_id, "shop_data", "use1-az1", parse_options({"size": "1"}), volume_id=volume_id
        )
        facts[:] = [cluster_readers.VolumeFacts(registry=VolumeRegistry(1).with_volume(volume))]

    facts = []
    monkeypatch.setattr(cluster_readers, "read_volume_facts", lambda _: facts[0])
    file = with_database(cluster, "data", {"driver": "quorate-ebs", "driver_opts": {"size": 1}})
    register("vol-1")
    deploy(cluster, file)
    assert deploy(cluster, file, "--check")["migrations"] == {"shop_migrate": "skip"}

    register("vol-2")

    reasons = deploy(cluster, file)["migration_reasons"]
    assert reasons == {"shop_migrate": "volume shop_data was replaced or restored"}
    assert cluster.runs("shop_migrate") == ["1 complete"] * 2


@pytest.mark.slow
def test_the_rollback_after_a_resumed_deployment_restores_the_previous_release(cluster):
    deploy(cluster, release(cluster, "1", worker=service("1")))
    # Only the log of deployments shows that this one did not finish: its migration is unchanged.
    file = cluster.file(
        {
            "migrate": service("1", "true"),
            "worker": service("2"),
            "web": service("2", depends_on=MIGRATED | {"worker": {"condition": "service_healthy"}}),
        }
    )
    interrupt(cluster, file, lambda: "worker 2" in cluster.running())
    cluster.sleep(30)

    assert deploy(cluster, file)["way_back"].endswith("--revision 1")
    deploy(cluster, "--revision", 1)
    assert cluster.running() == ["web 1", "worker 1"]
    assert "revision-not-converged" in cluster.deploy("--revision", 2, "--check").stdout


def test_a_rollback_waits_for_a_migration_that_it_prunes(cluster):
    deploy(cluster, cluster.file({"web": service("1")}))
    stopped = interrupt(cluster, release(cluster, "2", "sleep 8"), lambda: "migrate 2" in cluster.running())
    assert stopped.stderr.endswith("--revision 1 --prune\n")

    deploy(cluster, "--revision", 1, "--prune")

    assert (cluster.runs("shop_migrate"), cluster.names("service")) == (["2 complete"], ["shop_web"])


def test_a_rollback_after_an_interrupted_deployment_skips_a_newly_declared_migration(cluster):
    job = {"deploy": {"mode": "replicated-job"}}
    deploy(cluster, cluster.file({"migrate": service("1", "true", **job)}))
    interrupt(cluster, release(cluster, "2", migration=job), lambda: True)
    assert deploy(cluster, "--revision", 1, "--check")["migrations"] == {"shop_migrate": "skip"}


def test_a_release_that_converges_after_its_timeout_becomes_the_rollback_target(cluster):
    deploy(cluster, cluster.file({"web": service("1")}), "--timeout", "2s", code=1)
    cluster.sleep(10)
    assert deploy(cluster, cluster.file({"web": service("2")}))["former_revision"] == 1


@pytest.mark.parametrize("fields", [{}, {"migrations": ["shop_migrate"]}], ids=["0.2.0", "0.3.0"])
def test_a_stack_and_revision_of_an_earlier_release_are_kept_and_can_be_restored(cluster, fields):
    deploy(cluster, file := release(cluster, "1"))
    migrate = cluster.swarm.service("shop_migrate").spec
    del migrate["Labels"]["x-quorate.migration"], migrate["TaskTemplate"]["ContainerSpec"]["Healthcheck"]
    cluster.swarm.objects["config"].clear()
    content = {"specs": cluster.engine.stack("shop").specs, "fingerprints": {}, **fields}
    labels = {"quorate.revision-of": "shop", "quorate.converged": "true"}
    cluster.engine.create_config(
        "quorate-revision.shop.1", labels, gzip.compress(json.dumps(content).encode())
    )

    assert deploy(cluster, file)["migrations"] == {"shop_migrate": "skip"}
    deploy(cluster, release(cluster, "2"))
    deploy(cluster, "--revision", 1)

    assert (cluster.running(), cluster.runs("shop_migrate")) == (["web 1"], ["1 complete", "2 complete"])
    assert cluster.deploy("--revisions", "--json").document[0]["deployed_by"] is None


def test_revisions_and_events_show_who_deployed_which_commit(cluster, steward):
    git = ["git", "-C", cluster.folder, "-c", "user.name=test", "-c", "user.email=test@example.com"]
    for arguments in (["init"], ["commit", "--allow-empty", "--message", "Start"], ["rev-parse", "HEAD"]):
        commit = subprocess.run([*git, *arguments], capture_output=True, text=True, check=True).stdout.strip()
    deploy(cluster, cluster.file({"web": service("1")}))
    deploy(cluster, cluster.file({"web": service("2", "exit 3")}), code=1)
    deploy(cluster, "--revision", 1)
    steward.pass_time(20)
    steward.change_leader()
    steward.pass_time(20)

    revisions = cluster.deploy("--revisions", "--json").document
    assert [(found["deployed_by"], found["commit"]) for found in revisions] == [(CALLER, commit)] * 3
    events = cluster.run("cluster", "events", "--json").document["events"]
    assert [f"{event['action']} {event['reason']}" for event in events] == [
        *("deploy started", "deploy converged", "deploy started", "deploy failed"),
        *("rollback started", "rollback converged"),
    ]
    assert events[-1]["message"] == f"rollback to revision 1 by {CALLER} of {commit}: converged (revision 3)"


@pytest.mark.parametrize(
    "text", ["", "{}", "[1]", "[" * 9999, '[{"id": "a", "at": 1e99, "stage": "started"}]']
)
def test_an_invalid_log_of_deployments_is_ignored(cluster, steward, text, request):
    # A collection at the recursion limit would fail in the finalizers of earlier tests' garbage.
    gc.disable()
    request.addfinalizer(gc.enable)
    cluster.engine.create_service(
        {
            "Name": "a",
            "Labels": {"com.docker.stack.namespace": "shop"},
            "TaskTemplate": {"ContainerSpec": {"Image": IMAGE}},
        }
    )
    cluster.engine.create_config(
        "quorate-deployments.shop", {LABEL_LOG: "true", LABEL_LOG_ENTRIES: text}, b"shop"
    )
    steward.pass_time(1)
    assert cluster.run("cluster", "events", "--json").document["events"] == []


def test_services_shows_the_serving_image_and_the_pending_one_separately(cluster):
    update = {"update_config": {"order": "start-first"}}
    deploy(cluster, cluster.file({"web": service(image="web:1", deploy=update)}))
    unhealthy = {"test": "exit 1", "interval": "1s"}
    deploy(
        cluster, cluster.file({"web": service(image="web:2", deploy=update, healthcheck=unhealthy)}), code=1
    )

    (row,) = cluster.run("cluster", "services", "--json").document["services"]

    assert [row[key].partition("@")[0] for key in ("image", "pending_image")] == ["web:1", "web:2"]
    assert "shop_web: the pending image is web:2" in cluster.run("cluster", "services").stdout


def test_the_start_of_a_migrations_error_is_masked(cluster):
    cluster.aws_secrets["db"] = "walrus-cello9"
    top = {"secrets": {"db": {"labels": {"quorate.source": "secretsmanager:db"}}}}
    script = "echo 'error: walrus-cello9 was refused';" + "echo ' frame';" * 60 + "exit 1"

    result = cluster.deploy(release(cluster, "1", script, {"secrets": ["db"]}, top))

    assert "error: *** was refused" in result.stderr and "walrus" not in result.output
