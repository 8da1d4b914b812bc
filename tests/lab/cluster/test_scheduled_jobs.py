"""Scheduled jobs and `cluster run`. Each job appends to a file on the worker, which shows what really ran."""

import json
import os
import signal
import subprocess
import time
from contextlib import closing
from itertools import pairwise

import pytest

from quorate.agent.steward.reporting.job_warnings import count_job_orchestrators
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.stacks import LABEL_STACK
from quorate_lab.hosts.fabric import ECR_HOST
from quorate_lab.lab import Lab

from .. import engine_api
from ..agent.cluster import AgentCluster
from ..engine_version import PULL_FAILED
from ..waiting import eventually
from .conftest import Witness, folder
from .deploying import Deployer, end_of, read_until
from .ecr_services import Ecr
from .operator_user import CLUSTER, REPOSITORY, operator_of

pytestmark = pytest.mark.part("stacks")

POOL = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
CONFIG = {
    "quorate:managers": "3",
    "quorate:ecr": "true",
    "quorate:monitoring": "true",
    "quorate:workers": json.dumps([POOL]),
}
LEAP_DAY = "0 3 29 2 * Europe/Berlin"
LEDGER = "/var/lib/docker/volumes/shop_ledger/_data"


@pytest.fixture(scope="module")
def user():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        with operator_of(Witness(lab), lab.deploy(CONFIG)["operatorPolicy"]) as operator:
            yield operator


@pytest.fixture
def deployer(user, tmp_path):
    deployer = Deployer(user, tmp_path, user.shared.lab.image())
    yield deployer
    deployer.clean()


def job(deployer, schedule, script="true", version="1"):
    """Return a job that records its due time, or `now`, and its version before it runs `script`."""
    labels = {"quorate.volumes.disposable": "ledger"}
    if schedule:
        labels["quorate.job.schedule"] = schedule
    record = 'echo "$${DUE:-now} $$VERSION" >> /ledger/$$JOB'
    service = deployer.service(version, f"{record}; {script}", mode="replicated-job", labels=labels)
    service["environment"] |= {
        "JOB": "{{.Service.Name}}",
        "DUE": '{{index .Service.Labels "quorate.job.due"}}',
    }
    return service | {"volumes": ["ledger:/ledger"]}


def deploy(deployer, **services):
    path = deployer.folder / "shop.yaml"
    path.write_text(json.dumps({"version": "3.9", "services": services, "volumes": {"ledger": {}}}))
    result = deployer.deploy(str(path), "--json")
    assert result.code == 0, result.said
    return result


def on_worker(user, script):
    (worker,) = [host for host in user.shared.lab.hosts() if host.role == "worker"]
    return user.shared.lab.exec(worker.name, ["sh", "-c", script]).stdout


def ledger(user, name):
    return on_worker(user, f"cat {LEDGER}/shop_{name}").splitlines()


def service_names(deployer):
    return sorted(service["Spec"]["Name"] for service in deployer.ask("/services"))


def warnings(user):
    found = json.loads(user.cluster("status", "--json").stdout)["warnings"]
    return {(warning["code"], warning["subject"]) for warning in found}


def begin_run(deployer, name):
    command = [REPOSITORY / "scripts/cluster", "run", name, "--cluster", CLUSTER]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    deployer.begun.append(subprocess.Popen(command, env=deployer.user.environment, text=True, **pipes))
    return deployer.begun[-1]


def test_deployments_and_rollbacks_neither_start_nor_stop_a_scheduled_job(user, deployer):
    script = "echo begun; until [ -e /ledger/go ]; do sleep 0.2; done; echo oops >&2; echo done"
    first = deploy(deployer, report=job(deployer, LEAP_DAY, script))
    assert "-02-29T02:00:00Z" in first.said

    process = begin_run(deployer, "shop_report")
    read_until(process, "running")
    assert process.stdout.readline() == "begun\n"
    refused = user.cluster("run", "shop_report")
    assert refused.returncode == 1 and "already running as shop_report-run-1" in refused.stderr
    deploy(deployer, report=job(deployer, LEAP_DAY, script, version="2"))
    on_worker(user, f"touch {LEDGER}/go")
    result = end_of(process)
    assert (result.code, result.printed) == (0, "done\n") and "oops" in result.said
    assert user.cluster("run", "shop_report").returncode == 0
    assert deployer.deploy("--revision", str(first.document["revision"]), "--prune").code == 0
    assert "begun" in user.cluster("logs", "shop_report").stdout
    assert ledger(user, "report") == ["now 1", "now 2"]

    for _ in range(2):
        assert user.cluster("run", "shop_report").returncode == 0
    kept = ["shop_report", *(f"shop_report-run-{number}" for number in (2, 3, 4))]
    eventually(lambda: service_names(deployer) == kept)
    assert ledger(user, "report") == ["now 1", "now 2", "now 1", "now 1"]

    user.shared.docker(user.shared.manager(), "service", "rm", "shop_report")
    eventually(lambda: not service_names(deployer))
    eventually(lambda: not any(name.startswith("quorate-job") for name in deployer.configs()))


def test_a_slow_stack_rm_succeeds_although_the_steward_notices_the_removed_job(user, deployer):
    deploy(deployer, report=job(deployer, LEAP_DAY))
    assert user.cluster("run", "shop_report").returncode == 0
    # Docker removes these between the services and the configs, which stands in for a slow connection.
    with closing(StackEngine(user.shared.manager())) as engine:
        for number in range(300):
            spec = {"Name": f"shop_{number}", "Labels": {LABEL_STACK: "shop"}, "Data": "eA=="}
            engine.create_object("secret", spec)

    result = user.cluster("docker", "--", "stack", "rm", "shop")

    assert result.returncode == 0, result.stderr
    assert not service_names(deployer) and not deployer.configs()


def test_a_failed_run_reaches_status_events_and_the_metric_until_one_succeeds(user, deployer):
    def metric():
        script = "cat /run/quorate/metrics.prom"
        managers = [host.name for host in user.shared.lab.hosts() if host.role == "manager"]
        return "".join(user.shared.lab.exec(name, ["sh", "-c", script]).stdout for name in managers)

    deploy(deployer, flaky=job(deployer, LEAP_DAY, "test -e /ledger/fixed || exit 7"))

    result = user.cluster("run", "shop_flaky", "--json")

    assert (result.returncode, json.loads(result.stdout)["exit_code"]) == (1, 7), result.stderr
    found = eventually(lambda: ("job-failed", "shop_flaky") in (seen := warnings(user)) and seen, pause=3)
    assert not [warning for warning in found if "-run-" in warning[1]]
    eventually(lambda: "shop_flaky-run-1 failed: task: non-zero exit (7)" in user.cluster("events").stdout)
    eventually(lambda: f'quorate_failed_jobs{{cluster="{CLUSTER}"}} 1' in metric(), seconds=90, pause=3)
    on_worker(user, f"touch {LEDGER}/fixed")
    assert user.cluster("run", "shop_flaky").returncode == 0
    eventually(lambda: ("job-failed", "shop_flaky") not in warnings(user), pause=3)


def test_a_run_that_hangs_or_gets_no_node_is_stopped_and_fails(user, deployer):
    hanging = job(deployer, "@yearly us/eastern", "trap 'exit 0' TERM; sleep 600 & wait")
    homeless = job(deployer, "* * * * * US/Eastern")
    homeless["deploy"]["placement"] = {"constraints": ["node.labels.absent==true"]}
    for service, timeout in ((hanging, "20s"), (homeless, "5s")):
        service["deploy"]["labels"]["quorate.job.timeout"] = timeout
    path = deployer.folder / "shop.yaml"
    assert "-01-01T05:00:00Z" in deploy(deployer, hanging=hanging).said
    path.write_text(
        json.dumps({"version": "3.9", "services": {"homeless": homeless}, "volumes": {"ledger": {}}})
    )
    # Docker starts the job's own task, which has to give way as well.
    user.shared.docker(
        user.shared.manager(), "stack", "deploy", "--resolve-image=never", "-c", str(path), "shop"
    )

    result = user.cluster("run", "shop_hanging", "--json")

    assert (result.returncode, json.loads(result.stdout)["state"]) == (1, "failed"), result.stderr
    assert "did not finish within its quorate.job.timeout of 20s" in result.stderr
    assert ledger(user, "hanging") == ["now 1"] and "shop_hanging" not in on_worker(user, "docker ps")
    failed = {("job-failed", "shop_hanging"), ("job-failed", "shop_homeless")}
    eventually(lambda: failed <= warnings(user), pause=3)
    events = user.cluster("events").stdout
    assert events.count("stopped shop_homeless: ") == 1 and "no suitable node" in events

    # Without a timeout, only the correction can end the next run's wait before an hour has passed.
    update = ("service", "update", "--detach", "--label-rm", "quorate.job.timeout", "shop_homeless")
    user.shared.docker(user.shared.manager(), *update)
    assert user.cluster("run", "shop_homeless", "--timeout", "10s").returncode != 0
    deploy(deployer, homeless=job(deployer, "* * * * * US/Eastern", version="2"))
    eventually(lambda: ledger(user, "homeless"), 150, pause=3)
    assert all(line.endswith(" 2") for line in ledger(user, "homeless"))
    assert "a deployment has changed what it needs" in user.cluster("events").stdout


def test_a_job_keeps_its_schedule_and_runs_once_when_an_earlier_leader_returns(user, deployer):
    lab = user.shared.lab
    managers = {host.docker_host: host for host in lab.hosts() if host.role == "manager"}

    def leader_seen_from(engine):
        (status,) = [
            node["ManagerStatus"]
            for node in engine_api.ask(engine, "/nodes", 5)
            if node.get("ManagerStatus", {}).get("Leader")
        ]
        return next(other for other, host in managers.items() if f"{host.address}:2377" == status["Addr"])

    def depose(leader):
        others = [engine for engine in managers if engine != leader]
        before = sum(map(count_job_orchestrators, others))
        (dockerd,) = AgentCluster.processes(managers[leader], "dockerd")
        os.kill(dockerd, signal.SIGSTOP)
        try:
            eventually(lambda: sum(map(count_job_orchestrators, others)) > before, pause=1)
        finally:
            os.kill(dockerd, signal.SIGCONT)
        return eventually(lambda: (new := leader_seen_from(leader)) != leader and new, pause=1)

    began = time.time()
    deploy(
        deployer,
        tick=job(deployer, "* * * * *"),
        broken=job(deployer, LEAP_DAY, "exit 1"),
        manual=job(deployer, LEAP_DAY),
    )
    assert user.cluster("run", "shop_broken").returncode == 1

    leader, changes = eventually(lambda: leader_seen_from(user.shared.manager())), 0
    while changes < 2 or count_job_orchestrators(leader) < 2:
        leader, changes = depose(leader), changes + 1
        eventually(lambda: all(node["Status"]["State"] == "ready" for node in user.shared.nodes_now()))
    returned = time.time()
    for _ in range(4):
        result = user.cluster("run", "shop_manual")
        assert result.returncode == 0, result.stderr
    eventually(lambda: any(int(line.split()[0]) > returned for line in ledger(user, "tick")), pause=2)

    due = [int(line.split()[0]) for line in ledger(user, "tick")]
    print(f"{changes} leader changes, runs due at {due}")
    assert due[0] > began and due[0] % 60 == 0
    assert [later - earlier for earlier, later in pairwise(due)] == [60] * (len(due) - 1)
    assert (ledger(user, "broken"), ledger(user, "manual")) == (["now 1"], ["now 1"] * 4)
    assert user.cluster("events").stdout.count("shop_broken-run-1 failed") == 1
    assert count_job_orchestrators(leader) > 1


def test_each_run_pulls_from_ecr_with_a_new_token(user, deployer):
    ecr = Ecr(user.shared, token_seconds=20)
    deployer.image = ecr.image("nightly")
    deploy(deployer, private=job(deployer, LEAP_DAY))
    ecr.wait_until_present_tokens_end()

    result = user.cluster("run", "shop_private")

    assert result.returncode == 0, result.stderr
    assert ledger(user, "private") == ["now 1"]


def test_a_run_of_a_plain_docker_job_inherits_its_registry_credentials(user, deployer):
    """Without `ecr`, the lab's ECR is a private registry like any other. This test must be the last."""
    ecr = Ecr(user.shared, token_seconds=3600)
    user.shared.lab.deploy(CONFIG | {"quorate:ecr": "false"})
    token = user.shared.aws("ecr").get_authorization_token()["authorizationData"][0]["authorizationToken"]
    (deployer.folder / "config.json").write_text(json.dumps({"auths": {ECR_HOST: {"auth": token}}}))
    create = ["--config", str(deployer.folder), "service", "create", "--detach", "--no-resolve-image"]
    create += ["--mode=replicated-job", "--replicas=0", f"--label=quorate.job.schedule={LEAP_DAY}"]
    ecr.docker(*create, "--name=anonymous", ecr.image("closed"), "true")
    ecr.docker(*create, "--name=authorized", "--with-registry-auth", ecr.image("open"), "true")

    # A request makes the leader read the new plan.
    assert user.cluster("rebalance", "--check").returncode == 0
    assert PULL_FAILED.search(user.cluster("run", "anonymous").stderr)
    result = user.cluster("run", "authorized")

    assert result.returncode == 0, result.stderr
    assert not ecr.all_tasks("authorized")
    ecr.docker("service", "rm", "anonymous", "authorized")
