"""Remove the run's cluster, its data, its node images and its roles. It is safe to repeat."""

from __future__ import annotations

import json

import jmespath
from botocore.exceptions import BotoCoreError, ClientError

from quorate_acceptance import leftovers
from quorate_acceptance.access import remove_roles
from quorate_acceptance.run import CREATE, Run, StepFailed, report

DESTROY = "quorate down"


def clean_up(run: Run) -> None:
    """Attempt every removal, and report those that fail. `leftovers` shows the result."""
    for remove in (
        _destroy,
        _remove_validation_records,
        _remove_images,
        _remove_image_snapshots,
        remove_roles,
    ):
        try:
            remove(run)
        except (StepFailed, BotoCoreError, ClientError) as error:
            report(f"cleanup failed: {error}")


def _destroy(run: Run) -> None:
    if run.status_of(CREATE) is not None:
        with run.step(DESTROY):
            if json.loads(run.execute("pulumi", "stack", "ls", "--json")):
                run.execute("quorate", "down", "--delete-data", "--yes")


def _remove_validation_records(run: Run) -> None:
    """`quorate down` keeps them for other certificates, but the run's subdomain has no others."""
    for zone, record in leftovers.dns_records(run):
        if record["Type"] == "CNAME":
            batch = {"Changes": [{"Action": "DELETE", "ResourceRecordSet": record}]}
            run.client("route53").change_resource_record_sets(HostedZoneId=zone, ChangeBatch=batch)


def _remove_images(run: Run) -> None:
    ec2, ssm = run.client("ec2"), run.client("ssm")
    for image in leftovers.images(run):
        run.image_snapshots += jmespath.search("BlockDeviceMappings[].Ebs.SnapshotId", image)
        run.save()
        ec2.deregister_image(ImageId=image["ImageId"])
    for name in leftovers.image_parameters(run):
        ssm.delete_parameter(Name=name)


def _remove_image_snapshots(run: Run) -> None:
    ec2 = run.client("ec2")
    for snapshot in set(leftovers.snapshots(run)) & set(run.image_snapshots):
        ec2.delete_snapshot(SnapshotId=snapshot)
