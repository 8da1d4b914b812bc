"""Create boto3 sessions for the operator's commands."""

from __future__ import annotations

import random
from datetime import datetime
from pathlib import Path
from typing import Any

import boto3
import botocore.session
from botocore.config import Config
from botocore.utils import JSONFileCache

from quorate.client.aws.models import shared_loader

CALLS = Config(connect_timeout=5, read_timeout=10, retries={"total_max_attempts": 3, "mode": "standard"})
"""AWS client settings for interactive commands."""
THROTTLED = frozenset({"RequestLimitExceeded", "Throttling", "ThrottlingException", "TooManyUpdates"})
"""Parameter Store returns the last for quick writes to one parameter, and botocore does not retry it."""
THROTTLED_ATTEMPTS = 8
ROLE_CACHE = "~/.aws/cli/cache"
_ASSUME_ROLE = "assume-role"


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


def prompt_for_mfa(region: str | None, profile: str | None = None) -> bool:
    """Assume the profile's role now if that needs an MFA code, which a child process cannot ask for.

    Return whether the credentials are those of such a role. Exported keys override the default profile.
    """
    credentials = _configured(region, profile).get_credentials() if needs_mfa(profile) else None
    if credentials is None or credentials.method != _ASSUME_ROLE:
        return False
    credentials.get_frozen_credentials()
    return True


def final_expiry(region: str, profile: str | None = None) -> datetime | None:
    """Return when credentials that only their user can renew expire: exported keys, or an MFA session."""
    role = _mfa_profile(_configured(region, profile)) if prompt_for_mfa(region, profile) else None
    if profile and not role:
        return None
    credentials = _configured(region, role).get_credentials()
    if not role and credentials.method != "env":
        return None
    credentials.get_frozen_credentials()
    return getattr(credentials, "_expiry_time", None)


def _configured(region: str | None, profile: str | None = None) -> Any:
    session: Any = botocore.session.get_session()
    if profile:
        session.set_config_variable("profile", profile)
    if region:
        session.set_config_variable("region", region)
    session.register_component("data_loader", shared_loader(session.get_config_variable("data_path")))
    session.register("needs-retry", _delay_if_throttled)
    if _mfa_profile(session):
        # A code works only once, so processes share the role's credentials through the AWS CLI's cache.
        provider = session.get_component("credential_provider").get_provider(_ASSUME_ROLE)
        provider.cache = JSONFileCache(str(Path(ROLE_CACHE).expanduser()))
    return session


def needs_mfa(profile: str | None = None) -> bool:
    """Return whether a profile, by default the selected one, gets its credentials with an MFA code."""
    # This session only reads the files. Registering the handlers for calls is most of a session's cost.
    session = botocore.session.Session(profile=profile or None, include_builtin_handlers=False)
    return _mfa_profile(session) is not None


def _mfa_profile(session: Any) -> str | None:
    """Return the role with `mfa_serial` among the session's profile and its sources."""
    profiles = dict(session.full_config["profiles"])
    name = session.profile or "default"
    while profile := profiles.pop(name, None):
        if {"mfa_serial", "role_arn"} <= profile.keys():
            return str(name)
        name = profile.get("source_profile")
    return None


def _delay_if_throttled(response: Any, attempts: int, **_: Any) -> float | None:
    """Keep retrying after the client's own attempts, which are few so that an outage is reported quickly."""
    code = response[1].get("Error", {}).get("Code") if response else None
    if code not in THROTTLED or attempts >= THROTTLED_ATTEMPTS:
        return None
    return random.uniform(0, 2.0 ** (attempts - 3))  # noqa: S311
