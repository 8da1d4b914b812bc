"""The error raised for invalid input to layout calculations."""

from __future__ import annotations

from quorate.errors import UsageError


class LayoutError(UsageError):
    """A number, spread or goal is invalid. The message is a single line for the user."""
