"""EC2 accepts a limited character set in security group rule descriptions."""

import pytest
from botocore.exceptions import ClientError


@pytest.mark.parametrize("description", ["A target's port", "café", "a" * 256, "a > b"])
def test_an_invalid_security_group_rule_description_is_rejected(aws, description):
    vpc, _ = aws.network("use1-az1")
    group = aws.ec2.create_security_group(GroupName="g", Description="g", VpcId=vpc)["GroupId"]
    ports = {"IpProtocol": "tcp", "FromPort": 80, "ToPort": 80}

    def authorize(call, text):
        pairs = [{"GroupId": group, "Description": text}]
        return call(GroupId=group, IpPermissions=[{**ports, "UserIdGroupPairs": pairs}])

    for call in (aws.ec2.authorize_security_group_ingress, aws.ec2.authorize_security_group_egress):
        with pytest.raises(ClientError, match="Invalid rule description"):
            authorize(call, description)
    (rule,) = authorize(aws.ec2.authorize_security_group_ingress, "HTTP (web)")["SecurityGroupRules"]
    change = {
        "SecurityGroupRuleId": rule["SecurityGroupRuleId"],
        "SecurityGroupRule": {**ports, "ReferencedGroupId": group, "Description": description},
    }
    with pytest.raises(ClientError, match="Invalid rule description"):
        aws.ec2.modify_security_group_rules(GroupId=group, SecurityGroupRules=[change])
