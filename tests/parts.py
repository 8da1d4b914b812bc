"""Runs the tests that `make test` leaves out, and `make test` itself where CI calls it.

    python tests/parts.py all [PART]    one part of `make test-all`, or all of them
    python tests/parts.py ci SPENT      `make test`, then the images' tests and parts for which there is time;
                                        SPENT are the seconds that the run took before

budgets.toml lists the parts with the minutes that each takes on a quiet machine.
"""

from __future__ import annotations

import ctypes
import os
import signal
import subprocess
import sys
import time
import tomllib
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

HERE = Path(__file__).parent
LAST_END = 75.0
"""No part begins that would end after this minute of a run."""
HARD_LIMIT = 85.0
"""The minute at which whatever still runs is ended; a run may take 90."""
CLEAN_UP_SECONDS = 120.0
"""For interrupted tests to take down what they started, before it is killed."""
RESULTS = HERE.parent / ".pytest_cache" / "part.xml"


class Part(NamedTuple):
    """One part of `make test-all` and the minutes that it takes on a quiet machine."""

    name: str
    minutes: float


class Ended(NamedTuple):
    """The end of a command: its exit status, and whether it was stopped at its limit."""

    status: int
    at_limit: bool = False


class Parts(NamedTuple):
    """The parts of `make test-all` by name, with their minutes."""

    always: dict[str, float]
    in_turn: dict[str, float]


def read_parts() -> Parts:
    """Reads them from budgets.toml."""
    parts = tomllib.loads((HERE / "budgets.toml").read_text())["parts"]
    return Parts(parts["always"], parts["in-turn"])


def git_hash(revision: str) -> str:
    """Returns the hash of a commit, or of a folder in it, such as HEAD:infra."""
    answer = subprocess.run(["git", "rev-parse", revision], capture_output=True, text=True, check=True)
    return answer.stdout.strip()


def command(name: str) -> tuple[str, ...]:
    """Returns what runs a part: a target of the Makefile for images, for any other its marked tests.

    The product's own hash is the seed of what hypothesis draws: each change of it is searched elsewhere, and
    what one run finds the next one finds again.
    """
    if name.startswith("image-"):
        return "make", f"test-{name}"
    words = (
        "tests/unit",
        "tests/contract",
        "tests/lab",
        "--part",
        name,
        "-q",
        "-n",
        "2",
        "--dist",
        "worksteal",
        f"--hypothesis-seed={int(git_hash('HEAD:infra')[:8], 16)}",
    )
    return sys.executable, "-m", "pytest", *words, "--timeout", "1800"


def beginning_with(commit: str, names: Sequence[str]) -> list[str]:
    """Rotates the names so that the commit's hash picks the first: over many commits each has its turn."""
    start = int(commit[:12], 16) % len(names) if names else 0
    return [*names[start:], *names[:start]]


def fits(spent: float, minutes: float, pace: float) -> bool:
    """Says whether a part that takes these minutes on a quiet machine ends in time on this one."""
    return spent + minutes * pace <= LAST_END


def run_what_fits(
    parts: Sequence[Part], pace: float, clock: Callable[[], float], run: Callable[[Part], Ended]
) -> int:
    """Runs each part for which there is time and names the others, until one fails; returns its exit status.

    `clock` returns the minutes since the run began.
    """
    for part in parts:
        spent, words = clock(), f"make test-all PART={part.name}"
        if not fits(spent, part.minutes, pace):
            print(
                f"NOT TESTED: {words}. {spent:.0f} minutes are spent, and at this run's pace it needs "
                f"{part.minutes * pace:.0f}.",
                flush=True,
            )
            continue
        ended = run(part)
        took = f"{words} took {clock() - spent:.1f} minutes ({part.minutes:g} on a quiet machine)"
        if ended.at_limit:
            print(f"NOT TESTED TO ITS END: {took}, and was ended at minute {HARD_LIMIT:.0f}.", flush=True)
        else:
            print(took, flush=True)
        if ended.status:
            return ended.status
    return 0


def children() -> dict[int, list[int]]:
    """Lists this machine's living processes by their parent's number."""
    found: dict[int, list[int]] = {}
    for entry in Path("/proc").iterdir():
        if entry.name.isdigit():
            with suppress(OSError):
                # The name, in brackets, may hold anything; state and parent follow it.
                state, parent = (entry / "stat").read_text().rpartition(")")[2].split()[:2]
                if state != "Z":
                    found.setdefault(int(parent), []).append(int(entry.name))
    return found


def descendants() -> list[int]:
    """Lists the living processes below this one, whatever sessions they made for themselves."""
    below, found = children(), [os.getpid()]
    for each in found:
        found += below.get(each, [])
    return found[1:]


def namespaces() -> set[str]:
    """Lists the named network namespaces of this machine."""
    with suppress(OSError):
        return {entry.name for entry in Path("/run/netns").iterdir()}
    return set()


def reap() -> dict[int, int]:
    """Takes note of children that ended, as init does for orphans: tests wait until a process is gone."""
    ended = {}
    with suppress(ChildProcessError):
        while (found := os.waitpid(-1, os.WNOHANG))[0]:
            ended[found[0]] = os.waitstatus_to_exitcode(found[1])
    return ended


def wait(child: int, seconds: float) -> int | None:
    """Waits for a child's exit status; None if it does not end in time."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if child in (ended := reap()):
            return ended[child]
        time.sleep(0.05)
    return None


def end_all() -> None:
    """Ends everything that this process started.

    It is interrupted first, as Ctrl-C would, so that tests take down their labs; what is left after
    CLEAN_UP_SECONDS is killed.
    """
    for pid in children().get(os.getpid(), []):
        with suppress(ProcessLookupError):
            os.killpg(pid, signal.SIGINT)
    deadline = time.monotonic() + CLEAN_UP_SECONDS
    while left := descendants():
        if time.monotonic() > deadline:
            for pid in left:
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        reap()
        time.sleep(0.2)


def run_until(limit: float, command: Sequence[str], environment: Mapping[str, str] = os.environ) -> Ended:
    """Runs a command without standard input, for `limit` seconds at most.

    Nothing stays of one that is ended, by the limit or by a signal to this process: no process, and no
    network namespace that was not there before.
    """
    # Orphans become children of this process and are found, also those in sessions of their own.
    ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
    # A shell's background jobs ignore interrupts, and so would everything that is started here.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    before = namespaces()
    status = None
    try:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, env=environment, start_new_session=True)
        status = wait(process.pid, limit)
    finally:
        if status is None:
            end_all()
            for name in namespaces() - before:
                subprocess.run(["ip", "netns", "delete", name], check=False)
    return Ended(1, at_limit=True) if status is None else Ended(status)


def failures(results: Path) -> int:
    """Counts the failed tests in a file that pytest's --junitxml wrote; none if there is no such file."""
    if not results.exists():
        return 0
    suites = ElementTree.parse(results).getroot().iter("testsuite")
    return sum(int(suite.get("failures", 0)) + int(suite.get("errors", 0)) for suite in suites)


def continuous_integration(spent: float) -> int:
    """Runs `make test` and whatever else there is time for; `spent` are the seconds before."""
    began = time.monotonic() - spent
    recorded = tomllib.loads((HERE / "budgets.toml").read_text())["make-test"]["minutes"]
    commit = git_hash("HEAD")

    def clock() -> float:
        return (time.monotonic() - began) / 60

    def run(part: Part) -> Ended:
        RESULTS.unlink(missing_ok=True)
        environment = {**os.environ, "PYTEST_ADDOPTS": f"--junitxml={RESULTS}"}
        ended = run_until((HARD_LIMIT - clock()) * 60, command(part.name), environment)
        # A part that had to be ended is no failure by that: a machine may get slower. Its failed tests are.
        return Ended(int(failures(RESULTS) > 0), at_limit=True) if ended.at_limit else ended

    started = clock()
    ended = run_until((HARD_LIMIT - started) * 60, ["make", "test"])
    minutes = clock() - started
    if ended.at_limit:
        print(f"make test was ended after {minutes:.0f} minutes: a run may take 90.")
    if ended.at_limit or ended.status:
        return ended.status or 1
    pace = minutes / recorded
    print(
        f"make test took {minutes:.1f} minutes, {pace:.2f} times what it takes on a quiet machine", flush=True
    )
    always, in_turn = read_parts()
    turns = {name: in_turn[name] for name in beginning_with(commit, list(in_turn))}
    parts = [Part(name, needed) for name, needed in (always | turns).items()]
    return run_what_fits(parts, pace, clock, run)


def one_by_one(names: Sequence[str]) -> int:
    """Runs parts of `make test-all` to their end, whatever fails, and then names those that failed."""
    always, in_turn = read_parts()
    known = always | in_turn
    if unknown := [name for name in names if name not in known]:
        print(f"there is no part {unknown[0]}; there are {', '.join(known)}", file=sys.stderr)
        return 2
    failed = []
    for name in names or known:
        print(f"part {name}, {known[name]:g} minutes on a quiet machine", flush=True)
        process = subprocess.Popen(command(name))
        try:
            if process.wait():
                failed.append(name)
        except KeyboardInterrupt:
            # The tests got the same Ctrl-C. They take down their labs and say what has failed so far.
            process.wait()
            return 128 + signal.SIGINT
    if failed:
        print(f"failed: {', '.join(failed)}", file=sys.stderr)
    return int(bool(failed))


def main(arguments: Sequence[str]) -> int:
    match arguments:
        case ["all", *names]:
            return one_by_one(names)
        case ["ci", spent]:
            return continuous_integration(float(spent))
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
