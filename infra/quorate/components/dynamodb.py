"""The coordination table with the plan in it, and the parameter that holds the worker token."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace

import pulumi
from pulumi_aws import dynamodb, kms, ssm

from quorate.components.compute import user_data as documents
from quorate.components.naming import Naming, named_child
from quorate.contract.backups import BACKUP_CONFIG_ITEM, BackupConfig
from quorate.contract.databases import DATABASES_ITEM
from quorate.contract.durable_volumes import DurableVolumesConfig
from quorate.contract.file_system import FILE_SYSTEM_ITEM, NO_BACKUPS, REATTACHED
from quorate.contract.items import DOCUMENT, ITEM_KEY, STACK_TAGS
from quorate.contract.listeners import PlannedListener
from quorate.contract.node_reports import EXPIRES
from quorate.contract.plan import Plan, write_plan
from quorate.contract.service_roles import PlannedRole
from quorate.layout import Slot
from quorate.settings import Settings
from quorate.settings.validation.region import Region

TOKEN_PLACEHOLDER = "unset"  # noqa: S105 - not a secret


class TableAndToken(pulumi.ComponentResource):
    """The table, its plan item, and the token parameter, whose value the leader's steward writes."""

    table: dynamodb.Table

    def __init__(
        self, name: str, *, settings: Settings, naming: Naming, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        """Declare only the table, which holds the cluster's name."""
        super().__init__("quorate:components:Rendezvous", name, None, opts)
        self._name = name
        self._settings = settings
        self._naming = naming
        self.table = dynamodb.Table(
            f"{name}-table",
            name=naming.table,
            billing_mode="PAY_PER_REQUEST",
            hash_key=ITEM_KEY,
            attributes=[{"name": ITEM_KEY, "type": "S"}],
            # Losing the claim would allow a second swarm to be initialized.
            point_in_time_recovery={"enabled": True},
            deletion_protection_enabled=settings.protect,
            ttl={"attribute_name": EXPIRES, "enabled": True},
            tags=naming.tags(naming.table),
            opts=pulumi.ResourceOptions(parent=self, delete_before_replace=True, protect=settings.protect),
        )

    def declare_items_and_token(
        self,
        *,
        region: Region,
        slots: Sequence[Slot],
        token_key: kms.Key,
        listeners: pulumi.Output[list[PlannedListener]],
        backup: pulumi.Output[BackupConfig] | None = None,
        volumes: pulumi.Output[DurableVolumesConfig] | None = None,
        roles: pulumi.Output[list[PlannedRole]] | None = None,
        file_system: pulumi.Output[str] | None = None,
        is_reattached: bool = False,
        databases: pulumi.Output[str] | None = None,
    ) -> None:
        """Declare the rest of the component."""
        name = self._name
        settings = self._settings
        naming = self._naming
        plan = pulumi.Output.all(token_key.arn, listeners).apply(
            lambda known: documents.plan(naming, settings, region, slots, known[0], listeners=known[1])
        )
        tags = {key: naming.input(value) for key, value in naming.own_tags.items()}
        item = pulumi.Output.all(tags, plan, backup, volumes, roles).apply(lambda known: _plan_item(*known))
        dynamodb.TableItem(
            f"{name}-plan", table_name=self.table.name, hash_key=ITEM_KEY, item=item, opts=named_child(self)
        )
        if backup is not None:
            self._item(f"{name}-backup", BACKUP_CONFIG_ITEM, backup.apply(BackupConfig.to_json))
        if file_system is not None:
            marks = {REATTACHED: {"S": "true"}} if is_reattached else {}
            if not settings.efs_backups:
                marks[NO_BACKUPS] = {"S": "true"}
            self._item(f"{name}-efs", FILE_SYSTEM_ITEM, file_system, **marks)
        if databases is not None:
            self._item(f"{name}-databases", DATABASES_ITEM, databases)
        ssm.Parameter(
            f"{name}-worker-token",
            name=naming.token_parameter,
            description=f"The token with which workers join {naming.cluster}; its leader writes it",
            type="SecureString",
            # Use the ARN, as the leader does. AWS returns whichever form was written last.
            key_id=token_key.arn,
            value_wo=TOKEN_PLACEHOLDER,
            value_wo_version=1,
            tags=naming.tags(naming.token_parameter),
            opts=pulumi.ResourceOptions(
                parent=self,
                delete_before_replace=True,
                protect=settings.protect,
                # The provider sends an empty value with a change to either, and AWS rejects the update.
                # Older stacks use the key ID.
                ignore_changes=["keyId", "description"],
            ),
        )
        self.register_outputs({})

    def _item(self, name: str, key: str, document: pulumi.Output[str], **attributes: object) -> None:
        item = document.apply(
            lambda known: json.dumps({ITEM_KEY: {"S": key}, DOCUMENT: {"S": known}, **attributes})
        )
        dynamodb.TableItem(
            name, table_name=self.table.name, hash_key=ITEM_KEY, item=item, opts=named_child(self)
        )


def _plan_item(
    tags: Mapping[str, str],
    plan: Plan,
    backup: BackupConfig | None,
    volumes: DurableVolumesConfig | None,
    roles: Sequence[PlannedRole] | None,
) -> str:
    """Return the table item of the plan, with the values that come from optional resources."""
    plan = replace(plan, backup=backup, durable_volumes=volumes, service_roles=tuple(roles or ()))
    item = json.loads(write_plan(plan))
    if tags:
        item[STACK_TAGS] = {"S": json.dumps(tags, sort_keys=True)}
    return json.dumps(item)
