"""Declares the resources of a recording, with this cloud's IDs in place of the recorded ones."""

import json
import re
from base64 import b64encode
from pathlib import Path

import pulumi

recording = json.loads(Path(pulumi.Config().require("recording")).read_text())
declared = []
current = {}  # recorded ID, ARN or DNS name -> Output of its value in this cloud


def translated(value):
    text = json.dumps(value)
    used = sorted((old for old in current if old in text), key=len, reverse=True)
    if not used:
        return value
    pattern = re.compile("|".join(map(re.escape, used)))
    return pulumi.Output.all(*(current[old] for old in used)).apply(
        lambda new: json.loads(pattern.sub(lambda match: new[used.index(match[0])], text))
    )


def metric_dimension(arn):
    return arn.rpartition(":")[2].removeprefix("loadbalancer/")


for entry in recording["resources"]:
    options = pulumi.ResourceOptions(
        parent=None if entry["parent"] is None else declared[entry["parent"]],
        depends_on=[declared[index] for index in entry["dependencies"]],
        protect=entry["protect"],
    )
    if entry["custom"]:
        properties = dict.fromkeys(entry["generated"].keys() - {"id"})
        properties |= {key: translated(value) for key, value in entry["inputs"].items()}
        if "userData" in properties:
            plain = pulumi.Output.from_input(properties["userData"])
            properties["userData"] = plain.apply(lambda text: b64encode(text.encode()).decode())
        if "valueWoVersion" in properties:
            properties["valueWo"] = "write-only values are not in the state"
        resource = pulumi.CustomResource(entry["type"], entry["name"], properties, options)
        for key, old in entry["generated"].items():
            new = getattr(resource, key)
            current.setdefault(old, new[0]["secretArn"] if key == "masterUserSecrets" else new)
            if key == "arn" and ":elasticloadbalancing:" in old:
                current.setdefault(metric_dimension(old), new.apply(metric_dimension))
    else:
        resource = pulumi.ComponentResource(entry["type"], entry["name"], None, options)
    declared.append(resource)

for name, output in recording["outputs"].items():
    pulumi.export(name, translated(output))
