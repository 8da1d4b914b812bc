"""Secrets in the output of containers are hidden in every common form."""

import base64
import json
from urllib.parse import quote, quote_plus

import pytest

from quorate.client.masking import SecretMask
from quorate.swarm.state.health_checks import MAX_OUTPUT_CHARACTERS, describe_probe

VALUE = 'hunter2 #/"é!x'


@pytest.mark.parametrize(
    "secret",
    [
        VALUE,
        f"first line\n{VALUE}\n",
        json.dumps({"user": "shop", "nested": [{"key": VALUE}]}),
        f"postgres://shop:{quote(VALUE, safe='')}@db/shop",
    ],
    ids=["whole", "line", "JSON field", "password of a URL"],
)
@pytest.mark.parametrize(
    "printed",
    [
        VALUE,
        quote(VALUE),
        quote(VALUE, safe="!").lower(),
        quote_plus(VALUE),
        json.dumps(VALUE)[1:-1],
        json.dumps(VALUE, ensure_ascii=False)[1:-1].replace("/", "\\/"),
        base64.b64encode(VALUE.encode()).decode(),
    ],
)
def test_a_known_secret_is_masked_as_it_is_and_encoded(secret, printed):
    assert SecretMask([secret.encode()])(f"cannot use {printed} here") == "cannot use *** here"


@pytest.mark.parametrize(
    ("line", "masked"),
    [
        ("dial postgres://shop:p@ss@db:5432/shop", "dial postgres://shop:***@db:5432/shop"),
        ("host=db PGPASSWORD=hunter2 user=shop", "host=db PGPASSWORD=*** user=shop"),
        ('{"api_key": "a\\"b c", "ok": false}', '{"api_key": "***", "ok": false}'),
        ("GET /health?token=abc&verbose=1", "GET /health?token=***&verbose=1"),
        ("password authentication failed at http://db:5432/", None),
        ("unexpected token: end of input", None),
    ],
)
def test_an_unknown_secret_is_masked_if_it_is_written_like_a_password(line, masked):
    assert SecretMask()(line) == (masked or line)


@pytest.mark.parametrize("text", ["{}\n", "a:{}", "ab:{}", "abc:{}@db"])
def test_a_secret_is_masked_within_a_longer_base64_text(text):
    masked = SecretMask([b"hunter2-secret\n"])(
        base64.b64encode(text.format("hunter2-secret").encode()).decode()
    )
    assert "***" in masked and len(masked) <= 14


@pytest.mark.parametrize("secret", [b'{"pin": 83629174, "port": 5432}', b'A=1\nexport DB_PIN="83629174"\r\n'])
def test_a_numeric_field_and_a_variable_of_a_secret_are_masked(secret):
    assert SecretMask([secret])("db:5432 refused 83629174") == "db:5432 refused ***"


def test_a_short_or_binary_secret_leaves_other_text_readable():
    assert SecretMask([b"on", b"\xff\xfe\x00\x01", b'"\\ud800abc"', b"[" * 9999])("on time") == "on time"


def test_a_secret_is_masked_before_a_probes_output_is_shortened():
    output = "hunter2-secret" + "." * (MAX_OUTPUT_CHARACTERS - 6)
    assert "secret" not in describe_probe(
        [{"ExitCode": 1, "Output": output}], SecretMask([b"hunter2-secret"])
    )
