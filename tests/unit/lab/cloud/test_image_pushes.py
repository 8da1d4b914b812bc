"""The lab's ECR authorizes each step of a push, and serves only the images that it still has."""

import hashlib
import json

import pytest
from botocore.exceptions import ClientError
from werkzeug.test import Client

from quorate_lab.cloud.calls import Answer
from quorate_lab.cloud.image_store import ImageStore

STEPS = {
    "BatchCheckLayerAvailability": ("HEAD", "blobs/sha256:0"),
    "InitiateLayerUpload": ("POST", "blobs/uploads/"),
    "UploadLayerPart": ("PATCH", "blobs/uploads/1"),
    "CompleteLayerUpload": ("PUT", "blobs/uploads/1"),
    "PutImage": ("PUT", "manifests/1"),
}


@pytest.fixture
def send(aws, monkeypatch):
    monkeypatch.setattr(ImageStore, "send", lambda *_: Answer(201, b"", "text/plain"))
    gate = Client(aws.cloud.ecr.gate("http://images"))

    def request(ecr, method, path, body=b"{}"):
        token = ecr.get_authorization_token()["authorizationData"][0]["authorizationToken"]
        headers = {"Authorization": f"Basic {token}"}
        return gate.open(f"/v2/app/{path}", method=method, data=body, headers=headers).status_code

    return request


def client_without(aws, action):
    iam, statement = aws.client("iam"), {"Effect": "Allow", "NotAction": f"ecr:{action}", "Resource": "*"}
    iam.create_user(UserName=action)
    policy = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    iam.put_user_policy(UserName=action, PolicyName="ecr", PolicyDocument=policy)
    key = iam.create_access_key(UserName=action)["AccessKey"]
    return aws.with_keys(key["AccessKeyId"], key["SecretAccessKey"]).client("ecr")


def test_a_push_needs_a_repository_and_a_permission_for_each_step(aws, send):
    ecr = client_without(aws, "TagResource")
    assert send(ecr, *STEPS["InitiateLayerUpload"]) == 404
    with pytest.raises(ClientError, match="ecr:TagResource"):
        ecr.create_repository(repositoryName="app", tags=[{"Key": "a", "Value": "b"}])
    ecr.create_repository(repositoryName="app")

    for action, step in STEPS.items():
        assert send(ecr, *step) < 400
        assert send(client_without(aws, action), *step) == 403


def test_an_image_survives_a_moved_tag_but_not_the_deletion_of_its_last_one(aws, send):
    ecr, manifests = aws.client("ecr"), (b'{"a": 1}', b'{"a": 2}')
    ecr.create_repository(repositoryName="app")
    for manifest in manifests:
        send(ecr, "PUT", "manifests/1", manifest)

    ecr.batch_delete_image(repositoryName="app", imageIds=[{"imageTag": "1"}])

    paths = (f"manifests/sha256:{hashlib.sha256(manifest).hexdigest()}" for manifest in manifests)
    assert [send(ecr, "GET", path) for path in paths] == [307, 404]
