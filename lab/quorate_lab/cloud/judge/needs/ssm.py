"""List the IAM permissions that Parameter Store calls need: on the parameter, and a SecureString's key.

Source: "How AWS Systems Manager Parameter Store uses AWS KMS". Standard parameters use Encrypt, advanced
parameters use a data key, and the encryption context contains PARAMETER_ARN. Any principal in the account can
use the AWS managed key (alias/aws/ssm) through SSM, unless a policy denies it.
"""

from __future__ import annotations

from dataclasses import replace

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.account_state import StoredParameter
from quorate_lab.cloud.judge.needs import kms
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

_BY_NAME = frozenset(
    {
        "GetParameter",
        "GetParameterHistory",
        "DeleteParameter",
        "LabelParameterVersion",
        "UnlabelParameterVersion",
    }
)
_BY_NAMES = frozenset({"GetParameters", "DeleteParameters"})
_TAGGING = frozenset({"AddTagsToResource", "RemoveTagsFromResource", "ListTagsForResource"})


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that a Parameter Store call needs, or None if it is not supported."""
    action = call.action
    if action == "PutParameter":
        return _put(call)
    if action == "GetParametersByPath":
        return _below(call, call.text("Path") or "")
    if action == "DescribeParameters":
        return [call.needs(call.name, "*")]
    names = _names(call, action)
    return None if names is None else _named(call, names)


def _names(call: JudgedCall, action: str) -> list[str | None] | None:
    if action in _BY_NAME:
        return [call.text("Name")]
    if action in _BY_NAMES:
        return [*call.texts("Names")] or [None]
    if action in _TAGGING and call.text("ResourceType") == "Parameter":
        return [call.text("ResourceId")]
    return None


def _below(call: JudgedCall, path: str) -> list[AccessRequest]:
    """Return the IAM permissions for reading all SSM parameters under a path, including decryption.

    AWS authorizes only the path, and ignores policies on the individual parameters below it.
    """
    below = call.account.parameters_below(call.region, path)
    permission = call.needs(call.name, _arn(call, path))
    return [permission, *(key for parameter in below for key in _decryption(call, parameter))]


def _named(call: JudgedCall, names: list[str | None]) -> list[AccessRequest]:
    needed = []
    for name in names:
        plain = _without_selector(name) if name else None
        needed.append(call.needs(call.name, _arn(call, plain) if plain else None))
        if plain:
            parameter = call.account.parameter(call.region, _name(plain))
            needed += _decryption(call, parameter) if parameter else []
    return needed


def _decryption(call: JudgedCall, parameter: StoredParameter) -> list[AccessRequest]:
    """Return the KMS permission to decrypt an SSM parameter, or an empty list if it is not needed."""
    if call.parameters.get("WithDecryption") is not True or not parameter.secure:
        return []
    encryption = {"PARAMETER_ARN": _arn(call, parameter.name)}
    request = kms.use_key(call, "Decrypt", parameter.key_id, encryption, via="ssm")
    return [
        request
        if parameter.key_id
        else replace(request, resource=call.arn("kms", "key/aws-ssm"), granted=True)
    ]


def _put(call: JudgedCall) -> list[AccessRequest]:
    name = call.text("Name")
    overwrite = str(call.parameters.get("Overwrite") is True).lower()
    put = call.needs(call.name, _arn(call, name) if name else None, [("ssm:Overwrite", overwrite)])
    if name is None:
        return [put]
    needed = [put]
    if call.parameters.get("Tags"):
        needed.append(call.needs("ssm:AddTagsToResource", put.resource))
    parameter = call.account.parameter(call.region, _name(name))
    kind = call.text("Type") or ("SecureString" if parameter and parameter.secure else "String")
    key_id = call.text("KeyId")
    if kind == "SecureString" and key_id and not key_id.startswith("alias/aws/"):
        action = "Encrypt" if call.text("Tier") in (None, "Standard") else "GenerateDataKey"
        encryption = {"PARAMETER_ARN": _arn(call, name)}
        needed.append(kms.use_key(call, action, key_id, encryption, via="ssm"))
    return needed


def _arn(call: JudgedCall, name: str) -> str:
    if name.startswith("arn:"):
        return name
    return call.arn("ssm", f"parameter/{name.removeprefix('/')}")


def _name(name: str) -> str:
    """Returns an SSM parameter's name from its name or ARN."""
    return "/" + name.partition(":parameter/")[2] if name.startswith("arn:") else name


def _without_selector(name: str) -> str:
    """Remove a version or label selector from a parameter name, as in `name:3`."""
    if name.startswith("arn:"):
        return ":".join(name.split(":")[:6])
    return name.partition(":")[0]
