"""Refuse a change that would cut existing nodes off from the destination of their containers' logs.

A node keeps its log driver until it is replaced. Without its log group or a route to it, a task either cannot
start or, in non-blocking mode, cannot stop once Docker's buffer is full.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from quorate.contract.user_data import UNSET, UserData
from quorate.settings.network.endpoints import interface_services
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.schema.cluster import Egress, PreflightMode, Settings

_REMOTE_DRIVERS = frozenset({"awslogs", "fluentd", "gelf", "syslog"})
_MAX_LISTED = 3


@dataclass(frozen=True)
class LaunchedNodes:
    """Existing instances that have the same user data."""

    user_data: UserData
    instances: Sequence[str]


@dataclass(frozen=True)
class TaskRole:
    """The IAM role of nodes that run tasks. `pool` is empty for the managers, and `key` attaches policies."""

    pool: str
    key: str
    has_policies: bool


@dataclass(frozen=True)
class LogChanges:
    """The warnings about an update, and the record that the next update needs.

    `awslogs_policies` has the `TaskRole.pool` of each role with policies. It is None unless nodes use the
    awslogs driver, which they can long after the configuration and the launch templates have changed.
    """

    warnings: tuple[str, ...] = ()
    awslogs_policies: tuple[str, ...] | None = None


def task_roles(settings: Settings) -> list[TaskRole]:
    roles = [
        TaskRole(pool.name, f"workers[{nth}].workerPolicies", bool(pool.worker_policies))
        for nth, pool in enumerate(settings.workers)
    ]
    managers = TaskRole("", "managerPolicies", bool(settings.manager_policies))
    return [*roles, managers] if settings.managers_schedulable else roles


def plan_log_changes(
    settings: Settings,
    template: UserData | None,
    read_nodes: Callable[[], Sequence[LaunchedNodes]],
    namespace: str,
    awslogs_policies: Sequence[str] | None,
) -> LogChanges:
    """Raise `SettingsRefused` if tasks on existing nodes would hang or fail.

    `template` and `awslogs_policies` are from the last update. `read_nodes` is called only if this one
    removes something, or while nodes may have awslogs settings that are no longer configured.
    """
    roles = task_roles(settings)
    is_configured = settings.engine.log_driver == "awslogs"
    record = tuple(role.pool for role in roles if role.has_policies)
    if template is None:
        return LogChanges((), record if is_configured else None)
    driver = template.engine_log_driver
    loses_group = settings.logs is None and template.agent_log_group != UNSET
    loses_driver = not is_configured and (driver == "awslogs" or awslogs_policies is not None)
    emptied = [role for role in roles if role.pool in (awslogs_policies or ()) and not role.has_policies]
    # Nodes may send to a region that an earlier update has removed from the configuration.
    may_lose_route = driver == "awslogs" and _has_own_endpoints(settings)
    nodes = read_nodes() if loses_group or loses_driver or may_lose_route or emptied else ()
    problems = [*(_lost_group(nodes) if loses_group else ()), *_lost_route(settings, nodes)]
    # The permission may have moved out of the stack, which only the user can know.
    permissions = list(_lost_permissions(emptied, nodes))
    if settings.preflight is PreflightMode.REFUSE:
        problems += permissions
    SettingsRefused.raise_any(namespace, problems)
    warnings = [problem.line(namespace) for problem in permissions]
    logging = (settings.engine.log_driver, settings.engine.log_options)
    lingers = loses_driver and bool(_instances(nodes, _uses_awslogs))
    if lingers or (driver in _REMOTE_DRIVERS and logging != (driver, template.log_options)):
        warnings.append(
            f"existing nodes keep their {'awslogs' if lingers else driver} settings: keep its destination, "
            "policies and egressRules until `quorate cluster upgrade` has replaced them"
        )
    return LogChanges(tuple(warnings), record if is_configured or lingers else None)


def _lost_group(nodes: Sequence[LaunchedNodes]) -> Iterator[Problem]:
    if users := _instances(nodes, lambda node: node.container_log_group != UNSET):
        reason = (
            f"tasks on {users} could not stop without their log group. Set logs: {{containers: false}}, run "
            "`pulumi up` and `quorate cluster upgrade`, then set logs: false"
        )
        yield Problem("logs", False, "must be set while nodes ship container logs", reason)


def _lost_route(settings: Settings, nodes: Sequence[LaunchedNodes]) -> Iterator[Problem]:
    if _lacks_logs_endpoint(settings) and (users := _instances(nodes, _uses_awslogs)):
        reason = (
            f"tasks on {users} could not start. Add it, run `pulumi up` and `quorate cluster upgrade`, then "
            "remove it"
        )
        limit = "must include logs while nodes use the awslogs driver"
        yield Problem("endpoints", list(map(str, settings.endpoints)), limit, reason)
    users = _instances(nodes, lambda node: _logs_to_former_region(node, settings))
    if users and _has_own_endpoints(settings):
        reason = f"tasks on {users} could not start. Run `pulumi up` and `quorate cluster upgrade` first"
        limit = "must be nat while nodes send logs to another region"
        yield Problem("egress", str(settings.egress), limit, reason)


def _lost_permissions(emptied: Sequence[TaskRole], nodes: Sequence[LaunchedNodes]) -> Iterator[Problem]:
    for role in emptied:
        own = [group for group in nodes if (group.user_data.pool or "") == role.pool]
        if users := _instances(own, _uses_awslogs):
            reason = (
                f"tasks on {users} could not start. Change the driver, run `pulumi up` and `quorate cluster "
                "upgrade`, then remove it. If you grant the permission elsewhere, set preflight: warn once"
            )
            yield Problem(role.key, [], "must keep its policy while nodes use the awslogs driver", reason)


def _uses_awslogs(node: UserData) -> bool:
    return node.engine_log_driver == "awslogs"


def _logs_to_former_region(node: UserData, settings: Settings) -> bool:
    """Preflight checks the region that is still configured."""
    options = node.log_options
    configured = settings.engine.log_options.get("awslogs-region")
    elsewhere = options.get("awslogs-region", "") not in ("", node.region, configured)
    return _uses_awslogs(node) and elsewhere and "awslogs-endpoint" not in options


def _has_own_endpoints(settings: Settings) -> bool:
    """The stack does not manage the endpoints of an existing VPC."""
    return settings.egress is Egress.ENDPOINTS and settings.network is None


def _lacks_logs_endpoint(settings: Settings) -> bool:
    return _has_own_endpoints(settings) and "logs" not in interface_services(settings)


def _instances(nodes: Sequence[LaunchedNodes], matches: Callable[[UserData], bool]) -> str:
    ids = sorted(instance for group in nodes if matches(group.user_data) for instance in group.instances)
    more = len(ids) - _MAX_LISTED
    return ", ".join(ids[:_MAX_LISTED]) + (f" and {more} more" if more > 0 else "")
