"""Halve the import time of moto's EC2.

moto's regions module loads botocore's endpoint table for three sessions (0.3 s), so share one session. Also
skip moto's thousands of public images, because the lab provides its own.
"""

from __future__ import annotations

from importlib import import_module

import boto3
import moto.core.base_backend
import moto.settings

moto.settings.DISABLE_GLOBAL_CORS = True  # CORS is for browsers, and costs a hook on every request


def _import_with_one_session() -> None:
    session_class = boto3.Session
    session = session_class()
    boto3.Session = lambda: session  # type: ignore[assignment,misc]
    try:
        import_module("moto.ec2.models")
    finally:
        boto3.Session = session_class  # type: ignore[misc]


def without_images() -> None:
    """Stop moto from loading its list of public AMIs."""
    moto.settings.ec2_load_default_amis = lambda: False


_import_with_one_session()
