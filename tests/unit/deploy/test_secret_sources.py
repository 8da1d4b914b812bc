"""Secrets with `quorate.source` are filled from AWS. botocore checks each request and response."""

import base64
import traceback
from functools import cache
from types import SimpleNamespace

import boto3
import pytest
from botocore.stub import Stubber

from quorate.deploy.read.secret_sources import AwsSecrets, mask_secrets, with_secret_values
from quorate.deploy.stack_specs import StackSpecs
from quorate.errors import Failed, Unknown, UsageError

ARN = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:rds!db-1-AbCdEf"
JSON = '{"password": "hunter2é", "port": 5432, "rate": 1.10, "tls": true, "none": null, "empty": ""}'


@cache
def client(service):
    session = boto3.Session("unused", "unused", region_name="us-east-1")
    return session.client(service, endpoint_url="http://127.0.0.1:1")


def specs(*labels, kind="secret", **more):
    objects = {f"s{n}": {"Labels": {"quorate.source": label}, **more} for n, label in enumerate(labels)}
    return StackSpecs({}, {"network": {}, "config": {}, "secret": {}, kind: objects})


def fill(*labels, response=None, error=None, request=None, region="us-east-1"):
    """Return the secrets' values, given that AWS responds exactly once."""
    service = labels[0].partition(":")[0]
    call = "get_parameter" if service == "ssm" else "get_secret_value"
    session = SimpleNamespace(
        region_name="us-east-1", client=lambda name, region_name, config: {region: client(name)}[region_name]
    )
    with Stubber(client(service)) as stubber:
        stubber.add_client_error(call, error) if error else stubber.add_response(call, response, request)
        filled = with_secret_values(specs(*labels), AwsSecrets(session).read)
    assert "hunter2" not in repr(filled)
    return [base64.b64decode(spec["Data"]) for spec in filled.objects["secret"].values()]


def test_a_parameter_is_decrypted_and_keeps_its_exact_bytes():
    request = {"Name": "/shop/db:3", "WithDecryption": True}
    assert fill("ssm:/shop/db:3", response={"Parameter": {"Value": " a\n"}}, request=request) == [b" a\n"]


def test_all_keys_of_a_secret_come_from_one_read_and_keep_their_spelling():
    labels = [f"secretsmanager:shop/db#{key}" for key in ("password", "port", "rate", "tls")]
    found = fill(*labels, response={"SecretString": JSON}, request={"SecretId": "shop/db"})
    assert found == ["hunter2é".encode(), b"5432", b"1.10", b"true"]


@pytest.mark.parametrize(("name", "region"), [("shop/db", "us-east-1"), (ARN, "eu-west-1")])
@pytest.mark.parametrize(
    ("selector", "version", "value"),
    [
        (":password:AWSPREVIOUS:", {"VersionStage": "AWSPREVIOUS"}, "hunter2é"),
        (f":port::{'1' * 32}", {"VersionId": "1" * 32}, "5432"),
        (":port::", {}, "5432"),
        ("::AWSPREVIOUS:", {"VersionStage": "AWSPREVIOUS"}, JSON),
    ],
)
def test_an_ecs_selector_chooses_the_key_and_the_version(name, region, selector, version, value):
    label, request = f"secretsmanager:{name}{selector}", {"SecretId": name, **version}
    assert fill(label, response={"SecretString": JSON}, request=request, region=region) == [value.encode()]


def test_two_versions_of_a_secret_are_read_separately():
    aws = SimpleNamespace(get_secret_value=lambda **given: {"SecretString": given.get("VersionStage", "new")})
    session = SimpleNamespace(region_name="us-east-1", client=lambda *_, **__: aws)
    filled = with_secret_values(
        specs("secretsmanager:db", "secretsmanager:db::old:"), AwsSecrets(session).read
    )
    assert [base64.b64decode(spec["Data"]) for spec in filled.objects["secret"].values()] == [b"new", b"old"]


def test_a_binary_secret_is_read_in_the_region_of_its_arn():
    found = fill(f"secretsmanager:{ARN}", response={"SecretBinary": b"\0\xff"}, region="eu-west-1")
    assert found == [b"\0\xff"]


@pytest.mark.parametrize(
    ("key", "value", "cause"),
    [
        ("pasword", JSON, "has no key 'pasword'"),
        ("none", JSON, "expected a single value"),
        ("empty", JSON, "is empty"),
        ("password", JSON[:-5], "not a JSON object"),
        ("password", '["hunter2"]', "not a JSON object"),
    ],
)
def test_an_unusable_secret_value_is_refused_without_showing_it(key, value, cause):
    with pytest.raises(Failed, match=f"secret s0 .*{cause}") as error:
        fill(f"secretsmanager:db#{key}", response={"SecretString": value})
    assert "hunter2" not in "".join(traceback.format_exception(error.value))


@pytest.mark.parametrize(
    ("label", "code", "kind", "cause"),
    [
        ("ssm:/db", "ParameterNotFound", Failed, "ssm:/db has no value in us-east-1"),
        ("secretsmanager:db", "ResourceNotFoundException", Failed, "has no value"),
        ("secretsmanager:db", "AccessDeniedException", Failed, "need secretsmanager:GetSecretValue"),
        ("secretsmanager:db", "InternalServiceError", Unknown, "InternalServiceError"),
    ],
)
def test_an_aws_error_names_the_source_and_the_next_step(label, code, kind, cause):
    with pytest.raises(kind, match=cause):
        fill(label, error=code)


@pytest.mark.parametrize(
    "invalid",
    [
        *(specs("ssm:/valid", label) for label in ("", "ssm:", "/db", "vault:db", "ssm: /db", "ssm:/db#")),
        *(specs(f"secretsmanager:db:{selector}") for selector in ("a::short", "a:b:c:d", "a::#b")),
        specs("ssm:/db", kind="config"),
        specs("ssm:/db", Driver={"Name": "plugin"}),
    ],
)
def test_an_invalid_or_misplaced_source_is_refused_before_any_aws_call(invalid):
    with pytest.raises(UsageError, match=r"quorate\.source"):
        with_secret_values(invalid, pytest.fail)


def test_secret_values_are_masked_in_a_migrations_log_lines():
    filled = with_secret_values(specs("ssm:/db"), lambda _: b"hunter2\nsecond line\n")
    assert mask_secrets(["url=pg://a:hunter2@db", "second line"], filled) == ["url=pg://a:***@db", "***"]
