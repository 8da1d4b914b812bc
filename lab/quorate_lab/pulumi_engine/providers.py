"""Find a resource's Pulumi provider: the default one, or one that the program declares."""

from __future__ import annotations

import threading

from quorate.errors import UsageError
from quorate_lab.provider.configuration import Configuration
from quorate_lab.provider.provider import Provider
from quorate_lab.provider.values import Values
from quorate_lab.pulumi_engine.state_store import StateStore

PREFIX = "pulumi:providers:"


class Providers:
    """A deployment's Pulumi providers by reference (URN::ID). Each is checked to point at this lab."""

    def __init__(self, default: Provider, nonce: str, store: StateStore) -> None:
        self.default = default
        self._nonce = nonce
        self._store = store
        self._made: dict[str, Provider] = {}
        self._lock = threading.Lock()

    def make(self, urn: str, type_: str, inputs: Values) -> None:
        """Configure a provider that the Pulumi program declares explicitly.

        Raises UsageError or Refused unless it is an AWS provider for this lab.
        """
        if type_ != f"{PREFIX}aws":
            raise UsageError(f"{type_}: the lab has a provider for aws only")
        with self._lock:
            self._made[urn] = Provider.configure(Configuration.parse(inputs), self._nonce)

    def of(self, reference: str) -> Provider:
        """Return the Pulumi provider for a reference, or the default provider if the reference is empty."""
        if not reference:
            return self.default
        urn = reference.rpartition("::")[0]
        if urn not in self._made:
            resource = self._store.current(urn)
            if resource is None:
                raise UsageError(f"{reference}: the state has no such provider")
            self.make(urn, resource.type, resource.inputs)
        return self._made[urn]

    def cancel_waits(self) -> None:
        """Cancel all polling for AWS resources to become ready, which makes the waiting operations fail."""
        for provider in (self.default, *self._made.values()):
            provider.cancel_waits()
