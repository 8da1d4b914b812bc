"""Provider functions that read Auto Scaling groups, their instances and their launch templates."""

from __future__ import annotations

from typing import Final

from quorate_lab.provider.rows.autoscaling import Group
from quorate_lab.provider.rows.ec2_templates import LaunchTemplate
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused


def _group(aws: AwsClients, arguments: Values) -> Values:
    group = Group().read(aws, arguments["name"], {})
    if group is None:
        raise AwsRefused("reading Auto Scaling Group", "Query", "no matching Auto Scaling Group found")
    policy = group["mixedInstancesPolicy"]
    policies = [{"instancesDistributions": [policy["instancesDistribution"]]}] if policy else []
    return {
        "id": group["name"],
        "mixedInstancesPolicies": policies,
        **{key: group[key] for key in ("desiredCapacity", "availabilityZones", "suspendedProcesses")},
    }


def _instances(aws: AwsClients, arguments: Values) -> Values:
    filters = [{"Name": one["name"], "Values": one["values"]} for one in arguments.get("filters") or ()]
    filters.append(
        {"Name": "instance-state-name", "Values": arguments.get("instanceStateNames") or ["running"]}
    )
    reservations = aws.call("ec2", "describe_instances", Filters=filters)["Reservations"]
    return {
        "id": aws.region,
        "ids": [one["InstanceId"] for each in reservations for one in each["Instances"]],
    }


def _instance(aws: AwsClients, arguments: Values) -> Values:
    absent = ("InvalidInstanceID.NotFound",)
    found = aws.lookup("ec2", "describe_instances", absent, InstanceIds=[arguments["instanceId"]])
    for one in (one for each in (found or {}).get("Reservations", ()) for one in each["Instances"]):
        if one["State"]["Name"] != "terminated":
            return {"id": one["InstanceId"], "ami": one["ImageId"]}
    raise AwsRefused("reading EC2 Instance", "Query", "no matching EC2 Instance found")


def _launch_template(aws: AwsClients, arguments: Values) -> Values:
    row = LaunchTemplate()
    found = aws.lookup(
        "ec2", "describe_launch_templates", row.absent, LaunchTemplateNames=[arguments["name"]]
    )
    for one in found["LaunchTemplates"] if found else ():
        if template := row.read(aws, one["LaunchTemplateId"], {}):
            # Unlike the resource, the function returns `ebs` as a list.
            disks = [disk | {"ebs": [disk["ebs"]]} for disk in template["blockDeviceMappings"]]
            return {"id": one["LaunchTemplateId"], "blockDeviceMappings": disks}
    raise AwsRefused("reading EC2 Launch Template", "Query", "no matching EC2 Launch Template found")


FUNCTIONS: Final = {
    "aws:ec2/getLaunchTemplate:getLaunchTemplate": (_launch_template, frozenset({"name"})),
    "aws:autoscaling/getGroup:getGroup": (_group, frozenset({"name"})),
    "aws:ec2/getInstances:getInstances": (_instances, frozenset({"filters", "instanceStateNames"})),
    "aws:ec2/getInstance:getInstance": (_instance, frozenset({"instanceId"})),
}
