"""Copy an image between registries through a node's engine, which has the cluster's mirror and proxy."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from typing import Any

from quorate.errors import Failed
from quorate.swarm.docker.stack_client import StackEngine

_PUSHED = re.compile(r"digest: (sha256:[0-9a-f]{64}) size: ([0-9]+)")


class ImageCopier(StackEngine):
    """Methods raise Failed or Unknown. Unlike the SDK, they send none of this machine's credentials."""

    def architecture(self) -> str:
        return str(self._call("version", lambda api: api.version())["Arch"])

    def copy(
        self, source: str, architecture: str, target: str, login: str, meanwhile: Callable[[], None]
    ) -> tuple[str, int]:
        """Push one architecture of `source` as REPOSITORY:TAG, and return its manifest's digest and size."""
        self._transfer(
            "/images/create", {"fromImage": source, "platform": f"linux/{architecture}"}, "", meanwhile
        )
        image = self._call("image inspect", lambda api: api.inspect_image(source))
        if image["Architecture"] != architecture:
            raise Failed(f"the engine pulled {source} for {image['Architecture']} instead of {architecture}")
        repository, _, tag = target.rpartition(":")
        self._call("image tag", lambda api: api.tag(image["Id"], repository, tag))
        status = self._transfer(f"/images/{repository}/push", {"tag": tag}, login, meanwhile)
        if not (pushed := _PUSHED.search(status)):
            raise Failed(f"the engine reported no digest for {target}")
        return pushed[1], int(pushed[2])

    def _transfer(
        self, path: str, query: Mapping[str, str], login: str, meanwhile: Callable[[], None]
    ) -> str:
        """Follow a pull or a push, and return its last status."""

        def follow(api: Any) -> str:
            url = f"{api.base_url}/v{api.api_version}{path}"
            status = ""
            headers = {"X-Registry-Auth": login}
            with api.post(url, params=query, headers=headers, stream=True, timeout=self._timeout) as response:
                for event in map(json.loads, filter(None, response.iter_lines())):
                    if "error" in event or not response.ok:
                        raise Failed(f"{event.get('error') or event.get('message')!s:.300}")
                    status = event.get("status", status)
                    meanwhile()
            return status

        return str(self._call("image transfer", follow))
