"""Give Packer and the Session Manager plugin boto3's credentials, through a `credential_process`.

Their own SDKs do not know every kind of profile. Exported keys would not do, because those of `aws login`
expire before a build or a session ends.
"""

from __future__ import annotations

import json
import shlex
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NoReturn

from botocore.configloader import load_config
from botocore.exceptions import ConfigNotFound, NoCredentialsError

from quorate.errors import EXIT_UNKNOWN, Failed
from quorate.operations.aws_errors import describe_setup_error
from quorate.operations.aws_session import new_session

REFRESH_AFTER = timedelta(minutes=4)
"""botocore renews credentials at least five minutes before they expire."""
CONNECTION_SETTINGS = ("ca_bundle", "endpoint_url", "region", "use_dualstack_endpoint", "use_fips_endpoint")


def delegate_credentials(environment: Mapping[str, str], folder: Path) -> dict[str, str]:
    """Write a profile without secrets to `folder`, and return the variables that select it."""
    script = folder / "credentials.sh"
    config = folder / "aws-config"
    variables = {
        "AWS_CONFIG_FILE": str(config),
        "AWS_SHARED_CREDENTIALS_FILE": str(folder / "none"),
        "AWS_PROFILE": "default",
        "AWS_DEFAULT_PROFILE": "default",
    }
    commands = [
        f"export {name}={shlex.quote(environment[name])}" if name in environment else f"unset {name}"
        for name in variables
    ]
    with suppress(FileNotFoundError):  # The working directory may have been deleted.
        commands.append(shlex.join(["cd", str(Path.cwd())]))
    commands.append(shlex.join(["exec", sys.executable, "-Pm", __name__]))
    _write(script, commands)
    process = shlex.join(["/bin/sh", str(script)])
    _write(config, ["[default]", f"credential_process = {process}", *_connection_settings(environment)])
    return variables


def _connection_settings(environment: Mapping[str, str]) -> list[str]:
    name = environment.get("AWS_DEFAULT_PROFILE") or environment.get("AWS_PROFILE") or "default"
    with suppress(ConfigNotFound):
        profile = load_config(environment.get("AWS_CONFIG_FILE", "~/.aws/config"))["profiles"].get(name, {})
        return [f"{key} = {profile[key]}" for key in CONNECTION_SETTINGS if key in profile]
    return []


def _write(file: Path, lines: Sequence[str]) -> None:
    file.write_text("".join(f"{line}\n" for line in lines), errors="surrogateescape")


def _refuse_mfa_prompt(_prompt: str) -> NoReturn:
    """The plugin's standard input is the SSH stream, and its terminal belongs to the remote shell."""
    raise Failed("the role needs a new MFA code. Repeat the command, or raise the profile's duration_seconds")


def _current_credentials() -> dict[str, object]:
    session: Any = new_session()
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


def main() -> int:
    try:
        json.dump(_current_credentials(), sys.stdout)
    except Exception as error:  # noqa: BLE001 - Packer shows this line to the operator
        sys.stderr.write(f"{describe_setup_error(error) or error}\n")
        return EXIT_UNKNOWN
    return 0


if __name__ == "__main__":
    sys.exit(main())
