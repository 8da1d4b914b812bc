"""The findings that each step of a deployment reports, and the rule that refuses a deployment."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from quorate.deploy.codes import ADVICE, FORCEABLE_PROBLEMS, HAZARDS, NOTES, WARNINGS
from quorate.errors import UsageError


class Level(StrEnum):
    """How serious a finding is, from least to most. Warnings are hazards here, as in JSON documents."""

    NOTE = "note"
    HAZARD = "hazard"
    PROBLEM = "problem"


@dataclass(frozen=True)
class Finding:
    """Something that the user should know about a deployment. `code` has an entry in `catalogue`.

    `subject` names the service, or else the object or the stack. `cause` and `remedy` have no final period,
    and never quote a value that may be secret. Findings with the same code and remedy are printed as a group.
    """

    code: str
    subject: str
    cause: str
    remedy: str = ""
    file: str = ""
    line: int = 0
    is_advice: bool = False
    """Whether this case of a hazard is only a warning, which no command refuses."""

    @property
    def level(self) -> Level:
        if self.code in NOTES:
            return Level.NOTE
        return Level.HAZARD if self.code in HAZARDS else Level.PROBLEM

    @property
    def forceable(self) -> bool:
        return self.code in FORCEABLE_PROBLEMS

    @property
    def message(self) -> str:
        return f"{self.cause}. {self.remedy}" if self.remedy else self.cause

    def to_json(self) -> dict[str, Any]:
        return {
            "code": self.code,
            "level": self.level.value,
            "subject": self.subject,
            "cause": self.cause,
            "remedy": self.remedy or None,
            "file": self.file or None,
            "line": self.line or None,
        }


@dataclass(frozen=True)
class RefusalPolicy:
    """Decides which findings stop a deployment.

    Problems always do. With `hazards`, so do hazards, and with `strict` also warnings, unless their code is
    `allowed`.
    """

    strict: bool = False
    force: bool = False
    allowed: frozenset[str] = frozenset()
    hazards: bool = False

    def refuses(self, finding: Finding) -> bool:
        if finding.level is Level.PROBLEM:
            return not (self.force and finding.forceable)
        if finding.is_advice:
            return False
        if finding.level is Level.NOTE or finding.code in ADVICE or finding.code in self.allowed:
            return False
        return self.strict or (self.hazards and finding.code not in WARNINGS)


class InvalidFiles(UsageError):
    """The Compose files cannot be converted. `findings` has everything that was found in them."""

    def __init__(self, findings: Sequence[Finding]) -> None:
        super().__init__(next(finding for finding in findings if finding.level is Level.PROBLEM).message)
        self.findings = findings


def in_groups(findings: Iterable[Finding]) -> list[list[Finding]]:
    """Group the findings that share a code and a remedy, and drop repetitions. The most serious are last."""
    groups: dict[tuple[str, str], dict[str, Finding]] = {}
    levels = list(Level)
    for finding in sorted(findings, key=lambda finding: levels.index(finding.level)):
        by_cause = groups.setdefault((finding.code, finding.remedy), {})
        by_cause.setdefault(finding.cause, finding)
    return [list(group.values()) for group in groups.values()]
