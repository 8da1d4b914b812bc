"""Migrations and secrets from AWS on real engines, through failures, interruptions and rollbacks."""

import base64
import gzip
import itertools
import json
import re
import subprocess
import time
from contextlib import closing, nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest

from quorate.client.access.leader_calls import LeaderCalls
from quorate.deploy.deploy_stack import ComposeFiles, StackDeploy
from quorate.deploy.follow import convergence
from quorate.errors import Unknown
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate_lab.hosts.fabric import ECR_HOST
from quorate_lab.hosts.registry import busybox_rootfs
from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness, folder
from .deploying import PINNED, Deployer, end_of, read_until
from .ecr_services import Ecr
from .operator_user import operator_of
from .task_recorder import TaskRecorder

pytestmark = pytest.mark.part("stacks")
POOL = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:ecr": "true",
    "quorate:workers": json.dumps([POOL]),
}
COMPLETED = {"migrate": {"condition": "service_completed_successfully"}}
MODES = ["replicated", "replicated-job"]


@pytest.fixture(scope="module")
def cluster():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        witness = Witness(lab)
        with operator_of(witness, lab.deploy(CONFIG)["operatorPolicy"]) as user:
            yield user, witness.push_image()


@pytest.fixture
def deployer(cluster, tmp_path):
    found = Deployer(cluster[0], tmp_path, cluster[1])
    with TaskRecorder(found.user.shared.manager()) as found.recorder:
        yield found
    found.clean()


@pytest.fixture
def quickly(deployer, monkeypatch):
    """Return a function that deploys in this process, and waits only briefly for stable tasks."""
    monkeypatch.setattr(convergence, "STABLE_SECONDS", 0.5)
    monkeypatch.setenv("PATH", deployer.user.environment["PATH"])
    connection = SimpleNamespace(docker_host=deployer.user.shared.manager())
    with closing(LeaderCalls(lambda: nullcontext(connection), print)) as leader:

        def deploy(file, say=print):
            job = StackDeploy(leader, "shop", ComposeFiles([file], None), False, Deadline(120), say)
            job.run(lambda _: None)
            return job.outcome

        yield deploy


def write(deployer, services, **top):
    path = Path(deployer.file())
    path.write_text(json.dumps({"name": "shop", "services": services, **top}))
    return str(path)


def release(deployer, version, script="true", mode="replicated", **more):
    """Return a file in which `web` waits for `migrate`. As is usual in Compose, it has no restart policy."""
    web = deployer.service(version, update_config={"monitor": "100ms"}) | {"depends_on": COMPLETED}
    migrate = deployer.service(version, script, mode=mode)
    return write(deployer, {"migrate": migrate | more.pop("migration", {}), "web": web, **more})


def run(deployer, *arguments, code=0):
    result = deployer.deploy(*arguments, "--json", "--timeout", "120")
    assert result.code == code, result.said
    return result.document


def tasks(deployer, name):
    """Return a service's tasks, including removed ones, the oldest first."""
    found = deployer.recorder.tasks()
    ids = [raw["ID"] for raw in deployer.ask("/services") if raw["Spec"]["Name"] == f"shop_{name}"]
    return sorted((task for task in found if task["ServiceID"] in ids), key=lambda task: task["CreatedAt"])


def attempts(deployer, name):
    """Omit tasks that never started, because their node still had the previous test's network."""
    return [task for task in tasks(deployer, name) if "network" not in task["Status"].get("Err", "")]


def runs(deployer):
    """Return the version and state of each run of the migration."""
    return [
        f"{task['Spec']['ContainerSpec']['Env'][0][8:]} {task['Status']['State']}"
        for task in attempts(deployer, "migrate")
    ]


def actions(document):
    return {change["service"].removeprefix("shop_"): change["action"] for change in document["changes"]}


def test_a_migration_runs_after_its_database_is_healthy_and_before_its_dependents(deployer):
    check = {"test": "test -e /ready", "interval": "1s", "retries": 30}
    db = deployer.service(script="sleep 7; touch /ready; exec sleep 100000") | {"healthcheck": check}
    migration = {"depends_on": ["db"], "restart": "no"}
    file = release(deployer, "1", "sleep 7", db=db, migration=migration)

    checked = deployer.deploy(file, "--check")
    assert "shop_migrate will run to completion after shop_db and before shop_web" in checked.printed
    assert (checked.code, deployer.ask("/services"), deployer.configs()) == (0, [], [])

    assert run(deployer, file)["migrations"] == {"shop_migrate": "run"}
    (db,), (migrate,), (web,) = (attempts(deployer, name) for name in ("db", "migrate", "web"))
    assert db["Status"]["Timestamp"] < migrate["CreatedAt"]
    assert migrate["Status"]["Timestamp"] < web["CreatedAt"]

    # New credentials alone would make Swarm run the finished task again.
    again = run(deployer, file, "--with-registry-auth")
    assert (set(actions(again).values()), again["migrations"]) == ({"unchanged"}, {"shop_migrate": "skip"})
    assert (runs(deployer), again["revision"]) == (["1 complete"], 1)


@pytest.mark.parametrize("mode", MODES)
def test_a_failed_migration_holds_its_dependents_and_runs_again_but_not_in_a_rollback(deployer, mode):
    run(deployer, release(deployer, "1", mode=mode, old=deployer.service("1")))
    before = deployer.tasks()
    broken = release(deployer, "2", "echo no such table >&2; seq 30; exit 3", mode)

    for attempt in (1, 2):
        failed = run(deployer, broken, "--prune", code=1)
        assert actions(failed) == {"migrate": "update", "web": "update", "old": "remove"}
        assert (failed["not_updated"], failed["way_back"]) == (["shop_web"], None)
        assert sorted(failed["logs"]["shop_migrate"]) == sorted([*map(str, range(1, 31)), "no such table"])
        assert (runs(deployer), deployer.tasks()) == (["1 complete", *["2 failed"] * attempt], before)

    fixed = run(deployer, release(deployer, "3", mode=mode), "--prune")
    assert (deployer.running(), fixed["former_revision"]) == (["web 3"], 1)
    history = runs(deployer)
    assert run(deployer, "--revision", "1", "--prune")["migrations"] == {"shop_migrate": "skip"}
    assert (deployer.running(), runs(deployer)) == (["old 1", "web 1"], history)


def test_a_failed_database_holds_the_migration_and_its_dependents(deployer, quickly):
    db = deployer.service(script="exit 1", restart_policy={"condition": "none"})
    outcome = quickly(release(deployer, "1", db=db, migration={"depends_on": ["db"]}))
    assert outcome.not_updated == ["shop_migrate", "shop_web"]
    assert [raw["Spec"]["Name"] for raw in deployer.ask("/services")] == ["shop_db"]


def test_a_deployment_after_ctrl_c_lets_the_running_migration_finish(deployer):
    file = release(deployer, "1", "sleep 15")
    process = deployer.begin(file)
    read_until(process, "waiting for shop_migrate")
    eventually(lambda: runs(deployer) == ["1 running"])
    process.terminate()
    ended = end_of(process)
    assert (ended.code, "Not updated: shop_web" in ended.said) == (130, True), ended.said

    resumed = deployer.deploy(file)
    assert resumed.code == 0 and "waiting for an earlier run of shop_migrate" in resumed.said, resumed.said
    assert (runs(deployer), deployer.running()) == (["1 complete"], ["web 1"])


def fail_after(patch, count, error):
    """Raise `error` once, just after the engine has accepted the write with this number."""
    writes = itertools.count(1)

    def failing(method):
        def call(*arguments, **keywords):
            result = method(*arguments, **keywords)
            is_bookkeeping = re.search("quorate-(lock|deployments)", str(arguments[1]))
            if not is_bookkeeping and next(writes) == count:
                raise error
            return result

        return call

    for name in ("write_service", "create_config", "label_config"):
        patch.setattr(StackEngine, name, failing(getattr(StackEngine, name)))


def test_a_deployment_that_is_interrupted_after_any_write_runs_its_migration_once(deployer, quickly):
    assert not quickly(release(deployer, "0")).not_updated
    for step in range(1, 5):  # The migration, its dependent, the revision and its mark of success.
        file = release(deployer, str(step))
        with pytest.MonkeyPatch.context() as patch, pytest.raises(KeyboardInterrupt):
            fail_after(patch, step, KeyboardInterrupt())
            quickly(file)
        assert {progress.state for progress in quickly(file).services} == {"converged"}
        assert [run for run in runs(deployer) if run.startswith(str(step))] == [f"{step} complete"]
        assert deployer.running() == [f"web {step}"]


def test_a_lost_response_does_not_restart_a_migration_job(deployer, quickly, monkeypatch):
    file = release(deployer, "1", "sleep 2", "replicated-job")
    quickly(file)
    fail_after(monkeypatch, 1, Unknown("the connection was lost"))
    quickly(file)
    assert runs(deployer) == ["1 complete"] * 2


def test_a_migration_starts_although_its_node_still_has_an_earlier_network(deployer, quickly):
    docker, worker = deployer.user.shared.docker, deployer.user.shared.engines("worker")[0]
    eventually(lambda: "shop_default" not in docker(worker, "network", "ls"))
    docker(worker, "network", "create", "--subnet=192.0.2.0/24", "--internal", "shop_default")

    def say(subject, message):
        print(subject, message)
        if message.endswith("trying again"):
            docker(worker, "network", "rm", "shop_default", check=False)

    try:
        assert not quickly(release(deployer, "1"), say).not_updated
    finally:
        docker(worker, "network", "rm", "shop_default", check=False)
    assert (len(tasks(deployer, "migrate")), runs(deployer)) == (2, ["1 complete"])


def test_a_migration_from_ecr_starts_with_the_leaders_token(deployer):
    image = Ecr(deployer.user.shared, token_seconds=3600).image("migrations")
    run(deployer, release(deployer, "1", migration={"image": image}))
    assert (runs(deployer), deployer.running()) == (["1 complete"], ["web 1"])


def test_a_health_check_never_turns_an_unfinished_migration_into_a_success(deployer):
    witness, image = deployer.user.shared, f"{deployer.image}-app"
    probe = "HEALTHCHECK --interval=1s --retries=2 CMD wget -qO- http://127.0.0.1:8000/"
    command = ["docker", "-H", witness.manager(), "import", "--change", probe, "-", image]
    subprocess.run(command, input=busybox_rootfs(), capture_output=True, check=True)
    witness.docker(witness.manager(), "push", image)
    script = "trap 'exit 0' TERM; for n in $$(seq 8); do sleep 1; done; echo finished"

    run(deployer, release(deployer, "1", script, migration={"image": image}))
    assert deployer.user.cluster("logs", "shop_migrate", "--raw").stdout.split() == ["finished"]

    own = {"image": image, "healthcheck": {"test": "echo password=hunter2; exit 1"}}
    failed = run(deployer, release(deployer, "2", script, migration=own), code=1)
    assert (deployer.running(), "password=***" in failed["error"]) == (["web 1"], True), failed


def test_the_migration_of_a_failed_deployment_does_not_start_when_its_image_arrives(deployer):
    ecr, name = Ecr(deployer.user.shared, token_seconds=40), f"late{int(time.time())}"
    late = release(deployer, "1", migration={"image": f"{ECR_HOST}/{name}:latest"})
    assert run(deployer, late, "--allow", "image-missing", code=1)["written"]

    ecr.image(name)
    time.sleep(45)  # The steward renews tokens every 20 seconds.
    assert (deployer.ask("/tasks", service=["shop_migrate"]), deployer.running()) == ([], [])

    # The image now has a digest.
    assert run(deployer, late)["migration_reasons"] == {"shop_migrate": "it has changed"}


def interrupt_migration(deployer, file, version):
    process = deployer.begin(file)
    read_until(process, "waiting for shop_migrate")
    eventually(lambda: f"{version} running" in runs(deployer))
    process.terminate()
    assert end_of(process).code == 130


def test_the_rollback_after_a_resumed_deployment_restores_the_previous_release(deployer):
    run(deployer, release(deployer, "1", worker=deployer.service("1")))
    file = release(deployer, "2", "sleep 15", worker=deployer.service("2"))
    interrupt_migration(deployer, file, "2")

    run(deployer, "--revision", str(run(deployer, file)["former_revision"]))

    assert deployer.running() == ["web 1", "worker 1"]
    eventually(lambda: "rollback to revision 1 by arn:" in deployer.user.cluster("events").stdout, pause=3)


def test_a_migration_runs_on_a_new_volume_and_only_once_without_dependents(deployer):
    def file(volume, **web):
        db = deployer.service(labels=PINNED) | {"volumes": [f"{volume}:/data"]}
        migrate = deployer.service("1", "true") | {"depends_on": ["db"], "restart": "no"}
        return write(
            deployer, {"db": db, "migrate": migrate, "web": deployer.service() | web}, volumes={volume: {}}
        )

    run(deployer, file("first", depends_on=COMPLETED))
    moved = run(deployer, file("second", depends_on=COMPLETED), "--allow", "volume-replaced")
    assert moved["migrations"] == {"shop_migrate": "run"}
    assert run(deployer, file("second"))["migrations"] == {"shop_migrate": "skip"}
    assert runs(deployer) == ["1 complete"] * 2


def test_a_renamed_migration_waits_for_the_one_that_is_still_running(deployer):
    interrupt_migration(deployer, release(deployer, "1", "sleep 25"), "1")
    web = deployer.service("2") | {"depends_on": {"migrate2": COMPLETED["migrate"]}}

    run(deployer, write(deployer, {"migrate2": deployer.service("2", "true"), "web": web}))

    (first,), (second,) = attempts(deployer, "migrate"), attempts(deployer, "migrate2")
    assert first["Status"]["State"] == "complete" and first["Status"]["Timestamp"] < second["CreatedAt"]


def test_secrets_from_aws_roll_their_services_only_when_a_value_changes(deployer):
    aws, docker = deployer.user.shared.aws, deployer.user.shared.docker
    parameter = {"Name": "/shop/key", "Type": "SecureString", "Overwrite": True}
    aws("ssm").put_parameter(Value="hunter2-key", **parameter)
    arn = aws("secretsmanager").create_secret(Name="shop/db", SecretString='{"password": "hunter2-old"}')[
        "ARN"
    ]
    sources = {"db": "secretsmanager:shop/db#password", "key": "ssm:/shop/key"}
    file = write(
        deployer,
        {name: deployer.service() | {"secrets": [name]} for name in sources},
        secrets={name: {"labels": {"quorate.source": source}} for name, source in sources.items()},
    )
    results = []

    def deploy(*arguments, code=0):
        results.append(deployer.deploy(*arguments, "--json"))
        assert results[-1].code == code, results[-1].said
        return results[-1].document

    def value(name):
        container = tasks(deployer, name)[-1]["Status"]["ContainerStatus"]["ContainerID"]
        return docker(
            deployer.user.shared.engines("worker")[0], "exec", container, "cat", f"/run/secrets/{name}"
        )

    assert "need secretsmanager:GetSecretValue" in deploy(file, code=1)["error"]
    assert (deployer.ask("/secrets"), deployer.ask("/services")) == ([], [])
    statements = [
        {"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": arn},
        {"Effect": "Allow", "Action": "ssm:GetParameter", "Resource": "arn:aws:ssm:*:*:parameter/shop/*"},
    ]
    policy = {"UserName": "operator", "PolicyName": "secrets"}
    aws("iam").put_user_policy(
        **policy, PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": statements})
    )
    try:
        deploy(file)
        first = deployer.tasks()
        assert (value("db"), value("key")) == ("hunter2-old", "hunter2-key")

        aws("ssm").put_parameter(Value="hunter2-key", **parameter)
        assert (set(actions(deploy(file)).values()), deployer.tasks()) == ({"unchanged"}, first)

        aws("secretsmanager").put_secret_value(SecretId=arn, SecretString='{"password": "hunter2-new"}')
        assert actions(deploy(file, "--check")) == {"db": "update", "key": "unchanged"}
        assert len(deployer.ask("/secrets")) == 2
        deploy(file, "--prune")
        assert value("db") == "hunter2-new"
        assert [first[task] for task in first.keys() & deployer.tasks().keys()] == ["key 1"]
    finally:
        aws("iam").delete_user_policy(**policy)

    deploy("--revision", "1")
    assert value("db") == "hunter2-old"
    stored = deployer.ask("/configs", label=["quorate.revision-of"])
    revisions = [gzip.decompress(base64.b64decode(raw["Spec"]["Data"])) for raw in stored]
    seen = repr([results, revisions, deployer.ask("/services"), deployer.ask("/secrets")])
    assert len(revisions) == 3
    assert "hunter2" not in seen and base64.b64encode(b"hunter").decode() not in seen
