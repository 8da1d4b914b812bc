"""Resolve the Outputs among a cluster's arguments, so that they are validated like plain values.

An Output of a resource that does not exist yet is unknown during a preview. If the value only passes through
to AWS, or its checks can wait for the update, a placeholder takes its place during validation. Resources
always receive the original Output, which keeps Pulumi's dependency tracking intact.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from inspect import isawaitable
from typing import Any

import pulumi

from quorate.components.lookup.invokes import wait_for_responses
from quorate.settings.problems import Problem, SettingsRefused
from quorate.settings.validation.region import Region

IMAGES = "image|worker_image"
PLACEHOLDERS = {
    IMAGES: "ami-{number:017}",
    r"image_keys\[\d+]|durable_volumes\.key|databases\.[^.]+\.kms_key": (
        "arn:{region.partition}:kms:{region.name}:{region.account}:key/{number:036}"
    ),
    r"permissions_boundary|(manager_|workers\[\d+]\.worker_|service_roles\.[^.]+\.)policies\[\d+]": (
        "arn:{region.partition}:iam::{region.account}:policy/unknown-{number}"
    ),
    r"workers\[\d+]\.security_groups\[\d+]|metrics_from\[\d+]|egress_rules\[\d+]\.to": "sg-{number:017}",
    r"ingress\[\d+]\.certificate": (
        "arn:{region.partition}:acm:{region.name}:{region.account}:certificate/{number:036}"
    ),
    r"monitoring(\.topic)?": "arn:{region.partition}:sns:{region.name}:{region.account}:unknown-{number}",
    r"service_roles\.[^.]+\.statements\[\d+]\.((Not)?Resource(\[\d+])?|Condition\.[^.]+\..+)": (
        "arn:{region.partition}:s3:::unknown-{number}"
    ),
    r"network\.vpc(_id|Id)": "vpc-{number:017}",
    r"network\.subnets\.[^.]+\.(private|public)": "subnet-{number:017}",
    r"flow_logs_bucket|tags\..+": "unknown-output-{number}",
}
"""A valid placeholder for each argument path that may be unknown."""


class InputResolver:
    """Turns arguments into plain values and remembers the Output behind each string."""

    def __init__(self, region: Region, namespace: str) -> None:
        self._region = region
        self._namespace = namespace
        self.outputs: dict[str, pulumi.Output[str]] = {}
        self.placeholders: list[str] = []
        self.secrets: dict[str, str] = {}
        """The value behind the placeholder of each secret that is known. It must never be printed."""

    def resolve(self, value: Any, path: str = "") -> Any:
        """Return `value` without Outputs. As elsewhere in Pulumi, None means that a key is omitted."""
        if isinstance(value, pulumi.Output) or isawaitable(value):
            return self._resolve_output(pulumi.Output.from_input(value), path)
        if isinstance(value, Mapping):
            items = {key: self.resolve(item, f"{path}.{key}".lstrip(".")) for key, item in value.items()}
            return {key: item for key, item in items.items() if item is not None}
        if isinstance(value, list | tuple):
            return [self.resolve(item, f"{path}[{index}]") for index, item in enumerate(value)]
        return value

    def _resolve_output(self, output: pulumi.Output[Any], path: str) -> Any:
        # The provider marks every SSM parameter value as secret, including an AMI ID.
        secret = wait_for_responses(output.is_secret())
        if secret and not re.fullmatch(IMAGES, path):
            reason = "it would appear in names, tags or user data; use Output.unsecret() if that is intended"
            raise SettingsRefused(
                self._namespace, [Problem(path, "(secret)", "must not be a secret", reason)]
            )
        known = wait_for_responses(output.is_known())
        value: Any = wait_for_responses(output.future()) if known and not secret else self._placeholder(path)
        if known and secret:
            self.secrets[value] = str(wait_for_responses(output.future()))
        if isinstance(value, str):
            self.outputs[value] = output
        return value

    def _placeholder(self, path: str) -> str:
        for pattern, template in PLACEHOLDERS.items():
            if re.fullmatch(pattern, path):
                self.placeholders.append(template.format(region=self._region, number=len(self.placeholders)))
                return self.placeholders[-1]
        reason = "Quorate validates it first; pass a plain value, or create its resource in an earlier update"
        if path.startswith("network"):
            reason = "only its IDs can be unknown; pass plain dictionaries, with an Output for each ID"
        problem = Problem(path, "(unknown)", "must be known during a preview", reason)
        raise SettingsRefused(self._namespace, [problem])
