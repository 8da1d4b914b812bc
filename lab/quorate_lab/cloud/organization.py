"""Deny actions, regions, untagged instances and volumes, and unencrypted disks, as a service control policy.

The rules stand for conditions on aws:RequestedRegion, aws:RequestTag and ec2:Encrypted. They also bind the
lab's operator. Source of the messages: IAM User Guide, "Troubleshoot access denied error messages".
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.denials import CallDenial

_CREATED = {"ec2:RunInstances": ("instance", "volume"), "ec2:CreateVolume": ("volume",)}
_GLOBAL_SERVICES = ("freetier", "iam", "route53", "sts")


@dataclass
class Organization:
    """The guardrails of the simulated account. By default, there are none."""

    required_tags: tuple[str, ...] = ()
    encrypted: bool = False
    region: str | None = None
    """The only region that is not denied."""
    denied: tuple[str, ...] = ()
    """Patterns of the actions that a policy denies."""
    allowed: tuple[str, ...] = ("*",)
    """Patterns of the actions that a policy allows. All others are denied implicitly."""
    free_plan: bool = False

    def denial(self, call: Call) -> CallDenial | None:
        if not _matches(call, self.allowed):
            cause = f"no service control policy allows the {call.name} action"
            message = f"You are not authorized to perform: {call.name} because {cause}"
            return CallDenial(call.name, None, "implicit", cause, message)
        reason = next(self._violations(call), None)
        if reason is None:
            return None
        message = (
            f"You are not authorized to perform: {call.name} with an explicit deny in a service control "
            f"policy ({reason})"
        )
        return CallDenial(call.name, None, "explicit", reason, message)

    def _violations(self, call: Call) -> Iterator[str]:
        if _matches(call, self.denied):
            yield "the organization denies this action"
        if self.region not in (None, call.region) and call.service not in _GLOBAL_SERVICES:
            yield f"the organization allows only {self.region}"
        if call.name not in _CREATED:
            return
        for kind in _CREATED[call.name]:
            for tag in sorted(set(self.required_tags) - _tag_keys(call, kind)):
                yield f"the organization requires the tag {tag} on each {kind}"
        if self.encrypted and not _is_encrypted(call):
            yield "the organization requires encrypted volumes"


def _matches(call: Call, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(call.name, pattern) for pattern in patterns)


def _tag_keys(call: Call, kind: str) -> set[str]:
    return {
        value
        for name, value in call.parameters.items()
        if (found := re.fullmatch(r"(TagSpecification\.\d+)\.Tag\.\d+\.Key", name))
        and call.parameters.get(f"{found[1]}.ResourceType") == kind
    }


def _is_encrypted(call: Call) -> bool:
    """A mapping under another name than the AMI's root device adds a disk, and leaves the root as it is."""
    from moto.core.models import DEFAULT_ACCOUNT_ID
    from moto.ec2.models import ec2_backends

    from quorate_lab.cloud.ec2.machine_images import add_public_images

    given = call.parameters
    if call.action == "CreateVolume":
        return given.get("Encrypted") == "true"
    disks = {
        device: given.get(f"{found[1]}.Ebs.Encrypted") == "true"
        for name, device in given.items()
        if (found := re.fullmatch(r"(BlockDeviceMapping\.\d+)\.DeviceName", name))
    }
    backend = ec2_backends[DEFAULT_ACCOUNT_ID][call.region]
    add_public_images(backend)
    if image := backend.amis.get(given.get("ImageId", "")):
        root = image.root_device_name
        disks[root] = disks.get(root, False) or image.ebs_snapshot.encrypted
    return all(disks.values())
