"""The units of a host read its user-data and their own logs."""

from __future__ import annotations

import pytest

from quorate_lab.hosts.units import failure_in, role_in


@pytest.mark.parametrize(
    ("log", "reason"),
    [
        ("12:00 join: trying\n12:01 join: failed: no leader\n12:02 join: hook abandoned\n", "no leader"),
        ("Killed\n", "Killed"),
        ("", ""),
    ],
)
def test_the_lab_reads_the_failure_reason_of_an_agent_service_from_its_log(tmp_path, log, reason):
    (tmp_path / "join.log").write_text(log)

    assert failure_in(tmp_path / "join.log") == reason
    assert failure_in(tmp_path / "none.log") == ""


@pytest.mark.parametrize(
    ("user_data", "role"),
    [
        ('{"role": "manager"}', "manager"),
        ("#!/bin/sh", None),
        ("[]", None),
        ('{"role": 7}', None),
        ("", None),
    ],
)
def test_a_lab_hosts_role_is_read_from_user_data_and_is_none_if_that_is_malformed(user_data, role):
    assert role_in(user_data) == role
