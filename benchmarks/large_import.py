"""Compare an import through S3 on a link like Session Manager's with a streamed import on a free link.

The simulated S3 has no bandwidth limit. For other sizes:

    PYTHONPATH=infra:lab:. .venv/bin/python benchmarks/large_import.py --megabytes 2 20
"""

from __future__ import annotations

import argparse
import os
import tempfile
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

from data_site import DataSite
from data_transfer import Run, run_data
from pairs import HEAD, Figure
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE
from quorate_lab.lab import Lab
from release import COMMAND, CONFIG, FREE, SLOW, Link


def figures(small: int = 50, large: int = 500) -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(prefix="qt-") as folder, tempfile.TemporaryDirectory() as home:
        lab = Lab(folder)
        try:
            with mock.patch.dict(os.environ, {ENGINE_VARIABLE: IMAGE_ENGINE}):
                lab.up({**CONFIG, "quorate:dataTransfers": "true"})
            yield from _measure(lab, DataSite(lab, Path(home, "shop"), FREE), small, large)
        finally:
            lab.down()


def _measure(lab: Lab, site: DataSite, small: int, large: int) -> Iterator[Figure]:
    little = _import(site, _export(site, small), SLOW)
    export = _export(site, large)
    uploaded = _import(site, export, SLOW)
    s3 = lab.aws.client("s3")
    (bucket,) = (entry for entry in s3.list_buckets()["Buckets"] if "imports" in entry["Name"])
    s3.delete_bucket(Bucket=bucket["Name"])
    streamed = _import(site, export, FREE)

    name = f"`data import` through S3, {large} MB"
    yield Figure(f"{name}, slow link / streamed, free link", (uploaded.seconds,), (streamed.seconds,), 1.5)
    memory = f"{name}: peak RSS / for {small} MB"
    yield Figure(memory, (uploaded.peak_megabytes,), (little.peak_megabytes,), 1.1, "MB")


def _export(site: DataSite, megabytes: int) -> str:
    directory = str(site.root.parent / f"export-{megabytes}")
    site.fill(megabytes)
    site.run(FREE, COMMAND, "data", "export", directory)
    return directory


def _import(site: DataSite, export: str, link: Link) -> Run:
    checksums = site.checksums()
    site.damage()
    with mock.patch.dict(site.environment, link):
        imported = run_data(site, "import", export, "--yes")
    assert site.checksums() == checksums, "the import differs from the exported data"
    return imported


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--megabytes", nargs=2, type=int, default=(50, 500), metavar=("SMALL", "LARGE"))
    print(HEAD, *(figure.row() for figure in figures(*parser.parse_args().megabytes)), sep="\n")


if __name__ == "__main__":
    main()
