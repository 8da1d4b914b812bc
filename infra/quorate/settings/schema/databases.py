"""The keys for PostgreSQL instances on RDS."""

from __future__ import annotations

from datetime import datetime
from typing import Annotated

from pydantic import AfterValidator, BaseModel, BeforeValidator, Field, StringConstraints

from quorate.contract.databases import DATABASE_NAME, LONGEST_DATABASE_NAME, OLDEST_VERSION
from quorate.settings.schema.database_times import A_TIME, check_restore_time, check_window, in_utc
from quorate.settings.schema.fields import KEY_ARN, KEY_MODEL, Bound, Count, ScalarText, Text

MAX_DATABASES = 10
_SMALLEST_GIB = 20
_LARGEST_GIB = 65_536
_A_SIZE = Bound(f"must be an integer from {_SMALLEST_GIB} to {_LARGEST_GIB}", "these are RDS's limits in GiB")


def _time_to_text(value: object) -> object:
    """YAML reads an unquoted time as a timestamp."""
    return value.isoformat() if isinstance(value, datetime) else value


class RestoreKeys(BaseModel):
    """The backup from which a new instance is created."""

    model_config = KEY_MODEL

    source: Annotated[
        Text,
        Field(alias="from", description="Another of the stack's databases, whose data is copied."),
        Bound("must be the name of another database", "a restore creates a new instance"),
    ] = ""
    time: Annotated[
        Text,
        BeforeValidator(_time_to_text),
        AfterValidator(check_restore_time),
        Field(description="With from, the time to restore. Defaults to the latest restorable time."),
        A_TIME,
    ] = ""
    snapshot: Annotated[
        Text,
        StringConstraints(pattern=r"^([a-z][a-z0-9:-]{0,254})?$"),
        Field(description="An encrypted RDS snapshot to restore, instead of from."),
        Bound("must be a snapshot identifier", "`aws rds describe-db-snapshots` lists them"),
    ] = ""

    def __str__(self) -> str:
        return self.snapshot or f"{self.source} at {in_utc(self.time) if self.time else 'the latest time'}"


class DatabaseKeys(BaseModel):
    """One instance."""

    model_config = KEY_MODEL

    version: Annotated[
        Count,
        Field(ge=OLDEST_VERSION, le=99, description="The major version. It cannot be changed later."),
        Bound(
            f"must be a major version of PostgreSQL, {OLDEST_VERSION} or later",
            "RDS chooses and upgrades the minor version",
        ),
    ]
    instance_class: Annotated[
        Text,
        StringConstraints(pattern=r"^db\.[a-z0-9-]+\.[a-z0-9]+$"),
        Field(alias="class", description="The instance class. A change interrupts connections."),
        Bound("must be an RDS instance class such as db.t4g.small", "the format is db.family.size"),
    ] = "db.t4g.micro"
    size: Annotated[
        Count,
        Field(
            ge=_SMALLEST_GIB,
            le=_LARGEST_GIB,
            description="The minimum storage in GiB. Storage never shrinks.",
        ),
        _A_SIZE,
    ] = _SMALLEST_GIB
    max_size: Annotated[
        Count,
        Field(
            ge=_SMALLEST_GIB, le=_LARGEST_GIB, description="The limit in GiB up to which RDS adds storage."
        ),
        _A_SIZE,
    ] = 200
    multi_az: Annotated[
        bool,
        Field(description="Keeps a synchronous standby in another zone, which doubles the cost."),
        Bound("must be true or false", "without a standby, the database is down with its zone"),
    ] = True
    parameters: Annotated[
        dict[Annotated[Text, StringConstraints(pattern=r"^[a-z][a-z0-9_.]*$")], ScalarText],
        Field(max_length=100, description="Server parameters. Later changes apply at the next reboot."),
        Bound("must be a map of at most 100 lowercase parameter names to values", "RDS validates the values"),
    ] = {}
    restore: Annotated[
        RestoreKeys | None,
        Field(
            description="The backup that a new instance starts from. Its source supplies the defaults of "
            "class, maxSize and parameters. It has no effect on an existing instance."
        ),
        Bound("must be an object {from, time} or {snapshot}", "omit it for an empty database"),
    ] = None
    maintenance_window: Annotated[
        Text,
        AfterValidator(check_window),
        Field(
            description="The weekly time in UTC for minor upgrades, which stop the database. Without it, "
            "RDS chooses one, or keeps the present one."
        ),
        Bound(
            "must be a period of 30 minutes to 22 hours, such as sun:04:00-sun:05:00",
            "RDS needs 30 minutes, and another time of day for backups",
        ),
    ] = ""
    kms_key: Annotated[
        Text,
        StringConstraints(pattern=f"^$|{KEY_ARN}"),
        Field(
            description="The KMS key that encrypts a new instance and its backups. It cannot be changed "
            "later. Defaults to aws/rds, or to the key of a restore's source."
        ),
        Bound(
            "must be a KMS key ARN (arn:aws:kms:REGION:ACCOUNT:key/ID)",
            "an alias can change; `aws kms describe-key --key-id alias/NAME` shows the ARN",
        ),
    ] = ""
    protect: Annotated[
        bool,
        Field(description="With false, the stack's protect does not apply to this instance."),
        Bound("must be true or false", "false allows a later update to delete the instance"),
    ] = True


DatabasesSetting = Annotated[
    dict[
        Annotated[
            Text, StringConstraints(pattern=f"^{DATABASE_NAME.pattern}$", max_length=LONGEST_DATABASE_NAME)
        ],
        DatabaseKeys,
    ],
    Field(
        max_length=MAX_DATABASES,
        description="PostgreSQL instances on RDS, which services select with x-quorate.database. Removing "
        "one deletes it and leaves a final snapshot.",
    ),
    Bound(
        f"must be a map of at most {MAX_DATABASES} names to objects such as {{version: 17}}; a name has "
        f"up to "
        f"{LONGEST_DATABASE_NAME} lowercase letters, digits and single hyphens, and starts with a letter",
        "RDS instances are named after them",
    ),
]
