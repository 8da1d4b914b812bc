"""User-facing errors and their exit codes.

    QuorateError            1
    ├── UsageError          2   an argument or a configuration value is invalid
    │   └── LayoutError         a count, distribution or goal is invalid (quorate.layout.errors)
    ├── Refused             1   a valid request was rejected
    ├── Unknown             3   AWS, Docker or a file gave no reliable result
    └── Failed              1   an operation was attempted and failed

Each message is one line that states the value, the limit, the reason and the next step.

`quorate.cli.command` converts errors to exit codes for every command. The node agent uses the same codes, but
its systemd units only check whether a process succeeded or was killed by a signal.
"""

from __future__ import annotations

EXIT_SUCCESS = 0
EXIT_FAILURE = 1
EXIT_USAGE = 2
EXIT_UNKNOWN = 3
INTERRUPTED = 130


class Explanation(str):
    """The message "CAUSE. REMEDY", which keeps both parts for callers that show them separately.

    It is a string, so that errors and callbacks accept it in place of a plain message.
    """

    cause: str
    remedy: str
    separator = ". "

    def __new__(cls, cause: str, remedy: str = "") -> Explanation:
        message = super().__new__(cls, f"{cause}{cls.separator}{remedy}" if remedy else cause)
        message.cause = cause
        message.remedy = remedy
        return message

    @classmethod
    def of(cls, message: str) -> Explanation:
        """Return `message` with its parts. Plain text is a cause without a remedy."""
        return message if isinstance(message, Explanation) else cls(message)


class QuorateError(Exception):
    """The base class. `str()` is a one-line message, and `exit_code` is the command's exit code."""

    exit_code = EXIT_FAILURE
    _aws_code = ""

    def __init__(self, *args: object, aws_code: str = "") -> None:
        super().__init__(*args)
        self._aws_code = aws_code

    @property
    def aws_code(self) -> str:
        """AWS's error code if a rejected call caused this error, also through `raise ... from`."""
        return self._aws_code or getattr(self.__cause__, "aws_code", "")


class UsageError(QuorateError):
    """An argument or a configuration value is invalid."""

    exit_code = EXIT_USAGE


class Refused(QuorateError):
    """A valid request was rejected. Carries the value, the limit, the reason and a safe next step."""

    def __init__(self, given: str, bound: str, reason: str, next_step: str) -> None:
        super().__init__(f"{given}: {bound}; {reason}. {next_step}")
        self.given = given
        self.bound = bound
        self.reason = reason
        self.next_step = next_step


class Unknown(QuorateError):
    """AWS, Docker or a file gave no result or an incomplete one. Earlier steps may have taken effect.

    The separate exit code lets scripts distinguish an unknown result from a negative one.
    """

    exit_code = EXIT_UNKNOWN


class Failed(QuorateError):
    """An operation was attempted and failed."""
