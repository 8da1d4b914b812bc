"""Tags that one of the services would reject halfway through an update are refused."""

import pytest

DATABASES = {"db": {"version": 17}}


@pytest.mark.parametrize(
    ("tags", "expected"),
    [
        ({"name": "shop"}, "quorate:tags.name = shop: the key must differ from Name, which Quorate sets,"),
        ({"NAME": "shop"}, "quorate:tags.NAME = shop: the key must differ from Name"),
        ({"Stage": "a", "stage": "b"}, "quorate:tags.stage = b: the key must differ from Stage in more"),
    ],
)
def test_keys_that_differ_only_in_case_are_refused(lines, tags, expected):
    (line,) = lines(tags=tags)
    assert line.startswith(expected)


@pytest.mark.parametrize("tags", [{"rds:team": "a"}, {"team": "rds:a"}, {"team": "aws:a"}])
def test_the_prefixes_of_rds_are_refused_only_with_databases(settings, lines, tags):
    assert settings(tags=tags).tags == tags
    (line,) = lines(tags=tags, databases=DATABASES)
    assert "RDS reserves" in line


def test_similar_keys_and_arns_are_accepted(settings):
    tags = {"names": "a", "Stage": "A", "Stages": "a", "owner": "arn:aws:iam::123456789012:root"}
    assert settings(tags=tags, databases=DATABASES).tags == tags
