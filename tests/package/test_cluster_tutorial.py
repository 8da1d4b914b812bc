"""Run the commands of "Create a cluster" from the installed wheel. See simulated_account.py for the fakes."""

import json
import re

import pytest

from quorate_transcripts.recorder import record
from quorate_transcripts.scenarios.cluster import CLUSTER
from quorate_transcripts.steps import Show

AFTERWARDS = (
    "command -v quorate",
    "aws ec2 describe-instances --query 'Reservations[].Instances[].State.Name'",
    "aws ec2 describe-vpcs --query 'Vpcs[?!IsDefault]'",
)


@pytest.mark.part("releases")
@pytest.mark.timeout(2700)
def test_the_tutorial_builds_operates_and_destroys_a_cluster(from_wheel):
    results = record([*CLUSTER, *(Show("", command) for command in AFTERWARDS)], from_wheel.commands)

    def output(start):
        (found,) = [result.output for result in results if result.command.startswith(start)]
        return found

    assert output("command -v").strip() == str(from_wheel.commands / "quorate")
    assert "Best: 2,2,1" in output("quorum-layout plan")
    for role in ("manager", "worker"):
        assert f"/quorate/images/{role}" in output("quorate image build")
    status = output("quorate cluster status")
    assert "survives the loss of any one zone" in status
    assert "3 of 3 nodes schedulable" in status
    assert re.findall(r"^warning: ([^:]*)", status, re.MULTILINE) == ["alarms notify nobody"]
    assert len(re.findall(r"^ip-", output("quorate cluster nodes"), re.MULTILINE)) == 4
    assert "hello_web" in output("quorate cluster drain")
    assert "including 2 managers" in output("quorate cluster drill")
    assert "The drill matched its prediction" in output("quorate cluster drill")
    assert set(json.loads(output("aws ec2 describe-instances"))) == {"terminated"}
    assert json.loads(output("aws ec2 describe-vpcs")) == []
