"""Keep the records in Parameter Store, where they outlive the swarm and the cluster's table.

They are below the path of the variables, which the roles of Quorate 0.5.0 may already read.
"""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from botocore.config import Config
from botocore.exceptions import ClientError

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.aws.tagging import Warn, no_warning, put_parameter
from quorate.contract.codec import SCHEMA, convert, parse_object, without_control_characters
from quorate.contract.data_records import records_path
from quorate.errors import Unknown
from quorate.swarm.data.record import DataRecord

if TYPE_CHECKING:
    from boto3.session import Session

_STANDARD_BYTES = 4096
"""The limit of a standard parameter, which is free."""
_NEARLY_FULL_BYTES = 6144
"""The rest of an advanced parameter's 8 KiB is for an unfinished switch or release."""
_MORE_RETRIES = Config(retries={"mode": "standard", "total_max_attempts": 10})


class NotPermitted(Unknown):
    """The caller's policies do not allow the request."""


class Unreadable(Unknown):
    """A record exists, but is damaged or comes from a later version."""


class RecordStore:
    """A cluster's records. All methods raise NotPermitted, or Unknown if an AWS call fails otherwise."""

    def __init__(self, session: Session, cluster: str, region: str | None = None) -> None:
        self._path = records_path(cluster)
        self._ssm = session.client("ssm", region_name=region, config=CALLS.merge(_MORE_RETRIES))

    def stacks(self) -> list[str]:
        """Return the stacks that have a record."""
        return sorted(self._parameters())

    def listing(self) -> dict[str, DataRecord | Unreadable]:
        """Return each stack's record, or the reason why it cannot be decoded."""
        listing: dict[str, DataRecord | Unreadable] = {}
        for stack, parameter in sorted(self._parameters().items()):
            try:
                listing[stack] = decode(parameter["Value"], parameter["Name"])
            except Unreadable as error:
                listing[stack] = error
        return listing

    def read_all(self) -> dict[str, DataRecord]:
        """Return each stack's record. Raises Unreadable unless all can be decoded."""
        parameters = sorted(self._parameters().items())
        return {stack: decode(parameter["Value"], parameter["Name"]) for stack, parameter in parameters}

    def readable(self) -> list[DataRecord]:
        """Return the records of all stacks, except the unreadable ones."""
        return [record for record in self.listing().values() if isinstance(record, DataRecord)]

    def read(self, stack: str) -> DataRecord | None:
        """Return None if the stack has no record. Raises Unreadable. Each call lists all records."""
        record, _ = self.read_with_version(stack)
        return record

    def read_with_version(self, stack: str) -> tuple[DataRecord | None, str]:
        """The version includes a time, because a recreated parameter counts from 1 again."""
        parameter = self._parameters().get(stack)
        if parameter is None:
            return None, ""
        version = f"{parameter['Version']}@{parameter['LastModifiedDate'].timestamp():.3f}"
        return decode(parameter["Value"], parameter["Name"]), version

    def write(
        self, stack: str, record: DataRecord, tags: Mapping[str, str] | None = None, warn: Warn = no_warning
    ) -> None:
        """`tags` apply only if the stack has no record yet."""
        name = f"{self._path}/{stack}"
        with _calling(f"ssm PutParameter {name}"):
            # This tier is the standard one for as long as the value fits.
            put_parameter(
                self._ssm,
                tags or {},
                warn,
                Name=name,
                Value=encode(record),
                Type="String",
                Tier="Intelligent-Tiering",
            )

    def _parameters(self) -> dict[str, Mapping[str, Any]]:
        with _calling(f"ssm GetParametersByPath {self._path}"):
            pages = self._ssm.get_paginator("get_parameters_by_path").paginate(Path=self._path)
            parameters = [parameter for page in pages for parameter in page["Parameters"]]
        return {parameter["Name"].rpartition("/")[2]: parameter for parameter in parameters}


def encode(record: DataRecord) -> str:
    """Return JSON, which is compressed if it is too long for a standard parameter."""
    text = json.dumps({"schema": SCHEMA, **asdict(record)}, separators=(",", ":"))
    # Parameter Store refuses {{...}}, which a volume's name can have.
    text = text.replace("{{", r"\u007b\u007b")
    if len(text) <= _STANDARD_BYTES:
        return text
    return json.dumps({"schema": SCHEMA, "zlib": base64.b64encode(zlib.compress(text.encode())).decode()})


def is_nearly_full(record: DataRecord) -> bool:
    return len(encode(record)) > _NEARLY_FULL_BYTES


def decode(text: str, name: str, remedy: str = "") -> DataRecord:
    """Raises Unreadable. The default remedy is for a parameter."""
    remedy = remedy or (
        "Restore a value from the parameter's history. To record only the running services' data, run "
        f"`aws ssm delete-parameter --name {name}`"
    )
    try:
        raw = parse_object(text)
        schema = raw.get("schema")
        if not isinstance(schema, int):
            raise ValueError("`schema` is not a number")
        if schema != SCHEMA:
            raise Unreadable(
                f"the data record {name} has schema {schema}, expected {SCHEMA}. Upgrade Quorate"
            )
        if "zlib" in raw:
            raw = parse_object(zlib.decompress(convert(raw["zlib"], bytes)))
        return convert(without_control_characters(raw), DataRecord)
    except (ValueError, RecursionError, zlib.error) as error:
        raise Unreadable(f"cannot read the data record {name}: {error!s:.200}. {remedy}") from error


@contextmanager
def _calling(what: str) -> Iterator[None]:
    with translate_aws_errors(what):
        try:
            yield
        except ClientError as error:
            code = error.response.get("Error", {}).get("Code", "")
            if code.startswith("AccessDenied"):
                raise NotPermitted(f"{what}: AWS returned {code}", aws_code=code) from error
            raise
