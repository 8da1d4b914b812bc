"""Use the deployed site as its developer would. `make test-image-application` runs these steps too."""

from __future__ import annotations

import json
import re
import tarfile
from contextlib import closing
from http.client import HTTPConnection, HTTPException

from quorate_acceptance.access import OPERATOR, acting_as
from quorate_acceptance.run import Run, StepFailed
from quorate_acceptance.site_project import BACKEND, PORT
from quorate_acceptance.visitor import request, steady_requests

_UPLOAD = "the first upload"
_UPLOAD_PATH = "/files/1"
_RECOVERY_SECONDS = 900
_CALL_BACKEND = f"""\
import socket, urllib.request
status = urllib.request.urlopen("http://{BACKEND}:{PORT}/", timeout=60).status
is_virtual = socket.gethostbyname("{BACKEND}") != socket.gethostbyname("tasks.{BACKEND}")
print(status, "vip" if is_virtual else "dnsrr")
"""
_BOOT_ID = "cat /proc/sys/kernel/random/boot_id"


def check_site(run: Run) -> None:
    """Run the steps with only the stack's exported policies. Raises StepFailed at the first failure."""
    for name, check in STEPS.items():
        with run.step(name), acting_as(run, OPERATOR):
            check(run)


def _visit(run: Run) -> None:
    _expect("the front page", request(run, "/"), "Hello from release 1")
    _expect("the upload's path", _upload(run, _UPLOAD), _UPLOAD_PATH)
    _expect("the upload", request(run, _UPLOAD_PATH), _UPLOAD)


def _use_both_protocols(run: Run) -> None:
    """Check that the load balancer negotiates each protocol, and that the proxy understands it."""
    for version in ("2", "1.1"):
        output = request(run, _UPLOAD_PATH, f"--http{version}", "--write-out", r"\nHTTP/%{http_version}")
        # The example responds with HTTP/1.0, which the proxy keeps for an HTTP/1.1 client.
        major_version = version.partition(".")[0]
        _expect("the protocol", output.removesuffix(".1"), f"HTTP/{major_version}")
        _expect(f"the upload over HTTP/{version}", output, _UPLOAD)


def _release(run: Run) -> None:
    file = run.repository / "app.py"
    file.write_text(file.read_text().replace("release 1", "release 2"))
    with steady_requests(run):
        output = _quorate(run, "deploy", *run.surroundings.release_options)
    _expect("the output", output, run.url)
    _expect("the front page", request(run, "/"), "Hello from release 2")


def _read_logs(run: Run) -> None:
    """The release has replaced the task that logged the upload."""
    for source in ("web", "--requests"):
        if not re.search(r"POST\b.*/files", _quorate(run, "logs", source, "--tail", "all")):
            raise StepFailed(f"`quorate logs {source}` does not show the upload")


def _call_backend(run: Run, retry_seconds: float = 0) -> None:
    output = _quorate(run, "exec", "web", "--", "python", "-c", _CALL_BACKEND, retry_seconds=retry_seconds)
    _expect(f"the call of {BACKEND}", output, f"200 {run.surroundings.endpoint_mode}")


def _run_task(run: Run) -> None:
    _expect("the upload", _quorate(run, "run", "web", "--", "cat", "uploads/1"), _UPLOAD)


def _forward(run: Run) -> None:
    with run.background("quorate", "cluster", "forward", f"{run.name}_web", f"0:{PORT}", "--json") as line:
        port = json.loads(line)["local_port"]
        try:
            with closing(HTTPConnection("127.0.0.1", port, timeout=120)) as connection:
                connection.request("GET", _UPLOAD_PATH)
                body = connection.getresponse().read().decode(errors="replace")
        except (OSError, HTTPException) as error:
            raise StepFailed(f"the forwarded port did not respond: {error!r}") from None
    _expect("the upload", body, _UPLOAD)


def _export(run: Run) -> None:
    _quorate(run, "data", "export", "../export")
    with tarfile.open(run.directory / "export/uploads.tar.gz") as archive:
        contents = [file.read() for file in map(archive.extractfile, archive) if file]
    if contents != [_UPLOAD.encode()]:
        raise StepFailed(f"the export has the files {contents!r:.200} instead of the upload")


def _import(run: Run) -> None:
    """Change the database and the files, and expect the import to undo both changes."""
    path = _upload(run, "after the export")
    _quorate(run, "exec", "web", "--", "rm", "uploads/1")
    progress = run.execute("/bin/sh", "-c", "quorate data import ../export --yes 2>&1", cwd=run.repository)
    _expect("the upload", request(run, _UPLOAD_PATH), _UPLOAD)
    _expect("the next upload's path", _upload(run, "after the import"), path)
    if "uploading to S3" not in progress or "instead of S3" in progress:
        raise StepFailed(f"the import has not passed through S3:\n{progress}")


def _reboot(run: Run) -> None:
    path = _upload(run, "before the reboot")
    restart = run.surroundings.restart_node or _reboot_leader
    restart(run)
    _expect("the upload", request(run, path, retry_seconds=_RECOVERY_SECONDS), "before the reboot")
    _call_backend(run, _RECOVERY_SECONDS)
    _quorate(run, "status", retry_seconds=_RECOVERY_SECONDS)


def _reboot_leader(run: Run) -> None:
    """Return once the same node accepts a login after another boot."""
    shell = ("cluster", "shell")
    node, boot = _quorate(run, *shell, "leader", "--", f"hostname; {_BOOT_ID}").split()
    # The delay lets the login end first.
    _quorate(
        run,
        *shell,
        node,
        "--",
        "sudo systemd-run --on-active=5 --timer-property=AccuracySec=1 systemctl reboot",
    )
    _quorate(run, *shell, node, "--", f'[ "$({_BOOT_ID})" != {boot} ]', retry_seconds=_RECOVERY_SECONDS)


def _quorate(run: Run, *arguments: str, retry_seconds: float = 0) -> str:
    return run.execute("quorate", *arguments, cwd=run.repository, retry_seconds=retry_seconds)


def _upload(run: Run, content: str) -> str:
    return request(run, "/files", "--data-binary", content).strip()


def _expect(subject: str, text: str, line: str) -> None:
    if line not in text.splitlines():
        raise StepFailed(f"{subject}: expected the line {line!r}, found {text[-500:]!r}")


STEPS = {
    "HTTPS": _visit,
    "HTTP/2 and HTTP/1.1": _use_both_protocols,
    "release under requests": _release,
    "quorate logs": _read_logs,
    "quorate exec": _call_backend,
    "quorate run": _run_task,
    "quorate cluster forward": _forward,
    "quorate data export": _export,
    "quorate data import": _import,
    "reboot": _reboot,
}
