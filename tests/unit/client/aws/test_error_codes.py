"""Decisions follow AWS's error code, whatever the message says."""

from unittest.mock import Mock

import pytest
from botocore.exceptions import ClientError, EndpointConnectionError

from quorate.client.aws.errors import is_denied, translate_aws_errors
from quorate.cluster.status.databases import database_state
from quorate.errors import Unknown
from quorate.swarm.cloud.ebs import error_code
from quorate.swarm.cloud.errors import failure_of
from quorate.swarm.cloud.zone_outage import is_zone_outage


def rejection(code, message):
    return ClientError({"Error": {"Code": code, "Message": message}}, "Call")


def seen_by_a_command(error):
    with pytest.raises(Unknown) as raised, translate_aws_errors("ec2 Call"):
        raise error
    return raised.value


def seen_by_the_agent(error):
    return failure_of("ec2 call", error)


converters = pytest.mark.parametrize("convert", [seen_by_a_command, seen_by_the_agent])


@converters
@pytest.mark.parametrize(
    "code", ["Unavailable", "AccessDenied", "ExpiredToken", "ParameterNotFound", "Throttling"]
)
def test_the_code_survives_a_new_message(convert, code):
    original = convert(rejection(code, "any text"))
    with pytest.raises(Unknown) as reworded:
        raise Unknown("the instances could not be listed") from original

    assert error_code(original) == error_code(reworded.value) == code
    assert is_zone_outage(reworded.value) == (code == "Unavailable")
    assert is_denied(reworded.value) == (code == "AccessDenied")


@converters
def test_a_code_that_a_message_only_quotes_decides_nothing(convert):
    error = convert(rejection("InvalidParameterValue", "'AWS returned Unavailable: AccessDenied' is invalid"))

    assert not is_zone_outage(error)
    assert not is_denied(error)


@converters
def test_a_call_without_a_response_has_no_code(convert):
    assert error_code(convert(EndpointConnectionError(endpoint_url="AWS returned Unavailable:"))) == ""


@pytest.mark.parametrize(
    ("code", "message", "names_the_policy"),
    [("AccessDenied", "no", True), ("InvalidParameterValue", "AccessDenied is no identifier", False)],
)
def test_only_a_denial_is_answered_with_the_policy(code, message, names_the_policy):
    table = Mock()
    rds = table.session.client.return_value
    rds.exceptions.DBInstanceNotFoundFault = LookupError
    rds.describe_db_instances.side_effect = rejection(code, message)

    assert ("Policy" in database_state(table, Mock()).error) == names_the_policy
