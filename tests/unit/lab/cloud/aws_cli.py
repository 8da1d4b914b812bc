"""A minimal AWS CLI for the lab: `aws SERVICE OPERATION --option value …`, with --query and --output.

Options are parsed by the service model, as JSON or as shorthand such as `--filters Name=…,Values=…`.
"""

from __future__ import annotations

import json
import os
import sys
from typing import Any

import botocore.session
import jmespath
from botocore import xform_name


def value(shape: Any, text: str) -> Any:
    """Parse one option according to its shape in the service model."""
    if shape.type_name not in {"structure", "map", "list"}:
        return text
    if text[0] in "[{":
        return json.loads(text)
    pairs = dict(part.split("=", 1) for part in text.split(","))
    return [{name: [item] if name == "Values" else item for name, item in pairs.items()}]


def main(service: str, operation: str, *argv: str) -> None:
    client = botocore.session.get_session().create_client(
        service,
        region_name=argv[argv.index("--region") + 1],
        endpoint_url=os.environ["LAB_ENDPOINT"],
        aws_access_key_id="operator",
        aws_secret_access_key="operator",
    )
    name = client.meta.method_to_api_mapping[operation.replace("-", "_")]
    members = client.meta.service_model.operation_model(name).input_shape.members
    known = {f"--{xform_name(member, '-')}": member for member in members}
    arguments: dict[str, Any] = {}
    options: dict[str, str] = {}
    rest = iter(argv)
    for argument in rest:
        flag = argument.replace("--no-", "--")
        if flag in known and members[known[flag]].type_name == "boolean":
            arguments[known[flag]] = flag == argument
        elif argument in known:
            arguments[known[argument]] = value(members[known[argument]], next(rest))
        else:
            options[argument] = next(rest)
    assert options.keys() <= {"--region", "--query", "--output"}, options
    response = getattr(client, operation.replace("-", "_"))(**arguments)
    found = jmespath.search(options.get("--query", "@"), response)
    if options.get("--output") == "text":
        print("".join("\t".join(row) + "\n" for row in found), end="")
    else:
        print(json.dumps(found, default=str))


main(*sys.argv[1:])
