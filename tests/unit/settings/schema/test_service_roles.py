"""The validation of `serviceRoles`."""

import pytest

from quorate.settings.problems import SettingsRefused
from quorate.settings.validation.region import Region, check_policies

READ = {"Action": "s3:GetObject", "Resource": "arn:aws:s3:::uploads/*"}


def test_statements_from_iam_policy_documents_are_accepted_unchanged(settings):
    statements = [
        {"Sid": "Read", "Effect": "Allow", "Action": ["s3:Get*"], "Resource": "arn:aws:s3:::a/${aws:userid}"},
        {"Effect": "Deny", "NotAction": "*", "NotResource": ["*"], "Condition": {"Bool": {"aws:Key": False}}},
    ]

    roles = settings(serviceRoles={"uploads": {"statements": statements}, "none": {}}).service_roles

    assert roles["uploads"].inline_statements == statements and not roles["none"].inline_statements


@pytest.mark.parametrize(
    ("roles", "error"),
    [
        (["uploads"], 'serviceRoles = ["uploads"]: must be a map'),
        ({"Uploads": {}}, "serviceRoles.Uploads = Uploads: must be a map"),
        ({"a" * 33: {}}, "a name has up to 32"),
        ({"uploads\n": {}}, "a name has up to 32"),
        ({"uploads": None}, "use {} for a role without permissions"),
        ({f"r{number}": {} for number in range(101)}, "at most 100 names"),
        ({"uploads": {"policy": []}}, "uploads.policy = []: unknown key (did you mean policies?)"),
        ({"policies": {"policies": ["S3"]}}, "policies[0] = S3: must be a list of at most 10 unique managed"),
        ({"uploads": {"statements": {"Statement": [READ]}}}, "must be a list of IAM statements"),
    ],
)
def test_an_invalid_service_role_gets_one_error(lines, roles, error):
    (line,) = lines(serviceRoles=roles)
    assert error in line


@pytest.mark.parametrize(
    ("statements", "error"),
    [
        ([{"action": "s3:*", "Resource": "*"}], "[0].action = s3:*: unknown key (did you mean Action?)"),
        ([READ | {"Principal": "*"}], "[0].Principal = *: unknown key"),
        ([{"Action": "s3:*"}], "must have either Resource or NotResource"),
        ([READ | {"NotAction": "*"}], "must have either Action or NotAction"),
        ([READ | {"Action": []}], "[0].Action = []: must be an action"),
        ([READ | {"Action": ["GetObject"]}], "[0].Action = GetObject: must be an action"),
        ([READ | {"Resource": "uploads"}], "[0].Resource = uploads: must be * or an ARN"),
        ([READ | {"Effect": ["allow"]}], "must be Allow or Deny"),
        ([READ | {"Sid": "a b"}], "must be unique letters and digits"),
        ([READ | {"Sid": "A"}] * 2, "[1].Sid = A: must be unique"),
        ([READ | {"Condition": {"Bool": "true"}}], "must map operators to keys and values"),
        ([READ] * 200, "must have at most 10000 characters"),
    ],
)
def test_a_statement_that_iam_would_reject_gets_one_error(lines, statements, error):
    (line,) = lines(serviceRoles={"uploads": {"statements": statements}})
    assert line.startswith("quorate:serviceRoles.uploads.statements") and error in line


def test_a_service_role_cannot_have_a_managed_policy_of_another_account(settings):
    foreign = settings(serviceRoles={"uploads": {"policies": ["arn:aws:iam::210987654321:policy/read"]}})

    with pytest.raises(SettingsRefused, match=r"serviceRoles.uploads.policies\[0].*another account"):
        check_policies(foreign, Region("us-east-1", "aws", "123456789012", {}), "quorate")


def test_the_credentials_port_is_reserved_only_with_service_roles(settings, lines):
    ingress = [{"name": "web", "port": 80, "target": 9378}]

    assert settings(ingress=ingress).ingress
    (line,) = lines(ingress=ingress, serviceRoles={"uploads": {}})
    assert "target = 9378: must not be a reserved port" in line


def test_a_cluster_name_needs_the_three_characters_that_dynamodb_requires(settings, lines):
    assert settings(cluster="cid").cluster == "cid"
    (line,) = lines(cluster="ci")
    assert "must be 3 to 56" in line
