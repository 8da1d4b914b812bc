"""EBS and DynamoDB in memory, behind the real clients. EBS has its rules, delays and stale reads."""

import copy
import re
from dataclasses import dataclass, field
from datetime import UTC, datetime

from botocore.exceptions import ClientError

from quorate.swarm.cloud.errors import failure_of

ZONES = {"us-east-1a": "use1-az1", "us-east-1b": "use1-az2"}
EPOCH = 1_800_000_000.0
"""The Unix time at which the virtual clock starts."""


def aws_error(code, message=""):
    return failure_of("aws", ClientError({"Error": {"Code": code, "Message": message}}, "call"))


@dataclass
class Disk:
    """`rows` is None until it has a file system."""

    id: str
    zone: str
    size: int
    tags: dict
    created: float
    rows: list | None = None
    settings: dict = field(default_factory=lambda: {"VolumeType": "gp3"})
    state: str = "creating"
    instance: str = ""
    device: str = ""
    attachment: str = ""
    forced: bool = False
    due: float = 0.0
    history: list = field(default_factory=list)
    snapshot: str = ""

    def visible_on(self, instance):
        return self.instance == instance and self.attachment in {"attached", "detaching"}


class FakeAws:
    def __init__(self, world):
        self.world = world
        self.items, self.disks, self.snapshots, self.tokens = {}, {}, {}, {}
        self.delay = 0.5
        self.staleness = 0.0
        """How many seconds a description may lag."""
        self.down = set()
        self.stuck = set()
        """The attachment states that do not end by themselves."""
        self.key_works = True

    def tick(self):
        now = self.world.now
        for disk in self.disks.values():
            if now >= disk.due and disk.zone not in self.down:
                self._finish(disk)
            self._remember(disk)
        for snapshot in self.snapshots.values():
            if now >= snapshot["due"]:
                snapshot["State"] = "completed"

    def _finish(self, disk):
        host = self.world.hosts.get(disk.instance)
        if disk.state == "creating":
            disk.state = "available" if self.key_works else "deleted"
        elif disk.attachment == "attaching" and "attaching" not in self.stuck:
            disk.attachment = "attached"
        busy = host and host.state == "running" and (disk.id in host.containers or "detaching" in self.stuck)
        if (disk.attachment == "detaching" and (disk.forced or not busy)) or (
            host and host.state == "terminated"
        ):
            disk.state, disk.instance, disk.attachment, disk.forced = "available", "", "", False

    def _remember(self, disk):
        attachment = {"InstanceId": disk.instance, "Device": disk.device, "State": disk.attachment}
        described = {
            "VolumeId": disk.id,
            "AvailabilityZone": next(name for name, zone in ZONES.items() if zone == disk.zone),
            "State": disk.state,
            "Size": disk.size,
            "SnapshotId": disk.snapshot,
            "Attachments": [attachment] if disk.instance else [],
            "Tags": [{"Key": key, "Value": value} for key, value in disk.tags.items()],
            "CreateTime": datetime.fromtimestamp(EPOCH + disk.created, UTC),
            **disk.settings,
        }
        if not disk.history or disk.history[-1][1] != described:
            disk.history.append((self.world.now, described))

    def _disk(self, volume_id):
        disk = self.disks.get(volume_id)
        if disk is None or disk.state == "deleted":
            raise aws_error("InvalidVolume.NotFound", f"The volume '{volume_id}' does not exist.")
        if disk.zone in self.down:
            raise aws_error("Unavailable")
        return disk

    def _described(self, disk):
        self._remember(disk)
        moment = self.world.now - self.world.random.random() * self.staleness
        found = next((raw for at, raw in reversed(disk.history) if at <= moment), None)
        return found if found and found["State"] != "deleted" else None

    def describe_availability_zones(self):
        return {"AvailabilityZones": [{"ZoneName": name, "ZoneId": zone} for name, zone in ZONES.items()]}

    def describe_instances(self, InstanceIds):
        hosts = [self.world.hosts[instance] for instance in InstanceIds]
        if any(host.zone in self.down for host in hosts):
            raise aws_error("Unavailable")
        return {
            "Reservations": [{"Instances": [{"InstanceId": h.id, "State": {"Name": h.state}} for h in hosts]}]
        }

    def describe_volumes(self, VolumeIds=None, Filters=(), MaxResults=None):
        assert not (VolumeIds and MaxResults)
        if VolumeIds is None:
            described = filter(None, map(self._described, self.disks.values()))
            return {"Volumes": [raw for raw in described if _matches(raw, Filters)]}
        if any(self.disks[volume_id].zone in self.down for volume_id in VolumeIds):
            raise aws_error("Unavailable")
        found = {volume_id: self._described(self.disks[volume_id]) for volume_id in VolumeIds}
        if missing := [volume_id for volume_id, raw in found.items() if raw is None]:
            raise aws_error("InvalidVolume.NotFound", f"The volume '{missing[0]}' does not exist.")
        return {"Volumes": list(found.values())}

    def describe_snapshots(self, OwnerIds, Filters, MaxResults):
        return {"Snapshots": [raw for raw in self.snapshots.values() if _matches(raw, Filters)]}

    def create_volume(self, ClientToken, **request):
        assert request["Encrypted"] and request["KmsKeyId"] and len(ClientToken) <= 64
        zone, source = ZONES[request["AvailabilityZone"]], self.snapshots.get(request.get("SnapshotId"))
        if zone in self.down:
            raise aws_error("Unavailable")
        if ClientToken in self.tokens:
            volume_id, earlier = self.tokens[ClientToken]
            if earlier != request or self.disks[volume_id].state == "deleted":
                raise aws_error("IdempotentParameterMismatch")
            return {"VolumeId": volume_id}
        if "SnapshotId" in request and source is None:
            raise aws_error("InvalidSnapshot.NotFound")
        if source and source["State"] != "completed":
            raise aws_error("IncorrectState")
        if source and request["Size"] < source["VolumeSize"]:
            raise aws_error("InvalidParameterValue", "the volume is smaller than its snapshot")
        if request["Size"] > 1000:
            raise aws_error("VolumeLimitExceeded", "the account's storage quota is 1000 GiB")
        tags = {tag["Key"]: tag["Value"] for tag in request["TagSpecifications"][0]["Tags"]}
        disk = Disk(f"vol-{len(self.disks):017x}", zone, request["Size"], tags, self.world.now)
        disk.settings = {key: request[key] for key in ("VolumeType", "Iops", "Throughput") if key in request}
        disk.snapshot = request.get("SnapshotId", "")
        disk.rows, disk.due = copy.copy(source["rows"]) if source else None, self.world.now + self.delay
        self.disks[disk.id], self.tokens[ClientToken] = disk, (disk.id, request)
        return {"VolumeId": disk.id}

    def attach_volume(self, VolumeId, InstanceId, Device):
        disk, host = self._disk(VolumeId), self.world.hosts[InstanceId]
        if disk.instance:
            raise aws_error("VolumeInUse")
        if disk.state != "available" or host.state == "terminated":
            raise aws_error("IncorrectState")
        if disk.zone != host.zone:
            raise aws_error("InvalidVolume.ZoneMismatch")
        if any((other.instance, other.device) == (InstanceId, Device) for other in self.disks.values()):
            raise aws_error("InvalidParameterValue", f"Attachment point {Device} is already in use")
        disk.state, disk.instance, disk.device, disk.attachment = "in-use", InstanceId, Device, "attaching"
        disk.due = self.world.now + self.delay
        return {"State": "attaching"}

    def detach_volume(self, VolumeId, InstanceId, Force):
        disk = self._disk(VolumeId)
        if disk.instance != InstanceId:
            raise aws_error("InvalidAttachment.NotFound" if disk.instance else "IncorrectState")
        self.world.check_loss(self.world.hosts[InstanceId], disk.id)
        if disk.attachment != "detaching":
            disk.due = self.world.now + self.delay
        disk.attachment, disk.forced = "detaching", disk.forced or Force
        return {"State": "detaching"}

    def modify_volume(self, VolumeId, Size=None, **settings):
        disk = self._disk(VolumeId)
        if Size is not None and Size < disk.size:
            raise aws_error("InvalidParameterValue", "New size cannot be smaller than existing size")
        disk.size, disk.settings = Size or disk.size, disk.settings | settings
        return {"VolumeModification": {}}

    def create_tags(self, Resources, Tags, DryRun=False):
        if DryRun:
            raise aws_error("DryRunOperation")
        if snapshot := self.snapshots.get(Resources[0]):
            snapshot["Tags"] = list({tag["Key"]: tag for tag in (*snapshot["Tags"], *Tags)}.values())
        else:
            self._disk(Resources[0]).tags.update({tag["Key"]: tag["Value"] for tag in Tags})
        return {}

    def delete_volume(self, VolumeId, DryRun=False):
        if DryRun:
            raise aws_error("DryRunOperation")
        if (disk := self._disk(VolumeId)).instance:
            raise aws_error("VolumeInUse")
        disk.state = "deleted"
        return {}

    def create_snapshot(self, VolumeId, TagSpecifications):
        disk, snapshot_id = self._disk(VolumeId), f"snap-{len(self.snapshots):017x}"
        self.snapshots[snapshot_id] = {
            "SnapshotId": snapshot_id,
            "VolumeId": VolumeId,
            "VolumeSize": disk.size,
            "State": "pending",
            "StartTime": datetime.fromtimestamp(EPOCH + self.world.now, UTC),
            "Tags": TagSpecifications[0]["Tags"],
            "rows": copy.copy(disk.rows),
            "due": self.world.now + 2 * self.delay,
        }
        return {"SnapshotId": snapshot_id}

    def get_item(self, Key, **_):
        item = self.items.get(Key["id"]["S"])
        return {"ConsumedCapacity": {}, **({"Item": item} if item else {})}

    def batch_get_item(self, RequestItems, **_):
        ((table, request),) = RequestItems.items()
        keys = [key["id"]["S"] for key in request["Keys"]]
        assert len(set(keys)) == len(keys)
        return {
            "ConsumedCapacity": {},
            "Responses": {table: [self.items[k] for k in keys if k in self.items]},
        }

    def delete_item(self, Key, ConditionExpression, ExpressionAttributeValues, **_):
        if not _holds(ConditionExpression, self.items.get(Key["id"]["S"]), ExpressionAttributeValues):
            raise aws_error("ConditionalCheckFailedException")
        del self.items[Key["id"]["S"]]
        return {"ConsumedCapacity": {}}

    def put_item(self, Item, ConditionExpression="", ExpressionAttributeValues=None, **_):
        old = self.items.get(Item["id"]["S"])
        if ConditionExpression and not _holds(ConditionExpression, old, ExpressionAttributeValues):
            raise aws_error("ConditionalCheckFailedException")
        self.items[Item["id"]["S"]] = Item
        return {"ConsumedCapacity": {}}


def _matches(raw, filters):
    tags = {f"tag:{tag['Key']}": tag["Value"] for tag in raw["Tags"]}
    return all(tags.get(entry["Name"]) in entry["Values"] for entry in filters)


def _holds(expression, item, values):
    def compare(term):
        if term == "attribute_not_exists(id)":
            return item is None
        name, operator, placeholder = re.fullmatch(r"#?(\w+) (=|<=) (:\w+)", term).groups()
        if item is None or name not in item:
            return False
        given = values[placeholder]
        return item[name] == given if operator == "=" else int(item[name]["N"]) <= int(given["N"])

    return any(all(map(compare, option.split(" AND "))) for option in expression.split(" OR "))
