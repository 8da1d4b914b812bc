"""The identity of a database on RDS, which labels and records store as a string."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.contract.databases import ManagedDatabase


@dataclass(frozen=True)
class DatabaseIdentity:
    """A key in `databases`, its instance's ID and a hash of POSTGRES_DB. All are empty for a container."""

    instance: str
    resource_id: str
    name_digest: str

    @classmethod
    def parse(cls, stored: str) -> DatabaseIdentity:
        instance, _, rest = stored.partition("/")
        resource_id, _, name_digest = rest.partition("/")
        return cls(instance, resource_id, name_digest)

    def __str__(self) -> str:
        return f"{self.instance}/{self.resource_id}/{self.name_digest}" if self.instance else ""

    def moved_to(self, instance: ManagedDatabase) -> DatabaseIdentity:
        return DatabaseIdentity(instance.name, instance.resource_id, self.name_digest)

    def shares_instance(self, other: DatabaseIdentity) -> bool:
        return (self.instance, self.resource_id) == (other.instance, other.resource_id)
