"""Which KMS key encrypts a SecureString ("PutParameter", API Reference)."""

from __future__ import annotations

from typing import Any

import pytest
from botocore.exceptions import ClientError

from .conftest import Aws


def _key_of(ssm: Any, name: str) -> Any:
    filters = [{"Key": "Name", "Option": "Equals", "Values": [name]}]
    return ssm.describe_parameters(ParameterFilters=filters)["Parameters"][0].get("KeyId")


def test_ssm_put_parameter_without_a_kms_key_uses_the_default_even_on_overwrite(aws: Aws) -> None:
    ssm, kms = aws.client("ssm"), aws.client("kms")
    key = kms.create_key()["KeyMetadata"]["Arn"]
    ssm.put_parameter(Name="/token", Value="one", Type="SecureString", KeyId=key)
    assert _key_of(ssm, "/token") == key
    ssm.put_parameter(Name="/token", Value="two", Type="SecureString", KeyId=key, Overwrite=True)
    assert _key_of(ssm, "/token") == key
    ssm.put_parameter(Name="/token", Value="three", Type="SecureString", Overwrite=True)
    assert _key_of(ssm, "/token") == "alias/aws/ssm"
    found = ssm.get_parameter(Name="/token", WithDecryption=True)["Parameter"]
    assert (found["Value"], found["Version"]) == ("three", 3)


def test_an_ssm_parameters_kms_key_can_be_given_by_its_alias(aws: Aws) -> None:
    kms, ssm = aws.client("kms"), aws.client("ssm")
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    kms.create_alias(AliasName="alias/token", TargetKeyId=key)
    ssm.put_parameter(Name="/token", Value="one", Type="SecureString", KeyId="alias/token")
    assert _key_of(ssm, "/token") == "alias/token"


@pytest.mark.parametrize("state", ["absent", "disabled", "pending deletion"])
def test_an_ssm_parameter_with_an_unusable_kms_key_is_refused(aws: Aws, state: str) -> None:
    kms, ssm = aws.client("kms"), aws.client("ssm")
    key = kms.create_key()["KeyMetadata"]["KeyId"]
    if state == "absent":
        key = "11111111-1111-1111-1111-111111111111"
    elif state == "disabled":
        kms.disable_key(KeyId=key)
    else:
        kms.schedule_key_deletion(KeyId=key, PendingWindowInDays=7)
    with pytest.raises(ClientError) as refusal:
        ssm.put_parameter(Name="/token", Value="one", Type="SecureString", KeyId=key)
    assert refusal.value.response["Error"]["Code"] == "InvalidKeyId"
    with pytest.raises(ClientError):
        ssm.get_parameter(Name="/token")
