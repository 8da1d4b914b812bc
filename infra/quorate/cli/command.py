"""The parts that every command shares: the argument parser, and handling of errors, interrupts and output.

`quorum-layout` must start quickly and without third-party packages, so anything that is needed only for an
error or an interrupt is imported when it occurs.
"""

from __future__ import annotations

import argparse
import io
import os
import sys
from collections.abc import Callable, Iterable, Sequence

from quorate.cli.terminal import RED, paint
from quorate.errors import EXIT_UNKNOWN, INTERRUPTED, Explanation, QuorateError, UsageError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn

WIDTH = 80
"""Help width in columns. It is fixed because querying the terminal would import shutil, which is slow."""
EXIT_CODES = """\
exit codes: 0 success; 1 refused or failed; 2 usage error; 3 unknown state or
internal error; 130 interrupted"""


def run_command(program: str, run: Callable[[Sequence[str]], int], interrupted: str = "") -> NoReturn:
    """Call `run` with the arguments of this process, and exit with its exit code.

    `program` prefixes error messages. `interrupted` is printed after Ctrl-C, unless the KeyboardInterrupt
    has its own message (see `on_interrupt`).
    """
    _open_missing_streams()
    output = _watch_output()
    code: int | str | None
    try:
        code = run(sys.argv[1:])
    except SystemExit as end:  # raised by --help and --version
        code = end.code
    except KeyboardInterrupt as interrupt:
        _ignore_interrupts()
        text = str(interrupt) or interrupted
        if text:
            complain(program, f"interrupted. {text}")
        code = INTERRUPTED
    except QuorateError as error:
        complain(program, _describe_aws_setup(error.__cause__) or str(error), style=RED)
        code = error.exit_code
    except Exception as error:  # noqa: BLE001  users get one line, never a traceback
        code = EXIT_UNKNOWN
        if output.failure is None:
            complain(program, _describe_aws_setup(error) or _describe_fault(program, error), style=RED)
    sys.exit(_deliver(program, output, code))


def complain(program: str, message: str, *, style: int | None = None) -> None:
    """Print an error message to standard error, ignoring write failures."""
    try:
        prefix = printable(program)
        if style is not None:
            prefix = paint(prefix, style, sys.stderr)
        text = "\n".join(map(printable, str(message).split("\n")))
        print(f"{prefix}: {text}", file=sys.stderr, flush=True)
    except OSError:
        _discard(2)


def printable(text: str) -> str:
    """Escape line breaks and control characters, so that text from a user or a node is safe to display."""
    if text.isprintable():
        return text
    return "".join(char if char.isprintable() else repr(char)[1:-1] for char in text)


def interrupt_on_sigterm() -> None:
    """Handle SIGTERM like Ctrl-C, so that the command can clean up."""
    import signal

    def interrupt(_number: int, _frame: object) -> NoReturn:
        raise KeyboardInterrupt

    signal.signal(signal.SIGTERM, interrupt)


class on_interrupt:
    """A context manager that sets the message printed after Ctrl-C. The innermost message is used."""

    def __init__(self, message: str) -> None:
        self.message = message

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if isinstance(error, KeyboardInterrupt) and not str(error):
            raise KeyboardInterrupt(self.message) from None


def nearest(word: str, known: Iterable[str]) -> str:
    """Return a suggestion such as " (did you mean 'status'?)", or an empty string."""
    from difflib import get_close_matches

    close = get_close_matches(word, list(known), n=1)
    return f" (did you mean {close[0]!r}?)" if close else ""


def clock_time(at: float) -> str:
    """Format a Unix time as an ISO 8601 timestamp in UTC."""
    from quorate.timestamps import format_timestamp  # Importing datetime would slow down startup.

    return format_timestamp(at)


class HelpFormatter(argparse.RawDescriptionHelpFormatter):
    """Formats help at a fixed width and keeps the line breaks of examples."""

    def __init__(self, prog: str) -> None:
        super().__init__(prog, width=WIDTH)
        self._action_max_length = 16  # Before Python 3.13, argparse ignores the indent of subcommand names.


class _Version(argparse.Action):
    def __call__(self, parser: argparse.ArgumentParser, *_: Any, **__: Any) -> None:
        from quorate._version import __version__

        print(f"quorate {__version__}")
        parser.exit()


class Parser(argparse.ArgumentParser):
    """An argument parser that has --version and raises a one-line UsageError with spelling suggestions."""

    on_parsed: Callable[[argparse.Namespace], None] | None = None
    """Receives the arguments before the command does."""

    def __init__(self, **settings: Any) -> None:
        super().__init__(**{"formatter_class": HelpFormatter, **settings})
        if self.add_help:
            self._option_string_actions["--help"].help = "Show this help"
            self.add_argument(
                "--version",
                action=_Version,
                nargs=0,
                default=argparse.SUPPRESS,
                help="Show Quorate's version",
            )

    def long_options(self) -> list[str]:
        """Return the names of all long options."""
        return [name for name in self._option_string_actions if name.startswith("--")]

    def error(self, message: str) -> NoReturn:
        raise UsageError(Explanation(printable(message), f"`{self.prog} --help` shows examples"))

    def parse_known_args(self, args: Any = None, namespace: Any = None) -> tuple[Any, list[str]]:
        """Reject unknown arguments here, so that suggestions come from the subcommand's own options."""
        known, unknown = super().parse_known_args(args, namespace)
        if unknown:
            near = nearest(unknown[0], self._option_string_actions)
            self.error(f"unrecognized arguments: {' '.join(unknown)}{near}")
        if self.on_parsed:
            self.on_parsed(known)
        return known, unknown

    def _check_value(self, action: argparse.Action, value: Any) -> None:
        if action.choices is None or value in action.choices:
            return
        choices = [str(choice) for choice in action.choices]
        near = nearest(str(value), choices)
        if isinstance(action, argparse._SubParsersAction):
            raise UsageError(f"unknown command {value!r:.80}{near}: use one of {', '.join(choices)}")
        raise argparse.ArgumentError(
            action, f"invalid choice: {value!r}{near}, choose from {', '.join(choices)}"
        )


def new_parser(program: str, description: str, examples: str, notes: str = "") -> Parser:
    """Return a command's parser. Its help ends with `examples`, which is indented here, and `notes`."""
    indented = "\n".join(f"  {line}".rstrip() for line in examples.splitlines())
    return Parser(prog=program, description=description, epilog=f"examples:\n{indented}\n\n{notes}".rstrip())


class _StandardOutput(io.FileIO):
    """Records why standard output failed: a BrokenPipeError may also come from an engine's socket."""

    failure: OSError | None = None

    def write(self, data: Any) -> Any:
        try:
            return super().write(data)
        except OSError as error:
            self.failure = error
            raise


def _open_missing_streams() -> None:
    """Open /dev/null for closed standard streams, so that no file or socket reuses their descriptors."""
    for number, (name, mode) in enumerate((("stdin", "r"), ("stdout", "w"), ("stderr", "w"))):
        if getattr(sys, name) is None:
            _discard(number)
            setattr(sys, name, os.fdopen(number, mode, closefd=False))


def _watch_output() -> _StandardOutput:
    old = sys.stdout
    old.flush()
    output = _StandardOutput(1, "w", closefd=False)
    sys.stdout = io.TextIOWrapper(
        io.BufferedWriter(output),
        encoding=old.encoding,
        # Escape characters that the terminal cannot encode instead of failing mid-output.
        errors="backslashreplace",
        # PYTHONUNBUFFERED turns line buffering off, which would leave lines in our buffer.
        line_buffering=bool(old.line_buffering) or output.isatty(),
        write_through=getattr(old, "write_through", False),
    )
    return output


def _deliver(program: str, output: _StandardOutput, code: int | str | None) -> int | str | None:
    """Flush standard output and return `code`, or EXIT_UNKNOWN if the output could not be written.

    A reader that closes the pipe early, such as head or less, is not an error.
    """
    try:
        sys.stdout.flush()
    except OSError as error:
        output.failure = error
    if output.failure is None:
        return code
    _discard(1)
    if isinstance(output.failure, BrokenPipeError):
        return code
    complain(program, f"standard output cannot be written: {output.failure.strerror}")
    return EXIT_UNKNOWN


def _discard(number: int) -> None:
    """Redirect a file descriptor to /dev/null, so that Python does not report the error again at exit."""
    null = os.open(os.devnull, os.O_RDWR)
    if null != number:
        os.dup2(null, number)
        os.close(null)
    os.set_inheritable(number, True)


def _ignore_interrupts() -> None:
    """Ignore a second Ctrl-C, which would replace the final message with a traceback."""
    import signal

    signal.signal(signal.SIGINT, signal.SIG_IGN)


def _describe_aws_setup(error: BaseException | None) -> str | None:
    if error is None or "botocore" not in sys.modules:
        return None
    from quorate.client.aws.errors import describe_setup_error

    return describe_setup_error(error)


def _describe_fault(program: str, error: Exception) -> str:
    """Summarize an unexpected exception in one line, and save its traceback to a file."""
    import tempfile
    import traceback

    text = " ".join(f"{type(error).__name__}: {error}".split())
    at = traceback.extract_tb(error.__traceback__)[-1]
    found = f"stopped by an unexpected {text[:300]} ({os.path.basename(at.filename)}:{at.lineno})"  # noqa: PTH119
    try:
        with tempfile.NamedTemporaryFile(
            "w", prefix=f"{program.replace(' ', '-')}-", suffix=".log", delete=False, errors="replace"
        ) as log:
            traceback.print_exception(error, file=log)
    except OSError as full:
        return f"{found}; its traceback could not be written: {full.strerror}"
    return f"{found}; the traceback is in {log.name}"
