"""Delete tracked connections by mark, like `conntrack --delete --mark`.

Sources: netlink(7), and linux/netfilter/nfnetlink_conntrack.h for the numbers.
"""

from __future__ import annotations

import os
import socket
import struct

NETLINK_NETFILTER = 12
DELETE = 1 << 8 | 2  # NFNL_SUBSYS_CTNETLINK, IPCTNL_MSG_CT_DELETE
REQUEST_WITH_ANSWER = 0x1 | 0x4  # NLM_F_REQUEST, NLM_F_ACK
CTA_MARK = 8
CTA_MARK_MASK = 21
HEADER = struct.Struct("=IHHII")


def forget_flows(mark: int) -> None:
    """Delete the conntrack entries with this mark in the thread's network namespace. Raises OSError."""
    body = struct.pack("=BBH", socket.AF_INET, 0, 0)
    for attribute, value in ((CTA_MARK, mark), (CTA_MARK_MASK, 0xFFFFFFFF)):
        body += struct.pack("=HH", 8, attribute) + value.to_bytes(4, "big")
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
        kernel.send(HEADER.pack(HEADER.size + len(body), DELETE, REQUEST_WITH_ANSWER, 1, 0) + body)
        (code,) = struct.unpack_from("=i", kernel.recv(4096), HEADER.size)
    if code:
        raise OSError(-code, os.strerror(-code))
