"""The lab's control API under /quorate-lab, served only on the loopback endpoint.

GET    nonce        return {"nonce"}
GET    instances    list instances with their zone, group and lifecycle state
GET    calls        count calls by principal and action
GET    denials      list denied calls and their missing permissions
GET    faults       list active faults
POST   faults       add {"kind", "action", ...} and return its ID. For instance metadata:
                    {"kind": "error", "status": 401, "action": "metadata:*", "principal": "*/i-1"}
DELETE faults[/ID]  clear all faults, or one
GET    zones        return {"closed": [zone IDs]}
PUT    zones/ID     make launches in the zone fail
DELETE zones/ID     allow launches again
PUT    launches     set {"pending", "early_answers"} for new launches (see `Timing`)
PUT    ecr          set the lifetime of new ECR tokens to {"seconds"}
PUT    sts          make new role sessions expire after at most {"seconds"}
PUT    consistency  become eventually consistent: {} or {"seconds", "short_pages", "throttle"} (see `Mode`)
DELETE consistency  become consistent again
PUT    ebs          set {"delays": {"attach": seconds}, "stuck": {"detach": count}, "fail": {"create": count}}
DELETE ebs          restore the delays, and let stuck EBS operations finish
PUT    organization deny instances and volumes that violate {"required_tags": [keys], "encrypted": true}
POST   dlm          run the snapshot policies now, or backdated by {"hours_ago"}
"""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, Protocol

from quorate.contract.zone_types import ZoneId
from quorate.errors import QuorateError, UsageError
from quorate_lab.cloud import faults
from quorate_lab.cloud.calls import Answer
from quorate_lab.cloud.consistency import Consistency, Mode
from quorate_lab.cloud.container_registry import ContainerRegistry
from quorate_lab.cloud.denials import Denials
from quorate_lab.cloud.ebs_settings import EbsSettings
from quorate_lab.cloud.faults import Faults
from quorate_lab.cloud.organization import Organization
from quorate_lab.cloud.role_sessions import RoleSessions
from quorate_lab.cloud.views import InstanceView


class ControlledCloud(Protocol):
    """The interface through which the lab's HTTP control API reads and changes the simulated AWS."""

    @property
    def nonce(self) -> str: ...
    @property
    def faults(self) -> Faults: ...
    @property
    def denials(self) -> Denials: ...
    @property
    def ecr(self) -> ContainerRegistry: ...
    @property
    def role_sessions(self) -> RoleSessions: ...
    @property
    def consistency(self) -> Consistency: ...
    @property
    def ebs(self) -> EbsSettings: ...
    @property
    def organization(self) -> Organization: ...
    def wake(self) -> None: ...
    def run_lifecycle_policies(self, hours_ago: float) -> dict[str, list[str]]: ...
    def instances(self) -> tuple[InstanceView, ...]: ...
    def calls(self) -> dict[tuple[str, str], int]: ...
    def closed_zones(self) -> tuple[ZoneId, ...]: ...
    def close_zone(self, zone_id: ZoneId) -> None: ...
    def open_zone(self, zone_id: ZoneId) -> None: ...
    def delay_launch_hooks(self, pending: float, early_answers: int) -> None: ...


class Control:
    """Handles requests to the lab's HTTP control API, which injects faults into the simulated AWS."""

    def __init__(self, cloud: ControlledCloud) -> None:
        self._cloud = cloud
        self._shown: dict[str, Callable[[], Any]] = {
            "nonce": lambda: {"nonce": cloud.nonce},
            "instances": lambda: {"schema": 1, "instances": [i.to_json() for i in cloud.instances()]},
            "calls": lambda: {"schema": 1, "calls": _counts(cloud.calls())},
            "denials": lambda: {"schema": 1, "denials": [d.to_json() for d in cloud.denials.all()]},
        }

    def __call__(self, method: str, path: str, body: bytes) -> Answer:  # noqa: PLR0911 (one per route)
        match [method, *path.strip("/").split("/")[1:]]:
            case ["GET", resource] if resource in self._shown:
                return _json(self._shown[resource]())
            case [_, "faults", *rest]:
                return self._faults(method, rest, body)
            case [_, "zones", *rest]:
                return self._zones(method, rest)
            case ["PUT", "launches"]:
                return self._launches(body)
            case ["PUT" | "DELETE", "consistency"]:
                return self._consistency(method, body)
            case ["PUT" | "DELETE", "ebs"]:
                return self._ebs(method, body)
            case ["PUT", "organization"]:
                return self._organization(body)
            case ["POST", "dlm"]:
                return self._run_policies(body)
            case ["PUT", "ecr" | "sts" as service]:
                return self._token_life(service, body)
        return _json({"error": f"{method} {path}: there is no such control path"}, 404)

    def _faults(self, method: str, rest: Sequence[str], body: bytes) -> Answer:
        active = self._cloud.faults
        match [method, *rest]:
            case ["GET"]:
                return _json(active.to_json())
            case ["POST"]:
                try:
                    return _json({"id": active.add(faults.parse(_document(body)))})
                except QuorateError as error:
                    return _json({"error": str(error)}, 400)
            case ["DELETE"]:
                active.clear()
                return _json({})
            case ["DELETE", number] if number.isdigit() and active.remove(int(number)):
                return _json({})
        return _json({"error": f"{method} faults/{'/'.join(rest)}: there is no such fault"}, 404)

    def _zones(self, method: str, rest: Sequence[str]) -> Answer:
        match [method, *rest]:
            case ["GET"]:
                return _json({"closed": list(self._cloud.closed_zones())})
            case ["PUT", zone]:
                self._cloud.close_zone(ZoneId(zone))
                return _json({"closed": list(self._cloud.closed_zones())})
            case ["DELETE", zone]:
                self._cloud.open_zone(ZoneId(zone))
                return _json({"closed": list(self._cloud.closed_zones())})
        return _json({"error": f"{method} zones: PUT or DELETE zones/ZONE-ID"}, 404)

    def _launches(self, body: bytes) -> Answer:
        try:
            settings = _document(body)
            self._cloud.delay_launch_hooks(float(settings["pending"]), int(settings["early_answers"]))
        except (QuorateError, KeyError, TypeError, ValueError) as error:
            return _json({"error": f"launches: pending and early_answers are required ({error!r})"}, 400)
        return _json({})

    def _consistency(self, method: str, body: bytes) -> Answer:
        try:
            self._cloud.consistency.set(Mode(**_document(body or b"{}")) if method == "PUT" else None)
        except (QuorateError, TypeError) as error:
            return _json({"error": f"consistency: {error}"}, 400)
        return _json({})

    def _ebs(self, method: str, body: bytes) -> Answer:
        try:
            if method == "PUT":
                self._cloud.ebs.change(_document(body))
            else:
                self._cloud.ebs.reset()
        except (QuorateError, AttributeError, TypeError, ValueError) as error:
            return _json({"error": f"ebs: {error}"}, 400)
        self._cloud.wake()
        return _json({})

    def _organization(self, body: bytes) -> Answer:
        with suppress(UsageError):
            match _document(body):
                case {"required_tags": list(tags), "encrypted": bool(encrypted)}:
                    self._cloud.organization.required_tags = tuple(map(str, tags))
                    self._cloud.organization.encrypted = encrypted
                    return _json({})
        return _json(
            {"error": "organization: expected required_tags (a list) and encrypted (a boolean)"}, 400
        )

    def _run_policies(self, body: bytes) -> Answer:
        try:
            hours_ago = float(_document(body or b"{}").get("hours_ago", 0))
        except (QuorateError, AttributeError, TypeError, ValueError) as error:
            return _json({"error": f"dlm: hours_ago must be a number ({error!r})"}, 400)
        return _json(self._cloud.run_lifecycle_policies(hours_ago))

    def _token_life(self, service: str, body: bytes) -> Answer:
        issuer = self._cloud.ecr if service == "ecr" else self._cloud.role_sessions
        try:
            issuer.seconds = float(_document(body)["seconds"])
        except (QuorateError, KeyError, TypeError, ValueError) as error:
            return _json({"error": f"{service}: seconds is required ({error!r})"}, 400)
        return _json({})


def _document(body: bytes) -> Any:
    try:
        return json.loads(body)
    except ValueError as failure:
        raise UsageError(f"the body is not JSON: {failure}") from None


def _counts(calls: dict[tuple[str, str], int]) -> list[dict[str, Any]]:
    return [
        {"principal": principal, "action": action, "count": count}
        for (principal, action), count in sorted(calls.items())
    ]


def _json(document: Any, status: int = 200) -> Answer:
    return Answer(status, json.dumps(document).encode() + b"\n", "application/json")
