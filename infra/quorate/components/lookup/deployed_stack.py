"""Read a cluster's deployed state from the stack outputs, the plan and the leader's report."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pulumi
import pulumi_aws as aws

from quorate.components.lookup.invokes import (
    invoke_aws,
    invoke_options,
    is_absent,
    require_answer,
    wait_for_responses,
)
from quorate.components.lookup.records import CROSS_ZONE, stack_records
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.durable_volumes import TAG_DATA_OF, VOLUMES_ITEM, VolumeRegistry
from quorate.contract.file_system import FILE_SYSTEM_ITEM, TAG_FIRST_GROUP, creation_token
from quorate.contract.items import DOCUMENT, ITEM_KEY, PLAN_ITEM, REPORT_ITEM
from quorate.contract.plan import Plan, read_plan
from quorate.contract.reports import Report
from quorate.contract.zone_types import ZoneId
from quorate.errors import QuorateError
from quorate.layout import slots
from quorate.settings.changes.ingress import DeployedBalancer, DeployedIngress
from quorate.settings.changes.stack import DeployedStack, KeptFileSystem
from quorate.settings.network.load_balancers import Scheme
from quorate.settings.preflight.check_ingress_network import deployed_ingress

FRESH_SECONDS = 120.0
"""The maximum age of a usable report."""


def read_deployed_stack(cluster: str) -> DeployedStack:
    """Return a cluster's deployed state. Raise `Unknown` if AWS does not respond.

    If the plan is missing or invalid, the previous stack outputs are used instead.
    """
    outputs = stack_records().previous.get(cluster, {})
    known = DeployedStack(
        cluster=str(outputs.get("cluster", "")),
        region=str(outputs.get("region", "")),
        vpc_cidr=str(outputs.get("vpcCidr", "")),
        slots=_slots_in(outputs),
        vpc=str(outputs.get("vpc", "")),
        existing_subnets=outputs["subnets"]["private"] if outputs.get("existingVpc") else {},
        protected_files=str(outputs["efs"]["id"]) if outputs.get("efs", {}).get("protected") else "",
        ingress=DeployedIngress(_balancers_in(outputs)),
        pools=tuple(outputs.get("groups", {}).get("workers", ())),
        zones=tuple(outputs.get("zones", ())),
        awslogs_policies=tuple(outputs["awslogs"]["policies"]) if "awslogs" in outputs else None,
        private_nodes=bool(outputs) and not outputs.get("publicNodes"),
        attach_managers=outputs["ingress"].get("attachManagers", True) if outputs.get("ingress") else None,
        cross_zone=bool(outputs.get(CROSS_ZONE)),
        durable_volumes="durableVolumes" in outputs,
    )
    plan = _read_plan(cluster)
    if plan is None:
        return replace(known, volumes=_read_volumes(cluster)) if known.durable_volumes else known
    last_report = _read_report(cluster)
    report = last_report if last_report and last_report.age(time.time()) < FRESH_SECONDS else None
    planned = {slot.name: slot.zone for slot in plan.slots}
    members = planned
    silent = None
    if report:
        members = {manager.slot: ZoneId(manager.zone) for manager in report.managers if manager.slot}
        silent = frozenset(
            manager.slot or manager.name for manager in report.managers if not manager.reachable
        )
    return replace(
        known,
        cluster=cluster,
        region=plan.region or known.region,
        overlay_cidr=plan.overlay_cidr,
        # Include managers that have not joined yet, and those left over from an earlier change.
        slots=planned | members,
        silent=silent,
        report=report,
        reported_engines=last_report.manager_engines if last_report else (),
        durable_volumes=bool(plan.durable_volumes),
        attach_managers=plan.attach_managers if plan.listeners else known.attach_managers,
        whole=not silent and report is not None and members == planned == known.slots,
        ingress=replace(
            known.ingress,
            listeners=plan.listeners,
            managers_attached=plan.managers_schedulable and plan.attach_managers,
        ),
        pools=tuple(sorted({*known.pools, *(pool.name for pool in plan.pools)})),
        zones=tuple(sorted({*known.zones, *plan.zones})),
        managers_schedulable=plan.managers_schedulable,
        ingress_network=deployed_ingress(report),
        volumes=_read_volumes(cluster) if plan.durable_volumes else None,
        backup_days=plan.backup.retention_days if plan.backup else 0,
        snapshot_days=plan.durable_volumes.retention_days if plan.durable_volumes else 0,
    )


def read_kept_file_system(cluster: str) -> KeptFileSystem | None:
    """Return the retained file system, unless it is in this stack's state."""
    recorded = stack_records().previous.get(cluster, {}).get("efs")
    # An interrupted destroy leaves the outputs, but deletes the item before it forgets the file system.
    if recorded and not recorded.get("reattached") and _read_document(cluster, FILE_SYSTEM_ITEM):
        return None
    function = "aws:efs/getFileSystem:getFileSystem"
    token = creation_token(cluster)
    found = wait_for_responses(require_answer("the EFS file system", function, creationToken=token))
    # Without the tag, it may be in the state and not be retained, so that omitting it would delete it.
    if (found.get("tags") or {}).get(TAG_DATA_OF) != cluster:
        return None
    # The update that created it has left no outputs if it was interrupted.
    if not recorded and (group := found["tags"].get(TAG_FIRST_GROUP)) and _group_exists(group):
        return None
    return KeptFileSystem(found["fileSystemId"], found["dnsName"])


def _group_exists(group: str) -> bool:
    function = "aws:ec2/getSecurityGroups:getSecurityGroups"
    filters = [{"name": "group-id", "values": [group]}]
    found = wait_for_responses(require_answer(f"security group {group}", function, filters=filters))
    return bool(found.get("ids"))


def _slots_in(outputs: Mapping[str, Any]) -> Mapping[str, ZoneId]:
    zones = outputs.get("zones") or ()
    layout = outputs.get("layout") or ()
    if not layout or len(zones) != len(layout):
        return {}
    return {slot.name: ZoneId(slot.zone) for slot in slots(zones, tuple(map(int, layout)))}


def _balancers_in(outputs: Mapping[str, Any]) -> Mapping[Scheme, DeployedBalancer]:
    return {
        Scheme(scheme): DeployedBalancer(
            entry["dnsName"],
            entry["subnets"],
            entry["protected"],
            tuple(map(int, entry.get("alpnPorts", ()))),
        )
        for scheme, entry in (outputs.get("ingress") or {}).get("loadBalancers", {}).items()
    }


def _read_plan(cluster: str) -> Plan | None:
    document = _read_document(cluster, PLAN_ITEM)
    try:
        return read_plan(document) if document else None
    except QuorateError as error:
        pulumi.log.warn(f"{error}; using the previous stack outputs. `pulumi up --refresh` restores the plan")
        return None


def _read_volumes(cluster: str) -> VolumeRegistry | None:
    document = _read_document(cluster, VOLUMES_ITEM)
    return VolumeRegistry.from_json(document) if document else None


def _read_report(cluster: str) -> Report | None:
    """Return the leader's last report, of any age."""
    document = _read_document(cluster, REPORT_ITEM)
    try:
        return Report.from_json(document) if document else None
    except QuorateError:
        # The steward overwrites the report within a minute.
        return None


def _read_document(cluster: str, item: str) -> str | None:
    """Return an item's document, or None if the table or the item does not exist."""
    table = ClusterNames(cluster).table
    key = json.dumps({ITEM_KEY: {"S": item}})

    def read() -> str | None:
        try:
            found = aws.dynamodb.get_table_item(table_name=table, key=key, opts=invoke_options()).item
        except Exception as error:  # as in invoke_aws
            if not is_absent(error):
                raise
            return None
        return str(json.loads(found or "{}").get(DOCUMENT, {}).get("S", "")) or None

    return invoke_aws(f"the {item} in the table {table}", read)
