"""Records the AWS calls that some code makes, and replays them in a plain loop.

Resource IDs differ between clouds. A replay maps each ID in a recorded response to the ID in the new
response, and substitutes it in later calls.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import boto3
import botocore.client
from botocore.exceptions import ClientError


class Call(dict[str, Any]):
    """One recorded call, with the keys `service`, `operation`, `parameters` and `answer` (the response)."""


@contextmanager
def recorded() -> Iterator[list[Call]]:
    """Collect every call that a botocore client in this process makes during the block."""
    calls: list[Call] = []
    original = botocore.client.BaseClient._make_api_call

    def record(self: Any, operation: str, parameters: dict[str, Any]) -> Any:
        call = Call(service=self.meta.service_model.service_name, operation=operation, parameters=parameters)
        try:
            call["answer"] = original(self, operation, parameters)
            return call["answer"]
        finally:
            calls.append(call)

    botocore.client.BaseClient._make_api_call = record
    try:
        yield calls
    finally:
        botocore.client.BaseClient._make_api_call = original


def replay(calls: list[Call], endpoint: str, region: str) -> float:
    """Replay the calls and return the seconds taken, including client creation as in the program."""
    start = time.perf_counter()
    session = boto3.session.Session(
        aws_access_key_id="bare", aws_secret_access_key="loop", region_name=region
    )
    clients = {
        name: session.client(name, endpoint_url=endpoint) for name in {call["service"] for call in calls}
    }
    new_ids: dict[str, str] = {}
    for call in calls:
        try:
            response = clients[call["service"]]._make_api_call(
                call["operation"], _substitute_ids(call["parameters"], new_ids)
            )
        except ClientError:
            if "answer" in call:
                raise
            continue
        if "answer" in call:
            _map_ids(call["answer"], response, new_ids)
    return time.perf_counter() - start


def _map_ids(old: Any, new: Any, new_ids: dict[str, str]) -> None:
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old.keys() & new.keys() - {"ResponseMetadata"}:
            _map_ids(old[key], new[key], new_ids)
    elif isinstance(old, list) and isinstance(new, list):
        for old_item, new_item in zip(old, new, strict=False):
            _map_ids(old_item, new_item, new_ids)
    elif isinstance(old, str) and isinstance(new, str) and old != new and len(old) > 8:
        new_ids[old] = new


def _substitute_ids(value: Any, new_ids: dict[str, str]) -> Any:
    if isinstance(value, dict):
        return {key: _substitute_ids(item, new_ids) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [_substitute_ids(item, new_ids) for item in value]
    if isinstance(value, str):
        if value in new_ids:
            return new_ids[value]
        for old, new in new_ids.items():
            if old in value:
                value = value.replace(old, new)
    return value
