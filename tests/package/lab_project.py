"""A project from `quorate init --lab`, driven only through an installation's commands."""

import io
import json
import shlex
import tarfile
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from quorate_lab.hosts.engines import CACHE_HOME
from quorate_lab.hosts.node_programs import static_busybox

from ..lab.uncompressed_images import upload_image, upload_layer
from ..pulumi_cli.command import LESS_GARBAGE_COLLECTION, built_program, installer_environment
from .installation import SYSTEM_PATH, Installation


@dataclass(frozen=True)
class LabProject:
    installation: Installation
    root: Path

    def run(self, command, **options):
        return self.installation.run(*shlex.split(command), cwd=self.root, **options).stdout

    def quorate(self, arguments, **options):
        return self.run(f"quorate {arguments}", **options)

    def status(self):
        return json.loads(self.quorate("lab status --json", code=None))

    def shell(self, script, **options):
        """Run a script in a shell that `quorate lab env` has set up."""
        script = f'exports=$(quorate lab env); eval "$exports"; {script}'
        return self.installation.run("sh", "-ec", script, cwd=self.root, **options).stdout


def write_application(root, busybox):
    """Create a repository whose page lists the files in its image, and that has a database."""
    root.mkdir()
    serve = 'CMD ["httpd", "-f", "-p", "8000", "-h", "/site"]'
    (root / "Dockerfile").write_text(
        f"FROM {busybox}\nCOPY . /site\nRUN ls -A /site >/site/index.html\n{serve}\n"
    )
    web = {"build": ".", "ports": ["8000:8000"], "init": True}
    database = {
        "image": busybox,
        "command": ["sleep", "86400"],
        "volumes": ["data:/data"],
        "init": True,
        "restart": "always",
    }
    (root / "compose.yaml").write_text(
        json.dumps({"services": {"web": web, "db": database}, "volumes": {"data": {}}})
    )
    return root


@contextmanager
def lab_project(installation, parent):
    """Create the sample project, and take its lab down afterwards."""
    installation.run("quorate", "init", "mine", "--lab", cwd=parent)
    project = LabProject(installation, parent / "mine")
    try:
        yield project
    finally:
        project.quorate("lab down")


def upload_busybox(lab, name, *programs):
    """Serve an image that has only these programs, and return its reference."""
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
        for program in programs:
            archive.add(static_busybox(), f"bin/{program}")
    return upload_image(lab, name, [upload_layer(lab, layer)], {})


def pulumi_environment(account):
    """Put the Pulumi CLI on PATH, and select the lab."""
    environment = installer_environment() | {
        "PATH": f"{account.installation.commands}:{built_program()}:{SYSTEM_PATH}",
        "PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION": "true",
        "XDG_CACHE_HOME": str(CACHE_HOME),  # `lab env` would download Compose again.
        **LESS_GARBAGE_COLLECTION,
    }
    exports = shlex.split(account.quorate("lab env", env=environment))
    return environment | dict(word.split("=", 1) for word in exports if "=" in word)
