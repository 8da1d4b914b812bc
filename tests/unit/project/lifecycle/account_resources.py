"""Builds the images, data, groups and Pulumi state that `up` and `down` find."""

import json
import os
from pathlib import Path

from quorate.contract.cluster_names import TERMINATION_HOOK

CLUSTER, IMAGE = "shop-trial", "ami-785db401"


def publish(operator):
    operator.client("ssm").put_parameter(Name="/quorate/images/manager", Type="String", Value="ami-785db401")


def tags(**values):
    return [
        {"Key": key if key == "Name" else f"quorate:{key.replace('_', '-')}", "Value": value}
        for key, value in values.items()
    ]


def create_key(operator, cluster, name):
    pairs = [{"TagKey": tag["Key"], "TagValue": tag["Value"]} for tag in tags(cluster=cluster, Name=name)]
    return operator.client("kms").create_key(Description=f"Of {cluster}", Tags=pairs)["KeyMetadata"]


def create_bucket(operator, cluster, name, region="us-east-1"):
    s3 = operator.client("s3", region)
    location = {} if region == "us-east-1" else {"CreateBucketConfiguration": {"LocationConstraint": region}}
    s3.create_bucket(Bucket=name, **location)
    s3.put_bucket_tagging(Bucket=name, Tagging={"TagSet": tags(cluster=cluster, Name=f"{cluster}-backups")})
    s3.put_bucket_versioning(Bucket=name, VersioningConfiguration={"Status": "Enabled"})
    s3.put_object(Bucket=name, Key="backup", Body=b"data")
    s3.delete_object(Bucket=name, Key="backup")
    return name


def create_data(operator, cluster, suffix="a"):
    ec2, key = operator.client("ec2"), create_key(operator, cluster, f"{cluster}-data-1")
    volume = ec2.create_volume(AvailabilityZone="us-east-1a", Size=1, Encrypted=True, KmsKeyId=key["Arn"])[
        "VolumeId"
    ]
    snapshot = ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
    ec2.create_tags(Resources=[volume, snapshot], Tags=tags(data_of=cluster, cluster=cluster, volume="db"))
    bucket = create_bucket(operator, cluster, f"{cluster.lower()}-backups-{suffix}")
    repository, variable = f"{cluster.lower()}/{suffix}/web", f"/quorate/{cluster}/variables/shop/TOKEN"
    operator.client("ecr").create_repository(repositoryName=repository, tags=tags(cluster=cluster))
    operator.client("ssm").put_parameter(Name=variable, Value="value", Type="String")
    keys = {"key": key["KeyId"], "backup key": create_key(operator, cluster, bucket)["KeyId"]}
    return keys | {
        "volume": volume,
        "snapshot": snapshot,
        "bucket": bucket,
        "repository": repository,
        "variable": variable,
    }


def create_group(operator, cluster, name, size):
    data = {"ImageId": IMAGE, "InstanceType": "t3.small"}
    operator.client("ec2").create_launch_template(LaunchTemplateName=name, LaunchTemplateData=data)
    hook = {
        "LifecycleHookName": TERMINATION_HOOK,
        "LifecycleTransition": "autoscaling:EC2_INSTANCE_TERMINATING",
    }
    operator.client("autoscaling").create_auto_scaling_group(
        AutoScalingGroupName=name,
        LaunchTemplate={"LaunchTemplateName": name, "Version": "1"},
        MinSize=0,
        MaxSize=size,
        AvailabilityZones=["us-east-1a"],
        Tags=[tag | {"PropagateAtLaunch": True} for tag in tags(cluster=cluster)],
        LifecycleHookSpecificationList=[hook],
    )


def resource(kind, name):
    return {"type": kind, "id": name, "urn": f"urn:pulumi:trial::shop::{kind}::{name}", "inputs": {}}


def build(operator, **labels):
    """Register an AMI and its manifest, as a build does."""
    ec2 = operator.client("ec2")
    source = {"SourceImageId": "ami-785db401", "SourceRegion": "us-east-1"}
    built = ec2.copy_image(Name=os.urandom(4).hex(), **source)["ImageId"]
    ec2.create_tags(Resources=[built], Tags=tags(image="manager", **labels))
    Path(".images").mkdir(exist_ok=True)
    manifest = {"schema": 1, "role": "manager", "amis": {"us-east-1": built}}
    Path(".images/ami-manager.json").write_text(json.dumps(manifest))
    return built
