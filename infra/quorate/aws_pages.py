"""Read every page of an AWS listing. Any page may be short or empty, even for a lookup by name."""

from __future__ import annotations

from functools import partial
from typing import Any, TypeVar, cast

Client = TypeVar("Client")


def all_pages(client: Client) -> Client:
    """Wrap a boto3 client so that its listings return all pages, unless a call sets a page size."""
    return cast("Client", _AllPages(client))


class _AllPages:
    def __init__(self, client: Any) -> None:
        self._client = client

    def __getattr__(self, name: str) -> Any:
        if name in self._client.meta.method_to_api_mapping and self._client.can_paginate(name):
            return partial(self._merged, name)
        return getattr(self._client, name)

    def _merged(self, operation: str, **arguments: Any) -> Any:
        if any(name.lower().startswith(("max", "limit", "pagesize")) for name in arguments):
            return getattr(self._client, operation)(**arguments)
        pages = self._client.get_paginator(operation).paginate(**arguments)
        listings: dict[str, list[Any]] = {}
        for page in pages:
            for key in (key.expression for key in pages.result_keys):
                if isinstance(page.get(key), list):
                    listings.setdefault(key, []).extend(page[key])
        return page | listings
