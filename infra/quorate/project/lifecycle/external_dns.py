"""The steps of `quorate up` for domains whose records the user creates at another DNS host."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import partial

from quorate.client.public_dns import look_up, points_to
from quorate.cluster.ingress.certificates import balancer_dns_name
from quorate.errors import Unknown
from quorate.project.lifecycle import certificates
from quorate.project.lifecycle.account import Account
from quorate.project.lifecycle.certificates import Record
from quorate.project.lifecycle.interfaces import Console
from quorate.project.lifecycle.stack_settings import settings_of
from quorate.project.lifecycle.steps import Step
from quorate.pulumi_project import Stack
from quorate.suggestions import suggest


class CertificateSteps:
    """Requests come before the image build and waits after it, so that the user can edit DNS meanwhile."""

    def __init__(self, stack: Stack, account: Account, timeout: float, console: Console) -> None:
        self._console = console
        self._stack = stack
        self._account = account
        self._timeout = timeout
        self._settings = settings_of(stack, skip_encrypted=True)
        self.missing = certificates.unissued(account, self._settings)
        self._shown: dict[Record, str] = {}

    @property
    def records(self) -> list[Record]:
        """The validation records of the pending requests."""
        return sorted({record for found in self.missing.values() if found for record in found.records})

    def requests(self) -> Iterator[Step]:
        for names, pending in self.missing.items():
            action = "show the records of the" if pending else "request a"
            yield f"{action} certificate for {', '.join(names)}", partial(self._request, names)

    def waits(self) -> Iterator[Step]:
        for names in self.missing:
            yield f"wait until you have created the DNS record for {names[0]}", partial(self._wait, names)

    def show(self, records: Iterable[Record]) -> None:
        heading = "Create these records at your DNS host. Keep them for renewals, and do not proxy them:"
        self._console.show_list(heading, _lines(self._stack, records))

    def _request(self, names: tuple[str, ...]) -> None:
        assert self._settings is not None
        pending = self.missing[names]
        arn = pending.arn if pending else certificates.request(self._account, self._settings, names)
        self.missing[names] = certificate = certificates.await_records(self._account, arn)
        self.show(certificate.records)

    def _wait(self, names: tuple[str, ...]) -> None:
        certificate = self.missing[names]
        assert certificate is not None
        self._console.event(
            names[0], f"waiting for the certificate. You can interrupt this, and run {suggest('up')} later"
        )
        certificates.await_issue(
            self._account, certificate.arn, self._timeout, partial(self._report, certificate.records)
        )
        self._console.event(names[0], "the certificate is issued")
        del self.missing[names]

    def _report(self, records: Iterable[Record]) -> None:
        for record in records:
            if (state := _state_of(record)) != self._shown.get(record):
                self._shown[record] = state
                self._console.event("dns", f"{record.name} {record.type} {record.value}: {state}")


def show_site_records(stack: Stack, account: Account, console: Console) -> list[Record]:
    """Show and return the records of the names that do not point to their load balancer yet."""
    settings = settings_of(stack, skip_encrypted=True)
    ingress = settings.ingress if settings else ()
    names = {entry.name: entry.all_domains for entry in ingress if entry.dns == "external"}
    plan = account.table.plan() if names else None
    records = set[Record]()
    for listener in plan.listeners if plan else ():
        if listener.name in names:
            target = balancer_dns_name(account.table.session, listener)
            records |= {Record(name, target) for name in names[listener.name]}
    if pending := [record for record in sorted(records) if not _exists(record)]:
        console.show_list(
            "To send visitors to this cluster, create these records at your DNS host:", _lines(stack, pending)
        )
        console.show(
            "A zone's own name needs an ALIAS record or CNAME flattening. Proxied names stay in this list."
        )
    return pending


def _exists(record: Record) -> bool:
    with suppress(Unknown):
        return points_to(record.name, record.value)
    return False


def _state_of(record: Record) -> str:
    try:
        values = look_up(record.name, record.type)
    except Unknown as error:
        return str(error)
    if record.value in values:
        return "found. ACM checks it within 30 minutes"
    return f"has the wrong value {min(values)}" if values else "not found yet"


def _lines(stack: Stack, records: Iterable[Record]) -> Iterator[str]:
    for record in records:
        if stack.is_lab:
            yield f"quorate lab dns '{record.name}' {record.type} {record.value}"
        else:
            yield f"{record.name}  {record.type}  {record.value}"
