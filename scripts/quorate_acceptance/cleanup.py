"""Destroy the run's stack, and remove the resources that outlive a stack. It is safe to repeat."""

from __future__ import annotations

import json
from itertools import pairwise

import jmespath
from botocore.exceptions import BotoCoreError, ClientError

from quorate_acceptance import leftovers
from quorate_acceptance.access import remove_roles
from quorate_acceptance.run import Run, StepFailed, report
from quorate_acceptance.steps import CREATE

DESTROY = "pulumi destroy"
_PULUMI_OPTIONS = ("--yes", "--non-interactive")
_DISSOLVE = "# Before pulumi destroy"


def clean_up(run: Run) -> None:
    """Attempt every removal, and report those that fail. `leftovers` shows the result."""
    for remove in (
        _destroy,
        _remove_images,
        _remove_snapshots,
        _remove_volumes,
        _remove_buckets,
        _remove_keys,
        remove_roles,
    ):
        try:
            remove(run)
        except (StepFailed, BotoCoreError, ClientError) as error:
            report(f"cleanup failed: {error}")


def _has_stack(run: Run) -> bool:
    return run.status_of(CREATE) is not None and run.status_of(DESTROY) != "ok"


def _destroy(run: Run) -> None:
    if not _has_stack(run):
        return
    has_failed = any(step["status"] != "ok" for step in run.steps)
    with run.step(DESTROY):
        if not json.loads(run.execute("pulumi", "stack", "ls", "--json")):
            return
        run.execute("pulumi", "cancel", *_PULUMI_OPTIONS)
        try:
            run.execute("quorate", "stack", "adopt", "--yes")
        except StepFailed:
            _destroy_stack(run, force=True)  # what the state has. The step fails, so a retry adopts the rest.
            raise
        _destroy_stack(run, force=has_failed)


def _destroy_stack(run: Run, *, force: bool) -> None:
    """`force` needs no leader, and no outputs, which an incomplete `pulumi up` does not store."""
    try:
        if force or not _dissolve(run):
            _release_instances(run)
    except (BotoCoreError, ClientError) as error:
        report(f"the instances were not released: {error}")
    run.execute("pulumi", "destroy", "--skip-preview", *_PULUMI_OPTIONS)


def _dissolve(run: Run) -> bool:
    """Run the stack's own preparation for `pulumi destroy`, and return whether that succeeded."""
    try:
        outputs = json.loads(run.execute("pulumi", "stack", "output", "--json"))
        for comment, command in pairwise(outputs.get("destroy", "").splitlines()):
            if comment.startswith(_DISSOLVE):
                run.execute("sh", "-c", command)
    except StepFailed as error:
        report(f"the swarm was not dissolved: {error}")
        return False
    return True


def _release_instances(run: Run) -> None:
    """Remove the termination hooks and retained instances, which keep a group from being deleted."""
    scaling = run.client("autoscaling")
    for group in leftovers.groups(run):
        name = {"AutoScalingGroupName": group["AutoScalingGroupName"]}
        for hook in scaling.describe_lifecycle_hooks(**name)["LifecycleHooks"]:
            if hook["LifecycleTransition"] == "autoscaling:EC2_INSTANCE_TERMINATING":
                scaling.delete_lifecycle_hook(**name, LifecycleHookName=hook["LifecycleHookName"])
        for instance in group["Instances"]:
            if instance["LifecycleState"] == "Terminating:Retained":
                scaling.terminate_instance_in_auto_scaling_group(
                    InstanceId=instance["InstanceId"], ShouldDecrementDesiredCapacity=False
                )


def _remove_images(run: Run) -> None:
    ec2, ssm = run.client("ec2"), run.client("ssm")
    for image in leftovers.images(run):
        run.image_snapshots += jmespath.search("BlockDeviceMappings[].Ebs.SnapshotId", image)
        run.save()
        ec2.deregister_image(ImageId=image["ImageId"])
    for name in leftovers.image_parameters(run):
        ssm.delete_parameter(Name=name)


def _remove_snapshots(run: Run) -> None:
    ec2 = run.client("ec2")
    for snapshot in leftovers.snapshots(run):
        ec2.delete_snapshot(SnapshotId=snapshot)


def _remove_volumes(run: Run) -> None:
    ec2 = run.client("ec2")
    for volume in leftovers.durable_volumes(run):
        ec2.delete_volume(VolumeId=volume)


def _remove_buckets(run: Run) -> None:
    if _has_stack(run):
        return  # Pulumi still tracks the bucket and the keys, and the next attempt needs them.
    s3 = run.client("s3")
    for bucket in leftovers.buckets(run):
        for page in s3.get_paginator("list_object_versions").paginate(Bucket=bucket):
            for entry in (*page.get("Versions", ()), *page.get("DeleteMarkers", ())):
                s3.delete_object(Bucket=bucket, Key=entry["Key"], VersionId=entry["VersionId"])
        s3.delete_bucket(Bucket=bucket)


def _remove_keys(run: Run) -> None:
    if not _has_stack(run):
        for key in leftovers.keys(run):
            run.client("kms").schedule_key_deletion(KeyId=key, PendingWindowInDays=7)
