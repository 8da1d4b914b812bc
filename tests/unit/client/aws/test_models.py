"""Sessions get botocore's own service models, with less work."""

import os
from unittest.mock import Mock

import pytest
from botocore.exceptions import UnknownServiceError
from botocore.loaders import Loader

from quorate.client.aws.models import shared_loader
from quorate.client.aws.session import new_session


@pytest.fixture
def loader(tmp_path, monkeypatch):
    """The loader of new sessions, which has read nothing yet."""
    monkeypatch.setenv("AWS_DATA_PATH", str(tmp_path))
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "key")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "secret")
    return shared_loader(str(tmp_path))


@pytest.mark.parametrize("kind", ["service-2", "endpoint-rule-set-1", "paginators-1", "waiters-2"])
def test_a_model_equals_that_of_botocore(loader, kind):
    assert loader.load_service_model("rds", kind) == Loader().load_service_model("rds", kind)


def test_a_second_session_decodes_nothing_and_adds_no_search_path(loader, monkeypatch):
    new_session("us-east-1").client("ecr")
    paths = list(loader.search_paths)
    monkeypatch.setattr(loader, "file_loader", files := Mock(wraps=loader.file_loader))

    new_session("eu-west-1").client("ecr")

    assert (files.load_file.call_count, loader.search_paths) == (0, paths)


def test_a_client_lists_only_the_directory_of_its_own_service(loader, monkeypatch):
    session = new_session("us-east-1")
    monkeypatch.setattr(os, "listdir", listdir := Mock(wraps=os.listdir))

    session.client("ecr").get_paginator("list_images")

    assert 0 < listdir.call_count <= 3


def test_the_users_own_model_takes_precedence(loader, tmp_path):
    folder = tmp_path / "sts/2011-06-15"
    folder.mkdir(parents=True)
    (folder / "service-2.json").write_text('{"own": true}')

    assert loader.load_service_model("sts", "service-2") == {"own": True}


def test_an_unknown_service_is_reported_as_such(loader):
    with pytest.raises(UnknownServiceError):
        new_session("us-east-1").client("nothing")
