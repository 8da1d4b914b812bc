"""Bring a load its input: through the cluster's bucket if that works, and otherwise through the session."""

from __future__ import annotations

import os
import secrets
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from quorate.client.aws.errors import with_policy_hint
from quorate.client.request_table import RequestTable
from quorate.data.bucket import Bucket
from quorate.data.meter import Meter, format_size
from quorate.data.shell import Result, Shell
from quorate.data.supervised import Input, Node
from quorate.deploy.progress_events import Step
from quorate.errors import QuorateError
from quorate.settings.transfer_bucket import transfer_bucket

_HALF_HOUR_BYTES = 1_200_000_000
"""What Session Manager carries in half an hour."""


@dataclass
class Delivery:
    """The loads of one command. `meter` returns that of the current load."""

    table: RequestTable
    stack: str
    tick: Callable[[], None]
    meter: Callable[[], Meter]
    _has_uploaded: bool = False

    def load(
        self,
        shell: Shell,
        argv: Sequence[str],
        stdin: Iterable[bytes],
        path: Path | None,
        *,
        on_error_line: Callable[[str], None],
        meanwhile: Callable[[], None],
    ) -> Result:
        """See `Shell.load`."""
        assert shell.connection
        node = Node(shell.connection, self.tick)
        if path is None:
            source = Input(given=b"".join(stdin))
        elif sign := self._signer(node):
            source = self._upload(stdin, sign)
        else:
            self._warn_if_slow(path)
            return shell.run(argv, stdin=stdin, on_error_line=on_error_line, meanwhile=meanwhile)
        return node.load([*shell.prefix, *argv], source, on_error_line, meanwhile)

    def delete_uploads(self) -> None:
        """Call this once everything is loaded. Until then, a repeat can use the uploads."""
        if self._has_uploaded:
            try:
                self._bucket.clear()
            except QuorateError as error:
                self.meter().report(f"warning: the upload stays in S3 until it expires: {error}")

    @cached_property
    def _bucket(self) -> Bucket:
        aws = self.table.session
        account = self.table.caller().split(":")[4]
        name = transfer_bucket(account, aws.region_name, self.table.cluster)
        return Bucket(aws, name, account, self.stack, self.tick)

    def _signer(self, node: Node) -> Callable[[str], str] | None:
        """Try the whole path with a few bytes, because any policy or route on it may refuse."""
        try:
            if not self._bucket.exists():
                return None
            (digest,), _ = self._bucket.upload([secrets.token_bytes()])
            self._has_uploaded = True
            sign = self._bucket.signer(node.aws_endpoint)
            node.require_download(sign(digest), digest)
        except QuorateError as error:
            self.tick()  # A lost lock is no reason to stream.
            reason = with_policy_hint(error, "Attach the stack's output `transferPolicy`")
            self.meter().report(f"using Session Manager instead of S3: {reason}")
            return None
        return sign

    def _upload(self, chunks: Iterable[bytes], sign: Callable[[str], str]) -> Input:
        meter = self.meter()
        meter.report(Step("uploading to S3"))
        parts, skipped = self._bucket.upload(chunks)
        reused = f" ({format_size(skipped)} was already in S3)" if skipped else ""
        meter.report(Step(f"uploaded {meter.summary}{reused}"))
        size = meter.count
        meter.restart(size)

        def on_fed(count: int) -> None:
            meter.count = size * count // max(len(parts), 1)

        return Input(parts=parts, sign=sign, on_fed=on_fed)

    def _warn_if_slow(self, path: Path) -> None:
        size = self._size_of(path)
        if size > _HALF_HOUR_BYTES:
            self.meter().report(
                f"warning: {format_size(size)} may take {30 * size // _HALF_HOUR_BYTES} minutes through "
                "Session Manager, and the import fails if AWS ends the session. To use S3, set the "
                "cluster's `dataTransfers: true`, and attach its output `transferPolicy`"
            )

    def _size_of(self, path: Path) -> int:
        size = path.stat().st_size if path.is_file() else 0
        for directory, _, names in os.walk(path):
            for name in names:
                self.tick()
                with suppress(OSError):  # The load reports it.
                    size += Path(directory, name).lstat().st_size
        return size
