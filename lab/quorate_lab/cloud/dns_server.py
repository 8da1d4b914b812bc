"""The simulated internet's DNS server, on the UDP port with the number of the cloud's loopback endpoint.

It answers from the external records and the delegated Route 53 zones.
DNS UPDATE (RFC 2136) changes the former.
"""

from __future__ import annotations

import socket
from contextlib import suppress
from threading import RLock, Thread
from typing import TYPE_CHECKING

from quorate.domains import canonical_name, enclosing_names
from quorate.errors import Failed
from quorate_lab.cloud.external_records import EXTERNAL_RECORDS

if TYPE_CHECKING:
    from dns.message import Message


class DnsServer:
    """Serves from its creation until `stop`. `lock` guards the cloud's state."""

    def __init__(self, address: tuple[str, int], lock: RLock) -> None:
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._lock = lock
        self._is_stopping = False
        try:
            self._socket.bind(address)
        except OSError as error:
            self._socket.close()
            raise Failed(f"cannot serve the lab's DNS on UDP port {address[1]}: {error.strerror}") from error
        self._thread = Thread(target=self._serve, name="dns", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._is_stopping = True
        self._socket.sendto(b"", self._socket.getsockname())
        self._thread.join()
        self._socket.close()
        EXTERNAL_RECORDS.clear()

    def _serve(self) -> None:
        while True:
            data, client = self._socket.recvfrom(65535)
            if self._is_stopping:
                return
            import dns.exception
            import dns.message

            with self._lock, suppress(dns.exception.DNSException, IndexError, OSError):
                self._socket.sendto(
                    _respond(dns.message.from_wire(data)).to_wire(origin=dns.name.root), client
                )


def _respond(request: Message) -> Message:
    import dns.message
    import dns.rcode
    import dns.rrset
    import dns.update

    from quorate_lab.cloud.hosted_zones import public_dns

    response = dns.message.make_response(request, recursion_available=True)
    if isinstance(request, dns.update.UpdateMessage):
        for change in request.update:
            key = (canonical_name(str(change.name)), change.rdtype.name)
            if change.deleting:
                EXTERNAL_RECORDS.pop(key, None)
            else:
                EXTERNAL_RECORDS.setdefault(key, []).extend(canonical_name(str(value)) for value in change)
        return response
    question = request.question[0]
    records = public_dns()
    name, known = canonical_name(str(question.name)), {name for name, _ in records}
    candidates = (name, *(f"*.{parent}" for parent in enclosing_names(name)[1:]))
    if (owner := next((candidate for candidate in candidates if candidate in known), None)) is None:
        response.set_rcode(dns.rcode.NXDOMAIN)
    elif values := records.get((owner, question.rdtype.name)):
        response.answer.append(dns.rrset.from_text_list(question.name, 0, "IN", question.rdtype, values))
    return response
