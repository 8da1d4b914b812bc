"""The lab answers the one call that Quorate makes to AWS Backup, and checks its permission."""

from dataclasses import replace

import pytest
from botocore.exceptions import ClientError

from quorate.components.iam.policies import operator_policy
from quorate.components.iam_reference import ARNS, MINIMAL
from quorate.settings import Settings


def test_an_operator_may_list_recovery_points_only_with_efs(aws):
    def list_as(user, **keys):
        iam = aws.client("iam")
        iam.create_user(UserName=user)
        document = operator_policy(ARNS, Settings.model_validate(MINIMAL | keys))
        policy = iam.create_policy(PolicyName=user, PolicyDocument=document)["Policy"]
        iam.attach_user_policy(UserName=user, PolicyArn=policy["Arn"])
        key = iam.create_access_key(UserName=user)["AccessKey"]
        operator = replace(aws, access_key=key["AccessKeyId"], secret_key=key["SecretAccessKey"], _clients={})
        resource = f"{ARNS.regional('elasticfilesystem')}:file-system/fs-1"
        return operator.client("backup").list_recovery_points_by_resource(ResourceArn=resource)

    assert list_as("with-efs", efs=True)["RecoveryPoints"] == []
    with pytest.raises(ClientError, match="AccessDeniedException"):
        list_as("without-efs")
