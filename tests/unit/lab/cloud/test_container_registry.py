"""ECR tokens expire, and a pull has the permissions of the principal that requested its token."""

from __future__ import annotations

import socket
from collections.abc import Callable
from http.client import HTTPConnection

import pytest
from botocore.exceptions import ClientError

from .conftest import Aws

LOGIN = {"Effect": "Allow", "Action": "ecr:GetAuthorizationToken", "Resource": "*"}
PULL = {
    "Effect": "Allow",
    "Action": "ecr:BatchGetImage",
    "Resource": "arn:aws:ecr:us-east-1:123456789012:repository/team/*",
}

Get = Callable[[str, str], tuple[int, str]]


@pytest.fixture
def get(aws: Aws) -> Get:
    """Request a path with a token, and return the status and the redirect location or the body."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        address = listener.getsockname()
        aws.cloud.serve_ecr(listener, "http://images")

    def request(path: str, token: str) -> tuple[int, str]:
        connection = HTTPConnection(*address)
        try:
            connection.request("GET", path, headers={"Authorization": f"Basic {token}"})
            response = connection.getresponse()
            return response.status, response.getheader("Location") or response.read().decode()
        finally:
            connection.close()

    return request


def token_of(aws: Aws) -> str:
    return str(aws.client("ecr").get_authorization_token()["authorizationData"][0]["authorizationToken"])


def test_an_ecr_pull_needs_an_unexpired_token(aws: Aws, get: Get) -> None:
    good = token_of(aws)
    aws.cloud.ecr.seconds = 0
    expired = token_of(aws)

    assert get("/v2/app/manifests/1", good) == (307, "http://images/v2/app/manifests/1")
    assert get("/v2/app/manifests/1", "made-up")[0] == 401
    status, body = get("/v2/app/manifests/1", expired)
    assert status == 403 and "has expired" in body


def test_an_ecr_token_has_its_requesters_permissions_at_the_time_of_the_pull(aws: Aws, get: Get) -> None:
    profile = aws.role("node", PULL)
    _, (subnet,) = aws.network("use1-az1")
    launched = aws.ec2.run_instances(
        ImageId="ami-0123456789abcdef0",
        MinCount=1,
        MaxCount=1,
        SubnetId=subnet,
        IamInstanceProfile={"Arn": profile},
    )
    instance = launched["Instances"][0]["InstanceId"]
    node = aws.with_credentials(aws.eventually(lambda: aws.cloud.credentials(instance)))
    with pytest.raises(ClientError, match="ecr:GetAuthorizationToken"):
        token_of(node)
    aws.policy("node", LOGIN, PULL)
    token = token_of(node)

    assert get("/v2/team/app/manifests/1", token)[0] == 307
    assert "ecr:BatchGetImage" in get("/v2/other/manifests/1", token)[1]
    assert "ecr:GetDownloadUrlForLayer" in get("/v2/team/app/blobs/sha256:0", token)[1]
    aws.policy("node", LOGIN)
    assert get("/v2/team/app/manifests/1", token)[0] == 403
