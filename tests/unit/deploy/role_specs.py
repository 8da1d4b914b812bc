"""Nodes with and without support for service roles, and specs that request a role."""

from quorate.deploy.read.specs import with_role_variables
from quorate.deploy.stack_specs import StackSpecs
from quorate.placement.inputs import NodeInfo

URI = "AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:9378/uploads"
TOKEN = "AWS_CONTAINER_AUTHORIZATION_TOKEN=quorate"
CURRENT = {"quorate.service-roles": "1"}
MANAGER = NodeInfo("m", "manager-1", role="manager", active=False, engine_labels=CURRENT)
WORKER = NodeInfo("w", "web-1", labels={"quorate.pool": "web"}, engine_labels=CURRENT)
OLD_WORKER = NodeInfo("o", "batch-1", labels={"quorate.pool": "batch"})


def spec(role="uploads", env=(), **template):
    return {
        "Name": "shop_api",
        "Labels": {} if role is None else {"quorate.aws-role": role},
        "Mode": {"Replicated": {"Replicas": 1}},
        "TaskTemplate": {"ContainerSpec": {"Env": list(env)}, **template},
    }


def expanded(given):
    return with_role_variables(StackSpecs({"shop_api": given})).services["shop_api"]
