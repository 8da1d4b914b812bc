"""The choice of HAProxy's image. tests/lab/site_recovery copies it with real engines."""

from types import SimpleNamespace
from unittest.mock import Mock

import boto3
import pytest
from moto import mock_aws

from quorate.app.routes import proxy_image as module
from quorate.errors import Failed

ECR = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
EARLIER = f"{ECR}/shop/quorate-ingress/haproxy@sha256:{'0' * 64}"


@pytest.fixture
def engine(monkeypatch):
    engine = Mock(**{"architecture.return_value": "amd64", "copy.return_value": (f"sha256:{'1' * 64}", 500)})
    monkeypatch.setattr(module, "ImageCopier", lambda *_: engine)
    monkeypatch.setattr(module, "RequestTable", lambda *_: {"plan": {"tags": {"S": '{"team": "shop"}'}}})
    with mock_aws():
        yield engine


def choose(present="", registry=ECR, **options):
    plan = SimpleNamespace(cluster="shop", region="us-east-1", ecr_registry=registry)
    image = module.proxy_image(Mock(), plan, print, present, **options)
    assert bool(image.login) == image.name.startswith(ECR)
    return image.name


def test_the_image_is_copied_once_and_the_leaders_architecture_last(engine):
    name = choose()
    assert name.startswith(f"{ECR}/shop/quorate-ingress/haproxy@sha256:")
    assert choose("haproxy:3.0", refresh=True) == choose(EARLIER, refresh=True) == name
    assert [call.args[1] for call in engine.copy.call_args_list] == ["arm64", "amd64"]


def test_the_repository_gets_the_stacks_tags(engine):
    choose()

    ecr = boto3.client("ecr", "us-east-1")
    (repository,) = ecr.describe_repositories()["repositories"]
    tags = ecr.list_tags_for_resource(resourceArn=repository["repositoryArn"])["tags"]
    assert {tag["Key"]: tag["Value"] for tag in tags} == {"team": "shop", "quorate:cluster": "shop"}


def test_a_deployment_keeps_the_running_image_and_up_keeps_the_users_own(engine):
    assert [choose("haproxy:3.0"), choose(EARLIER)] == ["haproxy:3.0", EARLIER]
    assert choose("registry.example/proxy:1", refresh=True) == "registry.example/proxy:1"
    assert choose(registry="") == "haproxy:3.0"
    engine.copy.assert_not_called()


def test_a_failed_copy_keeps_the_working_image_and_is_tried_again(engine, capsys):
    engine.copy.side_effect = Failed("toomanyrequests")
    assert [choose(), choose(EARLIER, refresh=True)] == ["haproxy:3.0", EARLIER]
    assert "warning: nodes keep pulling haproxy:3.0: toomanyrequests" in capsys.readouterr().out
    engine.copy.side_effect = None
    assert choose(EARLIER, refresh=True) != EARLIER
