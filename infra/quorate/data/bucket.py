"""One stack's uploads in the cluster's bucket.

A stream is stored in parts that are named after their SHA-256. So a repeat skips exactly the bytes that have
arrived, and the node can verify each part and ask for it again.
"""

from __future__ import annotations

import base64
import hashlib
import tempfile
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, wait
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import IO, Any

from boto3 import Session
from botocore.config import Config

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.background import in_background
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.errors import Failed

_PART_BYTES = 16 * 2**20
_PARALLEL_CALLS = 4
_URL_SECONDS = 900
_REUSE = timedelta(days=1)
"""An older part is uploaded again, so that it does not expire during the load."""
_CALLS = Config(
    connect_timeout=10,
    read_timeout=60,
    retries={"total_max_attempts": 8, "mode": "standard"},
    signature_version="s3v4",
)


class Bucket:
    """The objects under one prefix. Requires the stack's lock, which `tick` keeps. Methods raise Unknown."""

    def __init__(self, aws: Session, name: str, account: str, stack: str, tick: Callable[[], None]) -> None:
        self._aws = aws
        self._s3: Any = aws.client("s3", config=_CALLS)
        self._name = name
        self._own = {"Bucket": name, "ExpectedBucketOwner": account}
        self._prefix = f"{stack}/"
        self._tick = tick

    def exists(self) -> bool:
        with translate_aws_errors("s3 ListObjectsV2"):
            s3 = self._aws.client("s3", config=SHORT_CALLS)  # This machine may have no route to S3.
            try:
                s3.list_objects_v2(**self._own, Prefix=self._prefix, MaxKeys=1)
            except s3.exceptions.NoSuchBucket:
                return False
        return True

    def upload(self, chunks: Iterable[bytes]) -> tuple[list[str], int]:
        """Return the digests of a stream's parts, and the number of bytes that were already there."""
        oldest = datetime.now(UTC) - _REUSE
        present = {entry["Key"] for entry in self._objects() if entry["LastModified"] > oldest}
        digests = []
        skipped = 0

        def uploads() -> Iterator[Callable[[], None]]:
            nonlocal skipped
            for digest, file in _parts(chunks):
                digests.append(digest)
                if self._prefix + digest in present:
                    skipped += file.tell()
                    file.close()
                else:
                    yield partial(self._put, digest, file)

        self._run("s3 PutObject", uploads())
        return digests, skipped

    def signer(self, endpoint: str) -> Callable[[str], str]:
        """Return a function from a digest to its URL, which is a secret."""
        # By default, boto3 signs for S3's global name, which a VPC endpoint does not serve.
        style = Config(s3={"addressing_style": "path" if endpoint else "virtual"})
        s3 = self._aws.client("s3", endpoint_url=endpoint or None, config=_CALLS.merge(style))

        def sign(digest: str) -> str:
            part = {"Bucket": self._name, "Key": self._prefix + digest}
            with translate_aws_errors("s3 GetObject"):
                return str(s3.generate_presigned_url("get_object", part, _URL_SECONDS))

        return sign

    def clear(self) -> None:
        delete = partial(self._s3.delete_object, **self._own)
        self._run("s3 DeleteObject", [partial(delete, Key=entry["Key"]) for entry in self._objects()])

    def _objects(self) -> Iterator[dict[str, Any]]:
        with translate_aws_errors("s3 ListObjectsV2"):
            response = all_pages(self._s3).list_objects_v2(**self._own, Prefix=self._prefix)
        yield from response.get("Contents", ())

    def _put(self, digest: str, file: IO[bytes]) -> None:
        checksum = base64.b64encode(bytes.fromhex(digest)).decode()
        with file:
            file.seek(0)
            self._s3.put_object(**self._own, Key=self._prefix + digest, Body=file, ChecksumSHA256=checksum)

    def _run(self, operation: str, calls: Iterable[Callable[[], None]]) -> None:
        running: list[Future[None]] = []

        def wait_for_oldest() -> None:
            self._tick()
            if wait(running[:1], timeout=1).done:
                with translate_aws_errors(operation):
                    running.pop(0).result()

        for call in calls:
            running.append(in_background(call))
            while len(running) >= _PARALLEL_CALLS:
                wait_for_oldest()
        while running:
            wait_for_oldest()


def _parts(chunks: Iterable[bytes]) -> Iterator[tuple[str, IO[bytes]]]:
    """Yield each part's digest and a temporary file, which the caller closes. Files keep memory constant."""
    remaining = filter(None, chunks)
    chunk = next(remaining, b"")
    while chunk:
        digest = hashlib.sha256()
        try:
            with ExitStack() as unfinished:
                file = unfinished.enter_context(tempfile.TemporaryFile())
                while chunk and (room := _PART_BYTES - file.tell()):
                    file.write(chunk[:room])
                    digest.update(chunk[:room])
                    chunk = chunk[room:] or next(remaining, b"")
                file.flush()
                unfinished.pop_all()
        except OSError as error:
            raise Failed(
                f"cannot write a temporary file: {error.strerror}. Set TMPDIR to a directory with "
                f"{_PARALLEL_CALLS * _PART_BYTES >> 20} MiB free"
            ) from error
        yield digest.hexdigest(), file
