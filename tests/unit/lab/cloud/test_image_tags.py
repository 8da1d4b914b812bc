"""EC2 tags a new AMI and its snapshot, but copies only the AMI's tags."""

from quorate_lab.cloud.ec2.machine_images import PUBLIC_IMAGES

TAGS = [{"Key": "build", "Value": "1"}]


def test_a_copy_has_the_tags_of_the_image_but_not_of_its_snapshot(aws):
    ec2 = aws.ec2

    def tags_of(image_id):
        (image,) = ec2.describe_images(ImageIds=[image_id])["Images"]
        snapshots = ec2.describe_snapshots(SnapshotIds=[image["BlockDeviceMappings"][0]["Ebs"]["SnapshotId"]])
        return image["Tags"], snapshots["Snapshots"][0].get("Tags", [])

    (instance,) = ec2.run_instances(ImageId=PUBLIC_IMAGES[0], MinCount=1, MaxCount=1)["Instances"]
    tags = [{"ResourceType": kind, "Tags": TAGS} for kind in ("image", "snapshot")]
    built = ec2.create_image(InstanceId=instance["InstanceId"], Name="one", TagSpecifications=tags)["ImageId"]
    copy = ec2.copy_image(SourceImageId=built, SourceRegion="us-east-1", Name="two", CopyImageTags=True)
    assert (tags_of(built), tags_of(copy["ImageId"])) == ((TAGS, TAGS), (TAGS, []))
