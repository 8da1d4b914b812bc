"""Runs the `main()` of every command: errors, interrupts, exit codes and lost output are handled here alone.

    0    done, or what was asked holds
    1    it does not hold, or was refused; the reason is on standard error
    2    the words of the call cannot be used
    3    not known: AWS, Docker or a file did not answer, or the command stopped at a fault of its own
    130  interrupted

`quorum-layout` starts with the standard library alone, and must start fast: only an error or an interrupt
imports what it needs.
"""

from __future__ import annotations

import argparse
import io
import os
import sys
import time
from collections.abc import Callable, Iterable, Sequence

from quorate.errors import INTERRUPTED, NOT_KNOWN, QuorateError, UsageError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn

WIDTH = 80
"""Columns of the help: asking for the terminal's would import half of the standard library."""


def run_command(program: str, run: Callable[[Sequence[str]], int], interrupted: str = "") -> NoReturn:
    """Calls `run` with the words of this process, and ends the process with the exit code.

    `program` begins each line of complaint. `interrupted` says after Ctrl-C what is left and what to do next;
    an interrupt that carries words of its own (KeyboardInterrupt("…")) is followed by those instead.
    """
    _open_missing_streams()
    output = _watch_output()
    code: int | str | None
    try:
        code = run(sys.argv[1:])
    except SystemExit as end:  # argparse ends --help so
        code = end.code
    except KeyboardInterrupt as interrupt:
        _ignore_interrupts()
        words = str(interrupt) or interrupted
        if words:
            complain(program, f"interrupted. {words}")
        code = INTERRUPTED
    except QuorateError as error:
        complain(program, str(error))
        code = error.exit_code
    except Exception as error:  # noqa: BLE001  whatever it is, a person gets one line
        code = NOT_KNOWN
        if output.failure is None:
            complain(program, _describe_fault(program, error))
    sys.exit(_deliver(program, output, code))


def complain(program: str, message: str) -> None:
    """Writes one line to standard error; where that cannot be written either, the exit code has to do."""
    try:
        print(f"{program}: {message}", file=sys.stderr, flush=True)
    except OSError:
        _discard(2)


def interrupt_on_sigterm() -> None:
    """Makes SIGTERM an interrupt like Ctrl-C, for commands that have to clean up after themselves."""
    import signal

    def interrupt(_number: int, _frame: object) -> NoReturn:
        raise KeyboardInterrupt

    signal.signal(signal.SIGTERM, interrupt)


def nearest(word: str, known: Iterable[str]) -> str:
    """Returns " (did you mean 'status'?)" for the known word that was likely meant, or nothing."""
    from difflib import get_close_matches

    close = get_close_matches(word, list(known), n=1)
    return f" (did you mean {close[0]!r}?)" if close else ""


def clock_time(at: float) -> str:
    """Writes seconds since 1970 as a time in UTC."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(at))


class HelpFormatter(argparse.RawDescriptionHelpFormatter):
    """Formats help at a fixed width, with examples as they are written."""

    def __init__(self, prog: str) -> None:
        super().__init__(prog, width=WIDTH)


class Parser(argparse.ArgumentParser):
    """Reads the words of a call; bad ones raise a UsageError of one line, with the nearest known word."""

    def __init__(self, **settings: Any) -> None:
        super().__init__(**{"formatter_class": HelpFormatter, **settings})

    def long_options(self) -> list[str]:
        """Lists the options that completion offers."""
        return [name for name in self._option_string_actions if name.startswith("--")]

    def error(self, message: str) -> NoReturn:
        # The message may hold a word as it was typed, with a line break or a terminal's escape sequence.
        line = "".join(letter if letter.isprintable() else repr(letter)[1:-1] for letter in message)
        raise UsageError(f"{line}. `{self.prog} --help` shows examples")

    def parse_known_args(self, args: Any = None, namespace: Any = None) -> tuple[Any, list[str]]:
        """Complains of unknown words here, where the verb's own options are known."""
        known, unknown = super().parse_known_args(args, namespace)
        if unknown:
            near = nearest(unknown[0], self._option_string_actions)
            self.error(f"unrecognized arguments: {' '.join(unknown)}{near}")
        return known, unknown

    def _check_value(self, action: argparse.Action, value: Any) -> None:
        if action.choices is None or value in action.choices:
            return
        choices = [str(choice) for choice in action.choices]
        near = nearest(str(value), choices)
        if isinstance(action, argparse._SubParsersAction):
            raise UsageError(f"{value!r} is no verb{near}: use one of {', '.join(choices)}")
        raise argparse.ArgumentError(
            action, f"invalid choice: {value!r}{near}, choose from {', '.join(choices)}"
        )


class _StandardOutput(io.FileIO):
    """Remembers why standard output failed: a BrokenPipeError may also come from an engine's socket."""

    failure: OSError | None = None

    def write(self, data: Any) -> Any:
        try:
            return super().write(data)
        except OSError as error:
            self.failure = error
            raise


def _open_missing_streams() -> None:
    """Opens /dev/null for streams that are closed, or the next file or socket would get their number."""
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
        # a terminal that knows no "…" gets an escape for it, and not half an answer
        errors="backslashreplace" if old.errors == "strict" else old.errors,
        line_buffering=bool(old.line_buffering),
        write_through=getattr(old, "write_through", False),
    )
    return output


def _deliver(program: str, output: _StandardOutput, code: int | str | None) -> int | str | None:
    """Writes the rest of the answer; returns the exit code, NOT_KNOWN where the answer could not be written.

    A reader that has seen enough (head, less) is no failure: the code that was found stands, without a word.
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
    return NOT_KNOWN


def _discard(number: int) -> None:
    """Points a stream at /dev/null, so that Python does not complain once more as it exits."""
    null = os.open(os.devnull, os.O_RDWR)
    if null != number:
        os.dup2(null, number)
        os.close(null)
    os.set_inheritable(number, True)


def _ignore_interrupts() -> None:
    """Ignores a second Ctrl-C: it would only replace the last line by a traceback."""
    import signal

    signal.signal(signal.SIGINT, signal.SIG_IGN)


def _describe_fault(program: str, error: Exception) -> str:
    """Says what happened in one line, and writes the traceback to a file: such a fault may not come twice."""
    import tempfile
    import traceback

    said = " ".join(f"{type(error).__name__}: {error}".split())
    at = traceback.extract_tb(error.__traceback__)[-1]
    found = f"stopped by an unexpected {said[:300]} ({os.path.basename(at.filename)}:{at.lineno})"  # noqa: PTH119
    try:
        with tempfile.NamedTemporaryFile(
            "w", prefix=f"{program}-", suffix=".log", delete=False, errors="replace"
        ) as log:
            traceback.print_exception(error, file=log)
    except OSError as full:
        return f"{found}; its traceback could not be written: {full.strerror}"
    return f"{found}; the traceback is in {log.name}"
