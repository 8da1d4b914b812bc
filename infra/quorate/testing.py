"""Test a Pulumi program that declares a `Cluster`, without credentials or a network."""

from __future__ import annotations

import asyncio
import hashlib
import inspect
import re
import runpy
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import Context
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

import pulumi
from pulumi.runtime import MockCallArgs, MockResourceArgs
from pulumi.runtime.settings import get_root_resource

from quorate.settings.network.cidrs import RESERVED_BY_AWS

_ACCOUNT = "123456789012"
_IMAGE = "ami-12345678"
_ID_PREFIXES = {"Vpc": "vpc", "Subnet": "subnet", "SecurityGroup": "sg", "ManagedPrefixList": "pl"}
_NOT_FOUND = (
    *("pulumi:pulumi:readStackOutputs", "dynamodb/getTableItem", "autoscaling/getGroup", "efs/getFileSystem"),
    *("ec2/getLaunchTemplate", "ec2/getInstances", "ec2/getRouteTable", "rds/getInstance", "rds/getSnapshot"),
    *("iam/getOpenIdConnectProvider", "route53/getRecords"),
)
"""The lookups that find nothing. Without a route table, preflight does not check a subnet's routes."""


class Mocks(pulumi.runtime.Mocks):
    """Pulumi mocks that answer the lookups of `Cluster` as an account without a cluster.

    `run(path, config, **options)` runs a program and returns its outputs; a refusal raises `pulumi.RunError`.
    `inputs(resource_type)` then returns the inputs of its resources. `pulumi.runtime.set_mocks` also accepts
    an instance, but can declare each cluster only once in a process.

    Your program gets the same invented answers as `Cluster`. For example, every SSM parameter is an AMI ID,
    and every IAM role exists. A lookup that `Cluster` never makes fails.

    For your own answers and outputs, override Pulumi's `call(args)` and `new_resource(args)`, and leave the
    rest to `super()`. `args.token` names a lookup, such as aws:ssm/getParameter:getParameter.
    Subnets are checked if the program declares them; routes and endpoints are not.

    Args:
        region: The region, which has the zone IDs az1 to az6, such as use1-az1.
        architecture: The architecture of every image: x86_64 or arm64.
    """

    def __init__(self, region: str = "us-east-1", architecture: str = "x86_64") -> None:
        self.region = region
        self.architecture = architecture
        area, *directions, number = re.findall("north|south|[a-z]+|[0-9]+", region)
        prefix = area + "".join(word[0] for word in directions) + number
        self.zones = {f"{region}{letter}": f"{prefix}-az{nth}" for nth, letter in enumerate("abcdef", 1)}
        self._declared: dict[str, MockResourceArgs] = {}

    def run(self, path: str | Path, config: dict[str, str] | None = None, **options: Any) -> dict[str, Any]:
        """Run a program's file as a new stack, and return its outputs.

        `config` has full keys, such as quorate:image. `options` go to `set_mocks`, such as `stack`.
        Each run imports the modules in the program's directory again.
        """
        self._declared = {}
        outputs: dict[str, Any] = {}

        def program() -> pulumi.Output[None]:
            pulumi.runtime.set_all_config(config or {})
            runpy.run_path(str(path), run_name="__main__")
            return pulumi.Output.from_input(vars(get_root_resource())["outputs"]).apply(outputs.update)

        async def run_stack() -> None:
            pulumi.runtime.set_mocks(self, **options)
            pulumi.runtime.test(program)()  # type: ignore[no-untyped-call]

        # Pulumi keeps the stack in context variables. The caller keeps its own, and its event loop.
        with (
            _fresh_imports(Path(path).resolve().parent),
            asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner,
        ):
            runner.run(run_stack(), context=Context())
        return outputs

    def inputs(self, resource_type: str) -> dict[str, dict[str, Any]]:
        """Return the camelCase inputs of each resource of a type, such as aws:ec2/vpc:Vpc, by its ID."""
        return {key: args.inputs for key, args in dict(self._declared).items() if args.typ == resource_type}

    def new_resource(self, args: MockResourceArgs) -> tuple[str | None, dict[str, Any]]:
        """Return a resource's ID and outputs: its inputs, an ARN, and the outputs that `Cluster` reads."""
        service, kind = re.split("[:/]", args.typ)[1], args.typ.rpartition(":")[2]
        digest = hashlib.sha256(f"{args.typ} {args.name} {args.provider}".encode()).hexdigest()
        generated = f"{_ID_PREFIXES.get(kind, kind.lower())}-{digest[:17]}"
        identifier = args.resource_id or (f"Z{digest[:17].upper()}" if kind == "Zone" else generated)
        self._declared[identifier] = args
        if pulumi.runtime.is_dry_run():
            return None, args.inputs
        name = args.inputs.get("name") or args.inputs.get("bucket") or args.name.replace("/", "-")
        host = f"{identifier}.example.com"
        domains = (args.inputs.get("domainName"), *args.inputs.get("subjectAlternativeNames", ()))
        challenge = {"resourceRecordName": f"_{host}", "resourceRecordValue": host}
        computed: dict[str, dict[str, Any]] = {
            "Bucket": {"bucket": name, "arn": f"arn:aws:s3:::{name}"},
            "Certificate": {
                "domainValidationOptions": [challenge | {"domainName": name} for name in domains]
            },
            "FileSystem": {"dnsName": host},
            "Instance": {
                "address": host,
                "resourceId": identifier,
                "masterUserSecrets": [{"secretArn": host}],
            },
            "Key": {"keyId": identifier},
            "LaunchTemplate": {"latestVersion": 1},
            "LoadBalancer": {"dnsName": host, "zoneId": "Z1"},
            "Record": {"fqdn": name},
            "Role": {"uniqueId": "AROAEXAMPLE"},
            "VpcEndpoint": {"prefixListId": f"pl-{digest[:17]}"},
            "Zone": {"zoneId": identifier},
        }
        path = {"Topic": name, "Key": f"key/{digest[:36]}", "Certificate": f"certificate/{digest[:36]}"}
        region = "" if service == "iam" else self.region
        arn = f"arn:aws:{service}:{region}:{_ACCOUNT}:{path.get(kind, f'{kind.lower()}/{name}')}"
        return identifier, {"name": name, "arn": arn, **computed.get(kind, {}), **args.inputs}

    def call(self, args: MockCallArgs) -> Any:
        """Return the result of a lookup. One that these mocks cannot answer fails."""
        function = args.token.split(":")[1] if args.token.startswith("aws:") else args.token
        query = args.args
        name = query.get("name", "")
        filters = {entry["name"]: entry["values"] for entry in query.get("filters", ())}
        zones = {} if filters.get("state") == ["constrained"] else self.zones
        types = filters.get("instance-type", [])
        results: dict[str, dict[str, Any]] = {
            "index/getAvailabilityZones": {
                "region": self.region,
                "names": [*zones],
                "zoneIds": [*zones.values()],
            },
            "index/getCallerIdentity": {"accountId": _ACCOUNT},
            "index/getPartition": {"partition": "aws"},
            "acm/getCertificate": {"arn": f"arn:aws:acm:{self.region}:{_ACCOUNT}:certificate/{0:036}"},
            "cloudwatch/getLogGroup": {"name": name},
            "ec2/getAmi": {
                "id": _IMAGE,
                "state": "available",
                "architecture": self.architecture,
                "rootDeviceName": "/dev/xvda",
            },
            "ec2/getInstanceType": {"defaultVcpus": 2, "memorySize": 8192},
            "ec2/getInstanceTypeOfferings": {
                "locations": [zone for zone in zones.values() for _ in types],
                "instanceTypes": types * len(zones),
            },
            "ec2/getPrefixList": {"id": f"pl-{len(name):08}"},
            "ec2/getVpcEndpoint": {"privateDnsEnabled": True},
            "iam/getRole": {"name": name},
            "servicequotas/getServiceQuota": {"value": 100_000},
            "ssm/getParameter": {"name": name, "value": _IMAGE, "version": 1},
        }
        results |= {absent: {} for absent in _NOT_FOUND}
        if function in results:
            return results[function]
        declared = self._declared.get(query.get("id") or query.get("zoneId", ""))
        if function == "ec2/getVpc":
            return _vpc(declared.inputs if declared else {"enableDnsHostnames": True})
        if function == "ec2/getSubnet" and declared:
            return self._subnet(declared.inputs)
        if function == "ec2/getSubnet" and "availabilityZoneId" in query:
            return query  # An existing subnet is where the program says.
        if function == "route53/getZone" and (name or declared):
            return {"zoneId": "Z0EXAMPLE", "name": declared.inputs["name"] if declared else name}
        return {}, [("call", "quorate.testing.Mocks has no answer to this lookup; add one in a subclass")]

    def _subnet(self, inputs: Mapping[str, Any]) -> dict[str, Any]:
        # AWS chooses a zone if the program does not.
        zone = inputs.get("availabilityZoneId") or self.zones.get(
            inputs.get("availabilityZone", ""), "any zone"
        )
        block = IPv4Network(inputs.get("cidrBlock", "10.0.0.0/20"))
        free = block.num_addresses - RESERVED_BY_AWS
        return {
            **inputs,
            "availabilityZoneId": zone,
            "cidrBlock": str(block),
            "availableIpAddressCount": free,
        }


@contextmanager
def _fresh_imports(directory: Path) -> Iterator[None]:
    """Import a program's modules as a new process would, because they may declare resources."""
    outer = _unload_modules(directory)
    sys.path.insert(0, str(directory))
    try:
        yield
    finally:
        _unload_modules(directory)
        sys.modules.update(outer)
        sys.path.remove(str(directory))


def _unload_modules(directory: Path) -> dict[str, Any]:
    names = []
    for name, module in list(sys.modules.items()):
        # Plain getattr would load the lazy modules of pulumi_aws.
        file = inspect.getattr_static(module, "__file__", None)
        for location in [file] if file else inspect.getattr_static(module, "__path__", ()):
            is_library = "site-packages" in location or name.partition(".")[0] == "quorate"
            if not is_library and directory in Path(location).resolve().parents:
                names.append(name)
    return {name: sys.modules.pop(name) for name in set(names)}


def _vpc(inputs: Mapping[str, Any]) -> dict[str, Any]:
    defaults = {"cidrBlock": "10.0.0.0/16", "enableDnsSupport": True, "enableDnsHostnames": False}
    return {**defaults, "id": "vpc-12345678", "mainRouteTableId": "", "cidrBlockAssociations": [], **inputs}
