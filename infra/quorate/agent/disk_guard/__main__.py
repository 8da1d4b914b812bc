"""The entry point of `python -m quorate.agent.disk_guard`, which makes one pass.

It also checks the connection tracking table, because a node has a single report for all its problems.
Exits with 0 if there is nothing to report, with 1 if there is, and with 3 if the state is unknown.
"""

from __future__ import annotations

import sys
import time
from contextlib import suppress
from pathlib import Path

from quorate.agent.conntrack import conntrack_warning
from quorate.agent.disk_guard.free_space import LIMIT_PERCENT, DiskGuard
from quorate.agent.disk_guard.last_use import LastUse
from quorate.agent.disk_guard.local_images import LocalImages
from quorate.agent.disk_usage import disk_percent
from quorate.agent.environment import Environment, read_environment
from quorate.agent.journal import Journal
from quorate.agent.metadata import Metadata
from quorate.contract.user_data import read_user_data
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, EXIT_UNKNOWN, QuorateError
from quorate.swarm.retry import Deadline

_METADATA_SECONDS = 30.0
_REPORT_SECONDS = 600.0  # the minimum time between two reports


def main() -> int:
    environment = read_environment()
    journal = Journal("disk-guard")
    guard = DiskGuard(
        LocalImages(environment.docker),
        LastUse(environment.state / "disk-guard/last-use.json", journal),
        lambda: _warm_images(environment),
        environment.timers.image_grace,
        journal,
        disk_percent,
    )
    known = True
    try:
        disk = guard.run()
    except QuorateError as error:
        journal.warning(f"cannot check the images: {error}")
        known = False
        percent = disk_percent()
        full = percent >= LIMIT_PERCENT
        disk = f"its disk is {percent}% full, and its images cannot be checked: {error}" if full else ""
    if problems := "; ".join(filter(None, (disk, conntrack_warning(), _reserve_warning(environment)))):
        journal.warning(problems)
        if _is_due(marker := environment.run / "disk-guard-reported"):
            cause = guard.engine.describe_largest() if disk and known else ""
            _report("; ".join(filter(None, (cause, problems))), marker)
    if not known:
        return EXIT_UNKNOWN
    return EXIT_FAILURE if problems else EXIT_SUCCESS


def _warm_images(environment: Environment) -> tuple[str, ...]:
    body = Metadata(environment.metadata).wait_for("user-data", Deadline(_METADATA_SECONDS))
    return read_user_data(body).images_to_pull


def _reserve_warning(environment: Environment) -> str:
    if environment.reserve_marker.exists() and not environment.reserve_record.exists():
        return "managerReserve is not in effect: see `journalctl -u quorate-reserve`"
    return ""


def _is_due(marker: Path) -> bool:
    with suppress(OSError):
        return abs(time.time() - marker.stat().st_mtime) >= _REPORT_SECONDS
    return True


def _report(problems: str, marker: Path) -> None:
    from quorate.agent import report_node  # noqa: PLC0415 - botocore is too slow to import every minute

    report_node.main(problems)
    with suppress(OSError):
        marker.touch()


if __name__ == "__main__":
    sys.exit(main())
