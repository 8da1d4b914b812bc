"""Compare `quorate data export` and `import` with pg_dump, pg_restore and tar over the same kind of session.

For other sizes or a link like Session Manager's:

    PYTHONPATH=infra:lab:. .venv/bin/python benchmarks/data_transfer.py --megabytes 2 20 --slow-link
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from unittest import mock

from data_site import DataSite
from pairs import HEAD, Figure
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE
from quorate_lab.lab import Lab
from release import COMMAND, CONFIG, FREE, SLOW, Link

POLL_SECONDS = 0.1


@dataclass(frozen=True)
class Run:
    """One command. The pause is the site's longest time without a successful response."""

    seconds: float
    seconds_before_pause: float
    pause_seconds: float
    peak_megabytes: float


def figures(small: int = 50, large: int = 500, link: Link = FREE) -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(prefix="qt-") as folder, tempfile.TemporaryDirectory() as home:
        lab = Lab(folder)
        try:
            with mock.patch.dict(os.environ, {ENGINE_VARIABLE: IMAGE_ENGINE}):
                lab.up(CONFIG)
            yield from _measure(DataSite(lab, Path(home, "shop"), link), small, large)
        finally:
            lab.down()


def _measure(site: DataSite, small: int, large: int) -> Iterator[Figure]:
    def figure(name: str, ours: float, other: float, bound: float | None, unit: str = "s") -> Figure:
        return Figure(name, (ours,), (other,), bound, unit)

    site.fill(small)
    small_export, small_import = _export_and_import(site)
    site.fill(large)
    bare_export = _bare_seconds(site, site.export_with_tools)
    bare_import = _bare_seconds(site, site.import_with_tools)
    site.drop_bare_import()
    exported, imported = _export_and_import(site)

    name = f"`data export`, {large} MB"
    memory = f"peak RSS / for {small} MB"
    yield figure(f"{name} / `pg_dump` and `tar`", exported.seconds, bare_export, 1.3)
    yield figure(f"{name}: {memory}", exported.peak_megabytes, small_export.peak_megabytes, 1.1, "MB")
    name = f"`data import`, {large} MB"
    tools = "`pg_restore` and `tar`"
    yield figure(f"{name}, until the restart / {tools}", imported.seconds_before_pause, bare_import, 1.3)
    yield figure(f"{name}, with the restart / {tools}", imported.seconds, bare_import, None)
    yield figure(f"{name}: {memory}", imported.peak_megabytes, small_import.peak_megabytes, 1.1, "MB")
    yield figure(f"{name}: pause / for {small} MB", imported.pause_seconds, small_import.pause_seconds, 1.1)


def _export_and_import(site: DataSite) -> tuple[Run, Run]:
    directory = site.root.parent / "export"
    checksums = site.checksums()
    exported = run_data(site, "export", str(directory))
    site.damage()
    imported = run_data(site, "import", str(directory), "--yes")
    assert site.checksums() == checksums, "the import differs from the exported data"
    shutil.rmtree(directory)
    return exported, imported


def run_data(site: DataSite, *arguments: str) -> Run:
    site.flush()
    argv = [str(COMMAND), "data", *arguments]
    peak_megabytes = 0.0
    with site.steady_load() as load:
        start = time.perf_counter()
        seconds_by_responses: dict[int, float] = {}
        with subprocess.Popen(argv, cwd=site.root, env=site.environment, stdout=sys.stderr) as process:
            while process.poll() is None:
                peak_megabytes = max(peak_megabytes, _peak_megabytes(process.pid))
                seconds_by_responses.setdefault(load.tally().answers.total(), time.perf_counter() - start)
                time.sleep(POLL_SECONDS)
        seconds = time.perf_counter() - start
    assert process.returncode == 0, f"{argv} has failed"
    assert load.tally().answers, str(load.tally())
    gaps = pairwise([*seconds_by_responses.values(), seconds])
    paused, resumed = max(gaps, key=lambda gap: gap[1] - gap[0])
    return Run(seconds, paused, resumed - paused, peak_megabytes)


def _bare_seconds(site: DataSite, transfer: Callable[[], None]) -> float:
    site.flush()
    with site.steady_load():
        start = time.perf_counter()
        transfer()
        return time.perf_counter() - start


def _peak_megabytes(process: int) -> float:
    """Return 0 once it has exited. Its resource usage would include this process's memory before the fork."""
    peak = re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{process}/status").read_text())
    return int(peak[1]) / 1024 if peak else 0.0


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--megabytes", nargs=2, type=int, default=(50, 500), metavar=("SMALL", "LARGE"))
    parser.add_argument("--slow-link", action="store_true")
    arguments = parser.parse_args()
    small, large = arguments.megabytes
    rows = [figure.row() for figure in figures(small, large, SLOW if arguments.slow_link else FREE)]
    print(HEAD, *rows, sep="\n")


if __name__ == "__main__":
    main()
