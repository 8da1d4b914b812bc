"""Explain why `quorate start` is not the next step for a stopped application."""

from __future__ import annotations

from quorate.app.application import Application
from quorate.client.data_records.store import RecordStore
from quorate.client.request_table import RequestTable
from quorate.errors import QuorateError


def stop_reason(table: RequestTable, application: Application) -> str:
    """Describe an unfinished switch of its data, or return an empty string."""
    try:
        record = RecordStore(table.session, table.cluster).read(application.stack)
    except QuorateError:
        return ""  # This is only advice. `start` checks the record itself.
    if record is None or record.open_switch is None:
        return ""
    copy = record.open_switch.incoming
    finish = application.command("data", "restore", copy)
    return f"its switch to copy {copy} is unfinished. If that command has ended, run `{finish}`"
