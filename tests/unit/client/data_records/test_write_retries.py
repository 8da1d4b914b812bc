"""A record is written again when Parameter Store is still busy with the previous write."""

import json
from types import SimpleNamespace

import pytest
from botocore.awsrequest import AWSResponse

from quorate.client.aws.session import THROTTLED_ATTEMPTS, new_session
from quorate.client.data_records.store import RecordStore
from quorate.errors import Unknown
from quorate.swarm.data.record import DataRecord

BUSY = 400, {"__type": "TooManyUpdates"}
WRITTEN = 200, {"Version": 2}


def write_with(responses, monkeypatch):
    def respond(request, **_):
        status, body = responses.pop(0)
        return AWSResponse(
            request.url, status, {}, SimpleNamespace(stream=lambda: [json.dumps(body).encode()])
        )

    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "test")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "test")
    monkeypatch.setattr("botocore.endpoint.time", SimpleNamespace(sleep=lambda _: None))
    session = new_session("us-east-1")
    session.events.register("before-send", respond)
    RecordStore(session, "prod").write("shop", DataRecord(data=()))


def test_a_write_outlasts_too_many_updates(monkeypatch):
    responses = [BUSY, BUSY, WRITTEN]

    write_with(responses, monkeypatch)

    assert responses == []


def test_a_parameter_that_stays_busy_fails_the_write(monkeypatch):
    with pytest.raises(Unknown, match="TooManyUpdates"):
        write_with([BUSY] * THROTTLED_ATTEMPTS, monkeypatch)
