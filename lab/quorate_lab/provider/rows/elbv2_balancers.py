"""The lab's Pulumi resource types for Network Load Balancers and their listeners."""

from __future__ import annotations

from typing import Any, ClassVar

from quorate_lab.provider.row import Created, InputChange, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS
from quorate_lab.provider.rows.elbv2 import Elbv2Row, change_tags, read_tags, tags_argument
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import UNKNOWN, Values, holds_unknown
from quorate_lab.provider.verified_clients import AwsClients


class LoadBalancer(Elbv2Row):
    token = "aws:lb/loadBalancer:LoadBalancer"
    page = PAGE + "lb"
    kind = "load_balancer"
    noun = "LoadBalancer"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_lb schema: name is ForceNew"),
        "loadBalancerType": Property(
            Shape.TEXT, default="application", replaces="aws_lb schema: load_balancer_type is ForceNew"
        ),
        "internal": Property(Shape.FLAG, computed=True, replaces="aws_lb schema: internal is ForceNew"),
        "subnets": Property(Shape.TEXT_SET, computed=True),
        "securityGroups": Property(Shape.TEXT_SET, computed=True),
        "enableCrossZoneLoadBalancing": Property(Shape.FLAG, default=False),
        "enableDeletionProtection": Property(Shape.FLAG, default=False),
        "enableZonalShift": Property(Shape.FLAG, default=False),
        "tags": TAGS,
    }
    attributes: ClassVar = {
        "enableCrossZoneLoadBalancing": "load_balancing.cross_zone.enabled",
        "enableDeletionProtection": "deletion_protection.enabled",
        "enableZonalShift": "zonal_shift.config.enabled",
    }
    outputs = frozenset({"arn", "dnsName", "zoneId", "vpcId"})
    name_property = "name"

    def check(self, inputs: Values) -> list[CheckFailure]:
        if inputs.get("loadBalancerType") in ("network", UNKNOWN):
            return []
        return [CheckFailure("loadBalancerType", "must be network: the lab plays no other load balancer")]

    def forces_new(self, old: Values, new: Values, changed: list[str]) -> set[str]:
        """Return the changed properties that force a load balancer to be replaced.

        This follows the official `customizeDiffLoadBalancerNLB`, which compares only the number of subnets.
        """
        forced = set()
        subnets = new.get("subnets", ())
        if (
            "subnets" in changed
            and not holds_unknown(subnets)
            and len(subnets) <= len(old.get("subnets", ()))
        ):
            forced.add("subnets")
        if "securityGroups" in changed and not (old.get("securityGroups") and new.get("securityGroups")):
            forced.add("securityGroups")
        return forced

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        (created,) = aws.call(
            "elbv2",
            "create_load_balancer",
            Scheme="internal" if inputs.get("internal") else "internet-facing",
            **pick(
                inputs,
                Name="name",
                Type="loadBalancerType",
                Subnets="subnets",
                SecurityGroups="securityGroups",
            ),
            **tags_argument(inputs),
        )["LoadBalancers"]
        return Created(created["LoadBalancerArn"], self._outputs(created))

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        self.write_attributes(aws, id_, self.attribute_texts(inputs, self.attributes))
        wait.until(
            lambda: (self.seen(aws, id_) or {}).get("State", {}).get("Code") == "active",
            f"load balancer {inputs['name']} active",
        )
        return {}

    @staticmethod
    def _outputs(found: dict[str, Any]) -> Values:
        return {
            "arn": found["LoadBalancerArn"],
            "dnsName": found["DNSName"],
            "zoneId": found["CanonicalHostedZoneId"],
            "vpcId": found["VpcId"],
            "internal": found["Scheme"] == "internal",
        }

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self.seen(aws, id_)
        if found is None:
            return None
        return {
            **self._outputs(found),
            **self.attribute_values(self.read_attributes(aws, id_)),
            "name": found["LoadBalancerName"],
            "loadBalancerType": found["Type"],
            "subnets": [zone["SubnetId"] for zone in found["AvailabilityZones"]],
            "securityGroups": found.get("SecurityGroups", []),
            "tags": read_tags(aws, id_),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        self.write_attributes(aws, id_, self.attribute_texts(change.new, change.names))
        if "securityGroups" in change.names:
            groups = change.new["securityGroups"]
            aws.call("elbv2", "set_security_groups", LoadBalancerArn=id_, SecurityGroups=groups)
        if "subnets" in change.names:
            aws.call("elbv2", "set_subnets", LoadBalancerArn=id_, Subnets=change.new["subnets"])
        change_tags(aws, id_, change)
        return {}


class Listener(Elbv2Row):
    token = "aws:lb/listener:Listener"
    page = PAGE + "lb_listener"
    kind = "listener"
    noun = "Listener"
    properties: ClassVar = {
        "loadBalancerArn": Property(
            Shape.TEXT, required=True, replaces="aws_lb_listener schema: load_balancer_arn is ForceNew"
        ),
        "port": Property(Shape.WHOLE),
        "protocol": Property(Shape.TEXT, computed=True),
        "certificateArn": Property(Shape.TEXT),
        "sslPolicy": Property(Shape.TEXT, computed=True),
        "alpnPolicy": Property(Shape.TEXT),
        "defaultActions": Property(
            Shape.BLOCKS,
            required=True,
            fields={"type": Property(Shape.TEXT, required=True), "targetGroupArn": Property(Shape.TEXT)},
        ),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})

    @staticmethod
    def _arguments(inputs: Values) -> dict[str, Any]:
        certificate = inputs.get("certificateArn")
        alpn_policy = inputs.get("alpnPolicy")
        return {
            **pick(inputs, Port="port", Protocol="protocol", SslPolicy="sslPolicy"),
            **({"Certificates": [{"CertificateArn": certificate}]} if certificate else {}),
            # Like the official provider, send nothing for a removed policy. AWS then keeps it.
            **({"AlpnPolicy": [alpn_policy]} if alpn_policy else {}),
            "DefaultActions": [
                pick(action, Type="type", TargetGroupArn="targetGroupArn")
                for action in inputs["defaultActions"]
            ],
        }

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        (created,) = aws.call(
            "elbv2",
            "create_listener",
            LoadBalancerArn=inputs["loadBalancerArn"],
            **self._arguments(inputs),
            **tags_argument(inputs),
        )["Listeners"]
        return Created(created["ListenerArn"], {"arn": created["ListenerArn"]}, finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        found = self.seen(aws, id_)
        if found is None:
            return None
        return {
            "arn": id_,
            "loadBalancerArn": found["LoadBalancerArn"],
            "port": found["Port"],
            "protocol": found["Protocol"],
            "certificateArn": next(
                (certificate["CertificateArn"] for certificate in found.get("Certificates", ())), ""
            ),
            "sslPolicy": found.get("SslPolicy"),
            "alpnPolicy": next(iter(found.get("AlpnPolicy", ())), ""),
            "defaultActions": [
                {"type": action["Type"], "targetGroupArn": action.get("TargetGroupArn")}
                for action in found["DefaultActions"]
            ],
            "tags": read_tags(aws, id_),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if change.names != ["tags"]:
            aws.call("elbv2", "modify_listener", ListenerArn=id_, **self._arguments(change.new))
        change_tags(aws, id_, change)
        return {}

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        listeners = self.described(aws, LoadBalancerArn=inputs["loadBalancerArn"])
        arns = [listener["ListenerArn"] for listener in listeners if listener["Port"] == inputs.get("port")]
        return [arn for arn in arns if read_tags(aws, arn) == inputs.get("tags", {})]
