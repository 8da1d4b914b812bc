"""Remove the AWS resources that Packer leaves behind after a failed or interrupted build.

A build creates two AMIs: a temporary one with a random name, found in the log, and its final copy. An
interrupted Packer leaks an AMI that is already complete or whose ID it has not received. Current versions
also leak an instance, security group or key pair that is being created. A killed Packer cleans up nothing.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

from quorate.client.waiting import polls
from quorate.errors import Unknown
from quorate.image.amis import ImageRegion

DRAWN = re.compile(r"Creating AMI (\S+) from instance")
GROUP = re.compile(r"Creating temporary security group for this instance: (packer_\S+)")
KEY = re.compile(r"Creating temporary keypair: (packer_\S+)")
LAUNCH = "Launching a source AWS instance"
LAUNCHED = "Instance ID: "
LISTED_WITHIN = 30.0
"""Seconds to wait for a new instance to be listed, because the EC2 API is eventually consistent."""
PAUSE = 5.0

Say = Callable[[str], None]


def remove_leftovers(regions: Iterable[str], name: str, build: str, log: Path, say: Say) -> bool:
    """Remove the build's AMIs and snapshots in all regions, and its instance in the first.

    `build` is the instance's tag value. If a resource cannot be removed, report it and return False. An
    interrupt skips only the current removal.
    """
    text = log.read_text(errors="replace") if log.exists() else ""
    found = [ImageRegion.of(where) for where in dict.fromkeys(regions)]
    build_region = found[0]
    groups = GROUP.findall(text)
    keys = KEY.findall(text)
    names = [name, *DRAWN.findall(text)]
    clear = _removed(
        f"an instance with the tag quorate:build={build} in {build_region.name}",
        lambda: _end_instances(build_region, build, text, say),
        say,
    )
    if groups or keys:
        subject = f"{' and '.join(groups + keys)} in {build_region.name}"
        clear &= _removed(subject, partial(build_region.remove_helpers, groups, keys), say)
    for region in found:
        subject = f"AMIs named {' or '.join(names)} in {region.name}"
        clear &= _removed(subject, partial(_remove_images, region, names), say)
    return clear


def _removed(subject: str, remove: Callable[[], Iterable[str]], report: Say) -> bool:
    try:
        lines = [f"{entry} was removed" for entry in remove()]
        clear = True
    except Unknown as error:
        lines = [f"{subject} may still exist and must be removed manually. {error}"]
        clear = False
    except KeyboardInterrupt:
        lines = [f"{subject} may still exist and must be removed manually. The cleanup was interrupted"]
        clear = False
    _report(report, lines)
    return clear


def _end_instances(build_region: ImageRegion, build: str, text: str, report: Say) -> list[str]:
    never_learnt = LAUNCH in text and LAUNCHED not in text
    if never_learnt:
        cause = "Packer requested an instance but did not receive its ID"
        _report(report, [f"{cause}: searching for up to {LISTED_WITHIN:.0f} s"])
    for _ in polls(PAUSE, LISTED_WITHIN if never_learnt else 0):
        if terminated := build_region.end_instances(build):
            break
    return [f"instance {instance}" for instance in terminated]


def _remove_images(region: ImageRegion, names: list[str]) -> list[str]:
    return [f"{image.id} ({image.name})" for image in region.remove_named(names)]


def _report(report: Say, lines: Iterable[str]) -> None:
    with contextlib.suppress(OSError):  # The output may be closed.
        for line in lines:
            report(line)
