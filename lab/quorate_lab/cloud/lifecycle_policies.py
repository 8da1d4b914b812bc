"""Amazon Data Lifecycle Manager's API for custom snapshot policies, which moto lacks.

Policies never run by themselves; see `policy_runs.py`. Source: Data Lifecycle Manager API Reference.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from secrets import token_hex
from typing import Any
from urllib.parse import parse_qs

from quorate_lab.cloud import calls
from quorate_lab.cloud.calls import Answer, Call

_ACCOUNT = "123456789012"
_INTERVALS = (1, 2, 3, 4, 6, 8, 12, 24)
_SETTINGS = ("ExecutionRoleArn", "Description", "State", "PolicyDetails")
_SUMMARY = ("PolicyId", "Description", "State", "Tags")


class LifecyclePolicies:
    """Stores Data Lifecycle Manager policies and serves their API. The caller must hold the cloud's lock."""

    def __init__(self) -> None:
        self.by_region: dict[str, dict[str, dict[str, Any]]] = {}
        """Each region's policies by ID, as GetLifecyclePolicy returns them."""

    def answer(self, call: Call, query: str) -> Answer:
        """Execute a Data Lifecycle Manager REST call, and return its response."""
        policies = self.by_region.setdefault(call.region, {})
        method, _, path = call.action.partition(" /")
        collection, _, name = path.rstrip("/").partition("/")
        request = json.loads(call.body or b"{}")
        policy = policies.get(name.rpartition("/")[2])
        if name and policy is None:
            return _error(call, "ResourceNotFoundException", f"Policy {name} does not exist.", 404)
        if "PolicyDetails" in request and (problem := _problem(request["PolicyDetails"])):
            return _error(call, "InvalidRequestException", problem, 400)
        if policy is not None:
            return _response(_on_policy(policies, policy, f"{method} {collection}", request, query))
        if method == "POST":
            policy = _new_policy(call.region, request)
            policies[policy["PolicyId"]] = policy
            return _response({"PolicyId": policy["PolicyId"]})
        return _response({"Policies": [{key: found[key] for key in _SUMMARY} for found in policies.values()]})


def _on_policy(
    policies: dict[str, dict[str, Any]],
    policy: dict[str, Any],
    route: str,
    request: Mapping[str, Any],
    query: str,
) -> dict[str, Any]:
    match route:
        case "GET policies":
            return {"Policy": policy}
        case "PATCH policies":
            policy |= _settings(request)
            if "State" in request:
                policy.pop("StatusMessage", None)
        case "DELETE policies":
            del policies[policy["PolicyId"]]
        case "GET tags":
            return {"Tags": policy["Tags"]}
        case "POST tags":
            policy["Tags"] |= request["Tags"]
        case "DELETE tags":
            for key in parse_qs(query).get("tagKeys", ()):
                policy["Tags"].pop(key, None)
    return {}


def _new_policy(region: str, request: Mapping[str, Any]) -> dict[str, Any]:
    policy_id = f"policy-0{token_hex(8)}"
    return {
        "PolicyId": policy_id,
        "PolicyArn": f"arn:aws:dlm:{region}:{_ACCOUNT}:policy/{policy_id}",
        "DateCreated": datetime.now(UTC).isoformat(),
        "DefaultPolicy": False,
        "Tags": request.get("Tags", {}),
        **_settings(request),
    }


def _settings(request: Mapping[str, Any]) -> dict[str, Any]:
    """Return a Data Lifecycle Manager policy's settings from a request, with AWS's defaults filled in."""
    settings = {key: request[key] for key in _SETTINGS if key in request}
    if details := settings.get("PolicyDetails"):
        details.setdefault("PolicyType", "EBS_SNAPSHOT_MANAGEMENT")
        details.setdefault("PolicyLanguage", "STANDARD")
        details.setdefault("ResourceLocations", ["CLOUD"])
        for schedule in details["Schedules"]:
            schedule.setdefault("CopyTags", False)
            schedule["CreateRule"].setdefault("Location", "CLOUD")
            if "Interval" in schedule["CreateRule"]:
                # AWS chooses a time within the next 24 hours. This is the latest one.
                start = datetime.now(UTC) - timedelta(minutes=1)
                schedule["CreateRule"].setdefault("Times", [f"{start:%H:%M}"])
    return settings | {"DateModified": datetime.now(UTC).isoformat()}


def _problem(details: Mapping[str, Any]) -> str | None:
    if details.get("ResourceTypes") != ["VOLUME"]:
        return "The lab supports only policies whose resource type is VOLUME."
    if not details.get("TargetTags") or not details.get("Schedules"):
        return "A policy needs target tags and a schedule."
    for schedule in details["Schedules"]:
        create = schedule.get("CreateRule", {})
        retain = schedule.get("RetainRule", {})
        if ("CronExpression" in create) == (create.get("Interval") in _INTERVALS):
            return f"A schedule needs either a cron expression or an interval of {_INTERVALS} hours."
        if "CronExpression" in create and create.keys() & {"Interval", "IntervalUnit", "Times"}:
            return "A cron expression cannot be combined with an interval or a start time."
        if bool(retain.get("Count")) == bool(retain.get("Interval") and retain.get("IntervalUnit")):
            return "A schedule needs either a retention count, or an interval with its unit."
    return None


def _response(document: Mapping[str, Any]) -> Answer:
    return Answer(200, json.dumps(document).encode(), "application/json")


def _error(call: Call, code: str, message: str, status: int) -> Answer:
    return calls.error(replace(call, protocol="json"), code, message, status)
