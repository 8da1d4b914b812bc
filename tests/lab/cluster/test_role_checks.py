"""`deploy` and `status` on a cluster whose nodes were launched before it had `serviceRoles`."""

import json

import pytest

from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness, folder
from .deploying import Deployer
from .operator_user import operator_of

pytestmark = pytest.mark.part("operations")
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:managersSchedulable": "true",
    "quorate:workers": "[]",
}


@pytest.fixture
def deployer(tmp_path):
    with folder() as directory:
        witness = Witness(Lab(directory))
        witness.lab.up(CONFIG)
        with operator_of(witness, witness.lab.deploy(CONFIG)["operatorPolicy"]) as user:
            yield Deployer(user, tmp_path, witness.push_image())


def test_deploy_refuses_and_status_reports_services_that_would_get_no_credentials(deployer):
    witness = deployer.user.shared

    def service(role):
        return deployer.service(labels={"quorate.aws-role": role})

    def problems(path):
        result = deployer.deploy(path, "--check", "--json")
        assert result.code == 1 and not any("label" in warning for warning in result.document["warnings"])
        return {problem["subject"]: problem["code"] for problem in result.document["problems"]}

    api = deployer.file(api=service("uploads"))
    assert problems(api) == {"shop_api": "role-unknown"}

    witness.lab.deploy(CONFIG | {"quorate:serviceRoles": json.dumps({"uploads": {}})})
    services = {"api": service("uploads"), "typo": service("upload")}
    services["host"] = service("uploads") | {"networks": ["node"]}
    mistakes = deployer.folder / "mistakes.yaml"
    networks = {"node": {"external": True, "name": "host"}}
    mistakes.write_text(json.dumps({"version": "3.9", "services": services, "networks": networks}))
    assert problems(str(mistakes)) == {
        "shop_api": "role-nodes-outdated",
        "shop_host": "role-host-network",
        "shop_typo": "role-unknown",
    }

    forced = deployer.deploy(api, "--force")
    assert forced.code == 0, forced.said
    (deployed,) = deployer.ask("/services")
    assert deployed["Spec"]["TaskTemplate"]["ContainerSpec"]["Env"] == [
        "AWS_CONTAINER_AUTHORIZATION_TOKEN=quorate",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=/quorate-role-token",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:9378/uploads",
        "VERSION=1",
    ]
    assert "shop_api is unchanged" in deployer.deploy(api, "--force", "--check").printed

    plain = ["--name=plain", "--replicas=0", "--label=quorate.aws-role=uploads", "--detach", deployer.image]
    witness.docker(witness.manager(), "service", "create", *plain)
    expected = ("shop_api has a role, but the image or settings", "plain asks for the role uploads, but")
    eventually(lambda: all(text in deployer.user.cluster("status").stdout for text in expected), pause=3)
