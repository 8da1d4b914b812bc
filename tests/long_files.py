"""Runs `make test-files`: the long tests file by file, with a record of each file's last result.

python -m tests.long_files [PATH ...]    run the long files in these paths, or those that have never passed
python -m tests.long_files --check       run nothing; exit with 1 if a file has never passed

Commit the record, tests/long_results.json, after a run.
"""

import argparse
import fcntl
import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path

from .parts import FOLDERS

ROOT = Path(__file__).parents[1]
RECORD = "tests/long_results.json"
LOGS = ".long-tests"


def require_every_test():
    """Make a skip fail, and drop the shell's options for pytest, which can deselect tests."""
    os.environ["CI"] = "true"
    os.environ.pop("PYTEST_ADDOPTS", None)


def clean_commit(root):
    """Return the checked-out commit, or None if a file other than the record differs from it."""

    def git(*arguments):
        return subprocess.check_output(["git", "-C", root, *arguments], text=True).strip()

    return None if git("status", "--porcelain", "--", f":!{RECORD}") else git("rev-parse", "HEAD")


@cache
def long_files():
    """Return the files in which pytest finds a test of a part. The tests in VMs have make targets instead."""
    collect = [sys.executable, "-m", "pytest", "--any-part", "--collect-only", "-q", *FOLDERS]
    result = subprocess.run(collect, cwd=ROOT, capture_output=True, text=True, check=False)
    if result.returncode:
        sys.exit(f"{result.stdout}{result.stderr}pytest cannot collect the tests; correct the errors above")
    return sorted(set(re.findall(r"^(tests/\S+\.py)::", result.stdout, re.MULTILINE)))


def read_results(root):
    path = root / RECORD
    return json.loads(path.read_text()) if path.exists() else {}


def record(root, file, commit, *, has_passed):
    """Store the result of a whole file. A failure keeps the commit of the last pass."""
    with (root / ".gitignore").open() as lock:  # The record itself is replaced, so it cannot be the lock.
        fcntl.flock(lock, fcntl.LOCK_EX)
        results = read_results(root)
        results[file] = {
            "result": "passed" if has_passed else "failed",
            "commit": commit[:12],
            "last_pass": commit[:12] if has_passed else results.get(file, {}).get("last_pass"),
        }
        lines = [f"{json.dumps(name)}: {json.dumps(result)}" for name, result in sorted(results.items())]
        (root / LOGS).mkdir(parents=True, exist_ok=True)
        (draft := root / LOGS / "results.json").write_text("{\n" + ",\n".join(lines) + "\n}\n")
        draft.replace(root / RECORD)


def never_passed():
    results = read_results(ROOT)
    return [file for file in long_files() if not results.get(file, {}).get("last_pass")]


def command(file):
    return [sys.executable, "-m", "pytest", "--any-part", "-q", "--timeout=1800", file]


def run_file(file, commit):
    """Run one file and record its result. Return whether it passed, or None if the result is void."""
    log = ROOT / LOGS / f"{file.replace('/', '-')}.log"
    log.parent.mkdir(parents=True, exist_ok=True)
    started = time.monotonic()
    with log.open("w") as output:
        code = subprocess.call(command(file), cwd=ROOT, stdout=output, stderr=output)
    if code not in (0, 1) or clean_commit(ROOT) != commit:
        print(f"no result  {file}: pytest did not finish, or the checkout changed; see {log}", flush=True)
        return None
    record(ROOT, file, commit, has_passed=code == 0)
    minutes = (time.monotonic() - started) / 60
    print(f"FAILED  {file}; see {log}" if code else f"passed  {file}  {minutes:.1f} min", flush=True)
    return code == 0


def run_files(files, commit, jobs, minutes):
    """Return 0 if every file has run and passed. On Ctrl-C, pytest gets the signal and removes its labs."""
    deadline = time.monotonic() + 60 * minutes
    interrupted = threading.Event()

    def fails(file):
        may_start = not interrupted.is_set() and time.monotonic() < deadline and clean_commit(ROOT) == commit
        return not (may_start and run_file(file, commit))

    with ThreadPoolExecutor(jobs) as pool:
        try:
            return int(any(list(pool.map(fails, files))))
        except KeyboardInterrupt:
            interrupted.set()
            return 128 + signal.SIGINT


def print_summary():
    results, files, unproven = read_results(ROOT), long_files(), never_passed()
    print(f"{len(unproven)} of {len(files)} long files have no recorded pass")
    for file in files:
        if (result := results.get(file)) and result["result"] == "failed":
            last_pass = f"last passed on {result['last_pass']}" if result["last_pass"] else "never passed"
            print(f"  {file}: failed on {result['commit']}, {last_pass}")
        elif file in unproven:
            print(f"  {file}")


def main(arguments):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("paths", nargs="*", type=Path, help="files or folders, in the order to run them")
    parser.add_argument("--check", action="store_true", help="only print the summary")
    parser.add_argument("--jobs", type=int, choices=(1, 2), default=2, help="the files to run at once")
    parser.add_argument("--minutes", type=float, default=180, help="start no file after this time (180)")
    options = parser.parse_args(arguments)
    require_every_test()
    if options.check:
        print_summary()
        return int(bool(never_passed()))
    files = [] if options.paths else never_passed()
    for path in options.paths:
        if not (found := [file for file in long_files() if Path(file).is_relative_to(path)]):
            parser.error(f"{path} has no long test; name a file or folder such as tests/lab/agent")
        files += [file for file in found if file not in files]
    if not (commit := clean_commit(ROOT)):
        parser.error("the working tree has changes, and results belong to a commit. Commit them first")
    code = run_files(files, commit, options.jobs, options.minutes)
    print_summary()
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
