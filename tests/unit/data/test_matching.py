import pytest

from quorate.data.matching import Role, counterpart


def roles(text):
    """In `text`, "a" is a database, and "a:x:y" a volume with two mounts."""
    words = (word.split(":") for word in text.split())
    return [Role("volume" if mounts else "database", name, tuple(mounts)) for name, *mounts in words]


@pytest.mark.parametrize(
    ("offered", "own", "expected"),
    [
        ("a", "b a:x", ["b"]),
        ("a b", "b", [None, "b"]),
        ("a b", "c", [None, None]),
        ("a", "b c", [None]),
        ("a:x", "b:x", ["b"]),
        ("a:x", "b:y", [None]),
        ("a:x b:y", "b:x", [None, "b"]),
        ("a:x b:y", "c:x:y", [None, None]),
    ],
)
def test_a_store_under_another_name_matches_only_without_doubt(offered, own, expected):
    found = [counterpart(role, roles(offered), roles(own)) for role in roles(offered)]

    assert [role and role.name for role in found] == expected
