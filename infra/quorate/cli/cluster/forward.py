"""`quorate cluster forward`: forward a loopback port to a task of a service."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.cluster import access, common
from quorate.cli.command import Parser, complain, printable
from quorate.cli.json_output import print_json
from quorate.cli.options import integer, invalid_value

DESCRIPTION = """\
Forward a TCP port on 127.0.0.1 to a running task of a service, until you press
Ctrl-C or the task stops. The task's port does not have to be published. Without
LOCAL, the same port number is used if it is available, otherwise any free one."""
EXAMPLES = """\
quorate cluster forward shop_web 8080:80
quorate cluster forward shop_db 5432
quorate cluster forward shop_web 0:80 --task 2 --json"""
_MAX_PORT = 65535


def parser() -> Parser:
    parser = common.new_parser("forward", forward, DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    access.add_task_choice(parser)
    parser.add_argument(
        "ports",
        type=_ports,
        metavar="[LOCAL:]PORT",
        help="The local port (0 for any free one), and the port on which the task listens",
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return forward(parser().parse_args(argv))


def forward(arguments: argparse.Namespace) -> int:
    from quorate.client.access import port_forward
    from quorate.client.access.find_tasks import task_login

    local_port, port = arguments.ports
    table = common.open_table(arguments)
    with (
        port_forward.listen(local_port, port) as listener,
        task_login(table, arguments.service, arguments.task, arguments.node) as login,
    ):
        address, local_port = listener.getsockname()
        if arguments.json:
            fields = {"address": address, "local_port": local_port, "port": port}
            names = {"cluster": table.cluster, "task": login.task, "node": login.tunnel.node}
            print_json({**names, **fields})
        else:
            target = f"port {port} of {login.description}"
            print(
                printable(f"Forwarding {address}:{local_port} to {target}. Press Ctrl-C to stop."), flush=True
            )
        port_forward.forward(listener, login, port, lambda text: complain(common.PROGRAM, f"warning: {text}"))


def _ports(text: str) -> tuple[int | None, int]:
    local, separator, port = text.rpartition(":")
    try:
        return integer(0, _MAX_PORT)(local or "0") if separator else None, integer(1, _MAX_PORT)(port)
    except argparse.ArgumentTypeError:
        expected = f"expected PORT or LOCAL:PORT with numbers up to {_MAX_PORT}, such as 8080:80"
        raise invalid_value(text, f"{expected}. The local address is always 127.0.0.1") from None
