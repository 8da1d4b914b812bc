"""Reading a secret needs a permission on its complete ARN, and on its customer managed key."""

from .conftest import allow, is_denied


def test_reading_a_secret_needs_its_arn_with_the_suffix_and_its_key(node):
    created = node.aws.client("secretsmanager").create_secret(Name="db", SecretString="v", KmsKeyId=node.key)
    read, decrypt = allow("secretsmanager:GetSecretValue", created["ARN"]), allow("kms:Decrypt", node.key)
    without_suffix = allow("secretsmanager:GetSecretValue", created["ARN"][:-7])
    client, denied = node.client("secretsmanager"), []
    for statements in ([read, decrypt], [read], [decrypt], [without_suffix, decrypt]):
        node.may(*statements)
        denied.append(is_denied(lambda: client.get_secret_value(SecretId="db")) is not None)
    assert denied == [False, True, True, True]
