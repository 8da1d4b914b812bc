"""Create boto3 sessions for the operator's commands."""

from __future__ import annotations

import random
from pathlib import Path
from typing import Any

import boto3
import botocore.session
from botocore.config import Config
from botocore.utils import JSONFileCache

from quorate.operations.aws_models import shared_loader

CALLS = Config(connect_timeout=5, read_timeout=10, retries={"total_max_attempts": 3, "mode": "standard"})
"""AWS client settings for interactive commands."""
THROTTLED = frozenset({"RequestLimitExceeded", "Throttling", "ThrottlingException", "TooManyUpdates"})
"""Parameter Store returns the last for quick writes to one parameter, and botocore does not retry it."""
THROTTLED_ATTEMPTS = 8
ROLE_CACHE = "~/.aws/cli/cache"


def new_session(region: str | None = None, profile: str | None = None) -> boto3.Session:
    """Return a session that outlasts throttling, and asks for an MFA code once per role session.

    A `profile` overrides all credentials in the environment.
    """
    configured = _configured(region, profile)
    session = boto3.Session(botocore_session=configured)
    # Each boto3 session appends the same directory to the shared loader's paths.
    paths = configured.get_component("data_loader").search_paths
    paths[:] = dict.fromkeys(paths)
    return session


def default_session() -> boto3.Session:
    """Return boto3's shared session, creating it like `new_session` if necessary."""
    boto3.DEFAULT_SESSION = boto3.DEFAULT_SESSION or new_session()
    return boto3.DEFAULT_SESSION


def prompt_for_mfa(region: str | None) -> None:
    """Assume the profile's role now if that needs an MFA code, which a child process cannot ask for."""
    session = _configured(region)
    if needs_mfa(session) and (credentials := session.get_credentials()):
        credentials.get_frozen_credentials()


def _configured(region: str | None, profile: str | None = None) -> Any:
    session: Any = botocore.session.get_session()
    if profile:
        session.set_config_variable("profile", profile)
    if region:
        session.set_config_variable("region", region)
    session.register_component("data_loader", shared_loader(session.get_config_variable("data_path")))
    session.register("needs-retry", _delay_if_throttled)
    if needs_mfa(session):
        # A code works only once, so processes share the role's credentials through the AWS CLI's cache.
        provider = session.get_component("credential_provider").get_provider("assume-role")
        provider.cache = JSONFileCache(str(Path(ROLE_CACHE).expanduser()))
    return session


def needs_mfa(session: Any) -> bool:
    profiles = dict(session.full_config["profiles"])
    profile = session.get_scoped_config()
    while profile and "mfa_serial" not in profile:
        profile = profiles.pop(profile.get("source_profile"), None)
    return bool(profile)


def _delay_if_throttled(response: Any, attempts: int, **_: Any) -> float | None:
    """Keep retrying after the client's own attempts, which are few so that an outage is reported quickly."""
    code = response[1].get("Error", {}).get("Code") if response else None
    if code not in THROTTLED or attempts >= THROTTLED_ATTEMPTS:
        return None
    return random.uniform(0, 2.0 ** (attempts - 3))  # noqa: S311
