"""Refuse a change that would cut existing nodes off from the destination of their containers' logs.

A node keeps its log driver until it is replaced. Without its log group or a route to it, a task either cannot
start or, in non-blocking mode, cannot stop once Docker's buffer is full.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from quorate.contract.user_data import UNSET, UserData
from quorate.settings.network.endpoints import interface_services
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.schema.cluster import Egress, Settings

_REMOTE_DRIVERS = frozenset({"awslogs", "fluentd", "gelf", "syslog"})
_MAX_LISTED = 3


@dataclass(frozen=True)
class LaunchedNodes:
    """Existing instances that have the same user data."""

    user_data: UserData
    instances: Sequence[str]


def check_log_changes(
    settings: Settings,
    template: UserData | None,
    read_nodes: Callable[[], Sequence[LaunchedNodes]],
    namespace: str,
) -> list[str]:
    """Raise `SettingsRefused` if tasks on existing nodes would hang or fail. Return warnings.

    `template` is the user data of the last update. `read_nodes` is called only if this one removes something.
    """
    if template is None:
        return []
    driver = template.engine_log_driver
    loses_group = settings.logs is None and template.agent_log_group != UNSET
    loses_endpoint = driver == "awslogs" and _lacks_logs_endpoint(settings)
    nodes = read_nodes() if loses_group or loses_endpoint else ()
    if loses_group and (users := _instances(nodes, lambda node: node.container_log_group != UNSET)):
        reason = (
            f"tasks on {users} could not stop without their log group. Set logs: {{containers: false}}, run "
            "`pulumi up` and `quorate cluster upgrade`, then remove the key"
        )
        limit = "must be set while nodes ship container logs"
        raise SettingsRefused(namespace, [Problem("logs", False, limit, reason)])
    if loses_endpoint and (users := _instances(nodes, lambda node: node.engine_log_driver == "awslogs")):
        reason = (
            f"tasks on {users} could not start. Add it, run `pulumi up` and `quorate cluster upgrade`, then "
            "remove it"
        )
        limit = "must include logs while nodes use the awslogs driver"
        raise SettingsRefused(
            namespace, [Problem("endpoints", list(map(str, settings.endpoints)), limit, reason)]
        )
    if driver in _REMOTE_DRIVERS and _logging(settings) != (driver, template.log_options):
        return [
            f"existing nodes keep their {driver} settings: keep its destination, policies and egressRules "
            "until `quorate cluster upgrade` has replaced them"
        ]
    return []


def _logging(settings: Settings) -> tuple[str, Mapping[str, str]]:
    return settings.engine.log_driver, settings.engine.log_options


def _lacks_logs_endpoint(settings: Settings) -> bool:
    """The stack does not manage the endpoints of an existing VPC."""
    own_endpoints = settings.egress is Egress.ENDPOINTS and settings.network is None
    return own_endpoints and "logs" not in interface_services(settings)


def _instances(nodes: Sequence[LaunchedNodes], matches: Callable[[UserData], bool]) -> str:
    ids = sorted(instance for group in nodes if matches(group.user_data) for instance in group.instances)
    more = len(ids) - _MAX_LISTED
    return ", ".join(ids[:_MAX_LISTED]) + (f" and {more} more" if more > 0 else "")
