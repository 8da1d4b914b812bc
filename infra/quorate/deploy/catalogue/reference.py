"""Generate docs/reference/findings.md from the catalogue. Run it with `make reference`."""

from quorate.deploy.catalogue import ENTRIES
from quorate.deploy.catalogue.entry import Entry, Severity
from quorate.resources import source_checkout

_PAGE = "docs/reference/findings.md"
_INTRODUCTION = """\
# Finding codes

<!-- `make reference` generates this page from infra/quorate/deploy/catalogue. -->
A deployment prints each finding's code in brackets, and `quorate docs CODE` shows its entry on this page.
The codes are grouped by [level](deploy.md#pre-deployment-checks), which decides whether the deployment is
refused, and which [consent flag](deploy.md#consent-flags) accepts the finding."""
_HEADINGS = {
    Severity.PROBLEM: "Problems",
    Severity.FORCEABLE_PROBLEM: "Problems that can be forced",
    Severity.HAZARD: "Hazards",
    Severity.WARNING: "Warnings",
    Severity.ADVICE: "Warnings that never refuse",
    Severity.NOTE: "Notes",
}
_LEVELS = {
    Severity.PROBLEM: "Problem. It is refused.",
    Severity.FORCEABLE_PROBLEM: "Problem. It is refused, except by `cluster deploy --force`.",
    Severity.HAZARD: "Hazard. It is refused without `--allow {code}`.",
    Severity.WARNING: (
        "Warning. `quorate deploy` and `cluster deploy --strict` refuse it without `--allow {code}`."
    ),
    Severity.ADVICE: "Warning. It is never refused.",
    Severity.NOTE: "Note. It is never refused.",
}


def level_line(entry: Entry) -> str:
    """Return the level for `quorate docs CODE`, which shows an entry without the heading above it."""
    return f"**Level:** {_LEVELS[entry.severity].format(code=entry.code)}"


def _page() -> str:
    parts = [_INTRODUCTION]
    for severity in Severity:
        parts.append(f"## {_HEADINGS[severity]}")
        for entry in sorted(entry for entry in ENTRIES if entry.severity is severity):
            parts += [f"### {entry.code}", entry.meaning, f"**Remedy:** {entry.remedy}"]
    return "\n\n".join(parts) + "\n"


def _main() -> None:
    checkout = source_checkout()
    if checkout is None:
        raise SystemExit("the reference can only be generated in a source checkout of Quorate")
    (checkout / _PAGE).write_text(_page())


if __name__ == "__main__":
    _main()
