"""Preflight reports a log driver with which no task could start."""

import pytest

from quorate.settings.preflight.check_log_driver import log_driver_findings
from quorate.settings.problems import SettingsRefused

from ..conftest import ACCEPTED

POLICY = ["arn:aws:iam::123456789012:policy/logs"]
PERMITTED = {"workers": [ACCEPTED["workers"][0] | {"workerPolicies": POLICY}]}
GROUP = {"awslogs-group": "swarm"}
SYSLOG = {"syslog-address": "tcp+tls://10.30.0.5:6514"}
RULE = {"to": "10.30.0.0/24", "port": 6514}


@pytest.mark.parametrize(
    ("driver", "options", "keys", "failed"),
    [
        ("json-file", {}, {}, []),
        ("awslogs", GROUP, {"managersSchedulable": True}, []),
        ("awslogs", GROUP | {"awslogs-region": "eu-west-1"}, PERMITTED, []),
        (
            "awslogs",
            GROUP | {"awslogs-region": "eu-west-1"},
            PERMITTED | {"egress": "endpoints"},
            ["engine.logOptions.awslogs-region"],
        ),
        ("syslog", {}, {}, []),
        ("syslog", {"syslog-address": "udp://10.30.0.5"}, {}, []),
        ("syslog", SYSLOG, {}, ["engine.logOptions.syslog-address"]),
        ("syslog", SYSLOG, {"egressRules": [RULE]}, []),
        (
            "syslog",
            SYSLOG,
            {"egressRules": [RULE | {"to": "10.9.0.0/24"}]},
            ["engine.logOptions.syslog-address"],
        ),
        ("gelf", {"gelf-address": "tcp://logs.example:6514"}, {"egressRules": [RULE]}, []),
        ("fluentd", {"fluentd-address": "logs.example"}, {}, ["engine.logOptions.fluentd-address"]),
        ("fluentd", {"fluentd-address": "logs.example", "fluentd-async": "true"}, {}, []),
        ("fluentd", {"fluentd-address": "127.0.0.1:24224"}, {}, []),
    ],
)
def test_preflight_refuses_a_log_driver_without_a_route(settings, driver, options, keys, failed):
    configured = settings(engine={"logDriver": driver, "logOptions": options}, **keys)

    findings = log_driver_findings(configured, "us-east-1", has_log_group=None)

    assert [finding.key for finding in findings if finding.blocking] == failed


@pytest.mark.parametrize(
    ("driver", "address"), [("syslog", "tcp://[fd00:1]:514"), ("syslog", "unix://[a"), ("fluentd", "[abc]")]
)
def test_an_address_that_preflight_could_not_parse_is_refused_earlier(settings, driver, address):
    with pytest.raises(SettingsRefused, match=f"{driver}-address"):
        settings(engine={"logDriver": driver, "logOptions": {f"{driver}-address": address}})


@pytest.mark.parametrize(
    ("keys", "warned"),
    [
        ({}, ["workers[0].workerPolicies"]),
        (PERMITTED, []),
        (PERMITTED | {"managersSchedulable": True}, ["managerPolicies"]),
    ],
)
def test_awslogs_without_policies_is_a_warning_because_they_may_be_attached_elsewhere(settings, keys, warned):
    configured = settings(engine={"logDriver": "awslogs", "logOptions": GROUP}, **keys)

    findings = log_driver_findings(configured, "us-east-1", has_log_group=True)

    assert [(finding.key, finding.blocking) for finding in findings] == [(key, False) for key in warned]
