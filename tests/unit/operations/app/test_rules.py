"""`x-quorate.rules` decides whether a hazard that 0.4.0 did not have stops a release."""

import pytest

from quorate.cli.cluster.render.deploy import finding_lines
from quorate.errors import UsageError
from quorate.operations.app.application import OVERLAY_FILE, find_application
from quorate.operations.deploy.findings import Finding, RefusalPolicy

from .projects import write


def rules_of(root, setting):
    write(root, {"compose.yaml": "", OVERLAY_FILE: f"x-quorate: {{stack: shop, project: a, {setting}}}"})
    return find_application(start=root).rules


def test_an_application_without_the_key_has_the_first_rules(tmp_path):
    assert (rules_of(tmp_path, ""), rules_of(tmp_path, "rules: 2")) == (1, 2)


@pytest.mark.parametrize("value", ["0", "3", "two", "[2]", ""])
def test_unknown_rules_are_refused(tmp_path, value):
    with pytest.raises(UsageError, match=r"line 1: invalid x-quorate\.rules"):
        rules_of(tmp_path, f"rules: {value}")


@pytest.mark.parametrize(
    ("rules", "allowed", "label", "names_key"),
    [
        (0, "", "warning", False),
        (1, "", "warning", True),
        (2, "", "error", False),
        (2, "status-change", "warning", False),
    ],
)
def test_a_newer_hazard_is_a_warning_under_older_rules(rules, allowed, label, names_key):
    policy = RefusalPolicy(strict=True, allowed=frozenset({allowed}), rules=rules)
    text = "\n".join(finding_lines([Finding("status-change", "web", "cause")], policy))
    assert (text.partition(":")[0], "`rules: 2`" in text) == (label, names_key)
