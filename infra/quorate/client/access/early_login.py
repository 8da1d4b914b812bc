"""Log in to the leader while a command is still importing its modules. A login mostly waits.

Keep this module's imports few: the login starts only after them.
"""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import Future, wait
from contextlib import ExitStack, contextmanager
from typing import Any

from quorate.client.access.leader_engine import EngineTunnel, leader_engine
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.session import CALLS, prompt_for_mfa
from quorate.client.background import SharedSession, in_background
from quorate.client.request_table import RequestTable

_LOGIN_SERVICES = ("ec2", "ec2-instance-connect", "ssm")
_UNUSED_LOGIN_SECONDS = 5.0
"""How long a command that has failed waits for its login in order to close it."""
_untaken: dict[RequestTable, tuple[Future[EngineTunnel], ExitStack]] = {}


@contextmanager
def early_login(table: RequestTable) -> Iterator[None]:
    """Start the login for the block's first `take_login`. It is closed with the block, used or not."""
    session: Any = SharedSession(table.session)
    table.session = session
    with translate_aws_errors(f"cluster {table.cluster}"):
        prompt_for_mfa(session.region_name)  # Only the main thread may use the terminal.
    opened = ExitStack()
    login = in_background(lambda: opened.enter_context(leader_engine(table)))
    _untaken[table] = login, opened
    try:
        # In the other thread, this work would take turns with the imports, and so delay the handshake.
        with translate_aws_errors(f"cluster {table.cluster}"):
            for service in _LOGIN_SERVICES:
                session.client(service, config=CALLS)
        yield
    except Exception:  # Ctrl-C does not wait. That login ends with this process.
        wait([login], _UNUSED_LOGIN_SECONDS)
        raise
    finally:
        _untaken.pop(table, None)
        login.add_done_callback(lambda _: opened.close())


@contextmanager
def take_login(table: RequestTable) -> Iterator[EngineTunnel]:
    """Yield the tunnel of the table's early login, or else a new one. Raises like `leader_engine`."""
    login, opened = _untaken.pop(table, (None, ExitStack()))
    with opened:
        yield login.result() if login else opened.enter_context(leader_engine(table))
