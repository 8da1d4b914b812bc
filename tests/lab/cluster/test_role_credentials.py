"""Real boto3 and the AWS CLI use their service's role, on three managers and two workers."""

import json
import subprocess
import sys
from urllib.request import Request, urlopen

import pytest

from quorate_lab.checkout import agent_path

from .. import engine_api
from ..docker_cli import docker, run_docker
from ..waiting import eventually
from .role_cluster import READER, ROLES, role_cluster

pytestmark = pytest.mark.part("operations")

SURVIVING, *LOST = ("use1-az1", "use1-az2", "use1-az4")
POOL = {"name": "general", "min": 2, "max": 2, "zones": [SURVIVING], "instanceTypes": ["t3.small"]}
TIMERS = {"role_renewal": 5, "role_tasks": 3}
SESSION = b'{"seconds": 290}'
"""boto3 refreshes short credentials in their last five minutes, so it sees each of the node's renewals."""
ASK_ISSUERS = """
import sys
from quorate.agent.environment import read_environment
from quorate.agent.roles.endpoint.issuers import Issuers
outcome = Issuers(read_environment().root_certificate).request(sys.argv[1])
print("issued" if outcome.credentials else "refused" if outcome.refused else outcome.reason)
"""
READ_ONCE = """
import boto3
print(boto3.client("s3").get_object(Bucket="reports-bucket", Key="file")["Body"].read().decode())
"""


@pytest.fixture(scope="module")
def cluster():
    with role_cluster(TIMERS, managers=3, survive="none", workers=[POOL]) as cluster:
        urlopen(Request(f"{cluster.lab.endpoint}/quorate-lab/sts", SESSION, method="PUT")).close()
        command = [sys.executable, "-c", READER]
        services = {role: cluster.tool_service(command, role) for role in ROLES}
        cluster.deploy("app", services | {"plain": cluster.tool_service(command)})
        yield cluster


def readers(cluster):
    return {role: cluster.task(f"app_{role}") for role in ROLES}


def assert_renewed_without_errors(tasks):
    """Wait until each task has used two more sessions, and check every read since it started."""
    before = {role: task.lines() for role, task in tasks.items()}
    for role, task in tasks.items():
        seen = {line["key"] for line in before[role]}
        eventually(
            lambda task=task, seen=seen: len({line["key"] for line in task.lines()} - seen) >= 2, pause=2
        )
        expected = {name: name if name == role else "AccessDenied" for name in ROLES}
        assert [line for line in task.lines() if line != expected | {"key": line["key"]}] == []


def ask_issuers(cluster, host, task_id):
    """Request a task's credentials with this node's certificate, as its endpoint does."""
    result = cluster.lab.exec(
        host.name, ["env", f"PYTHONPATH={agent_path()}", sys.executable, "-c", ASK_ISSUERS, task_id]
    )
    assert result.returncode == 0, result.stderr
    return result.stdout.strip()


def test_boto3_reads_only_its_own_bucket_from_its_first_request_and_refreshes(cluster):
    assert_renewed_without_errors(readers(cluster))


def test_the_aws_cli_reads_only_its_own_bucket_in_a_session_named_after_the_task(cluster):
    for role, task in readers(cluster).items():
        (other,) = ROLES.keys() - {role}
        aws = ("sh", "-c", 'aws --endpoint-url "$AWS_ENDPOINT_URL" "$@" 2>&1 || true', "aws")

        identity = json.loads(task.run(*aws, "sts", "get-caller-identity"))

        assert identity["Arn"].endswith(f":assumed-role/quorate-lab-service-{role}/app_{role}.{task.id}")
        assert task.run(*aws, "s3", "cp", f"s3://{role}-bucket/file", "-") == role
        denied = task.run(*aws, "s3api", "get-object", f"--bucket={other}-bucket", "--key=file", "/tmp/file")
        assert "AccessDenied" in denied


def test_a_service_without_a_role_gets_no_credentials(cluster):
    first = eventually(cluster.task("app_plain").lines)[0]

    assert [first[name] for name in ROLES] == ["NoCredentialsError"] * 2


def test_managers_issue_a_role_only_to_the_node_that_runs_the_task(cluster):
    task, plain = cluster.task("app_uploads"), cluster.task("app_plain")
    (other,) = [host for host in cluster.lab.hosts() if host.role == "worker" and host.name != task.host.name]

    assert ask_issuers(cluster, task.host, task.id) == "issued"
    assert ask_issuers(cluster, other, task.id) == "refused"
    assert ask_issuers(cluster, task.host, task.id[:12]) == "refused"
    assert ask_issuers(cluster, plain.host, plain.id) == "refused"


def test_credentials_of_tasks_reach_no_disk_log_or_table(cluster):
    program = "import boto3; print(*boto3.Session().get_credentials().get_frozen_credentials()[1:3])"
    secrets = cluster.task("app_uploads").run(sys.executable, "-c", program).split()
    places = [
        cluster.lab.names.logs,
        *(path for kind in ("disk", "log") for path in cluster.lab.names.hosts.glob(f"*/{kind}")),
    ]

    search = ["grep", "-rlF", "--devices=skip", "-f", "-", *places]
    found = subprocess.run(search, input="\n".join(secrets), capture_output=True, text=True, check=False)

    assert len(secrets) == 2 and len(places) > 10 and found.stdout == ""
    items = str(cluster.lab.aws.client("dynamodb").scan(TableName="quorate-lab")["Items"])
    assert not any(secret in items for secret in secrets)


def test_a_job_and_a_scheduled_job_read_their_bucket(cluster):
    job = {"mode": "replicated-job", "restart_policy": {"condition": "none"}}
    command, schedule = [sys.executable, "-c", READ_ONCE], {"quorate.job.schedule": "* * * * *"}
    services = {
        "once": cluster.tool_service(command, "reports", **job),
        "scheduled": cluster.tool_service(command, "reports", labels=schedule, **job),
    }
    cluster.deploy("jobs", services)
    try:

        def outcomes(**filters):
            services = [service["ID"] for service in engine_api.ask(cluster.engine, "/services", **filters)]
            tasks = engine_api.ask(cluster.engine, "/tasks", service=services) if services else []
            return {task["Status"]["State"] for task in tasks} & {"complete", "failed"}

        assert outcomes(name=["jobs_once"]) == {"complete"}
        assert eventually(lambda: outcomes(label=["quorate.job.name=jobs_scheduled"]), pause=2) == {
            "complete"
        }
    finally:
        docker(cluster.engine, "stack", "rm", "jobs")


def test_a_drain_moves_a_role_with_its_task_and_the_old_node_is_refused(cluster):
    old = cluster.task("app_uploads")
    try:
        result = cluster.operator.cluster("drain", old.host.instance_id, "--interrupt")
        assert result.returncode == 0, result.stderr

        tasks = readers(cluster)

        assert tasks["uploads"].host.name != old.host.name
        assert_renewed_without_errors(tasks)
        assert ask_issuers(cluster, old.host, old.id) == "refused"
    finally:
        cluster.operator.cluster("undrain", old.host.instance_id)


def test_credentials_are_renewed_without_a_quorum_even_after_units_restart(cluster):
    tasks = readers(cluster)
    assert_renewed_without_errors(tasks)
    (manager,) = [host for host in cluster.lab.hosts() if (host.role, host.zone) == ("manager", SURVIVING)]
    try:
        for zone in LOST:
            cluster.lab.switches.zone_cut(zone)
        eventually(lambda: run_docker(manager.docker_host, "node", "ls").returncode != 0)
        assert_renewed_without_errors(tasks)

        cluster.restart(manager, "roles.issuer")
        cluster.restart(tasks["uploads"].host, "roles.endpoint")

        assert_renewed_without_errors(tasks)
    finally:
        for zone in LOST:
            cluster.lab.switches.zone_up(zone)
    # The lab's health also counts denied calls, which the tasks make on purpose.
    eventually(lambda: all(problem.startswith("denied:") for problem in cluster.lab.status().trouble))
    assert_renewed_without_errors(readers(cluster))


def test_credentials_are_renewed_through_a_roll_of_all_managers(cluster):
    tasks, before = readers(cluster), {node["ID"] for node in cluster.witness.managers()}
    cluster.lab.deploy(cluster.config | {"quorate:managerInstanceType": "t3.medium"})

    result = cluster.operator.cluster("roll", "--managers")

    assert result.returncode == 0, result.stderr
    assert before.isdisjoint(node["ID"] for node in cluster.witness.managers())
    assert_renewed_without_errors(tasks)
