"""`quorate stack adopt` changes Pulumi's state only with consent."""

from quorate.cli.stack import adopt

from ...project.lifecycle.account_resources import resource
from ...project.lifecycle.conftest import operator as operator  # noqa: PLC0414


def test_adopt_changes_the_state_only_with_yes(operator):
    operator.set_state(pending=[resource("aws:dynamodb/table:Table", "t") | operator.create_table("shop")])
    adopt.run(["--region=us-east-1"])
    assert not operator.pulumi_calls()
    adopt.run(["--region=us-east-1", "--yes"])
    assert operator.pulumi_calls() == ["stack", "refresh"]
