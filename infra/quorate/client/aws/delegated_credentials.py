"""Give Packer, Pulumi and the Session Manager plugin boto3's credentials, through a `credential_process`.

Their own SDKs do not know every kind of profile. Exported keys would not do, because those of `aws login`
expire before a build or a session ends.
"""

from __future__ import annotations

import json
import os
import shlex
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NoReturn

import botocore.session
from botocore.configloader import load_config
from botocore.credentials import CachedCredentialFetcher
from botocore.exceptions import ConfigNotFound, NoCredentialsError, ProfileNotFound

from quorate.client.aws.errors import describe_setup_error, translate_aws_errors
from quorate.client.aws.session import new_session, prompt_for_mfa
from quorate.errors import EXIT_UNKNOWN, Failed

REFRESH_AFTER = timedelta(minutes=4)
"""botocore renews credentials at least five minutes before they expire."""
CONNECTION_SETTINGS = ("ca_bundle", "endpoint_url", "region", "use_dualstack_endpoint", "use_fips_endpoint")


def delegate_credentials(environment: Mapping[str, str], folder: Path) -> dict[str, str]:
    """Write a profile without secrets to `folder`, and return the variables that select it."""
    config = folder / "aws-config"
    variables = {
        "AWS_CONFIG_FILE": str(config),
        "AWS_SHARED_CREDENTIALS_FILE": str(folder / "none"),
        "AWS_PROFILE": "default",
        "AWS_DEFAULT_PROFILE": "default",
    }
    process = _write_process(environment, variables, folder)
    _write(config, ["[default]", f"credential_process = {process}", *_connection_settings(environment)])
    return variables


@contextmanager
def pulumi_environment(
    region: str | None = None, profile: str | None = None, *, kept_in: Path | None = None
) -> Iterator[dict[str, str]]:
    """Yield Pulumi's environment. It differs from ours only if our profile, or `profile`, needs an MFA code.

    Every profile then keeps its name, because a provider, a backend or a secrets provider can select any.
    For a Pulumi that can outlive this process, `kept_in` is a directory for the files, which have no secrets.
    """
    uses_mfa = False
    with translate_aws_errors("sts AssumeRole"), suppress(ProfileNotFound):
        uses_mfa = prompt_for_mfa(region)
        uses_mfa |= profile is not None and prompt_for_mfa(region, profile)
    if not uses_mfa:
        yield dict(os.environ)
        return
    with tempfile.TemporaryDirectory(prefix="quorate-") as temporary:
        folder = kept_in or Path(temporary)
        folder.mkdir(mode=0o700, exist_ok=True)
        file = folder / "profiles"
        variables = {"AWS_CONFIG_FILE": f"{folder}/none", "AWS_SHARED_CREDENTIALS_FILE": str(file)}
        process = _write_process(os.environ, variables, folder)
        lines = []
        for name, settings in botocore.session.get_session().full_config["profiles"].items():
            lines += [f"[{name}]", f"credential_process = {process} {shlex.quote(name)}", *_kept(settings)]
        _write(file, lines)
        yield os.environ | variables


def _write_process(environment: Mapping[str, str], variables: Mapping[str, str], folder: Path) -> str:
    """Return a command that restores `variables`, and prints the credentials of an optional profile."""
    script = folder / "credentials.sh"
    commands = [
        f"export {name}={shlex.quote(environment[name])}" if name in environment else f"unset {name}"
        for name in variables
    ]
    with suppress(FileNotFoundError):  # The working directory may have been deleted.
        commands.append(shlex.join(["cd", str(Path.cwd())]))
    commands.append(f'exec {shlex.quote(sys.executable)} -Pm {__name__} "$@"')
    _write(script, commands)
    return shlex.join(["/bin/sh", str(script)])


def _connection_settings(environment: Mapping[str, str]) -> list[str]:
    name = environment.get("AWS_DEFAULT_PROFILE") or environment.get("AWS_PROFILE") or "default"
    with suppress(ConfigNotFound):
        profile = load_config(environment.get("AWS_CONFIG_FILE", "~/.aws/config"))["profiles"].get(name, {})
        return _kept(profile)
    return []


def _kept(profile: Mapping[str, str]) -> list[str]:
    return [f"{key} = {profile[key]}" for key in CONNECTION_SETTINGS if key in profile]


def _write(file: Path, lines: Sequence[str]) -> None:
    file.write_text("".join(f"{line}\n" for line in lines), errors="surrogateescape")


def _refuse_mfa_prompt(_prompt: str) -> NoReturn:
    """The plugin's standard input is the SSH stream, and its terminal belongs to the remote shell."""
    raise Failed("the role needs a new MFA code. Repeat the command, or raise the profile's duration_seconds")


def _current_credentials(profile: str | None) -> dict[str, object]:
    # botocore would drop an MFA session 15 minutes early, and this process cannot start another.
    CachedCredentialFetcher.DEFAULT_EXPIRY_WINDOW_SECONDS = REFRESH_AFTER.seconds
    session: Any = new_session(profile=profile)
    provider = session._session.get_component("credential_provider").get_provider("assume-role")
    provider._prompter = _refuse_mfa_prompt
    credentials = session.get_credentials()
    if credentials is None:
        raise NoCredentialsError
    keys = credentials.get_frozen_credentials()
    return {
        "Version": 1,
        "AccessKeyId": keys.access_key,
        "SecretAccessKey": keys.secret_key,
        "SessionToken": keys.token,
        "Expiration": f"{datetime.now(UTC) + REFRESH_AFTER:%Y-%m-%dT%H:%M:%SZ}",
    }


def main(profile: str | None = None) -> int:
    try:
        json.dump(_current_credentials(profile), sys.stdout)
    except Exception as error:  # noqa: BLE001 - the caller shows this line to the operator
        sys.stderr.write(f"{describe_setup_error(error) or error}\n")
        return EXIT_UNKNOWN
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
