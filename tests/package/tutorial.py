"""Reads the commands of the tutorials in docs/start, so that the tests run what users copy."""

import re
import shlex

from .installation import CHECKOUT

SAMPLE_SITE = [
    "quorate init mine --region eu-central-1 --domain app.example.com",
    "cd mine",
    "pulumi login",
    "quorate doctor --fix",
    "quorate image build",
    "pulumi up --stack trial",
    "quorate cluster deploy hello compose.yaml ingress.yaml",
    "curl --fail --retry 30 --retry-delay 10 --retry-all-errors https://app.example.com/",
]
"""`init` in an empty directory, and the next steps that it prints."""


def commands(page, heading):
    """Return the command lines of one section, without their comments and output."""
    text = (CHECKOUT / f"docs/start/{page}.md").read_text()
    section = text.partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    lines = []
    for part in re.split(r"^(```.*?^```)$", section, flags=re.DOTALL | re.MULTILINE):
        prompt = r"\$ " if part.startswith("```") else " {4}"
        lines += re.findall(rf"^{prompt}(.+)", part, re.MULTILINE)
    assert lines, f"{page}.md has no commands under {heading!r}"
    return [shlex.join(shlex.split(line, comments=True)) for line in lines]
