"""The cloud returns tags through the calls that the official provider uses to read them."""

TAGS = [{"Key": "team", "Value": ""}]


def test_the_tags_of_a_launch_template_are_not_part_of_its_data(aws):
    data = {"TagSpecifications": [{"ResourceType": "instance", "Tags": TAGS}]}
    created = aws.ec2.create_launch_template(
        LaunchTemplateName="node",
        LaunchTemplateData=data,
        TagSpecifications=[{"ResourceType": "launch-template", "Tags": TAGS}],
    )
    (version,) = aws.ec2.describe_launch_template_versions(LaunchTemplateName="node")[
        "LaunchTemplateVersions"
    ]
    assert version["LaunchTemplateData"] == data
    assert created["LaunchTemplate"]["Tags"] == TAGS


def test_the_simulated_efs_lists_the_tags_of_a_file_system(aws):
    efs = aws.client("efs")
    file_system = efs.create_file_system(CreationToken="data", Tags=TAGS)["FileSystemId"]
    assert efs.describe_tags(FileSystemId=file_system)["Tags"] == TAGS


def test_the_simulated_iam_lists_the_tags_of_an_instance_profile(aws):
    iam = aws.client("iam")
    iam.create_instance_profile(InstanceProfileName="node", Tags=TAGS)
    assert iam.list_instance_profile_tags(InstanceProfileName="node")["Tags"] == TAGS
