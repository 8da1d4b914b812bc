"""Parsing of user data: the documents that a node accepts, and its error messages for the others."""

from __future__ import annotations

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.contract.user_data import LIMIT, group_in, read_user_data
from quorate.errors import UsageError

MANAGER: dict[str, Any] = {
    "schema": 1,
    "cluster": "quorate-lab",
    "role": "manager",
    "region": "us-east-1",
    "table": "quorate-lab",
    "token_parameter": "/quorate-lab/worker-token",
    "token_key": "arn:aws:kms:us-east-1:123456789012:key/1",
    "group": "quorate-lab-manager-use1-az1-1",
    "slot": "manager-use1-az1-1",
    "pool": None,
    "launch_hook": "quorate-launch",
    "termination_hook": "quorate-termination",
    "overlay_cidr": "10.128.0.0/12",
}
WORKER = MANAGER | {"role": "worker", "slot": None, "pool": "general", "token_key": None}


def body(document: Any) -> bytes:
    return json.dumps(document).encode()


def test_manager_and_worker_user_data_is_parsed() -> None:
    assert read_user_data(body(MANAGER)).manages
    worker = read_user_data(body(WORKER))
    assert not worker.manages and worker.pool == "general" and worker.slot is None


@pytest.mark.parametrize(
    ("document", "expected_text"),
    [
        (b"", "it is empty"),
        (b"#!/bin/sh\necho hello\n", "invalid JSON"),
        (b"\xff\xfe\x00", "invalid JSON"),
        (b"[" * 5000, "invalid JSON"),
        (body([1, 2]), "a JSON list: expected an object"),
        (body(MANAGER | {"schema": 2}), "schema 2: this image reads schema 1"),
        (body(MANAGER | {"schema": True}), "schema True"),
        (body({"hello": "world"}), "schema None"),
        (body(MANAGER | {"role": "leader"}), "role = 'leader': expected manager or worker"),
        (body(MANAGER | {"table": ""}), "table = ''"),
        (body(MANAGER | {"table": 7}), "table = 7"),
        (body({k: v for k, v in MANAGER.items() if k != "group"}), "group = None"),
        (body(MANAGER | {"slot": None}), "role manager: slot must be set and pool must not"),
        (body(MANAGER | {"pool": "general"}), "role manager: slot must be set and pool must not"),
        (body(WORKER | {"slot": "manager-use1-az1-1"}), "role worker: pool must be set and slot must not"),
        (body(MANAGER | {"token_key": None}), "requires token_key"),
        (body(MANAGER | {"overlay_cidr": "10.128.0.0/33"}), "overlay_cidr = '10.128.0.0/33'"),
        (body(MANAGER | {"overlay_cidr": "10.128.0.1/12"}), "overlay_cidr = '10.128.0.1/12'"),
        (
            body(WORKER | {"engine_proxy": "http://me:secret@proxy"}),
            "engine_proxy: expected http://host:port",
        ),
        (
            body(WORKER | {"registry_mirror": "https://../../etc"}),
            "registry_mirror: expected http://host:port",
        ),
        (body(WORKER | {"registry_ca": "PEM"}), "requires registry_mirror"),
        (body(WORKER | {"engine_no_proxy": "a\nB=c"}), "hostnames or address ranges"),
        (body(WORKER | {"engine_log_options": "[]"}), "an object with string values"),
        (body(WORKER | {"engine_log_options": '{"max-file": 3}'}), "an object with string values"),
        (body(MANAGER | {"cluster": "x" * LIMIT}), f"at most {LIMIT}"),
    ],
)
def test_invalid_user_data_gives_a_one_line_error_with_reason_and_next_step(
    document: bytes, expected_text: str
) -> None:
    with pytest.raises(UsageError) as refusal:
        read_user_data(document)
    message = str(refusal.value)
    assert expected_text in message and "\n" not in message and len(message) < 400
    assert message.startswith("user-data: ") and "Run `pulumi up`" in message


JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(),
    lambda inner: st.lists(inner) | st.dictionaries(st.text(), inner),
)


@given(st.binary(max_size=200) | JSON.map(body))
def test_arbitrary_user_data_is_rejected_with_a_one_line_usage_error(document: bytes) -> None:
    with pytest.raises(UsageError) as refusal:
        read_user_data(document)
    assert "\n" not in str(refusal.value)


def test_the_group_name_is_read_from_user_data_even_if_its_schema_is_unsupported() -> None:
    assert group_in(json.dumps(MANAGER | {"schema": 2, "more": []}).encode()) == MANAGER["group"]


@pytest.mark.parametrize("body", [b"", b"\xff", b"[]", b'"group"', b"{}", b'{"group": 3}', b"[" * 100_000])
def test_the_group_name_is_empty_if_the_user_data_has_no_valid_group(body: bytes) -> None:
    assert group_in(body) == ""
