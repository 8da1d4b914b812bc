"""The form of an entry in the catalogue."""

from enum import Enum, auto
from typing import NamedTuple


class Severity(Enum):
    """A finding's level, subdivided by when it is refused. `codes.py` has a set for each."""

    PROBLEM = auto()
    FORCEABLE_PROBLEM = auto()
    HAZARD = auto()
    WARNING = auto()
    ADVICE = auto()
    NOTE = auto()


class Entry(NamedTuple):
    """The explanation of one code. Its texts are Markdown, with links relative to the reference page."""

    code: str
    severity: Severity
    meaning: str
    remedy: str
