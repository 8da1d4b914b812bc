"""The S3 bucket that stores backups. A backup exists once its manifest has been written after its archive."""

from __future__ import annotations

import base64
import hashlib
import io
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import takewhile
from pathlib import Path
from typing import IO, Any

import botocore.session
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

from quorate.contract.backups import (
    ALWAYS_KEPT,
    BACKUP_ID,
    SUPERSEDED_TAG,
    BackupError,
    BackupReason,
    Manifest,
    archive_key,
    manifest_key,
    read_manifest,
)
from quorate.errors import UsageError
from quorate.suggestions import suggest
from quorate.swarm.backup.archive import check_archive
from quorate.swarm.cloud.errors import failure_of, require_field

LATEST = "latest"
S3_CALLS = Config(
    connect_timeout=5,
    read_timeout=60,
    retries={"total_max_attempts": 3, "mode": "standard"},
    # The legacy global endpoint of us-east-1 may be outside the VPC's gateway endpoint.
    s3={"us_east_1_regional_endpoint": "regional"},
    # Downloads are compared with the manifest instead.
    response_checksum_validation="when_required",
)
MAX_MANIFEST_BYTES = 16 * 2**20
PUT_ATTEMPTS = 3
TAGS = [{"Key": key, "Value": value} for key, value in SUPERSEDED_TAG.items()]


class BackupStore:
    """Reads and writes one bucket, in any region. Methods raise BackupError, or Unknown if S3 fails."""

    def __init__(self, s3: Any, bucket: str) -> None:
        self._s3 = s3
        self.bucket = bucket

    def ids(self) -> list[str]:
        """Return the IDs of all complete backups, newest first."""
        return _complete(self._objects())

    def manifest(self, backup: str) -> Manifest:
        """Return the manifest of a backup ID or of `latest`."""
        if backup == LATEST:
            if not (ids := self.ids()):
                raise BackupError(BackupReason.NOT_FOUND, f"bucket {self.bucket} contains no backups")
            backup = ids[0]
        if not BACKUP_ID.fullmatch(backup):
            raise UsageError(
                f"invalid backup {backup!r:.80}: expected latest or an ID from `cluster backup --list`"
            )
        with self._open(manifest_key(backup)) as body:
            manifest = read_manifest(body.read(MAX_MANIFEST_BYTES))
        if manifest.id != backup:
            raise BackupError(
                BackupReason.DAMAGED,
                f"the manifest of {backup} describes {manifest.id!r:.80}. Choose another backup",
            )
        return manifest

    def download(self, manifest: Manifest, archive: Path) -> None:
        """Download and check an archive. Also raises OSError."""
        archive.touch(mode=0o600)
        with self._open(archive_key(manifest.id)) as body, archive.open("wb") as file:
            shutil.copyfileobj(body, file)
        check_archive(archive, manifest)

    def upload(self, manifest: Manifest, archive: Path) -> None:
        """Store a backup without overwriting any object. Repeating an interrupted upload completes it."""
        with archive.open("rb") as file:
            self._put(archive_key(manifest.id), file, bytes.fromhex(manifest.sha256))
        document = manifest.to_json().encode()
        self._put(manifest_key(manifest.id), io.BytesIO(document), hashlib.sha256(document).digest())

    def mark_superseded(self, newest: str) -> None:
        """Let older backups of the same swarm expire, except for the ALWAYS_KEPT newest."""
        swarm = newest.partition("-")[2]
        objects = {
            backup: keys
            for backup, keys in self._objects().items()
            if backup.partition("-")[2] == swarm and backup <= newest
        }
        kept = _complete(objects)[:ALWAYS_KEPT]
        older = [
            key
            for entry in sorted(objects, reverse=True)
            if kept and entry < kept[-1]
            for key in objects[entry]
        ]
        # Tag the oldest first, so that an interruption leaves no untagged object behind a tagged one.
        with self._calling("object tagging"):
            for key in reversed(list(takewhile(self._is_untagged, older))):
                self._s3.put_object_tagging(Bucket=self.bucket, Key=key, Tagging={"TagSet": TAGS})

    def _is_untagged(self, key: str) -> bool:
        return TAGS[0] not in self._s3.get_object_tagging(Bucket=self.bucket, Key=key).get("TagSet", [])

    def _objects(self) -> dict[str, list[str]]:
        """Return the existing keys of each backup ID."""
        found: dict[str, list[str]] = {}
        with self._calling("ListObjectsV2"):
            for page in self._s3.get_paginator("list_objects_v2").paginate(Bucket=self.bucket):
                require_field(page, "KeyCount", "s3 ListObjectsV2")
                for key in (entry["Key"] for entry in page.get("Contents", [])):
                    if (match := BACKUP_ID.search(key)) and key in _keys(match[0]):
                        found.setdefault(match[0], []).append(key)
        return found

    def _put(self, key: str, body: IO[bytes], digest: bytes) -> None:
        checksum = base64.b64encode(digest).decode()
        with self._calling(f"PutObject {key}"):
            for attempt in range(1, PUT_ATTEMPTS + 1):
                body.seek(0)
                try:
                    response = self._s3.put_object(
                        Bucket=self.bucket, Key=key, Body=body, IfNoneMatch="*", ChecksumSHA256=checksum
                    )
                except ClientError as error:
                    # After a lost response, botocore's retry finds the object that it has just written.
                    if _code(error) == "PreconditionFailed" and self._digest(key) == digest:
                        return
                    if _code(error) != "ConditionalRequestConflict" or attempt == PUT_ATTEMPTS:
                        raise
                else:
                    require_field(response, "ETag", "s3 PutObject")
                    return

    def _digest(self, key: str) -> bytes:
        digest = hashlib.sha256()
        with self._open(key) as body:
            for chunk in body.iter_chunks(2**20):
                digest.update(chunk)
        return digest.digest()

    @contextmanager
    def _open(self, key: str) -> Iterator[Any]:
        with self._calling(f"GetObject {key}"):
            response = self._s3.get_object(Bucket=self.bucket, Key=key)
            require_field(response, "ETag", "s3 GetObject")
            try:
                yield response["Body"]
            finally:
                response["Body"].close()

    @contextmanager
    def _calling(self, operation: str) -> Iterator[None]:
        action = f"s3 {operation} in {self.bucket}"
        try:
            yield
        except (ClientError, BotoCoreError) as error:
            missing = {
                "NoSuchKey": f"the backup does not exist. Run {suggest('cluster backup --list')}",
                "NoSuchBucket": "the bucket does not exist. Check its name with `aws s3 ls`",
            }
            if isinstance(error, ClientError) and _code(error) in missing:
                raise BackupError(BackupReason.NOT_FOUND, f"{action}: {missing[_code(error)]}") from error
            raise failure_of(action, error) from error


def node_store(region: str, metadata: str, bucket: str) -> BackupStore:
    """Return a store that uses the instance role. Create a new one for each attempt."""
    session = botocore.session.Session()
    session.set_config_variable("metadata_service_num_attempts", 3)
    session.set_config_variable("ec2_metadata_v1_disabled", True)
    session.set_config_variable("ec2_metadata_service_endpoint", metadata)
    return BackupStore(session.create_client("s3", region_name=region, config=S3_CALLS), bucket)


def _keys(backup: str) -> set[str]:
    return {archive_key(backup), manifest_key(backup)}


def _complete(objects: dict[str, list[str]]) -> list[str]:
    return sorted((backup for backup, keys in objects.items() if set(keys) == _keys(backup)), reverse=True)


def _code(error: ClientError) -> str:
    return str(error.response.get("Error", {}).get("Code", ""))
