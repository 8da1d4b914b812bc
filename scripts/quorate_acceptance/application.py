"""Test a service that has an IAM role, a secret from AWS and a durable volume, and does not run as root."""

from __future__ import annotations

import secrets

import yaml

from quorate_acceptance.access import OPERATOR, RECOVERY, acting_as
from quorate_acceptance.run import Run, StepFailed, aws_errors

ROLE = "sample"
_STACK, _SERVICE, _VOLUME = "store", "store_app", "store_data"
_START_SECONDS = 300
_FETCH_CREDENTIALS = (
    'wget -qO- --header "Authorization: $(cat "$AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")" '
    '"$AWS_CONTAINER_CREDENTIALS_FULL_URI" | grep -c SecretAccessKey'
)


def check_application(run: Run, image: str) -> None:
    value = secrets.token_hex(8)  # It protects nothing, so it may appear in the logs.
    with run.step("secret and service role"), acting_as(run, OPERATOR):
        _deploy(run, image, value)
        _expect(run, "cat /run/secrets/token", value)
        _expect(run, _FETCH_CREDENTIALS, "1")
    with run.step("volume snapshot"), acting_as(run, OPERATOR):
        _expect(run, "echo before >/data/file && sync && cat /data/file", "before")
        run.execute("quorate", "cluster", "volume", "snapshot", _VOLUME)
        _expect(run, "echo after >/data/file && sync && cat /data/file", "after")
    with run.step("volume restore"), acting_as(run, OPERATOR):
        run.execute("quorate", "cluster", "volume", "restore", _VOLUME, "--yes")
        _expect(run, "cat /data/file", "before")
    with run.step("volume delete"):
        delete = ("quorate", "cluster", "volume", "delete", _VOLUME, "--retired", "--yes")
        with acting_as(run, OPERATOR):
            _expect_denial(run, *delete)
        with acting_as(run, RECOVERY):
            run.execute(*delete)


def _deploy(run: Run, image: str, value: str) -> None:
    with aws_errors():
        run.client("ssm").put_parameter(Name=run.secret_parameter, Value=value, Type="SecureString")
    service = {
        "image": image,
        "command": ["sleep", "86400"],
        "user": "1000:1000",
        "stop_grace_period": "1s",
        "secrets": ["token"],
        "volumes": ["data:/data"],
        "deploy": {"endpoint_mode": "dnsrr", "labels": {"quorate.aws-role": ROLE}},
    }
    compose = {
        "version": "3.8",
        "services": {"app": service},
        "secrets": {"token": {"labels": {"quorate.source": f"ssm:{run.secret_parameter}"}}},
        "volumes": {"data": {"driver": "quorate-ebs", "driver_opts": {"size": 1, "owner": "1000:1000"}}},
    }
    (file := run.project / f"{_STACK}.yaml").write_text(yaml.safe_dump(compose))
    run.execute("quorate", "cluster", "deploy", _STACK, file)


def _expect(run: Run, script: str, expected: str) -> None:
    command = ("quorate", "cluster", "exec", _SERVICE, "--", "sh", "-c", script)
    if (found := run.execute(*command, retry_seconds=_START_SECONDS).strip()) != expected:
        raise StepFailed(f"`{script}` in {_SERVICE} printed {found!r:.200} instead of {expected!r}")


def _expect_denial(run: Run, *command: str) -> None:
    try:
        run.execute(*command)
    except StepFailed as error:
        if "recoveryPolicy" not in str(error):
            raise
    else:
        raise StepFailed(f"operatorPolicy alone allowed `{' '.join(command)}`")
