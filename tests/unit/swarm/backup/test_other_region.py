"""A node reads backups from another region, which S3 serves only after a redirect that the lab lacks."""

import io
from pathlib import Path

from botocore.awsrequest import AWSResponse
from urllib3 import HTTPResponse

from quorate.contract.backups import archive_key, manifest_key, read_manifest
from quorate.swarm.backup.store import node_store

SAMPLE = Path(__file__).parents[3] / "lab/backup/format-1"


def test_a_backup_is_downloaded_from_a_bucket_in_another_region(tmp_path, monkeypatch):
    document, archive = ((SAMPLE / name).read_bytes() for name in ("manifest.json", "archive.tar.gz"))
    backup = read_manifest(document).id
    objects = {manifest_key(backup): document, archive_key(backup): archive}
    keys = "".join(f"<Contents><Key>{key}</Key></Contents>" for key in objects)
    objects[""] = f"<ListBucketResult><KeyCount>2</KeyCount>{keys}</ListBucketResult>".encode()

    def send(_session, request):
        key = request.url.removeprefix("https://old.s3.eu-west-1.amazonaws.com/").partition("?")[0]
        status, body = 301, b"<Error><Code>PermanentRedirect</Code></Error>"
        if key in objects and b"/eu-west-1/s3/" in request.headers["Authorization"]:
            status, body = 200, objects[key]
        headers = {"x-amz-bucket-region": "eu-west-1", "ETag": '"1"'}
        return AWSResponse(
            request.url, status, headers, HTTPResponse(io.BytesIO(body), preload_content=False)
        )

    monkeypatch.setattr("botocore.httpsession.URLLib3Session.send", send)
    monkeypatch.setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "test")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "test")
    store = node_store("us-east-1", "http://127.0.0.1:9", "old")

    store.download(store.manifest("latest"), tmp_path / "archive")

    assert (tmp_path / "archive").read_bytes() == archive
