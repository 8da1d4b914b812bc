"""A stand-in for the Node.js image, with this machine's Node.js and npm."""

import io
import shutil
import tarfile
from pathlib import Path
from tempfile import TemporaryFile

from quorate_lab.hosts.registry import busybox_rootfs

from ..linked_files import linked_files
from ..uncompressed_images import upload_image, upload_layer

_ADDON_LIBRARIES = ("libdl.so.2", "libpthread.so.0", "librt.so.1", "libutil.so.1")
_DEBIAN_MODULES = Path("/usr/share/nodejs")
"""Debian's builds of both programs load their dependencies from here."""


def push_node_image(lab):
    """Serve the image as `node:lts`."""
    node, npm = (Path(shutil.which(program)).resolve() for program in ("node", "npm"))
    libraries = linked_files(node)
    libc = next(Path(library) for library in libraries if library.endswith("/libc.so.6"))
    libraries = {*libraries, *(str(libc.with_name(name)) for name in _ADDON_LIBRARIES)}
    trees = [_DEBIAN_MODULES if npm.is_relative_to(_DEBIAN_MODULES) else npm.parents[1]]
    links = {"usr/bin/node": node, "usr/bin/npm": npm, "usr/bin/env": "/bin/busybox"}
    with TemporaryFile() as file:
        with tarfile.open(fileobj=file, mode="w", dereference=True) as archive:
            for path in (node, *sorted(libraries), *trees):
                archive.add(path)
            for name, target in links.items():
                if Path("/", name) != target:
                    link = tarfile.TarInfo(name)
                    link.type, link.linkname = tarfile.SYMTYPE, str(target)
                    archive.addfile(link)
        file.seek(0)
        layers = [upload_layer(lab, io.BytesIO(busybox_rootfs())), upload_layer(lab, file)]
    environment = ["PATH=/usr/bin:/bin", "HOME=/tmp", "NPM_CONFIG_UPDATE_NOTIFIER=false"]
    upload_image(lab, "library/node:lts", layers, {"Env": environment})
