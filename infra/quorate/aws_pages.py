"""Read every page of an AWS listing. Any page may be short or empty, even for a lookup by name.

botocore's paginators fetch the pages. Their `build_full_result` is not used to merge them, because it skips a
page that lacks its list.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any, TypeVar, cast

from quorate.errors import Unknown

Client = TypeVar("Client")
_PAGE_SIZE = 500
"""The maximum of DescribeVolumes."""
_ACCOUNT_ARGUMENTS = frozenset({"Filters", "Owners", "OwnerIds", "IncludeDeprecated", "IncludeDisabled"})


def all_pages(client: Client, *, checked: bool = False) -> Client:
    """Wrap a boto3 client so that its listings return all pages, unless a call sets a page size.

    With `checked`, a page that lacks its list raises Unknown. Some services, such as S3, omit an empty list.
    """
    return cast("Client", _AllPages(client, checked=checked))


def paginate(client: Any, operation: str, **arguments: Any) -> Any:
    """Return the pages of a listing, with a page size if it covers the whole account.

    Without one, EC2 and S3 send everything in one response, which can fail in a large account.
    """
    if _lists_account(client, operation, arguments):
        request = client.meta.service_model.operation_model(client.meta.method_to_api_mapping[operation])
        limit = request.input_shape.members.get("MaxResults")
        size = min(_PAGE_SIZE, limit.metadata.get("max", _PAGE_SIZE)) if limit else _PAGE_SIZE
        arguments["PaginationConfig"] = {"PageSize": size}
    return client.get_paginator(operation).paginate(**arguments)


def _lists_account(client: Any, operation: str, arguments: Mapping[str, Any]) -> bool:
    """EC2 rejects a page size with IDs, and a lookup by a filter on IDs needs none."""
    by_id = any(entry["Name"].endswith("-id") for entry in arguments.get("Filters", ()))
    if by_id or not arguments.keys() <= _ACCOUNT_ARGUMENTS:
        return False
    return operation == "list_buckets" or client.meta.service_model.service_name == "ec2"


class _AllPages:
    def __init__(self, client: Any, *, checked: bool) -> None:
        self._client = client
        self._checked = checked

    def __getattr__(self, name: str) -> Any:
        if name in self._client.meta.method_to_api_mapping and self._client.can_paginate(name):
            return partial(self._merged, name)
        return getattr(self._client, name)

    def _merged(self, operation: str, **arguments: Any) -> Any:
        if any(name.lower().startswith(("max", "limit", "pagesize")) for name in arguments):
            return getattr(self._client, operation)(**arguments)
        pages = paginate(self._client, operation, **arguments)
        listings: dict[str, list[Any]] = {}
        for page in pages:
            for key in (key.expression for key in pages.result_keys):
                if isinstance(page.get(key), list):
                    listings.setdefault(key, []).extend(page[key])
                elif self._checked:
                    raise Unknown(f"AWS's response to {operation} lacks {key}. Run the command again")
        return page | listings
