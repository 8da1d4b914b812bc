"""Creates a Network Load Balancer in front of an Auto Scaling group, through the AWS API."""

from __future__ import annotations

from typing import Any

from .conftest import Aws

ZONES = ("use1-az1", "use1-az2")


class Front:
    """A VPC with a gateway and two subnets, and in it a load balancer that has no listener yet."""

    def __init__(self, aws: Aws) -> None:
        self.aws = aws
        self.elb = aws.client("elbv2")
        self.vpc, self.subnets = aws.network(*ZONES)
        self.gateway = aws.ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
        aws.ec2.attach_internet_gateway(InternetGatewayId=self.gateway, VpcId=self.vpc)
        self.security_group = self.new_security_group("front")
        self.balancer = self.new_balancer("front", SecurityGroups=[self.security_group])
        self.arn = self.balancer["LoadBalancerArn"]

    def new_security_group(self, name: str) -> str:
        return self.aws.ec2.create_security_group(GroupName=name, Description=name, VpcId=self.vpc)["GroupId"]

    def new_balancer(self, name: str, **more: Any) -> dict[str, Any]:
        arguments = {"Type": "network", "Subnets": self.subnets, **more}
        return self.elb.create_load_balancer(Name=name, **arguments)["LoadBalancers"][0]

    def target_group(self, name: str = "web", **more: Any) -> str:
        """Creates a target group whose thresholds are two, and returns its ARN."""
        usual = {"Protocol": "TCP", "Port": 8080, "HealthyThresholdCount": 2, "UnhealthyThresholdCount": 2}
        made = self.elb.create_target_group(Name=name, VpcId=self.vpc, **{**usual, **more})
        return made["TargetGroups"][0]["TargetGroupArn"]

    def listen(self, target_group: str, port: int = 80, **more: Any) -> str:
        """Creates a listener, and returns its ARN."""
        actions = [{"Type": "forward", "TargetGroupArn": target_group}]
        arguments = {"LoadBalancerArn": self.arn, "Protocol": "TCP", "DefaultActions": actions, **more}
        return self.elb.create_listener(Port=port, **arguments)["Listeners"][0]["ListenerArn"]

    def set_attributes(self, target_group: str, attributes: dict[str, str]) -> None:
        pairs = [{"Key": key, "Value": value} for key, value in attributes.items()]
        self.elb.modify_target_group_attributes(TargetGroupArn=target_group, Attributes=pairs)

    def health(self, target_group: str, *instances: str) -> dict[str, str]:
        """Returns the state of these targets, or of all that are listed, by instance id."""
        named = {"Targets": [{"Id": instance} for instance in instances]} if instances else {}
        response = self.elb.describe_target_health(TargetGroupArn=target_group, **named)
        return {
            description["Target"]["Id"]: description["TargetHealth"]["State"]
            for description in response["TargetHealthDescriptions"]
        }
