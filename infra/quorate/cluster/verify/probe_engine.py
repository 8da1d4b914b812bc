"""The Engine API calls that only `quorate cluster verify` makes."""

from __future__ import annotations

import json
import re
import time
from http import HTTPStatus
from typing import Any

from quorate.contract.verification import LABEL_VERIFY
from quorate.contract.volume_options import DRIVER
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw


class ProbeEngine(StackEngine):
    """A client for a node's engine. Methods raise Unknown (no response) or EngineRefused."""

    def listed(self, kind: str, **options: Any) -> list[Raw]:
        """Return the nodes, services, tasks, networks, configs, containers or images."""
        objects = self._call(f"{kind} list", lambda api: getattr(api, f"{kind}s")(**options))
        return list(objects or ())

    def labelled(self, kind: str, run: str = "", **options: Any) -> list[Raw]:
        """Return the objects of a run, or of all runs."""
        label = f"{LABEL_VERIFY}={run}" if run else LABEL_VERIFY
        return self.listed(kind, filters={"label": label}, **options)

    def inspect(self, kind: str, name: str) -> Raw | None:
        """Return a container, image or volume, or None if it does not exist."""
        try:
            return dict(self._call(f"{kind} inspect", lambda api: getattr(api, f"inspect_{kind}")(name)))
        except EngineRefused as refusal:
            if refusal.status != HTTPStatus.NOT_FOUND:
                raise
        return None

    def discard(self, kind: str, name: str, **options: Any) -> None:
        """Remove an object if it exists."""
        self._remove(f"{kind} remove {name}", lambda api: getattr(api, f"remove_{kind}")(name, **options))

    def forget_durable_volume(self, name: str) -> None:
        """Remove a durable volume's name from this engine, which deletes no data."""
        volume = self.inspect("volume", name)
        if volume and volume.get("Driver") == DRIVER:
            self.discard("volume", name)

    def load_image(self, archive: bytes) -> str:
        """Load an image without a name, and return its ID."""
        output = self._call("image load", lambda api: json.dumps(list(api.load_image(archive, quiet=True))))
        match = re.search(r"Loaded image ID: (?P<id>sha256:[0-9a-f]{64})", output)
        if not match:
            raise Failed(f"the engine did not load the probe image: {output:.200}")
        return match["id"]

    def pull_image(self, image: str, login: str, seconds: float) -> None:
        """Pull an image that has a tag or digest. Unlike the SDK, this sends no credentials but `login`."""
        action = f"pull of {image}"
        deadline = time.monotonic() + seconds

        def pull(api: Any) -> str:
            url = f"{api.base_url}/v{api.api_version}/images/create"
            options = {"headers": {"X-Registry-Auth": login}, "stream": True, "timeout": seconds}
            with api.post(url, params={"fromImage": image}, **options) as response:
                if not response.ok:
                    return str(response.json().get("message"))
                for line in response.iter_lines():
                    if not line:
                        continue
                    event = json.loads(line)
                    if "error" in event:
                        return str(event["error"])
                    if time.monotonic() > deadline:
                        raise Unknown(f"{action}: not complete after {seconds:.0f} s")
            return ""

        if problem := self._call(action, pull):
            raise EngineRefused(action, HTTPStatus.OK, problem)
