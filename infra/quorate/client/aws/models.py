"""Load botocore's service models quickly, and once per process. Loading is most of the cost of a client.

With botocore's own loader, a process that creates three clients needs about 15% more CPU time.
"""

from __future__ import annotations

import gzip
import os
from functools import cache, cached_property
from pathlib import Path
from typing import Any

import msgspec
from botocore.loaders import JSONFileLoader, Loader, create_loader

_CLIENT_MODELS = frozenset({"service-2", "endpoint-rule-set-1", "paginators-1"})
"""Every service is listed as having these. A client copes with a missing file of paginators."""


@cache
def shared_loader(data_path: str | None) -> Loader:
    """Return the loader for all sessions with this AWS_DATA_PATH."""
    paths = create_loader(data_path).search_paths
    return _Loader(paths, file_loader=_FileLoader(), include_default_search_paths=False)


class _Loader(Loader):
    def list_available_services(self, type_name: str) -> list[str]:
        """botocore would search the directories of 400 services, for each type of model."""
        if type_name in _CLIENT_MODELS:
            return self._services
        return super().list_available_services(type_name)

    @cached_property
    def _services(self) -> list[str]:
        folders = filter(os.path.isdir, self.search_paths)
        return sorted({entry.name for folder in folders for entry in os.scandir(folder) if entry.is_dir()})


class _FileLoader(JSONFileLoader):
    def load_file(self, file_path: str) -> Any:
        """botocore decodes each object into an OrderedDict, which takes several times as long."""
        plain = Path(f"{file_path}.json")
        compressed = Path(f"{file_path}.json.gz")
        if plain.is_file():
            return msgspec.json.decode(plain.read_bytes())
        if compressed.is_file():
            return msgspec.json.decode(gzip.decompress(compressed.read_bytes()))
        return None
