"""`scripts/cluster deploy` on real engines, through the lab's Session Manager and with IAM enforced."""

from __future__ import annotations

import json
import re
import shlex
import shutil
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from quorate.cli.cluster import main as cluster_command
from quorate.errors import QuorateError, UsageError
from quorate.swarm.state.pins import pin_of
from quorate_lab.lab import Lab

from .. import debian_13
from ..agent.cluster import BackgroundLoop
from ..waiting import eventually
from .conftest import Witness
from .deploying import Deployer, end_of, read_until
from .operator_user import CLUSTER, REPOSITORY, OperatorUser, operator_of

HELLO = "docs/examples/hello.yaml"
ONCE = {"condition": "none"}
QUICKLY = {"delay": "1s"}


@contextmanager
def deployer_of(user: OperatorUser, folder: Path) -> Iterator[Deployer]:
    deployer = Deployer(user, folder, user.shared.push_image())
    try:
        yield deployer
    finally:
        deployer.clean()


@pytest.fixture
def deployer(operator: OperatorUser, tmp_path: Path) -> Iterator[Deployer]:
    with deployer_of(operator, tmp_path) as found:
        yield found


def roll_back(deployer: Deployer, command: str) -> None:
    """Run the rollback command that a deploy printed."""
    program, group, subcommand, stack, *arguments = shlex.split(command)
    assert (program, group, subcommand) == ("quorate", "cluster", "deploy")
    result = deployer.deploy(*arguments, stack=stack)
    assert result.code == 0, result.said


def test_the_deploy_guides_example_deploys_and_each_broken_service_is_reported(
    deployer: Deployer,
) -> None:
    assert f"cluster deploy hello {HELLO}" in (REPOSITORY / "docs/clusters/stacks.md").read_text()
    broken = deployer.file(
        crashes=deployer.service(script="exit 3", restart_policy=ONCE),
        missing={**deployer.service(restart_policy=ONCE), "image": f"{deployer.image}:no-such-tag"},
    )
    huge = deployer.file(web=deployer.service(resources={"reservations": {"memory": "900G"}}))
    processes = [
        deployer.begin(str(REPOSITORY / HELLO), stack="hello"),
        deployer.begin(broken, "--json", "--allow", "image-missing"),
        deployer.begin(huge, stack="huge"),
    ]
    good, failed, refused = map(end_of, processes)

    assert good.code == 0, good.said
    assert deployer.running("hello") == ["visitor ", *["web "] * 3]
    assert good.printed.splitlines()[-1].endswith(f"docker --cluster {CLUSTER} -- stack rm hello")
    logs = ("docker", "--", "service", "logs", "hello_visitor")
    eventually(lambda: "hello from ip-10-20-" in deployer.user.cluster(*logs).stdout, 60)

    assert failed.code == 1, failed.said
    crashes, missing = (status["task"] for status in failed.document["services"])
    assert deployer.ask(f"/tasks/{crashes['id']}")["Status"]["ContainerStatus"]["ExitCode"] == 3
    assert ("exit (3)" in crashes["error"], "no-such-tag" in missing["error"]) == (True, True)
    assert re.search(
        r"shop_crashes has failed.* task shop_crashes.1 .* on ip-10-20-.*exit \(3\)", failed.said
    )

    assert refused.code == 1
    assert "1 of 1 task of huge_web" in refused.said and "921600 MiB" in refused.said
    assert [service for service in deployer.ask("/services") if service["Spec"]["Name"] == "huge_web"] == []
    assert deployer.configs() == ["quorate-revision.hello.1", "quorate-revision.shop.1"]


def test_local_data_needs_a_mark_that_pins_it_and_no_new_privileges_is_applied(deployer: Deployer) -> None:
    def file(**labels: str) -> str:
        keys = {"volumes": ["/tmp:/data"], "security_opt": ["no-new-privileges:true"]}
        return deployer.file(db=deployer.service(labels=labels) | keys)

    refused = deployer.deploy(file())

    assert (refused.code, deployer.running()) == (1, []), refused.said
    assert "[local-data" in refused.said and 'quorate.volumes.pinned: "/tmp"' in refused.said

    deployed = deployer.deploy(file(**{"quorate.volumes.pinned": "/tmp"}))

    assert deployed.code == 0, deployed.said
    pin = eventually(lambda: pin_of(deployer.ask("/services/shop_db")["Spec"]))
    (task,) = deployer.tasks()
    node = deployer.ask(f"/nodes/{deployer.ask(f'/tasks/{task}')['NodeID']}")
    assert node["Spec"]["Labels"]["quorate.instance"] == pin.value
    status = deployer.user.cluster("exec", "shop_db", "--", "cat", "/proc/1/status")
    assert re.search(r"^NoNewPrivs:\s+1$", status.stdout, re.MULTILINE), status.stdout + status.stderr

    # Leave no data on a node of the shared lab.
    assert deployer.deploy(file(**{"quorate.volumes.disposable": "/tmp"})).code == 0


def test_a_running_service_gets_its_quoted_and_tmpfs_modes_with_its_next_tasks(
    deployer: Deployer, tmp_path: Path
) -> None:
    (tmp_path / "key").write_text("sample")

    def deploy(version: str, mode: int | str, **tmpfs: object) -> str:
        web = deployer.service() | {
            "environment": {"VERSION": version},
            "secrets": [{"source": "key", "mode": mode}],
            "volumes": [{"type": "tmpfs", "target": "/keys", **tmpfs}],
        }
        file = Path(deployer.file(web=web))
        secrets = {"key": {"file": str(tmp_path / "key")}}
        file.write_text(json.dumps({**json.loads(file.read_text()), "secrets": secrets}))
        result = deployer.deploy(str(file), "--allow", "value-retyped")
        assert result.code == 0, result.said
        return result.printed + result.said

    def modes() -> list[str]:
        command = ["busybox", "stat", "-c", "%a", "/run/secrets/key", "/keys"]
        result = deployer.user.cluster("exec", "shop_web", "--", *command)
        assert result.returncode == 0, result.stderr
        return result.stdout.split()

    deploy("1", 440)
    tasks = deployer.tasks()

    assert "[mode-deferred" in deploy("1", "0440", tmpfs={"mode": "01770"})
    assert (deployer.tasks(), modes()) == (tasks, ["670", "1777"])

    deploy("2", "0440", tmpfs={"mode": "01770"})
    assert modes() == ["440", "1770"]


@pytest.mark.parametrize(
    ("stack", "content", "expected"),
    [
        ("shop", "services: [", "is not valid YAML: line"),
        ("shop", "services: {web: {image: a, deploy: {replicas: many}}}", "replicas"),
        ("shop", "services: {web: {image: '${TAG:?set TAG}'}}", "set TAG"),
        ("shop", "services: {web: {build: .}}", "has no image"),
        ("shop", "services: {}", "defines no services"),
        ("shop", None, "is not a file"),
        ("shop.yaml", "", "invalid stack name"),
        ("s" * 41, "", "at most 40"),
    ],
)
def test_invalid_deploy_input_gives_a_one_line_error_before_any_aws_call(
    stack: str, content: str | None, expected: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(debian_13.cli_folder()))
    monkeypatch.setattr("quorate.client.find_cluster.find_cluster", pytest.fail)
    if content is not None:
        (tmp_path / "shop.yaml").write_text(content)
    with pytest.raises(UsageError, match=expected) as refusal:
        cluster_command.run(["deploy", stack, "--check", str(tmp_path / "shop.yaml")])
    assert "\n" not in str(refusal.value)


@pytest.mark.parametrize("missing", ["docker", "session-manager-plugin"])
def test_deploy_names_a_missing_docker_or_ssh_program_in_a_one_line_error(
    missing: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for program in {"docker", "ssh", "ssh-keygen"} - {missing}:
        (tmp_path / program).symlink_to(shutil.which(program, path=f"{debian_13.cli_folder()}:/usr/bin"))
    monkeypatch.setenv("PATH", str(tmp_path))
    arguments = ["deploy", "hello", str(REPOSITORY / HELLO), "--cluster", CLUSTER, "--region", "us-east-1"]
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.setenv(name, "unused")
    monkeypatch.setattr("quorate.client.peers.refuse_older_cluster", lambda _table: None)
    with pytest.raises(QuorateError, match=rf"^[^\n]*{missing}[^\n]* not on PATH[^\n]*$"):
        cluster_command.run(arguments)


@pytest.mark.part("pools")
def test_an_autoscaled_service_keeps_its_count_through_an_update_and_a_rollback(
    deployer: Deployer,
) -> None:
    # An earlier min and a long window keep three replicas, while the file specifies one.
    def file(version: str, minimum: int) -> str:
        labels = {"cpu": "50%", "min": str(minimum), "max": "5", "down-window": "1h"}
        scaled = deployer.service(
            version,
            labels={f"quorate.scale.{key}": value for key, value in labels.items()},
            resources={"limits": {"cpus": "0.1"}},
        )
        return deployer.file(web=scaled, other=deployer.service())

    def written() -> int:
        return int(deployer.ask("/services/shop_web")["Spec"]["Mode"]["Replicated"]["Replicas"])

    assert deployer.deploy(file("1", 3)).code == 0
    eventually(lambda: deployer.running().count("web 1") == 3)
    counts: set[int] = set()
    with BackgroundLoop(lambda: counts.add(written()), 0.05):
        updated = deployer.deploy(file("2", 1), "--json")
        assert updated.code == 0, updated.said
        assert deployer.running() == ["other 1", *["web 2"] * 3]
        assert deployer.deploy(file("2", 1), "--check").printed.count(" are unchanged") == 1

        # The first revision has the file's count, unless the steward scaled the service first.
        assert deployer.deploy("--revision", "1").code == 0
    assert deployer.running() == ["other 1", *["web 1"] * 3]
    assert counts == {3}
    assert "keeping the autoscaled replica count of 3" in updated.said


@pytest.mark.part("operations")
def test_deploy_check_changes_nothing_and_rollback_works_without_swarms_old_spec(deployer: Deployer) -> None:
    witness, service = deployer.user.shared, deployer.service
    first = deployer.file(web=service(replicas=2))
    assert deployer.deploy(first).code == 0
    before, configs = deployer.tasks(), deployer.configs()
    assert deployer.deploy(first, "--check").printed == "shop_web is unchanged\n"
    zone = {"constraints": ["node.labels.quorate.zone==use1-az2"]}
    second = deployer.file(web=service("s3cr3t", "sleep 1; exit 3", replicas=3), db=service(placement=zone))

    checked = deployer.deploy(second, "--check")

    assert checked.code == 0, checked.said
    assert "shop_web will be updated: replicas 2 -> 3; command; environment.VERSION\n" in checked.printed
    assert re.findall(r"An outage of (\S+) would stop 1 of 1 task of (\S+)", checked.printed) == [
        ("use1-az2", "shop_db")
    ]
    assert (deployer.tasks(), deployer.configs()) == (before, configs)

    failed = deployer.deploy(second, "--json")

    assert failed.code == 1
    assert re.search(r"shop_web has failed.*exit \(3\)", failed.document["error"])
    assert "s3cr3t" not in checked.printed + failed.printed + failed.said
    # Like a drain or a token renewal, this update replaces the good spec in `PreviousSpec`.
    witness.docker(witness.manager(), "service", "update", "--detach", "--label-add", "a=b", "shop_web")
    assert "VERSION=s3cr3t" in json.dumps(deployer.ask("/services/shop_web")["PreviousSpec"])

    roll_back(deployer, failed.document["way_back"])

    after = deployer.tasks()
    assert sorted(after.values()) == ["web 1"] * 2
    assert deployer.deploy(first, "--check").printed == "shop_web is unchanged\n"
    listed = deployer.deploy("--revisions", "--json").document
    assert [revision["converged"] for revision in listed] == [True, False, False, True]


@pytest.mark.part("operations")
def test_deploy_fails_for_endlessly_restarting_services_and_waits_for_jobs(
    deployer: Deployer,
) -> None:
    service = deployer.service
    file = deployer.file(
        crashes=service(script="exit 3", restart_policy=QUICKLY),
        everywhere=service(mode="global"),
        job=service(script="sleep 3", mode="replicated-job", restart_policy=ONCE),
        missing={**service(restart_policy=QUICKLY), "image": f"{deployer.image}:no-such-tag"},
        nowhere=service(placement={"constraints": ["node.labels.disk==tape"]}),
    )

    result = deployer.deploy(file, "--force", "--allow", "image-missing", "--json")

    assert result.code == 1
    assert [entry["service"] for entry in result.document["unplaced"]] == ["shop_nowhere"]
    crashes, everywhere, job, missing, nowhere = result.document["services"]
    assert [(status["state"], status["ready"]) for status in (everywhere, job)] == [
        ("converged", 3),
        ("converged", 1),
    ]
    for status, error in ((crashes, "exit (3)"), (missing, "no-such-tag"), (nowhere, "no suitable node")):
        assert (status["state"], error in status["task"]["error"]) == ("failed", True), status


@pytest.mark.part("operations")
def test_concurrent_deploys_of_one_stack_run_one_after_the_other(deployer: Deployer) -> None:
    files = [deployer.file(**{name: deployer.service(version) for name in "abc"}) for version in "12"]
    # Neither writes until the other has had to wait.
    gate = pause_the_cli(deployer)
    processes = [deployer.begin(file, "--json") for file in files]
    eventually((gate / "arrived").exists)
    holder = int((gate / "arrived").read_text())
    first, second = sorted(processes, key=lambda process: process.pid != holder)
    read_until(second, "waiting for another deployment by ")
    (gate / "open").touch()

    result = [end_of(first), end_of(second)]

    assert [(outcome.code, outcome.document["revision"]) for outcome in result] == [(0, 1), (0, 2)]
    assert deployer.running() == [f"{name} {processes.index(second) + 1}" for name in "abc"]


@pytest.mark.part("operations")
def test_the_documented_iam_policy_for_ci_deploys_is_sufficient_and_minimal(
    shared: Witness, tmp_path: Path
) -> None:
    (text,) = re.findall(
        r"```json\n(.*?)```", (REPOSITORY / "docs/clusters/stacks.md").read_text(), re.DOTALL
    )
    account = shared.aws("sts").get_caller_identity()["Account"]
    policy = json.loads(
        text.replace("REGION", "us-east-1").replace("ACCOUNT", account).replace("CLUSTER", CLUSTER)
    )
    with operator_of(shared, json.dumps(policy)) as user, deployer_of(user, tmp_path) as deployer:
        file = deployer.file(web=deployer.service())
        deployer.path = [debian_13.old_cli_folder()]
        result = deployer.deploy(file)
        assert (result.code, deployer.running()) == (0, ["web 1"]), result.said
        assert (result.printed + result.said).count("docker stack config") == 1
        assert deployer.deploy(file, "--check").code == 0

        # This pipeline cannot read the plan, so the leader must confirm that it pins services.
        database = deployer.service(labels={"quorate.volumes.pinned": "/tmp"}) | {"volumes": ["/tmp:/data"]}
        pinned = deployer.deploy(deployer.file(db=database), "--check")
        assert pinned.code == 0, pinned.said

        # Only AWS's own plugin needs OpenSession, and a command succeeds without terminating its session.
        optional = {"OpenSession", "OwnSessions"}
        for left_out in (statement for statement in policy["Statement"] if statement["Sid"] not in optional):
            fewer = {
                **policy,
                "Statement": [statement for statement in policy["Statement"] if statement is not left_out],
            }
            shared.aws("iam").put_user_policy(
                UserName="operator", PolicyName="quorate", PolicyDocument=json.dumps(fewer)
            )
            assert deployer.deploy("--revisions").code in {1, 3}, left_out["Sid"]


@pytest.mark.part("operations")
def test_a_deploy_resumes_after_ctrl_c_and_survives_the_loss_of_the_leader(
    empty: Lab, tmp_path: Path
) -> None:
    pool = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
    config = {"quorate:managers": "3", "quorate:workers": json.dumps([pool])}
    empty.up(config)
    witness = Witness(empty)
    with (
        operator_of(witness, empty.deploy(config)["operatorPolicy"]) as user,
        deployer_of(user, tmp_path) as deployer,
    ):
        first, second = (deployer.file(web=deployer.service(version, replicas=2)) for version in "12")
        interrupted = deployer.begin(first)
        read_until(interrupted, "of 2 tasks")
        interrupted.send_signal(signal.SIGINT)
        result = end_of(interrupted)
        assert (result.code, deployer.configs()) == (130, ["quorate-revision.shop.1"]), result.said
        assert deployer.deploy(first, "--json").document["revision"] == 1

        # The command holds the lock and is converting the file; it has not changed a service yet.
        gate = pause_the_cli(deployer)
        process = deployer.begin(second, "--json")
        eventually((gate / "arrived").exists)
        (leader,) = (node for node in witness.managers() if node["ManagerStatus"].get("Leader"))
        empty.switches.host_kill(leader["Description"]["Hostname"])
        (gate / "open").touch()
        result = end_of(process)

        assert result.code == 0, result.said
        assert "trying again" in result.said
        assert (result.document["former_revision"], deployer.running()) == (1, ["web 2"] * 2)


def pause_the_cli(deployer: Deployer) -> Path:
    """Return a directory in which `docker stack deploy` writes its caller's PID and then waits.

    It writes to the file `arrived`, and continues once the file `open` exists.
    """
    gate = deployer.folder / "gate"
    gate.mkdir()
    (gate / "docker").write_text(
        f"""#!/bin/sh
case "$*" in *" stack deploy "*)
    echo $PPID >> {gate}/arrived
    until [ -e {gate}/open ]; do sleep 0.1; done
esac
exec {debian_13.cli_folder()}/docker "$@"
"""
    )
    (gate / "docker").chmod(0o755)
    deployer.path = [gate]
    return gate
