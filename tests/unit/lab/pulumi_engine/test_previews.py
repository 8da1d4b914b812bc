"""A preview of a destroy or of a refreshed update lists its changes, and makes none."""

import pytest

from quorate.errors import Refused

from ....provisioning.stack import actions

PROGRAM = """
aws.cloudwatch.LogGroup("logs", name="logs", opts=pulumi.ResourceOptions(protect={protect}))
"""


def test_a_preview_of_a_destroy_lists_every_deletion(written):
    stack = written(PROGRAM.format(protect=False))
    stack.up()
    state = stack.state.read_text()

    (run := stack.run()).preview(destroy=True)

    assert actions(run) == {"delete": ["logs"]}
    assert stack.state.read_text() == state
    assert stack.run().refresh() == []


def test_a_preview_of_a_destroy_refuses_a_protected_resource(written):
    stack = written(PROGRAM.format(protect=True))
    stack.up()
    with pytest.raises(Refused, match="it is protected"):
        stack.run().preview(destroy=True)
    written(PROGRAM.format(protect=False)).up()


def test_a_refreshed_preview_recreates_a_resource_that_was_deleted_by_hand(written, boto):
    stack = written(PROGRAM.format(protect=False))
    stack.up()
    boto("logs").delete_log_group(logGroupName="logs")

    (run := stack.run()).preview(refresh=True)

    assert actions(run) == {"create": ["logs"]}
    assert stack.preview() == {}
