"""Uploads images straight to a lab's registry, with uncompressed layers.

`docker import` and `docker push` would unpack, repack and compress each layer, in every lab.
"""

import hashlib
import io
import json
import platform
import socket
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection

from quorate_lab.hosts.namespaces import inside
from quorate_lab.hosts.registry import ADDRESS

from .waiting import PATIENCE, eventually

MANIFEST = "application/vnd.docker.distribution.manifest.v2+json"
MANIFEST_LIST = "application/vnd.docker.distribution.manifest.list.v2+json"
CONFIG = "application/vnd.docker.container.image.v1+json"
LAYER = "application/vnd.docker.image.rootfs.diff.tar"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
CREATED = "2025-01-01T00:00:00Z"
BLOBS = "blobs"
"""The repository that receives each blob once. The images' repositories mount it from there."""


def upload_layer(lab, archive):
    """Upload an open tar archive, unless the registry has it. Return the layer's descriptor."""
    return _upload(lab, archive, LAYER)


def upload_image(lab, name, layers, settings):
    """Serve layers as `repository:tag`, and return the reference. `settings` has keys such as `Cmd`."""
    _upload_manifest(lab, name, layers, settings, ARCHITECTURES[platform.machine()])
    return f"{ADDRESS}/{name}"


def upload_platforms(lab, name, layers_by_architecture, settings):
    """Serve an image with a variant for each architecture as `repository:tag`."""
    manifests = [
        _upload_manifest(lab, f"{name}-{architecture}", layers, settings, architecture)
        | {"platform": {"os": "linux", "architecture": architecture}}
        for architecture, layers in layers_by_architecture.items()
    ]
    _put_manifest(lab, name, MANIFEST_LIST, manifests=manifests)


def _upload_manifest(lab, name, layers, settings, architecture):
    repository, _ = name.split(":")
    document = {
        "architecture": architecture,
        "os": "linux",
        "created": CREATED,
        "config": settings,
        "rootfs": {"type": "layers", "diff_ids": [layer["digest"] for layer in layers]},
        "history": [{"created": CREATED} for _ in layers],
    }
    config = _upload(lab, io.BytesIO(json.dumps(document).encode()), CONFIG)
    for blob in (config, *layers):
        _create(lab, "POST", f"/v2/{repository}/blobs/uploads/?mount={blob['digest']}&from={BLOBS}")
    return _put_manifest(lab, name, MANIFEST, config=config, layers=layers)


def _put_manifest(lab, name, media_type, **fields):
    repository, tag = name.split(":")
    body = json.dumps({"schemaVersion": 2, "mediaType": media_type, **fields}).encode()
    _create(lab, "PUT", f"/v2/{repository}/manifests/{tag}", body, {"Content-Type": media_type})
    return {
        "mediaType": media_type,
        "digest": f"sha256:{hashlib.sha256(body).hexdigest()}",
        "size": len(body),
    }


def _upload(lab, file, media_type):
    digest = f"sha256:{hashlib.file_digest(file, 'sha256').hexdigest()}"
    size = file.seek(0, io.SEEK_END)
    if _request(lab, "HEAD", f"/v2/{BLOBS}/blobs/{digest}").status != HTTPStatus.OK:
        location = _request(lab, "POST", f"/v2/{BLOBS}/blobs/uploads/").getheader("Location")
        file.seek(0)
        _create(lab, "PUT", f"{location}&digest={digest}", file, {"Content-Length": size})
    return {"mediaType": media_type, "digest": digest, "size": size}


def _create(lab, method, target, body=None, headers=()):
    status = _request(lab, method, target, body, headers).status
    assert status == HTTPStatus.CREATED, f"the registry returned {status} for {method} {target}"


def _request(lab, method, target, body=None, headers=()):
    with closing(HTTPConnection(ADDRESS, blocksize=1 << 20)) as connection:

        def connect():
            return socket.create_connection((connection.host, connection.port), PATIENCE)

        # The registry of a new lab may not be listening yet.
        connection.sock = eventually(lambda: inside(lab.names.fabric, connect))
        connection.request(method, target, body, dict(headers))
        return connection.getresponse()
