"""Unquoted scalars are read as Docker Compose reads them."""

import json
import os
import subprocess

import pytest
import yaml

from quorate.yaml_scalars import format_number, is_plain, is_retyped, parse_number

from ..lab.debian_13 import compose_environment

SCALARS = [
    *("24.10", "1.0", "1.", ".5", "0.5", "+.5", "-1.50", "-0.0", "0.1234567890123456789", "1.2.3"),
    *("0", "00", "+1", "0545", "08", "089", "012345678912", "0x1F", "0X1f", "0x", "0o17", "-0b11"),
    *("1_000", "1__0", "_1", "1_", "0_7", "1,000", "12:30", "yes", "off", "v1.10", "\u0661\u0660"),
    *("1e3", "1E3", "1e+06", "1e-05", "1e21", "1e999", "123e45", "12e345", "0.0001", "0.00001"),
    *("100000.5", "1000000.5", "9223372036854775808", "18446744073709551616", "1" * 30, "1" * 5000),
    *("2027-01-05", "2027-1-5", "2027-02-30", "2027-01-05T10:00:00Z", "2027-01-05T10:00:00"),
    *("2027-01-05t10:00:00.50+02:00", "2027-01-05 10:00:00", "2027-01-05-1"),
]


def test_a_scalar_is_retyped_exactly_if_compose_changes_it(tmp_path):
    variables = "".join(f"      V{index}: {text}\n" for index, text in enumerate(SCALARS))
    file = tmp_path / "compose.yaml"
    file.write_text(f"services:\n  web:\n    image: web\n    environment:\n{variables}", encoding="utf-8")
    printed = subprocess.run(
        ["docker", "compose", "--project-name=shop", f"--file={file}", "config", "--format=json"],
        env={**os.environ, **compose_environment(tmp_path / "docker")},
        capture_output=True,
        check=True,
    )
    environment = json.loads(printed.stdout)["services"]["web"]["environment"]

    for index, text in enumerate(SCALARS):
        arrived = environment[f"V{index}"]
        assert is_retyped(text) == (arrived != text), text
        if (number := parse_number(text)) is not None:
            assert format_number(number) == arrived


@pytest.mark.parametrize("text", ["True", "FALSE", "null", ""])
def test_a_boolean_or_an_empty_value_is_not_retyped(text):
    assert not is_retyped(text)


@pytest.mark.parametrize(
    ("text", "plain"), [("1.10", True), ("'1.10'", False), ("|\n 1", False), ("[]", False)]
)
def test_only_an_unquoted_scalar_is_plain(text, plain):
    assert is_plain(yaml.compose(text)) == plain
