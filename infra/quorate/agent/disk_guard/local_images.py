"""Lists and removes the local engine's images. Nothing is forced, so the engine refuses an image in use."""

from __future__ import annotations

import http.client
import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime
from http import HTTPStatus
from typing import Any
from urllib.parse import quote

from quorate.agent.sampler.inventory import ANONYMOUS_NAME, LABEL_SERVICE
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.local_socket import UnixHTTPConnection, socket_path
from quorate.swarm.state.volumes import is_runtime_path

_TIMEOUT_SECONDS = 120.0  # removing a large image from a busy disk is slow
_NOTABLE_BYTES = 2**29
_LABEL_TASK = "com.docker.swarm.task.id"
_FINISHED = frozenset({"exited", "dead"})
_NO_SUCH_IMAGE = frozenset({HTTPStatus.NOT_FOUND, HTTPStatus.BAD_REQUEST, HTTPStatus.MOVED_PERMANENTLY})
"""The engine responds to a malformed name with 400 or a redirect."""
_USES = {"event": ["pull", "tag", "create", "die"], "type": ["image", "container"]}


@dataclass(frozen=True)
class Container:
    """A container of the image with the ID `image`.

    It is `disposable` if it belongs to a finished task, which Swarm never restarts, and is not the only
    record of any data: Swarm deletes an anonymous volume through its container, and the sampler finds
    writable bind mounts there.
    """

    id: str
    image: str
    created: float
    finished: bool
    disposable: bool


@dataclass(frozen=True)
class Image:
    """An image with its tags and digests, its build time and its containers."""

    id: str
    references: tuple[str, ...]
    built: float
    containers: tuple[Container, ...]

    @property
    def name(self) -> str:
        return self.references[0] if self.references else self.id


class LocalImages:
    """Methods raise Unknown if the engine's response is missing or malformed."""

    def __init__(self, docker_host: str) -> None:
        self._socket = socket_path(docker_host)

    def images(self) -> list[Image]:
        """Return the images. Containers are listed last, so that they are as recent as possible."""
        with _parsing():
            images = self._list("/images/json")
            containers = list(_read_containers(self._list("/containers/json?all=1")))
            return [_read_image(raw, containers) for raw in images]

    def resolve(self, name: str) -> str | None:
        """Return the ID of the image with this name, or None if the node does not have it."""
        path = f"/images/{quote(name, safe='/:@')}/json"
        status, body = self._request("GET", path)
        if status in _NO_SUCH_IMAGE:
            return None
        with _parsing():
            return str(json.loads(_successful(path, status, body))["Id"])

    def uses_between(self, start: float, end: float) -> dict[str, float]:
        """Return when images were last pulled, tagged or run, by ID. The engine keeps only 256 events."""
        path = f"/events?since={start:.9f}&until={end:.9f}&filters={quote(json.dumps(_USES))}"
        with _parsing():
            events = map(json.loads, _successful(path, *self._request("GET", path)).splitlines())
            by_name = {_image_name(event): float(event["timeNano"]) / 1e9 for event in events}
        in_order = sorted(by_name, key=by_name.__getitem__)
        return {image: by_name[name] for name in in_order if (image := self.resolve(name))}

    def finished_at(self, container: Container) -> float | None:
        """Return the Unix time at which a container stopped, or None if it no longer exists."""
        path = f"/containers/{container.id}/json"
        status, body = self._request("GET", path)
        if status == HTTPStatus.NOT_FOUND:
            return None
        with _parsing():
            state = json.loads(_successful(path, status, body))["State"]
            return datetime.fromisoformat(state["FinishedAt"]).timestamp()

    def describe_largest(self) -> str:
        """Name the service or local volume that uses the most space, if that is known and notable.

        The engine visits every file for this.
        """
        sizes = Counter[str]()
        with suppress(Unknown), _parsing():
            usage = json.loads(_successful("/system/df", *self._request("GET", "/system/df")))
            for raw in usage["Containers"] or ():
                service = (raw["Labels"] or {}).get(LABEL_SERVICE)
                sizes[f"service {service}" if service else f"container {raw['Id']:.12}"] += raw.get(
                    "SizeRw", 0
                )
            for raw in usage["Volumes"] or ():
                sizes[f"volume {raw['Name']:.64}"] = raw["UsageData"]["Size"]
        name, size = max(sizes.items(), key=lambda entry: entry[1], default=("", 0))
        return f"{name} uses {size / 2**30:.1f} GiB" if size >= _NOTABLE_BYTES else ""

    def remove_container(self, container: Container) -> None:
        """Remove a container, but no volume. Raises Failed if the engine refuses."""
        self._delete(f"/containers/{container.id}")

    def remove(self, image: Image) -> None:
        """Remove an image and its containers, but no volume. Raises Failed if the engine refuses."""
        for container in image.containers:
            self.remove_container(container)
        # The engine deletes an image by its ID only if it has a single name.
        for reference in image.references[1:]:
            if self.resolve(reference) == image.id:
                self._delete(f"/images/{quote(reference, safe='/:@')}")
        self._delete(f"/images/{image.id}")

    def _delete(self, path: str) -> None:
        status, body = self._request("DELETE", path)
        if status not in {HTTPStatus.OK, HTTPStatus.NO_CONTENT, HTTPStatus.NOT_FOUND}:
            with _parsing():
                raise Failed(str(json.loads(body)["message"]))

    def _list(self, path: str) -> list[Any]:
        listed = json.loads(_successful(path, *self._request("GET", path)))
        if not isinstance(listed, list):
            raise Unknown(f"the engine did not respond to {path} with a list")
        return listed

    def _request(self, method: str, path: str) -> tuple[int, bytes]:
        connection = UnixHTTPConnection(self._socket, _TIMEOUT_SECONDS)
        try:
            connection.request(method, path)
            response = connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            raise Unknown(f"the engine did not respond to {method} {path}: {error!r}") from error
        finally:
            connection.close()


def _successful(path: str, status: int, body: bytes) -> bytes:
    if status != HTTPStatus.OK:
        raise Unknown(f"the engine responded to {path} with status {status}")
    return body


@contextmanager
def _parsing() -> Iterator[None]:
    try:
        yield
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise Unknown(f"unexpected response from the engine ({type(error).__name__})") from error


def _image_name(event: Mapping[str, Any]) -> str:
    actor = event["Actor"]
    return str(actor["ID"] if event["Type"] == "image" else actor["Attributes"]["image"])


def _read_containers(listed: Iterable[Mapping[str, Any]]) -> Iterator[Container]:
    """Yield the containers, newest first. The newest with a service's bind mount counts as its record."""
    recorded: set[tuple[str, str]] = set()
    for raw in sorted(listed, key=lambda raw: -float(raw["Created"])):
        labels = raw["Labels"] or {}
        mounts = raw["Mounts"] or ()
        binds = {
            (labels.get(LABEL_SERVICE, ""), mount["Source"])
            for mount in mounts
            if mount["Type"] == "bind" and mount["RW"] and not is_runtime_path(mount["Source"])
        }
        records_data = binds - recorded or any(
            ANONYMOUS_NAME.fullmatch(mount.get("Name", "")) for mount in mounts
        )
        recorded |= binds
        finished = raw["State"] in _FINISHED
        disposable = finished and _LABEL_TASK in labels and not records_data
        yield Container(raw["Id"], raw["ImageID"], float(raw["Created"]), finished, disposable)


def _read_image(raw: Mapping[str, Any], containers: Iterable[Container]) -> Image:
    names = [*(raw["RepoTags"] or ()), *(raw["RepoDigests"] or ())]
    return Image(
        raw["Id"],
        tuple(name for name in names if not name.startswith("<none>")),
        float(raw["Created"]),
        tuple(container for container in containers if container.image == raw["Id"]),
    )
