"""Keep a stack's variables in Parameter Store, each as a SecureString."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from botocore.config import Config

from quorate.app.application import EXTENSION, OVERLAY_FILE, Application
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS
from quorate.client.aws.tagging import Warn, no_warning, put_parameter, stack_tags
from quorate.client.request_table import RequestTable
from quorate.deploy.read.variables.env_syntax import NAME
from quorate.errors import Failed, Unknown, UsageError

MAX_VALUE_BYTES = 4096
"""The limit of a standard parameter, which is free."""
_LONGEST_NAME = 200
_UNSET = "quorate:unset"
"""The value that records an intended removal."""
_OWNER = "0-project"
"""The parameter that names the project. No variable starts with a digit."""
_MORE_RETRIES = Config(retries={"mode": "standard", "total_max_attempts": 10})
"""Parameter Store accepts only a few writes per second."""


@dataclass(frozen=True)
class StoredVariables:
    """The variables that a stack has in Parameter Store.

    `unset` names the variables that were removed on purpose. `versions` has Parameter Store's number for
    each value.
    """

    values: Mapping[str, str] = field(default_factory=dict, repr=False)
    unset: frozenset[str] = frozenset()
    versions: Mapping[str, int] = field(default_factory=dict, compare=False)

    @property
    def in_use(self) -> bool:
        """Whether they replace `.env`. Removing the last one must not bring a laptop's values back."""
        return bool(self.values or self.unset)


class VariableStore:
    """One stack's variables. All methods raise Unknown if an AWS call fails, and are safe to repeat."""

    def __init__(
        self,
        table: RequestTable,
        application: Application,
        *,
        cluster: str = "",
        region: str = "",
        warn: Warn = no_warning,
    ) -> None:
        """`cluster` and `region` default to the table's."""
        self._table = table
        self._warn = warn
        self._owner = application.owner
        self._path = _path(cluster or table.cluster, application.stack)
        self._ssm = table.session.client("ssm", region_name=region or None, config=CALLS.merge(_MORE_RETRIES))

    def exists(self) -> bool:
        """Return whether any variable is stored, without decrypting one."""
        with translate_aws_errors(f"ssm GetParametersByPath {self._path}"):
            pages = self._ssm.get_paginator("get_parameters_by_path").paginate(Path=self._path)
            return any(not name.endswith(f"/{_OWNER}") for name in pages.search("Parameters[].Name"))

    def read(self, *, any_owner: bool = False) -> StoredVariables:
        """Raises Failed if another project has stored them."""
        texts, versions = _read_parameters(self._ssm, self._path)
        owner = texts.pop(_OWNER, self._owner)
        if owner != self._owner and not any_owner:
            raise Failed(
                f"the variables in {self._path} belong to project {owner:.100}, and this is {self._owner}. "
                f"Choose another {EXTENSION}.stack in {OVERLAY_FILE}, or correct {EXTENSION}.project if both "
                "are the same application"
            )
        unset = frozenset(name for name, text in texts.items() if text == _UNSET)
        values = {name: _decode(texts[name]) for name in sorted(texts.keys() - unset)}
        return StoredVariables(values, unset, {name: versions[name] for name in values})

    def claim(self) -> None:
        """Record the project. Call it before the first write."""
        self._put(_OWNER, self._owner)

    def write(self, name: str, value: str) -> None:
        check_variable(name, value)
        self._put(name, _encode(value))

    def unset(self, name: str) -> None:
        """Record that a release may go without a variable. The parameter's history keeps its value."""
        self._put(name, _UNSET)

    @cached_property
    def _tags(self) -> Mapping[str, str]:
        with suppress(Unknown):  # Storing a variable requires neither a cluster nor access to its table.
            return stack_tags(self._table)
        from quorate.app.variables.declared_tags import declared_tags  # noqa: PLC0415 - slow

        tags = declared_tags(self._table.cluster, self._table.session.region_name)
        if tags is None:
            self._warn(
                f"warning: new variables get no tags, because those of cluster {self._table.cluster} cannot "
                "be read from its table or a stack file here. If it has `tags`, add them in Parameter Store"
            )
        return tags or {}

    def _put(self, name: str, text: str) -> None:
        with translate_aws_errors(f"ssm PutParameter {self._path}/{name}"):
            put_parameter(
                self._ssm,
                self._tags,
                self._warn,
                Name=f"{self._path}/{name}",
                Value=text,
                Type="SecureString",
            )


def stored_values(table: RequestTable, stack: str) -> dict[str, str]:
    """Return a stack's variables, whichever project has stored them. Raises Unknown if the call fails."""
    texts, _ = _read_parameters(table.session.client("ssm", config=CALLS), _path(table.cluster, stack))
    return {name: _decode(text) for name, text in texts.items() if name != _OWNER and text != _UNSET}


def _path(cluster: str, stack: str) -> str:
    return f"/quorate/{cluster}/variables/{stack}"


def _read_parameters(ssm: Any, path: str) -> tuple[dict[str, str], dict[str, int]]:
    """Return the text and the version of each parameter."""
    texts = {}
    versions = {}
    with translate_aws_errors(f"ssm GetParametersByPath {path}"):
        for page in ssm.get_paginator("get_parameters_by_path").paginate(Path=path, WithDecryption=True):
            for parameter in page["Parameters"]:
                _, _, name = parameter["Name"].rpartition("/")
                texts[name] = parameter["Value"]
                versions[name] = parameter["Version"]
    return texts, versions


def check_variable(name: str, value: str = "") -> None:
    """Raise UsageError unless a variable can be stored. It omits an invalid name, which may be a value."""
    if len(name) > _LONGEST_NAME or not NAME.fullmatch(name):
        raise UsageError(
            f"invalid variable name: expected up to {_LONGEST_NAME} letters, digits, underscores, dots and "
            "hyphens, starting with a letter or an underscore, such as DATABASE_URL"
        )
    prefix = value[: MAX_VALUE_BYTES + 1]  # This is enough to exceed the limit.
    # Python represents bytes that are not UTF-8 as surrogates.
    nul_or_surrogate = "[\0\ud800-\udfff]"
    if re.search(nul_or_surrogate, prefix):
        raise UsageError(
            f"the value of {name} is not UTF-8 text without NUL. Encode it, for example as Base64"
        )
    if len(_encode(prefix).encode()) > MAX_VALUE_BYTES:
        raise UsageError(
            f"the value of {name} exceeds {MAX_VALUE_BYTES} bytes, the limit of Parameter Store. Keep it in "
            "Secrets Manager, and mount it as a secret with the label quorate.source"
        )


def _encode(value: str) -> str:
    """Parameter Store refuses an empty value and {{...}}, so those are stored as JSON strings."""
    is_refused = not value.strip() or "{{" in value
    is_ambiguous = value == _UNSET or value.startswith('"')
    if not is_refused and not is_ambiguous:
        return value
    return json.dumps(value, ensure_ascii=False).replace("{", r"\u007b")  # JSON's escape for {.


def _decode(text: str) -> str:
    with suppress(ValueError):
        return str(json.loads(text)) if text.startswith('"') else text
    return text
