"""Run external programs, and stop them cleanly on an interrupt."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import subprocess
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import takewhile
from pathlib import Path

from quorate.client.waiting import polls
from quorate.errors import Failed

PREFIX = re.compile(r"^(==> |--> |\s)*([\w-]+\.[\w-]+:)?")
"""The prefix of Packer's output lines: an arrow and the build name."""
CAUSE = re.compile(r"\bmsg: |No AMI|No space|stderr:")
OUTCOME = re.compile(r"[Ee]rror|errored|Timeout")
_CRASH = re.compile(
    r"^(?:\[ERROR\]:|ERROR[:!]) +(?! |Task failed)(?P<report>.+)"
    r"|^(?:[\w.]+(?:Error|Exception)|Fatal Python error)(?:: .+|$)",
    re.MULTILINE,
)
"""An error of Ansible itself, or the line with which Python reports an exception or a fatal error."""
_HEADING = re.compile(r"^Error: |error\(s\) occurred:$")
_NEXT_MESSAGE = re.compile(r"Error: |Warning: |Build '|Wait completed|Builds finished|Some builds")
_MAX_DETAIL_LINES = 12
PATIENCE = 30.0
"""Seconds to wait for a program to exit before killing it."""
KILLED_WITHIN = 5.0
"""Seconds to wait for killed processes. Zombies remain forever if no init process reaps them."""


def output_of(argv: Sequence[str | Path], *, env: Mapping[str, str] | None = None) -> str:
    """Return a program's standard output, or raise Failed with its command, exit code and last lines.

    An interrupt terminates the program and its children.
    """
    arguments = [str(token) for token in argv]
    with _started(arguments, env, stderr=subprocess.PIPE) as process:
        try:
            output, complained = process.communicate()
        except BaseException:
            _end_all(process)
            raise
    if process.returncode != 0:
        raise Failed(
            f"`{' '.join(arguments)}` failed with exit code {process.returncode}: "
            f"{_tail(complained or output)}"
        )
    return output


def run_logged(
    argv: Sequence[str | Path],
    log: Path,
    *,
    cwd: Path | None = None,
    env: Mapping[str, str] | None = None,
    say: Callable[[str], None] = lambda _: None,
    progress: Callable[[str], str | None] = lambda _: None,
) -> int:
    """Run a program in `cwd`, write its output to `log`, and pass each line through `progress` to `say`.

    Return the exit code; `failure_in` explains a nonzero one. No process in its group outlives the call.

    On an interrupt or a closed output, send SIGINT to the group and wait for it to clean up. A second
    interrupt kills it.
    """
    arguments = [str(token) for token in argv]
    log.parent.mkdir(parents=True, exist_ok=True)
    process = _started(arguments, env, stderr=subprocess.STDOUT, cwd=cwd)
    assert process.stdout is not None
    with process.stdout, log.open("w") as book:
        try:
            for line in process.stdout:
                book.write(line)
                book.flush()
                if line_text := progress(line.rstrip()):
                    say(line_text)
        except BaseException as error:
            with _killing_on_exit(process):
                if isinstance(error, KeyboardInterrupt):
                    with contextlib.suppress(OSError):  # The output may be closed.
                        say(f"interrupted: waiting until {Path(arguments[0]).name} has cleaned up")
                rest = _interrupt(process)
            with contextlib.suppress(OSError):  # the disk may be full
                book.write(rest())
            raise
    with _killing_on_exit(process):
        return process.wait()


def failure_in(log: Path, program: str, code: int) -> str:
    """Return a one-line explanation of a `run_logged` failure."""
    return f"{program} failed with exit code {code}: {_reason(log)} Full log: {log}"


def crash_in(output: str) -> str:
    """Return the first cause of a crash that Ansible or Python reports in `output`, or ""."""
    found = _CRASH.search(output)
    return (found["report"] or found[0]).strip() if found else ""


def _started(
    arguments: Sequence[str], env: Mapping[str, str] | None, stderr: int, cwd: Path | None = None
) -> subprocess.Popen[str]:
    """Start a program in a new session, with piped output and SIGINT enabled.

    A shell's background job ignores SIGINT, and its children would otherwise inherit that.
    """
    if shutil.which(arguments[0], path=(os.environ if env is None else env).get("PATH")) is None:
        raise Failed(f"`{arguments[0]}` is not installed or not on PATH. Install it and try again")
    ignored = signal.getsignal(signal.SIGINT) is signal.SIG_IGN
    try:
        return subprocess.Popen(
            arguments,
            stdout=subprocess.PIPE,
            stderr=stderr,
            stdin=subprocess.DEVNULL,
            text=True,
            errors="replace",
            cwd=cwd,
            env=env,
            start_new_session=True,
            preexec_fn=_restore_interrupts if ignored else None,  # noqa: PLW1509 - it takes no lock
        )
    except OSError as error:
        raise Failed(f"cannot run `{arguments[0]}`: {error.strerror}") from error


def _restore_interrupts() -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)


def _interrupt(process: subprocess.Popen[str]) -> Callable[[], str]:
    """Send SIGINT to the process group, and wait for the program to clean up.

    The result provides the remaining output once all processes have exited.
    """
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
    # Keep reading, so that a full pipe does not block the cleanup.
    rest: list[str] = []
    reader = threading.Thread(target=lambda: rest.extend(process.stdout or ()), daemon=True)
    reader.start()
    process.wait()

    def output() -> str:
        reader.join()
        return "".join(rest)

    return output


@contextlib.contextmanager
def _killing_on_exit(process: subprocess.Popen[str]) -> Iterator[None]:
    """Kill the remaining processes on exit: orphaned children, or all after a second interrupt."""
    try:
        yield
    finally:
        _kill_group(process)


def _kill_group(process: subprocess.Popen[str]) -> None:
    """Kill the program's process group and wait for it to exit."""
    # macOS returns EPERM for a group that contains only zombies.
    with contextlib.suppress(ProcessLookupError, PermissionError):
        # A killed process keeps its files open until its memory is freed, which is slow for a VM.
        for _ in polls(0.01, KILLED_WITHIN):
            os.killpg(process.pid, signal.SIGKILL)
            process.poll()
    process.wait()


def _end_all(process: subprocess.Popen[str]) -> None:
    """Terminate a program gracefully, then kill the rest of its group after a timeout."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.communicate(timeout=PATIENCE)
    _kill_group(process)


def _tail(text: str) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return " | ".join(lines[-3:]) if lines else "no output"


def _reason(log: Path) -> str:
    """Return the distinct log lines that best explain a failure: causes, crashes, errors, or any."""
    lines = [PREFIX.sub("", line).strip() for line in log.read_text(errors="replace").splitlines()]
    causes = [line for line in lines if CAUSE.search(line)]
    crashes = [line for line in lines if crash_in(line)]
    outcomes = list(_errors(lines))
    chosen = list(dict.fromkeys(causes or crashes or outcomes or [line for line in lines if line]))
    return " | ".join(chosen[-3:])[:1500]


def _errors(lines: Sequence[str]) -> Iterator[str]:
    """Yield each line that reports an error, with the details that follow it if it is only a heading."""
    for index, line in enumerate(lines):
        if _HEADING.search(line):
            following = lines[index + 1 : index + 1 + _MAX_DETAIL_LINES]
            details = takewhile(lambda detail: not _NEXT_MESSAGE.match(detail), following)
            yield " ".join([line, *(detail for detail in details if detail)])
        elif OUTCOME.search(line):
            yield line
