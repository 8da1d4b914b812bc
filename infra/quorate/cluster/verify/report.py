"""The report for a bug report.

It is built from an allow-list. A string from the cluster is copied only if it has a form that cannot hold a
name, and messages are never copied.
"""

from __future__ import annotations

import errno
import platform
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from quorate._version import __version__
from quorate.client.aws.instances import describe_instances
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.cluster.verify.probe import ERRORS
from quorate.cluster.verify.run import Verification, enabled_features
from quorate.errors import Unknown

_VERSION = re.compile(
    r"\d{1,4}\.\d{1,3}(\.\d{1,4})?"  # 6.8 or 6.8.0, without a suffix, which a builder chooses
    r"(?!\.?\d)"  # not the start of a longer number, such as an IP address
)
_ZONE_ID = re.compile(r"[a-z]{3,5}\d(-[a-z]{3}\d)?-az\d")  # use1-az1 or usw2-lax1-az1
_INSTANCE_TYPE = re.compile(
    r"[a-z][a-z0-9-]{1,12}\."  # the family, such as m7i-flex
    r"(nano|micro|small|medium|\d*x?large|metal(-\d+xl)?)"  # the size, such as 2xlarge or metal-24xl
)
_AWS_ERROR = re.compile(r"[A-Z][A-Za-z0-9.]{2,60}")  # such as InvalidVolume.NotFound
_MACHINE = re.compile(r"x86_64|aarch64")
_ERRORS = {*ERRORS, *errno.errorcode.values(), "node-down", "no-login", "task-failed", "pull-failed"}


def collect_report(table: RequestTable, verification: Verification) -> dict[str, Any]:
    """Return the report. Details that cannot be read from AWS are left out."""
    types = dict[str, str]()
    agents = dict[str, str]()
    with suppress(Unknown):
        ec2 = table.session.client("ec2", config=CALLS)
        instances = describe_instances(ec2, [login.node.instance for login in verification.logins])
        types = {instance["InstanceId"]: instance["InstanceType"] for instance in instances}
    leader_agent = ""
    with suppress(Unknown):
        if report := table.report():
            leader_agent = report.agent
            for versions in report.versions:
                for instance_id in versions.instances:
                    agents[instance_id] = versions.agent or ""
    return build_report(verification, types, agents, leader_agent)


def build_report(
    verification: Verification, types: Mapping[str, str], agents: Mapping[str, str], leader_agent: str
) -> dict[str, Any]:
    """Return the report, given instance types and agent versions by instance ID."""
    plan = verification.plan
    aliases: dict[str, dict[str, str]] = {"node": {}, "pool": {}}

    def alias(kind: str, name: str) -> str | None:
        if not name:
            return None
        known = aliases[kind]
        if name not in known:
            known[name] = f"{kind}-{len(known) + 1}"
        return known[name]

    nodes = [
        {
            "node": alias("node", login.node.name),
            "pool": alias("pool", login.node.pool),
            "zone": _if_matches(_ZONE_ID, login.node.zone),
            "instance_type": _if_matches(_INSTANCE_TYPE, types.get(login.node.instance, "")),
            "architecture": _if_matches(_MACHINE, login.node.machine),
            "agent": _version(agents.get(login.node.instance, "")),
            "engine": _version(login.node.engine),
            "kernel": _version(login.kernel),
        }
        for login in verification.logins
    ]
    checks = [
        {
            "name": result.name,
            "status": result.status,
            "code": result.code,
            "aws_error": _if_matches(_AWS_ERROR, result.aws_error),
            "seconds": result.seconds,
            "problems": [
                {
                    "node": alias("node", problem.node),
                    "peer": alias("node", problem.peer),
                    "error": problem.error if problem.error in _ERRORS else "other",
                }
                for problem in result.problems
            ],
        }
        for result in verification.results
    ]
    return {
        "versions": {
            "quorate": _version(__version__),
            "leader_agent": _version(leader_agent),
            "python": _version(platform.python_version()),
            "system": platform.system(),
        },
        "zones": [_if_matches(_ZONE_ID, zone) for zone in plan.zones],
        "managers": len(plan.slots),
        "pools": len(plan.pools),
        "features": {
            **enabled_features(plan),
            "ecr": bool(plan.ecr_registry),
            "managersSchedulable": plan.managers_schedulable,
            "pinVolumes": plan.pin_volumes,
        },
        "nodes": nodes,
        "checks": checks,
    }


def _if_matches(pattern: re.Pattern[str], text: str) -> str | None:
    return text if pattern.fullmatch(text) else None


def _version(text: str) -> str | None:
    match = _VERSION.match(text)
    return match.group() if match else None
