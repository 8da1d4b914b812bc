"""The keys for shipping logs to CloudWatch Logs."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from pydantic import AfterValidator, BaseModel, Field

from quorate.settings.problems import Problem
from quorate.settings.schema.engine import EngineKeys
from quorate.settings.schema.fields import KEY_MODEL, SWITCH, Bound, Text

_YEARS = (731, 1096, 1827, 2192, 2557, 2922, 3288, 3653)
RETENTIONS = tuple(f"{days}d" for days in (1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, *_YEARS))


def _check_retention(text: str) -> str:
    if text not in RETENTIONS:
        raise ValueError("unsupported retention")
    return text


class LogKeys(BaseModel):
    """Which logs are shipped, and how long they are kept."""

    model_config = KEY_MODEL

    retention: Annotated[
        Text,
        AfterValidator(_check_retention),
        Field(description="The age at which log lines expire."),
        Bound(f"must be one of {', '.join(RETENTIONS)}", "CloudWatch Logs supports only these periods"),
    ] = "30d"
    containers: Annotated[
        bool,
        Field(description="Whether container output is shipped."),
        Bound("must be true or false", "false ships only the agent's logs"),
    ] = True
    databases: Annotated[
        bool,
        Field(description="Whether RDS ships the PostgreSQL log of each of the stack's databases."),
        Bound("must be true or false", "false keeps the log only on the instance"),
    ] = False

    @property
    def retention_days(self) -> int:
        return int(self.retention.removesuffix("d"))


LogsSetting = Annotated[
    LogKeys | None,
    SWITCH,
    Field(description="Ships container and agent logs to CloudWatch Logs. Applies to new nodes only."),
    Bound("must be true, false or an object {retention, containers, databases}", "true uses the defaults"),
]


def log_problems(logs: LogKeys | None, engine: EngineKeys) -> Iterator[Problem]:
    """Check that only one key configures the engine's log driver."""
    if logs and logs.containers and (engine.log_options or engine.log_driver != EngineKeys().log_driver):
        yield Problem(
            "logs.containers",
            "true",
            "must be false with engine.logDriver or engine.logOptions",
            "Docker has one default log driver; remove those keys or set logs: {containers: false}",
        )
