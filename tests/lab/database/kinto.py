"""Mozilla's Kinto from PyPI: records in PostgreSQL through a pool, and attachments in a directory."""

import json
import subprocess
import sys

import urllib3

from .conftest import Shop

PACKAGES = ("kinto==26.5.0", "kinto-attachment==8.0.0", "sqlalchemy==2.1.10", "zope.sqlalchemy==4.2")
DOCKERFILE = """\
FROM python:3.11-slim
COPY packages /packages
COPY kinto.ini /
ENV PYTHONPATH=/packages KINTO_INI=/kinto.ini
RUN --network=none mkdir /attachments && chown 10001 /attachments
USER 10001
ENTRYPOINT ["python", "/packages/bin/kinto"]
"""
URL = "postgresql+psycopg2://postgres:5d1c0b7e94aa3f62@db/postgres"
SETTINGS = f"""\
[server:main]
use = egg:waitress#main
listen = 0.0.0.0:8888

[app:main]
use = egg:kinto
kinto.includes = kinto_attachment
kinto.storage_backend = kinto.core.storage.postgresql
kinto.storage_url = {URL}
kinto.permission_backend = kinto.core.permission.postgresql
kinto.permission_url = {URL}
kinto.bucket_create_principals = system.Everyone
kinto.bucket_write_principals = system.Everyone
kinto.attachment.base_path = /attachments
"""
COMPOSE = """\
services:
  web:
    build: .
    command: start
    ports: ["8888:8888"]
    volumes: ["attachments:/attachments"]
    depends_on: {migrate: {condition: service_completed_successfully}}
  migrate: {build: ., command: migrate, depends_on: [db]}
  db:
    image: postgres:15
    environment: {POSTGRES_PASSWORD: 5d1c0b7e94aa3f62}
volumes: {attachments: {}}
"""
COLLECTION = "/v1/buckets/shop/collections/files"


class Kinto(Shop):
    def install(self):
        options = [
            "--quiet",
            "--python-version=3.11",
            "--only-binary=:all:",
            f"--target={self.root}/packages",
        ]
        subprocess.run([sys.executable, "-m", "pip", "install", *options, *PACKAGES], check=True)
        self.write({"Dockerfile": DOCKERFILE, "kinto.ini": SETTINGS, "compose.yaml": COMPOSE})

    def create_collection(self):
        return self.request("PUT", "/v1/buckets/shop") and self.request("PUT", COLLECTION)

    def upload(self, text):
        body, kind = urllib3.encode_multipart_formdata({"attachment": ("file.txt", text)})
        self.request("POST", f"{COLLECTION}/records/{text}/attachment", body, {"Content-Type": kind})
        return f"{COLLECTION}/records/{text}"

    def download(self, path):
        """Kinto leaves serving its attachments to a web server, so read the file system."""
        location = json.loads(self.request("GET", path))["data"]["attachment"]["location"]
        return (self.lab.directory / "efs/:/shop_attachments" / location.rpartition("/")[2]).read_text()
