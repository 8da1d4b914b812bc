"""A target group with its attributes and registered instances.

Source of the attributes and their defaults: API Reference, "TargetGroupAttribute".
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, ClassVar

from moto.ec2.models import EC2Backend
from moto.elbv2.exceptions import (
    ELBClientError,
    InvalidConfigurationRequest,
    TargetNotRunning,
    ValidationError,
)
from moto.elbv2.models import FakeHealthStatus, FakeTargetGroup

from quorate_lab.cloud.elb.registrations import (
    DRAINING,
    HEALTHY,
    INITIAL,
    UNHEALTHY,
    UNUSED,
    TargetRegistration,
)
from quorate_lab.cloud.timing import Timing

DELAY = "deregistration_delay.timeout_seconds"
END_DRAINED = "deregistration_delay.connection_termination.enabled"
END_UNHEALTHY = "target_health_state.unhealthy.connection_termination.enabled"
PRESERVE = "preserve_client_ip.enabled"
PROXY_PROTOCOL = "proxy_protocol_v2.enabled"
CROSS_ZONE = "load_balancing.cross_zone.enabled"
AS_BALANCER = "use_load_balancer_configuration"
LONGEST_DELAY = 3600

_FIXED = {
    "stickiness.enabled": "false",
    "stickiness.type": "source_ip",
    "target_group_health.dns_failover.minimum_healthy_targets.count": "1",
    "target_group_health.dns_failover.minimum_healthy_targets.percentage": "off",
    "target_group_health.unhealthy_state_routing.minimum_healthy_targets.count": "1",
    "target_group_health.unhealthy_state_routing.minimum_healthy_targets.percentage": "off",
    "target_health_state.unhealthy.draining_interval_seconds": "0",
}
"""Attributes for which the lab supports only the default value."""

_REASONS = {
    HEALTHY: (None, None),
    INITIAL: ("Elb.InitialHealthChecking", "Initial health checks in progress"),
    UNHEALTHY: ("Target.FailedHealthChecks", "Health checks failed"),
    DRAINING: ("Target.DeregistrationInProgress", "Target deregistration is in progress"),
}
_NOT_REGISTERED = ("Target.NotRegistered", "Target is not registered to the target group")


class InstanceTargetGroup(FakeTargetGroup):
    """A target group whose targets' health comes from real health checks."""

    timing: ClassVar[Timing] = Timing()
    """The clock and delays of all target groups, set by `elb.install`."""
    attributes: dict[str, Any]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.registrations: dict[tuple[str, int], TargetRegistration] = {}
        """Registrations by instance ID and port, including targets that have finished draining."""
        self.zones: frozenset[str] = frozenset()
        """The zone IDs of the load balancer that uses this group. Empty if no listener uses it."""
        self.attributes = {
            DELAY: "300",
            END_DRAINED: "true" if self.carries_udp else "false",
            END_UNHEALTHY: "false" if self.carries_udp else "true",
            PRESERVE: "true",
            PROXY_PROTOCOL: "false",
            CROSS_ZONE: AS_BALANCER,
            **_FIXED,
        }
        self.complete_health_check()

    @property
    def carries_udp(self) -> bool:
        return self.protocol in ("UDP", "TCP_UDP")

    def enabled(self, attribute: str) -> bool:
        return bool(self.attributes[attribute] == "true")

    def complete_health_check(self) -> None:
        """Set the default path and status codes for an HTTP health check, or remove both for a TCP check."""
        if self.health_check_protocol == "TCP":
            self.health_check_path = None
            vars(self).pop("matcher", None)
            return
        self.health_check_path = self.health_check_path or "/"
        vars(self).setdefault("matcher", {"HttpCode": "200-399"})

    def modify(self, attributes: Mapping[str, str]) -> None:
        """Change the target group's attributes. If any is invalid, none is changed."""
        for key, value in attributes.items():
            self._check_attribute(key, value)
        self.attributes.update(attributes)

    def _check_attribute(self, key: str, value: str) -> None:
        if key not in self.attributes:
            raise ValidationError(f"Target group attribute key '{key}' is not recognized")
        if key == DELAY:
            if not value.isdecimal() or int(value) > LONGEST_DELAY:
                raise ValidationError(
                    f"'{key}' value '{value}' must be between '0-{LONGEST_DELAY}' inclusive"
                )
        elif key in _FIXED:
            if value != _FIXED[key]:
                raise ValidationError(f"the lab has '{key}' with the value '{_FIXED[key]}' only")
        elif value not in ("true", "false") and (key, value) != (CROSS_ZONE, AS_BALANCER):
            raise ValidationError(f"The value of '{key}' must be 'true' or 'false', but was '{value}'")
        elif self.carries_udp and (key, value) in ((PRESERVE, "false"), (END_UNHEALTHY, "true")):
            raise InvalidConfigurationRequest(
                f"'{key}' cannot be '{value}' with the protocol {self.protocol}"
            )

    def serve_zones(self, zones: Iterable[str]) -> None:
        """Set the zones that this target group serves. Targets in a new zone return to the initial state."""
        before = self.zones
        self.zones = frozenset(zones)
        for key, registration in self.registrations.items():
            if registration.registered and self.zone_of(key[0]) in self.zones - before:
                self.registrations[key] = self._new_registration()

    def zone_of(self, instance_id: str) -> str | None:
        """Return an instance's zone ID, or None if EC2 no longer lists the instance."""
        instance: Any = self.ec2_backend.get_instance_by_id(instance_id)
        return str(instance.launched_in.zone_id) if instance else None

    def register(self, targets: list[dict[str, Any]]) -> None:
        """Register targets, or none if any is invalid.

        Targets that are already registered keep their state.
        """
        for target in targets:
            instance = self.ec2_backend.get_instance_by_id(target["Id"])
            if instance is not None and instance.state != "running":
                raise TargetNotRunning(target["Id"])
            if instance is None or instance.vpc_id != self.vpc_id:
                raise ELBClientError(
                    "InvalidTarget",
                    f"The following targets are not in the target group VPC: '{target['Id']}'",
                )
        for key in map(self._key, targets):
            if key not in self.registrations or not self.registrations[key].registered:
                self.registrations[key] = self._new_registration()

    def deregister(self, targets: list[dict[str, Any]]) -> None:
        """Start draining the targets. As on AWS, unregistered targets are ignored."""
        for key in map(self._key, targets):
            if key in self.registrations:
                delay = float(self.attributes[DELAY])
                self.registrations[key].deregister(self.timing.clock(), delay, self.timing.balancer)

    def deregister_terminated_instances(self, instance_ids: list[str]) -> None:
        """Do nothing, unlike moto: on AWS, a terminated instance stays `unused` until it is deregistered."""

    def record_check(self, instance_id: str, port: int, passed: bool) -> None:
        """Record a health check result. Results for unknown targets are ignored."""
        registration = self.registrations.get((instance_id, port))
        if registration is not None:
            thresholds = int(self.healthy_threshold_count), int(self.unhealthy_threshold_count)
            registration.record_check(passed, self.timing.clock(), thresholds, self.timing.balancer)

    def draining_until(self, instance_id: str) -> float | None:
        """Return when the instance's latest draining period ends, or None if it is not deregistered."""
        registration = self.registrations.get(self._key({"Id": instance_id}))
        return registration.draining_until if registration else None

    def listed(self) -> list[dict[str, Any]]:
        """Return the targets that DescribeTargetHealth lists when the request names none."""
        now = self.timing.clock()
        return [
            {"Id": instance_id, "Port": port}
            for (instance_id, port), registration in self.registrations.items()
            if registration.state(now) is not None and self.zone_of(instance_id) is not None
        ]

    def health_port(self, port: int) -> int:
        """Return the health check port of a target whose traffic port is `port`."""
        return port if self.health_check_port in (None, "traffic-port") else int(str(self.health_check_port))

    def health_for(self, target: dict[str, Any], ec2_backend: EC2Backend) -> FakeHealthStatus:
        instance_id, port = key = self._key(target)
        registration = self.registrations.get(key)
        state = registration.state(self.timing.clock()) if registration else None
        unused = (
            _NOT_REGISTERED if state is None else None if state == DRAINING else self._unused(instance_id)
        )
        state, reason = (UNUSED, unused) if unused or state is None else (state, _REASONS[state])
        return FakeHealthStatus(instance_id, str(port), str(self.health_port(port)), state, *reason or ())

    def _unused(self, instance_id: str) -> tuple[str, str] | None:
        """Return the reason code and description if a registered target is unused, otherwise None."""
        instance = self.ec2_backend.get_instance_by_id(instance_id)
        if instance is None or instance.state != "running":
            return (
                "Target.InvalidState",
                f"Target is in the {instance.state if instance else 'terminated'} state",
            )
        if not self.zones:
            return (
                "Target.NotInUse",
                "Target group is not configured to receive traffic from the load balancer",
            )
        if self.zone_of(instance_id) not in self.zones:
            return (
                "Target.NotInUse",
                "Target is in an Availability Zone that is not enabled for the load balancer",
            )
        return None

    def _new_registration(self) -> TargetRegistration:
        return TargetRegistration(initial_until=self.timing.clock() + self.timing.balancer.initial)

    def _key(self, target: Mapping[str, Any]) -> tuple[str, int]:
        return target["Id"], int(target.get("Port") or self.port)
