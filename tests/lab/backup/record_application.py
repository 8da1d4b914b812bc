"""Records a backup that holds an application, with its repository, parameters and image. Run it as root:

    .venv/bin/python -m tests.lab.backup.record_application tests/lab/backup/applications/VERSION

It needs a C compiler on amd64.
Never edit a recording to make a test pass. Its lab no longer exists, so its keys protect nothing.
"""

import io
import json
import os
import subprocess
import sys
import tarfile
import tempfile
from contextlib import contextmanager
from pathlib import Path

from quorate.contract.backups import archive_key
from quorate.contract.repositories import HAPROXY
from quorate_lab.hosts.engines import ENGINE_VARIABLE, IMAGE_ENGINE
from quorate_lab.hosts.example_images import example_rootfs
from quorate_lab.hosts.registry import push_rootfs
from quorate_lab.lab import Lab

from ..app.conftest import LISTENERS, Developer
from ..cluster.conftest import folder
from ..cluster.restoring import RestoreWitness
from ..debian_13 import compose_environment

URL = "https://shop.example.com/"
COMPOSE = """\
services:
  web:
    image: site:1
    environment: {GREETING: "${GREETING}"}
    volumes: ["./edition:/etc/edition:ro"]
    ports: ["8080:80"]
    init: true
  worker:
    image: site:1
    init: true
"""
RELEASES = (("hello", "first"), ("hello", "second"), ("welcome", "third"))
"""The stored variable and the mounted file of each revision. The site responds with both."""


@contextmanager
def empty_site(home):
    """Yield a lab without a cluster, and a developer with an empty repository."""
    with folder() as directory:
        site = RestoreWitness(Lab(directory))
        site.lab.start()
        (home / "shop").mkdir()
        environment = os.environ | compose_environment(home / "docker") | site.lab.environment()
        yield site, Developer(site.lab, home / "shop", environment | {"DOCKER_HOST": f"unix://{home}/none"})


def provision(site, **keys):
    """Create a manager and a worker with HTTPS."""
    site.provision(1, 1, zones=["use1-az1"], access="session-manager", ingress=LISTENERS, **keys)


def registry_data(site):
    return site.lab.directory / "registry/data"


def push_haproxy(engine, image):
    """Serve HAProxy under this name of Docker Hub. It is too large to record, so services use its tag."""
    name, _, tag = image.partition(":")
    with example_rootfs("web").open("rb") as rootfs:
        push_rootfs(engine, rootfs, f"library/{name}", tag)


def push_site(engine, work):
    options = ["-O1", "-s", "-static", "-nostdlib", "-ffreestanding", "-fno-stack-protector"]
    subprocess.run(["cc", *options, "-o", work / "site", Path(__file__).with_name("site.c")], check=True)
    rootfs = io.BytesIO()
    with tarfile.open(fileobj=rootfs, mode="w") as archive:
        archive.add(work / "site", "site")
    push_rootfs(engine, io.BytesIO(rootfs.getvalue()), "library/site", "1", ['CMD ["/site"]'])


def record(site, developer, target):
    target.mkdir(parents=True)
    provision(site)
    site.lab.wait_healthy()
    push_site(site.manager(), developer.root.parent)
    with tarfile.open(target / "registry.tar.gz", "w:gz") as archive:
        archive.add(registry_data(site), ".")
    push_haproxy(site.manager(), HAPROXY)
    developer.environment["QUORATE_INGRESS_IMAGE"] = HAPROXY
    developer.write({"compose.yaml": COMPOSE, "edition": ""})
    developer.init("--public", "web:80")
    for greeting, edition in RELEASES:
        developer.write({"edition": edition})
        developer.quorate("variables", "set", f"GREETING={greeting}")
        developer.quorate("deploy")
    manifest = site.back_up()
    parameters = site.aws("ssm").get_paginator("get_parameters_by_path")
    pages = parameters.paginate(Path="/quorate", Recursive=True, WithDecryption=True)
    stored = list(pages.search("Parameters[].{Name: Name, Type: Type, Value: Value}"))
    application = {
        "files": {file.name: file.read_text() for file in sorted(developer.root.iterdir()) if file.is_file()},
        "parameters": [entry for entry in stored if developer.stack in entry["Name"].split("/")],
        "history": json.loads(developer.quorate("history", "--json").stdout),
        "haproxy": HAPROXY,
    }
    (target / "application.json").write_text(json.dumps(application, indent=1) + "\n")
    (target / "manifest.json").write_text(manifest.to_json())
    site.aws("s3").download_file(site.store.bucket, archive_key(manifest.id), str(target / "archive.tar.gz"))


if __name__ == "__main__":
    os.environ.update({ENGINE_VARIABLE: IMAGE_ENGINE, "QUORATE_LAB_OFFLINE": "1"})
    with tempfile.TemporaryDirectory() as temporary, empty_site(Path(temporary)) as (lab_site, lab_developer):
        record(lab_site, lab_developer, Path(sys.argv[1]))
