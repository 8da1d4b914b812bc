"""The rules, delays and stuck states of the lab's EBS."""

import itertools

import pytest
import requests
from botocore.exceptions import ClientError

from quorate_lab.cloud import Cloud, Fault, Timing
from quorate_lab.daemon.outages import disrupt_ec2

from .conftest import Aws, ManualClock

ZONE, OTHER_ZONE = "use1-az1", "use1-az2"
TOKENS = map(str, itertools.count())


class Ebs:
    """Creates volumes and instances, and lets each operation finish."""

    def __init__(self, aws):
        self.aws, self.ec2 = aws, aws.ec2
        self.subnets = dict(zip((ZONE, OTHER_ZONE), aws.network(ZONE, OTHER_ZONE)[1], strict=True))

    def instance(self, zone=ZONE):
        launch = {"ImageId": "ami-0123456789abcdef0", "MinCount": 1, "MaxCount": 1}
        return self.ec2.run_instances(SubnetId=self.subnets[zone], **launch)["Instances"][0]["InstanceId"]

    def create(self, **request):
        defaults = {"AvailabilityZoneId": ZONE, "Size": 10, "VolumeType": "gp3"}
        return self.ec2.create_volume(**defaults | request)["VolumeId"]

    def volume(self, **request):
        volume = self.create(**request)
        self.settle(volume)
        return volume

    def attach(self, volume, instance, device="/dev/sdf"):
        return self.ec2.attach_volume(VolumeId=volume, InstanceId=instance, Device=device)["State"]

    def describe(self, volume):
        return self.ec2.describe_volumes(VolumeIds=[volume])["Volumes"][0]

    def state(self, volume):
        found = self.describe(volume)
        return " ".join([found["State"], *(attachment["State"] for attachment in found["Attachments"])])

    def settle(self, volume):
        self.aws.clock.now += 100
        return self.state(volume)

    def control(self, method, **document):
        url = f"{self.aws.cloud.endpoint}/quorate-lab/ebs"
        return requests.request(method, url, json=document, timeout=30)


def error_of(call, *args, **request):
    with pytest.raises(ClientError) as raised:
        call(*args, **request)
    return raised.value.response["Error"]["Code"]


@pytest.fixture(scope="module")
def shared():
    clock = ManualClock()
    with Cloud(timing=Timing(vanish=1e9, clock=clock)) as cloud:
        yield Ebs(Aws(cloud, clock))


@pytest.fixture
def ebs(shared):
    yield shared
    shared.aws.cloud.ebs.reset()
    shared.aws.cloud.faults.clear()


def test_a_simulated_ebs_volume_goes_through_each_state_from_creation_to_deletion(ebs):
    volume, instance = ebs.create(), ebs.instance()
    assert ebs.state(volume) == "creating"
    assert error_of(ebs.attach, volume, instance) == "IncorrectState"
    assert ebs.settle(volume) == "available"
    assert ebs.describe(volume)["AvailabilityZoneId"] == ZONE

    assert ebs.attach(volume, instance) == "attaching"
    assert (ebs.state(volume), ebs.settle(volume)) == ("in-use attaching", "in-use attached")
    assert error_of(ebs.ec2.delete_volume, VolumeId=volume) == "VolumeInUse"

    ebs.ec2.detach_volume(VolumeId=volume, InstanceId=instance)
    assert error_of(ebs.attach, volume, ebs.instance()) == "VolumeInUse"
    assert (ebs.state(volume), ebs.settle(volume)) == ("in-use detaching", "available")
    assert error_of(ebs.ec2.detach_volume, VolumeId=volume) == "IncorrectState"

    ebs.ec2.delete_volume(VolumeId=volume)
    assert ebs.state(volume) == "deleting"
    assert error_of(ebs.settle, volume) == "InvalidVolume.NotFound"


def test_retrying_ebs_create_volume_with_its_client_token_creates_no_second_volume(ebs):
    tags = [{"ResourceType": "volume", "Tags": [{"Key": "test", "Value": "lost"}]}]
    request = {"ClientToken": next(TOKENS), "TagSpecifications": tags}
    ebs.aws.cloud.faults.add(Fault("lost", action="ec2:CreateVolume", times=1))

    assert error_of(ebs.create, **request) == "InternalFailure"
    (created,) = ebs.ec2.describe_volumes(Filters=[{"Name": "tag:test", "Values": ["lost"]}])["Volumes"]

    assert ebs.create(**request) == created["VolumeId"]
    assert error_of(ebs.create, **request, Size=11) == "IdempotentParameterMismatch"


@pytest.mark.parametrize(
    ("request_", "code"),
    [
        ({"Size": 65537}, "InvalidParameterValue"),
        ({"Iops": 5001}, "InvalidParameterValue"),
        ({"Throughput": 751}, "InvalidParameterValue"),
        ({"VolumeType": "io2"}, "InvalidParameterCombination"),
        ({"VolumeType": "gp2", "Iops": 3000}, "InvalidParameterCombination"),
        ({"AvailabilityZone": "us-east-1a"}, "InvalidParameterCombination"),
        ({"AvailabilityZoneId": "use1-az99"}, "InvalidZone.NotFound"),
        ({"KmsKeyId": "alias/aws/ebs"}, "InvalidParameterDependency"),
    ],
)
def test_the_simulated_ebs_rejects_a_new_volume_with_invalid_settings(ebs, request_, code):
    assert error_of(ebs.create, **request_) == code


def test_an_ebs_attachment_needs_the_same_zone_a_free_device_name_and_a_free_slot(ebs):
    instance, first, second = ebs.instance(), ebs.volume(), ebs.volume()
    ebs.attach(first, instance)

    assert error_of(ebs.attach, second, ebs.instance(OTHER_ZONE)) == "InvalidVolume.ZoneMismatch"
    for device in ("/dev/sdf", "/dev/xvdf", "/dev/nvme1n1"):
        assert error_of(ebs.attach, second, instance, device) == "InvalidParameterValue"
    wrong_instance = {"VolumeId": first, "InstanceId": ebs.instance()}
    assert error_of(ebs.ec2.detach_volume, **wrong_instance) == "InvalidAttachment.NotFound"

    ebs.control("PUT", delays={"create": 0})
    for letter in "abcdefghijklmnopqrstuvwxy":  # With the root volume and the interface, that makes 28.
        ebs.attach(ebs.create(), instance, f"/dev/xvdb{letter}")
    assert error_of(ebs.attach, second, instance, "/dev/sdg") == "AttachmentLimitExceeded"


def test_terminating_an_instance_detaches_its_ebs_data_volume_without_deleting_it(ebs):
    volume, instance = ebs.volume(), ebs.instance()
    ebs.attach(volume, instance)

    ebs.ec2.terminate_instances(InstanceIds=[instance])

    assert ebs.settle(volume) == "available"
    assert error_of(ebs.attach, volume, instance) == "IncorrectState"


def test_a_stuck_ebs_attach_recurs_on_its_device_name_and_a_stuck_detach_needs_force(ebs):
    volume, instance = ebs.volume(), ebs.instance()
    ebs.control("PUT", stuck={"attach": 1, "detach": 1})
    ebs.attach(volume, instance)
    assert ebs.settle(volume) == "in-use attaching"

    for _ in range(2):
        ebs.ec2.detach_volume(VolumeId=volume)
        assert ebs.settle(volume) == "in-use detaching"
    ebs.ec2.detach_volume(VolumeId=volume, Force=True)
    assert ebs.settle(volume) == "available"

    ebs.attach(volume, instance)
    assert ebs.settle(volume) == "in-use attaching"
    ebs.control("DELETE")
    assert ebs.state(volume) == "in-use attached"
    assert "expected one of create, attach" in ebs.control("PUT", stuck={"mount": 1}).json()["error"]


def test_ebs_refuses_to_shrink_a_volume_overlap_resizes_or_resize_five_times_a_day(ebs):
    volume = ebs.volume()
    modify, modifications = ebs.ec2.modify_volume, ebs.ec2.describe_volumes_modifications
    assert error_of(modify, VolumeId=volume, Size=9) == "InvalidParameterValue"
    assert error_of(modifications, VolumeIds=[volume]) == "InvalidVolumeModification.NotFound"

    for size in (11, 12, 13, 14):
        modify(VolumeId=volume, Size=size)
        for state, shown_size in (("modifying", size - 1), ("optimizing", size)):
            (change,) = modifications(VolumeIds=[volume])["VolumesModifications"]
            assert (change["ModificationState"], ebs.describe(volume)["Size"]) == (state, shown_size)
            assert error_of(modify, VolumeId=volume, Size=20) == "IncorrectModificationState"
            ebs.settle(volume)

    assert error_of(modify, VolumeId=volume, Size=20) == "VolumeModificationRateExceeded"
    ebs.aws.clock.now += 86400
    assert modify(VolumeId=volume, Size=20)["VolumeModification"]["TargetSize"] == 20


def test_a_disabled_kms_key_fails_ebs_attachments_at_once_and_new_volumes_later(ebs):
    kms = ebs.aws.client("kms")
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    request = {"Encrypted": True, "KmsKeyId": key, "ClientToken": next(TOKENS)}
    existing = ebs.volume(Encrypted=True, KmsKeyId=key)
    kms.disable_key(KeyId=key)

    assert error_of(ebs.attach, existing, ebs.instance()) == "CustomerKeyHasBeenRevoked"
    doomed = ebs.create(**request)
    assert error_of(ebs.settle, doomed) == "InvalidVolume.NotFound"
    kms.enable_key(KeyId=key)
    assert error_of(ebs.create, **request) == "IdempotentParameterMismatch"


def test_an_ebs_snapshot_can_be_restored_in_another_zone_only_once_it_has_completed(ebs):
    key = ebs.aws.client("kms").create_key()["KeyMetadata"]["Arn"]
    volume = ebs.volume(Encrypted=True, KmsKeyId=key)
    taken = ebs.ec2.create_snapshot(VolumeId=volume)
    restore = {"SnapshotId": taken["SnapshotId"], "AvailabilityZoneId": OTHER_ZONE}

    assert taken["State"] == "pending"
    assert error_of(ebs.create, **restore) == "IncorrectState"
    assert error_of(ebs.ec2.create_snapshot, VolumeId=volume) == "SnapshotCreationPerVolumeRateExceeded"
    ebs.ec2.modify_volume(VolumeId=volume, Size=20)
    ebs.settle(volume)

    assert error_of(ebs.create, **restore, Size=9) == "InvalidParameterValue"
    restored = ebs.describe(ebs.ec2.create_volume(**restore)["VolumeId"])
    assert (restored["Size"], restored["KmsKeyId"], restored["AvailabilityZoneId"]) == (10, key, OTHER_ZONE)


def test_an_injected_ebs_fault_puts_new_volumes_and_snapshots_in_the_error_state(ebs):
    volume = ebs.volume()
    ebs.control("PUT", fail={"create": 1, "snapshot": 1})
    snapshot = ebs.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]

    assert ebs.settle(ebs.create()) == "error"
    assert ebs.ec2.describe_snapshots(SnapshotIds=[snapshot])["Snapshots"][0]["State"] == "error"


def test_snapshots_are_listed_only_for_the_named_owners(ebs):
    def listed(**arguments):
        return {entry["SnapshotId"] for entry in ebs.ec2.describe_snapshots(**arguments)["Snapshots"]}

    ebs.ec2.describe_images()  # This creates the public images, which another account owns.
    own = ebs.ec2.create_snapshot(VolumeId=ebs.volume())

    assert listed(OwnerIds=["self"]) == listed(OwnerIds=[own["OwnerId"]]) == {own["SnapshotId"]}
    assert listed(OwnerIds=["111122223333"]) == listed() - {own["SnapshotId"]} != set()


def test_a_zone_outage_fails_calls_on_its_ebs_volumes_but_not_restores_elsewhere(ebs):
    volume, instance = ebs.volume(), ebs.instance()
    snapshot = ebs.ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
    ebs.attach(volume, instance)
    ebs.settle(volume)

    disrupt_ec2(ebs.aws.cloud, ZONE)

    assert error_of(ebs.ec2.detach_volume, VolumeId=volume, Force=True) == "Unavailable"
    assert error_of(ebs.describe, volume) == error_of(ebs.create) == "Unavailable"
    assert ebs.state(ebs.volume(SnapshotId=snapshot, AvailabilityZoneId=OTHER_ZONE)) == "available"
