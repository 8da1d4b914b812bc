"""Runs other programs for operators, to their end or interrupted."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from quorate.errors import Failed

PREFIX = re.compile(r"^(==> |--> |\s)*([\w-]+\.[\w-]+:)?")
"""What Packer puts before a line: arrows, and the build's name."""
CAUSE = re.compile(r"\bmsg: |No AMI|No space|stderr:")
OUTCOME = re.compile(r"[Ee]rror|errored|Timeout")
PATIENCE = 30.0
"""Seconds for a program that was told to end."""
KILLED_WITHIN = 5.0
"""Seconds for killed processes to be gone. A bound, since zombies stay where no init collects them."""


def output_of(argv: Sequence[str | Path], *, env: Mapping[str, str] | None = None) -> str:
    """Returns the program's standard output; raises Failed with its words, exit code and last lines.

    Interrupted, it ends the program and all that this one has started.
    """
    words = [str(word) for word in argv]
    with _started(words, env, stderr=subprocess.PIPE) as process:
        try:
            said, complained = process.communicate()
        except BaseException:
            _end_all(process)
            raise
    if process.returncode != 0:
        raise Failed(
            f"`{' '.join(words)}` failed with exit code {process.returncode}: {_tail(complained or said)}"
        )
    return said


def run_logged(
    argv: Sequence[str | Path],
    log: Path,
    *,
    cwd: Path | None = None,
    env: Mapping[str, str] | None = None,
    say: Callable[[str], None] = lambda _: None,
    progress: Callable[[str], str | None] = lambda _: None,
) -> int:
    """Runs a program in `cwd`, its output into `log`, what `progress` makes of a line to `say`.

    Returns its exit code; `failure_in` has the reason for one that is not 0. Nothing of its process
    group outlives the call.

    Interrupted, or when nobody takes what it says any more, it interrupts the program and its children once,
    as a terminal would, and waits until they have cleaned up; interrupted again, it kills them.
    """
    words = [str(word) for word in argv]
    log.parent.mkdir(parents=True, exist_ok=True)
    process = _started(words, env, stderr=subprocess.STDOUT, cwd=cwd)
    assert process.stdout is not None
    with process.stdout, log.open("w") as book:
        try:
            for line in process.stdout:
                book.write(line)
                book.flush()
                if word := progress(line.rstrip()):
                    say(word)
        except BaseException as error:
            with _killed_in_the_end(process):
                if isinstance(error, KeyboardInterrupt):
                    with contextlib.suppress(OSError):  # nobody may be listening any more
                        say(f"interrupted: waiting until {Path(words[0]).name} has cleaned up")
                rest = _interrupt(process)
            with contextlib.suppress(OSError):  # the disk may be full
                book.write(rest())
            raise
    with _killed_in_the_end(process):
        return process.wait()


def failure_in(log: Path, program: str, code: int) -> str:
    """Returns in one line why a program that `run_logged` ran has failed."""
    return f"{program} failed with exit code {code}: {_reason(log)} Full log: {log}"


def _started(
    words: Sequence[str], env: Mapping[str, str] | None, stderr: int, cwd: Path | None = None
) -> subprocess.Popen[str]:
    """Starts a program in a session of its own, its output piped; it hears an interrupt also where its
    starter must not.

    A shell's background job ignores interrupts, and so would all that it starts.
    """
    if shutil.which(words[0], path=(os.environ if env is None else env).get("PATH")) is None:
        raise Failed(f"`{words[0]}` is not installed or not on PATH. Install it and try again")
    ignored = signal.getsignal(signal.SIGINT) is signal.SIG_IGN
    try:
        return subprocess.Popen(
            words,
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
        raise Failed(f"cannot run `{words[0]}`: {error.strerror}") from error


def _restore_interrupts() -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)


def _interrupt(process: subprocess.Popen[str]) -> Callable[[], str]:
    """Interrupts the program and its children once, as a terminal would; returns when it has cleaned up.

    The answer gives what they said meanwhile, once all of them have ended.
    """
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGINT)
    # it must not wait for a reader while it cleans up
    rest: list[str] = []
    reader = threading.Thread(target=lambda: rest.extend(process.stdout or ()), daemon=True)
    reader.start()
    process.wait()

    def said() -> str:
        reader.join()
        return "".join(rest)

    return said


@contextlib.contextmanager
def _killed_in_the_end(process: subprocess.Popen[str]) -> Iterator[None]:
    """Kills the rest of its group: a child that was left behind, or all after a second interrupt."""
    try:
        yield
    finally:
        _kill_group(process)


def _kill_group(process: subprocess.Popen[str]) -> None:
    """Kills the program's process group, and returns when it is gone."""
    deadline = time.monotonic() + KILLED_WITHIN
    # macOS answers "not permitted" for a group of zombies
    with contextlib.suppress(ProcessLookupError, PermissionError):
        # a killed process holds its files until its memory is freed, and a VM has gigabytes of it
        while time.monotonic() < deadline:
            os.killpg(process.pid, signal.SIGKILL)
            process.poll()
            time.sleep(0.01)
    process.wait()


def _end_all(process: subprocess.Popen[str]) -> None:
    """Asks a program to end, so that it can clean up; kills whatever of its group is left after a while."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGTERM)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.communicate(timeout=PATIENCE)
    _kill_group(process)


def _tail(text: str) -> str:
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    return " | ".join(lines[-3:]) if lines else "no output"


def _reason(log: Path) -> str:
    """Returns the log's lines that say why: causes, else what came of them, else the last; each once."""
    lines = [PREFIX.sub("", line).strip() for line in log.read_text(errors="replace").splitlines()]
    causes = [line for line in lines if CAUSE.search(line)]
    outcomes = [line for line in lines if OUTCOME.search(line)]
    chosen = list(dict.fromkeys(causes or outcomes or [line for line in lines if line]))
    return " | ".join(chosen[-3:])[:1500]
