"""Reads the plan and the launch templates that a program declared."""

import json


def plan_of(stack):
    (item,) = stack.of("aws:dynamodb/tableItem:TableItem")
    return json.loads(json.loads(item.inputs["item"])["document"]["S"])


def templates_of(stack):
    return {
        template.inputs["name"]: template.inputs
        for template in stack.of("aws:ec2/launchTemplate:LaunchTemplate")
    }
