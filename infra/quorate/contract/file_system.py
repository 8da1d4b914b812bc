"""The table item that names the cluster's EFS file system."""

from __future__ import annotations

FILE_SYSTEM_ITEM = "report#efs"
"""Written by Pulumi with `efs`, for operators. Its document is the file system's DNS name.

It is not in the plan, because an older leader reports every key of the plan that it does not know.
"""
REATTACHED = "reattached"
"""The item has this attribute if an earlier cluster has left the file system."""
NO_BACKUPS = "no_backups"
"""The item has this attribute unless `efsBackups` is set, or an older release has written it."""
TAG_FIRST_GROUP = "quorate:first-security-group"
"""A retained file system's tag. It names a group that lasts as long as the stack that created both."""


def creation_token(cluster: str) -> str:
    """Return the token that identifies a cluster's file system. EFS refuses a second one with it."""
    return f"{cluster}-efs"
