"""Describes a failure that skips one feature or service instead of stopping the steward."""

from __future__ import annotations

import traceback
from pathlib import PurePath

from quorate.contract.reports import ReportedWarning
from quorate.errors import QuorateError

SKIPPED = "skipped"


def describe_error(error: Exception) -> str:
    """Return an expected error's message, or an unexpected error's type and location.

    The text of an unexpected error is omitted because it can quote a service's environment or a credential.
    """
    if isinstance(error, QuorateError):
        return str(error)
    return _describe_unexpected(error)


def _describe_unexpected(error: Exception) -> str:
    frames = traceback.extract_tb(error.__traceback__)
    location = f" at {PurePath(frames[-1].filename).name}:{frames[-1].lineno}" if frames else ""
    return f"unexpected {type(error).__name__}{location}"


def skipped(subject: str, error: Exception) -> ReportedWarning:
    """Return the warning that names a skipped feature or service in `status`."""
    return ReportedWarning(SKIPPED, subject, f"skipped {subject}: {describe_error(error)}")
