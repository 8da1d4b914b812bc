"""FilterLogEvents, as described in the CloudWatch Logs API Reference."""

import time

import pytest
from botocore.exceptions import ClientError


def test_filter_log_events_selects_by_prefix_and_pages_in_either_direction(aws):
    logs, now = aws.client("logs"), int(time.time() * 1000)
    logs.create_log_group(logGroupName="group")
    for stream, ages in {"web.1.a": (4, 1), "web.2.b": (3,), "webhook.1.c": (2,)}.items():
        logs.create_log_stream(logGroupName="group", logStreamName=stream)
        events = [{"timestamp": now - age, "message": str(age)} for age in ages]
        logs.put_log_events(logGroupName="group", logStreamName=stream, logEvents=events)

    def search(**options):
        paginator = logs.get_paginator("filter_log_events")
        pages = paginator.paginate(logGroupName="group", PaginationConfig={"PageSize": 2}, **options)
        return "".join(pages.search("events[].message"))

    assert search() == "4321"
    assert search(logStreamNamePrefix="web.") == "431"
    assert search(logStreamNamePrefix="web.", startFromHead=False, startTime=now - 4) == "134"
    for invalid in (
        {"logStreamNamePrefix": "web.", "logStreamNames": ["web.1.a"]},
        {"startFromHead": False, "startTime": 1},
    ):
        with pytest.raises(ClientError, match="InvalidParameterException"):
            search(**invalid)
