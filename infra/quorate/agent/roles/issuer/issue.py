"""Decide whether a node may have a task's role, and assume it."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from threading import Lock

from quorate.agent.roles.issuer.grants import Grant
from quorate.agent.roles.protocol import Credentials, Outcome
from quorate.contract.plan import Plan
from quorate.contract.service_roles import session_name
from quorate.errors import QuorateError, Unknown

_PLAN_SECONDS = 60.0
_UNKNOWN_ROLE_SECONDS = 2.0  # the plan's cache lifetime for a role that it lacks, which may be new


class Issuer:
    """`assume_role` takes an ARN and a session name, and returns the result of `Sts.assume_role`."""

    def __init__(
        self,
        find_grant: Callable[[str], Grant | None],
        read_plan: Callable[[], Plan | None],
        assume_role: Callable[[str, str], tuple[str, str, str, float]],
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._find_grant = find_grant
        self._read_plan = read_plan
        self._assume_role = assume_role
        self._clock = clock
        self._plan: Plan | None = None
        self._plan_error = ""
        self._read_at = -math.inf
        self._reading = Lock()

    def issue(self, node: str, task_id: str) -> Outcome:
        """Return a task's credentials for the node with this authenticated ID."""
        try:
            grant = self._find_grant(task_id)
            if grant is None or grant.node != node:
                return Outcome(reason="this node has no active task with this ID and a role", refused=True)
            arn = self._role_arn(grant.role)
            if arn is None:
                reason = f"unknown role {grant.role!r}. Add it to serviceRoles and run `pulumi up`"
                return Outcome(reason=reason, refused=True)
            access_key, secret_key, token, expires = self._assume_role(
                arn, session_name(grant.service_name, task_id)
            )
        except QuorateError as error:
            return Outcome(reason=f"{error!s:.500}")
        return Outcome(Credentials(access_key, secret_key, token, time.time(), expires))

    def _role_arn(self, role: str) -> str | None:
        """Return a role's ARN from the plan. While the table is unavailable, the last plan applies."""
        known = self._known_arn(role)
        if known and self._reading.locked():
            return known  # A table that hangs must not hold every request.
        with self._reading:
            if self._clock() - self._read_at >= (_PLAN_SECONDS if known else _UNKNOWN_ROLE_SECONDS):
                try:
                    self._plan = self._read_plan()
                    self._plan_error = ""
                except QuorateError as error:
                    self._plan_error = str(error)
                self._read_at = self._clock()
            arn = self._known_arn(role)
            if arn is None and self._plan_error:
                raise Unknown(f"cannot read the plan: {self._plan_error}")
            return arn

    def _known_arn(self, role: str) -> str | None:
        plan = self._plan
        return plan.role_arn(role) if plan else None
