"""The baselines for `cluster nodes` and `cluster services`: the same calls, without validation or a table.

python bare_listings.py nodes|services CLUSTER
"""

import base64
import http.client
import json
import socket
import sys
import zlib

import boto3

from bare_login import leader_socket


def nodes(cluster: str) -> None:
    table, scaling, ec2 = map(boto3.client, ("dynamodb", "autoscaling", "ec2"))
    items = {
        name: table.get_item(TableName=cluster, Key={"id": {"S": name}}, ConsistentRead=True)["Item"]
        for name in ("report", "report#nodes", "plan", "inventory")
    }
    print(json.loads(zlib.decompress(base64.b64decode(items["report#nodes"]["document"]["S"]))))
    tagged = [{"Name": "tag:quorate:cluster", "Values": [cluster]}]
    pages = scaling.get_paginator("describe_auto_scaling_groups").paginate(Filters=tagged)
    instances = list(pages.search("AutoScalingGroups[].Instances[]"))
    ec2.describe_availability_zones()
    for zone in {instance["AvailabilityZone"] for instance in instances}:
        ids = [instance["InstanceId"] for instance in instances if instance["AvailabilityZone"] == zone]
        print(list(ec2.get_paginator("describe_instances").paginate(InstanceIds=ids)))


def services(cluster: str) -> None:
    with leader_socket(cluster) as path, socket.socket(socket.AF_UNIX) as stream:
        stream.connect(path)
        engine = http.client.HTTPConnection("docker")
        engine.sock = stream
        for listing in ("/services", "/tasks"):
            engine.request("GET", listing)
            print([entry["ID"] for entry in json.load(engine.getresponse())])


if __name__ == "__main__":
    {"nodes": nodes, "services": services}[sys.argv[1]](sys.argv[2])
