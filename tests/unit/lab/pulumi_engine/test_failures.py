"""Tests that a failure is one line, that the state is saved, and that the next run continues."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

import pytest

from quorate.errors import Failed, QuorateError, Refused, Unknown, UsageError
from quorate_lab.checkout import PYTHON_PATH
from quorate_lab.cloud.faults import Fault
from quorate_lab.pulumi_engine import Run

TWO = """
vpc = aws.ec2.Vpc("net", cidr_block="10.1.0.0/16")
aws.ec2.Subnet("a", vpc_id=vpc.id, cidr_block="10.1.1.0/24", availability_zone_id="use1-az1")
"""


def one_line(error: BaseException) -> str:
    assert "\n" not in str(error)
    assert "Traceback" not in str(error)
    return str(error)


@pytest.mark.parametrize("kind", ["error", "throttle", "cut"])
def test_an_aws_failure_in_a_lab_deploy_is_one_line_and_the_next_deploy_continues(
    written: Callable[[str], Any], boto: Callable[[str], Any], kind: str
) -> None:
    stack = written(TWO)
    stack.cloud.faults.add(Fault(kind=kind, action="ec2:CreateSubnet"))

    with pytest.raises(QuorateError) as caught:
        stack.up()
    stack.cloud.faults.clear()
    assert "aws:ec2/subnet:Subnet a: ec2 create-subnet" in one_line(caught.value)
    assert "the state is kept; run again to resume" in str(caught.value)

    made = stack.up()
    assert "a" in made.get("create", []) or made == {"adopt": ["a"]}
    vpcs = [vpc for vpc in boto("ec2").describe_vpcs()["Vpcs"] if not vpc["IsDefault"]]
    subnets = [
        subnet for subnet in boto("ec2").describe_subnets()["Subnets"] if subnet["VpcId"] == vpcs[0]["VpcId"]
    ]
    assert (len(vpcs), len(subnets)) == (1, 1)


def test_a_lab_deploy_adopts_a_partly_created_resource_instead_of_creating_it_again(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    stack = written('aws.ec2.Eip("ip")')
    stack.up()
    stack.write('aws.ec2.Eip("ip")\naws.ec2.Vpc("net", cidr_block="10.1.0.0/16", enable_dns_hostnames=True)')
    stack.cloud.faults.add(Fault(kind="error", action="ec2:ModifyVpcAttribute", times=1))
    with pytest.raises(Unknown):
        stack.up()

    assert stack.preview() == {"adopt": ["net"]}
    assert stack.up() == {"adopt": ["net"]}
    (vpc,) = [vpc for vpc in boto("ec2").describe_vpcs()["Vpcs"] if not vpc["IsDefault"]]
    response = boto("ec2").describe_vpc_attribute(VpcId=vpc["VpcId"], Attribute="enableDnsHostnames")
    assert response["EnableDnsHostnames"]["Value"] is True
    assert stack.up() == {}


def test_a_failed_lab_deploy_still_records_the_operations_that_ran_concurrently(
    written: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    many = "\n".join(f'aws.ec2.Eip("ip-{n}", domain="vpc")' for n in range(6))
    stack = written(many + '\naws.ec2.Vpc("net", cidr_block="10.1.0.0/16")')
    stack.cloud.faults.add(Fault(kind="error", action="ec2:CreateVpc", times=1))
    with pytest.raises(Unknown):
        stack.up()
    stack.up()
    assert inventory()["addresses"] == 6


def test_a_lab_deploy_without_a_running_cloud_fails_in_one_line_and_changes_nothing(
    written: Callable[[str], Any],
) -> None:
    stack = written(TWO)
    stack.up()
    before = stack.state.read_bytes()
    run = Run(
        stack.project, "lab", state_path=stack.state, endpoint="http://127.0.0.1:9", nonce=stack.cloud.nonce
    )
    for action in (run.up, run.preview, run.refresh, run.destroy):
        with pytest.raises(Refused) as caught:
            action()
        assert "does not respond" in one_line(caught.value)
    assert stack.state.read_bytes() == before


def test_a_lab_deploy_refuses_pulumi_state_from_a_cloud_that_no_longer_exists(
    written: Callable[[str], Any],
) -> None:
    stack = written(TWO)
    stack.up()
    text = stack.state.read_text()
    stack.state.write_text(text.replace(stack.cloud.nonce, "an-earlier-one"))
    with pytest.raises(Refused, match="cloud that no longer exists"):
        stack.up()
    stack.state.write_text(text)


@pytest.mark.parametrize("text", ["{", "[]", '{"schema": 2}', '{"schema": 1}'])
def test_a_lab_deploy_refuses_an_unreadable_pulumi_state_file_and_names_it(
    written: Callable[[str], Any], text: str
) -> None:
    stack = written(TWO)
    stack.state.write_text(text)
    with pytest.raises(Refused) as caught:
        stack.up()
    assert str(stack.state) in one_line(caught.value)
    stack.state.unlink()


@pytest.mark.parametrize(
    ("program", "message"),
    [
        ("1 / 0", r"the program failed at __main__.py:3: ZeroDivisionError"),
        ("raise pulumi.RunError('not today')", "^not today$"),
        ("import sys; sys.exit(3)", "exited with code 3"),
        (
            "from quorate.errors import UsageError\nraise UsageError('managers: 4 is even')",
            "^managers: 4 is even$",
        ),
        ('aws.ec2.Vpc("x", cidr_block="10.0.0.0/16", instance_tenancy="dedicated")', "instanceTenancy"),
        ('aws.sqs.Queue("x")', "does not support the resource type aws:sqs/queue:Queue"),
        ('aws.ec2.get_key_pair(key_name="a")', "does not support the function aws:ec2/getKeyPair:getKeyPair"),
        ('[aws.ec2.Eip("same") for _ in range(2)]', "same: is registered twice"),
        ('aws.ec2.Eip("x", tags=pulumi.Output.secret({"a": "hush"}))', "tags is a secret"),
        ('aws.ec2.Eip("x", opts=pulumi.ResourceOptions(import_="eip-1"))', "option import_"),
        ('aws.Provider("other", region="us-east-1")', "aws:endpoints without"),
    ],
)
def test_a_pulumi_program_that_cannot_run_reports_the_cause_in_one_line(
    written: Callable[[str], Any], capfd: pytest.CaptureFixture[str], program: str, message: str
) -> None:
    stack = written(program)
    for attempt in (stack.preview, stack.up):
        with pytest.raises(QuorateError, match=message) as caught:
            attempt()
        assert "hush" not in one_line(caught.value)
    assert "Traceback" not in capfd.readouterr().err


def test_a_resource_creation_that_aws_rejects_is_reported_and_not_left_pending(
    written: Callable[[str], Any], boto: Callable[[str], Any]
) -> None:
    boto("dynamodb").create_table(
        TableName="taken",
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
    )
    stack = written(
        'aws.dynamodb.Table("t", name="taken", billing_mode="PAY_PER_REQUEST", hash_key="id",'
        ' attributes=[{"name": "id", "type": "S"}])'
    )
    for _ in range(2):
        # The second attempt fails too: a resource that the stack did not create is never adopted.
        with pytest.raises(Failed, match="ResourceInUse"):
            stack.up()
    stack.destroy()
    assert boto("dynamodb").list_tables()["TableNames"] == ["taken"]
    boto("dynamodb").delete_table(TableName="taken")


class TestTwoRuns:
    """Two runs never use one state concurrently, and a killed run holds no lock."""

    def test_a_concurrent_lab_deploy_is_refused_with_the_process_id_of_the_first(
        self, written: Callable[[str], Any]
    ) -> None:
        stack = written(TWO)
        stack.cloud.faults.add(Fault(kind="latency", action="ec2:CreateVpc", seconds=3, times=1))
        first = threading.Thread(target=stack.up)
        first.start()
        while not any(event.stage == "begun" for event in stack.events):
            time.sleep(0.01)
        with pytest.raises(Refused, match=f"process {os.getpid()} holds the lock"):
            stack.run().up()
        first.join()

    def test_the_state_lock_of_a_killed_lab_deploy_is_taken_over(self, written: Callable[[str], Any]) -> None:
        stack = written(TWO)
        script = (
            "import os, pathlib, signal, sys\n"
            "from quorate_lab.pulumi_engine.lock import locked\n"
            "with locked(pathlib.Path(sys.argv[1])): os.kill(os.getpid(), signal.SIGKILL)\n"
        )
        subprocess.run(
            [sys.executable, "-c", script, stack.state], env={"PYTHONPATH": PYTHON_PATH}, check=False
        )
        assert stack.up() == {"create": ["a", "net"]}


def test_an_interrupted_lab_deploy_finishes_running_operations_and_the_next_resumes(
    written: Callable[[str], Any], inventory: Callable[[], dict[str, int]]
) -> None:
    stack = written(TWO)
    stack.cloud.faults.add(Fault(kind="latency", action="ec2:CreateVpc", seconds=2, times=1))

    def interrupt() -> None:
        while not any(event.stage == "begun" for event in stack.events):
            time.sleep(0.01)
        time.sleep(0.1)  # lets the main thread start waiting
        # Linux may deliver a signal to any thread, without waking the others.
        signal.pthread_kill(threading.get_ident(), signal.SIGINT)

    thread = threading.Thread(target=interrupt)
    thread.start()
    with pytest.raises(Failed, match="interrupted: operations in progress have finished"):
        stack.up()
    thread.join()

    assert inventory() == {"vpcs": 1}
    assert stack.up() == {"create": ["a"]}


def test_a_lab_deploy_reports_a_configuration_error_in_one_line(written: Callable[[str], Any]) -> None:
    stack = written(TWO)
    (stack.project / "Pulumi.yaml").write_text("name: test\nruntime: python\n")
    with pytest.raises(UsageError, match="aws:region is not set"):
        stack.preview()
    (stack.project / "Pulumi.yaml").write_text(
        "name: test\nruntime: python\nconfig:\n  aws:region: {value: us-east-1}\n"
    )
