"""Variables can be stored before the first `quorate up`, when the cluster has no table."""

import json
from pathlib import Path

import pytest
import yaml

from quorate.cli.main import run

NAME = "/quorate/shop-trial/variables/shop/MODE"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("config", "expected", "warnings"),
    [
        ({}, {}, 0),
        ({"quorate:tags": {"team": "shop", "cost": 4711}}, {"team": "shop", "cost": "4711"}, 0),
        ({"quorate:tags": {"team": {"secure": "v1:abc"}}}, {}, 1),
        ({"quorate:tags": {"team": "other"}, "quorate:cluster": "other"}, {}, 1),
        ({"quorate:tags": {"team": "other"}, "aws:region": "eu-west-1"}, {}, 1),
    ],
)
def test_a_variable_gets_the_tags_of_its_clusters_stack_file(operator, capsys, config, expected, warnings):
    file = Path("Pulumi.trial.yaml")
    file.write_text(json.dumps({"config": yaml.safe_load(file.read_text())["config"] | config}))
    application = {"stack": "shop", "project": "shop", "cluster": "shop-trial", "region": "us-east-1"}
    Path("compose.quorate.yaml").write_text(json.dumps({"x-quorate": application}))
    Path("compose.yaml").write_text("services: {web: {image: web}}")

    assert run(["variables", "set", "MODE=first"]) == 0

    ssm = operator.client("ssm")
    tags = ssm.list_tags_for_resource(ResourceType="Parameter", ResourceId=NAME)["TagList"]
    assert ssm.get_parameter(Name=NAME, WithDecryption=True)["Parameter"]["Value"] == "first"
    assert {tag["Key"]: tag["Value"] for tag in tags} == expected
    assert capsys.readouterr().err.count("new variables get no tags") == warnings
