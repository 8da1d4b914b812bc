"""Fill secrets that have the label `quorate.source` from Parameter Store or Secrets Manager.

Values stay in memory until they are sent to the engine. No message quotes any part of one.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import Any

from boto3 import Session
from botocore.exceptions import ClientError

from quorate.client.aws.errors import is_denied_by_organization, translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.masking import SecretMask
from quorate.deploy.stack_specs import LABEL_SOURCE, StackSpecs
from quorate.errors import Failed, UsageError
from quorate.suggestions import suggest
from quorate.swarm.state.services import Raw

_SOURCE = re.compile(
    r"(ssm|secretsmanager):"  # the service
    r"([\w/+=.@:!-]{1,2048})"  # a name or ARN
    r"(?:#(.+))?",  # an optional #KEY
    re.ASCII,
)
_ECS_SELECTOR = re.compile(
    r"secretsmanager:(?P<name>arn:(?:[^:]*:){5}[^:#]+"  # an ARN, which has six colons
    r"|(?!arn:)[^:#]+)"  # or a plain name
    r":(?P<key>[^:#]*)"
    r"(?::(?P<stage>[^:#]*)"  # optional
    r"(?::(?P<version>[^:#]*))?)?"  # optional, after a stage
)
"""NAME:KEY:STAGE:VERSION, as in an ECS task definition. Empty fields select the defaults."""
# Captures eu-west-1 in arn:aws:ssm:eu-west-1:...
_ARN_REGION = re.compile(r"arn:[\w-]+:\w+:([a-z]+(?:-[a-z0-9]+)+):")
_ACTIONS = {"ssm": "ssm:GetParameter", "secretsmanager": "secretsmanager:GetSecretValue"}
_MISSING = frozenset({"ParameterNotFound", "ParameterVersionNotFound", "ResourceNotFoundException"})
_DENIED = frozenset({"AccessDenied", "AccessDeniedException", "DecryptionFailure", "InvalidKeyId"})
_REJECTED = frozenset({"InvalidParameterException", "InvalidRequestException", "ValidationException"})
_VERSION_LENGTHS = range(32, 65)


@dataclass(frozen=True)
class SecretSource:
    """A parameter or secret in `service`, by name or ARN. `key` selects a field of a JSON object.

    `stage` or `version` selects a version in Secrets Manager other than the current one.
    """

    service: str
    name: str
    key: str | None = None
    stage: str = ""
    version: str = ""

    def __str__(self) -> str:
        text = f"{self.service}:{self.name:.200}"
        if selected := self.stage or self.version:
            text += f" (version {selected:.80})"
        return text


class AwsSecrets:
    """Reads each parameter or secret once, so that all of its keys come from the same version."""

    def __init__(self, session: Session) -> None:
        self._session: Any = session
        self._values: dict[SecretSource, bytes] = {}

    def read(self, source: SecretSource) -> bytes:
        """Raises Failed if the value is missing or access is denied, and Unknown if AWS does not respond."""
        identity = replace(source, key=None)
        if identity not in self._values:
            with translate_aws_errors(f"cannot read {source}"):
                self._values[identity] = self._fetch(source)
        value = self._values[identity]
        return value if source.key is None else _field(source, source.key, value)

    def _fetch(self, source: SecretSource) -> bytes:
        in_arn = _ARN_REGION.match(source.name)
        region = in_arn[1] if in_arn else self._session.region_name
        client = self._session.client(source.service, region_name=region, config=CALLS)
        try:
            if source.service == "ssm":
                response = client.get_parameter(Name=source.name, WithDecryption=True)
                return str(response["Parameter"]["Value"]).encode()
            selector = {"VersionStage": source.stage, "VersionId": source.version}
            given = {parameter: value for parameter, value in selector.items() if value}
            response = client.get_secret_value(SecretId=source.name, **given)
        except ClientError as error:
            details = error.response.get("Error", {})
            code = details.get("Code")
            message = details.get("Message")
            if code in _MISSING:
                raise Failed(f"{source} has no value in {region}. Create it, or correct the label") from error
            if code in _DENIED and not is_denied_by_organization(error):
                raise Failed(
                    f"cannot read {source} ({code}). Your credentials need {_ACTIONS[source.service]} on it, "
                    "and kms:Decrypt if it uses a customer managed key"
                ) from error
            if code in _REJECTED:
                raise Failed(f"cannot read {source}: AWS returned {code}: {message}") from error
            raise
        if "SecretBinary" in response:
            return bytes(response["SecretBinary"])
        return bytes(response["SecretString"].encode())


def read_without_aws(source: SecretSource) -> bytes:
    """Refuse a source in a deployment that was given no AWS session."""
    raise Failed(f"there is no AWS session to read {source}. Use {suggest('cluster deploy')}")


def sourced_secrets(specs: StackSpecs) -> dict[str, SecretSource]:
    """Return the source of each secret that has one. Raises UsageError if a label is invalid or misplaced."""
    for name, spec in specs.objects["config"].items():
        if _label(spec) is not None:
            raise UsageError(f"config {name} has the label {LABEL_SOURCE}, which applies only to secrets")
    sources = {}
    for name, spec in sorted(specs.objects["secret"].items()):
        if (label := _label(spec)) is None:
            continue
        if spec.get("Driver"):
            raise UsageError(f"secret {name} has both a driver and the label {LABEL_SOURCE}. Remove one")
        if (source := _parse_source(label)) is None:
            raise UsageError(
                f"secret {name} has an invalid {LABEL_SOURCE} {label!r:.200}: expected ssm:/PATH, "
                "secretsmanager:NAME, secretsmanager:NAME#KEY or secretsmanager:NAME:KEY:STAGE:VERSION"
            )
        sources[name] = source
    return sources


def with_secret_values(specs: StackSpecs, read: Callable[[SecretSource], bytes]) -> StackSpecs:
    """Replace the content of each secret that has a source."""
    secrets = dict(specs.objects["secret"])
    for name, source in sourced_secrets(specs).items():
        try:
            # Swarm treats empty content as "keep the current value".
            if not (value := read(source)):
                raise Failed(f"the value in {source} is empty, which Swarm does not allow")
        except Failed as error:
            raise Failed(f"nothing was changed, because secret {name} has no value: {error}") from None
        secrets[name] = {**secrets[name], "Data": base64.b64encode(value).decode()}
    return replace(specs, objects={**specs.objects, "secret": secrets})


def secret_mask(specs: StackSpecs) -> SecretMask:
    """Return a mask for the values of the stack's secrets. Those of external secrets are unknown."""
    return SecretMask(base64.b64decode(spec.get("Data") or "") for spec in specs.objects["secret"].values())


def mask_secrets(lines: Iterable[str], specs: StackSpecs) -> list[str]:
    """Hide the values of the stack's secrets in a task's output, which may end up in a pipeline's log."""
    return list(map(secret_mask(specs), lines))


def _parse_source(label: str) -> SecretSource | None:
    if match := _SOURCE.fullmatch(label):
        service, name, key = match.groups()
        # A secret's name has no colon, and its ARN has six.
        expected_colons = 6 if name.startswith("arn:") else 0
        if service == "ssm" or name.count(":") == expected_colons:
            return SecretSource(service, name, key)
    selector = _ECS_SELECTOR.fullmatch(label)
    if not selector or not _SOURCE.fullmatch(f"secretsmanager:{selector['name']}"):
        return None
    name, key, stage, version = selector.groups(default="")
    if version and len(version) not in _VERSION_LENGTHS:
        return None
    return SecretSource("secretsmanager", name, key or None, stage, version)


def _label(spec: Raw) -> str | None:
    label: str | None = (spec.get("Labels") or {}).get(LABEL_SOURCE)
    return label


def _field(source: SecretSource, key: str, value: bytes) -> bytes:
    try:
        # Numbers keep their spelling.
        document = json.loads(value, parse_int=str, parse_float=str, parse_constant=str)
    except (ValueError, RecursionError):
        document = None
    if not isinstance(document, dict):
        raise Failed(
            f"{source} is not a JSON object. To use its entire value, remove #{key:.80} from the label"
        )
    if key not in document:
        raise Failed(f"{source} has no key {key!r:.80}. Add it, or correct the label")
    selected = document[key]
    if isinstance(selected, bool):
        selected = json.dumps(selected)
    if not isinstance(selected, str):
        raise Failed(f"key {key!r:.80} of {source} is null, a list or an object: expected a single value")
    return selected.encode(errors="surrogatepass")
