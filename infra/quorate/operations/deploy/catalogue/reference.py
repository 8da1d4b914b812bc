"""Generate docs/reference/findings.md from the catalogue. Run it with `make reference`."""

from quorate.operations.deploy.catalogue import ENTRIES
from quorate.operations.deploy.catalogue.entry import Entry, Severity
from quorate.resources import source_checkout

_PAGE = "docs/reference/findings.md"
_INTRODUCTION = """\
# Finding codes

<!-- `make reference` generates this page from infra/quorate/operations/deploy/catalogue. -->
A deployment prints each finding's code in brackets, and `quorate docs CODE` shows its entry on this page.
Its [level](deploy.md#pre-deployment-checks) decides whether the deployment is refused, and which
[consent flag](deploy.md#consent-flags) accepts it."""
_HEADINGS = {
    Severity.PROBLEM: "Problems",
    Severity.FORCEABLE_PROBLEM: "Problems that can be forced",
    Severity.HAZARD: "Hazards",
    Severity.RULES_2_HAZARD: "Hazards with rules 2",
    Severity.WARNING: "Hazards that only warn",
    Severity.NOTE: "Notes",
}
_LEVELS = {
    Severity.PROBLEM: "Problem. It is refused.",
    Severity.FORCEABLE_PROBLEM: "Problem. It is refused, except by `cluster deploy --force`.",
    Severity.HAZARD: (
        "Hazard. An application needs `--allow {code}` to accept it. "
        "`cluster deploy` refuses hazards only with `--strict`."
    ),
    Severity.RULES_2_HAZARD: "Hazard. An application with `rules: 2` needs `--allow {code}` to accept it.",
    Severity.WARNING: "Hazard. It only warns.",
    Severity.NOTE: "Note. It is never refused.",
}


def _page() -> str:
    parts = [_INTRODUCTION]
    for severity in Severity:
        parts.append(f"## {_HEADINGS[severity]}")
        entries = [entry for entry in ENTRIES if entry.severity is severity]
        parts += map(_section, sorted(entries))
    return "\n\n".join(parts) + "\n"


def _section(entry: Entry) -> str:
    """Each section repeats its level, because `quorate docs CODE` shows it alone."""
    level = _LEVELS[entry.severity].format(code=entry.code)
    return f"### {entry.code}\n\n{entry.meaning}\n\n- **Remedy:** {entry.remedy}\n- **Level:** {level}"


def _main() -> None:
    checkout = source_checkout()
    if checkout is None:
        raise SystemExit("the reference can only be generated in a source checkout of Quorate")
    (checkout / _PAGE).write_text(_page())


if __name__ == "__main__":
    _main()
