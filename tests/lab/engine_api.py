"""Queries Docker engines over their sockets, without the product's client.

A request takes about a millisecond, while the Docker CLI needs a tenth of a second of CPU.
"""

from __future__ import annotations

import http.client
import json
from typing import Any
from urllib.parse import quote

from quorate.swarm.docker.local_socket import UnixHTTPConnection


def ask(engine: str, path: str, timeout: float = 60.0, **filters: list[str]) -> Any:
    """Return the JSON response to a GET request. `engine` is a `docker_host` address.

    Raise OSError if the engine does not respond in time, and AssertionError if it returns an error.
    """
    connection = UnixHTTPConnection(engine.removeprefix("unix://"), timeout)
    try:
        connection.request("GET", f"{path}?filters={quote(json.dumps(filters))}" if filters else path)
        response = connection.getresponse()
        body = response.read()
    except http.client.HTTPException as error:
        raise OSError(f"{engine}: {error!r}") from error
    finally:
        connection.close()
    assert response.status == http.HTTPStatus.OK, body.decode(errors="replace")
    return json.loads(body)
