"""Headless Chromium, driven by the WebDriver protocol. Its background networking is off."""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.request import ProxyHandler, Request, build_opener

from quorate_lab.hosts.namespaces import inside

_FLAGS = [
    "--headless",
    "--no-sandbox",
    "--no-proxy-server",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--window-size=1000,1200",
]


@dataclass(frozen=True)
class Chromedriver:
    """A running chromedriver, on the loopback address of this machine or of a network namespace."""

    port: int
    namespace: str

    def request(self, method: str, path: str, body: object = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        url = f"http://127.0.0.1:{self.port}{path}"
        request = Request(url, data, {"Content-Type": "application/json"}, method=method)

        def send() -> Any:
            with build_opener(ProxyHandler({})).open(request, timeout=60) as response:
                return json.load(response)["value"]

        return inside(self.namespace, send) if self.namespace else send()


@contextmanager
def chromedriver(port: int, namespace: str = "") -> Iterator[Chromedriver]:
    assert shutil.which("chromedriver"), "chromedriver is missing: scripts/setup tests installs it"
    enter = ["ip", "netns", "exec", namespace] if namespace else []
    # With --port=0 it picks a port that is free on ::1, and exits if that port is in use on 127.0.0.1.
    command = [*enter, "chromedriver", f"--port={port}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert any("started successfully" in line for line in process.stdout), "chromedriver has exited"
            yield Chromedriver(port, namespace)
        finally:
            process.terminate()


class Browser:
    """One browser with its own profile. Commands apply to its current tab."""

    def __init__(self, driver: Chromedriver, profile: Path, *flags: str) -> None:
        self._driver = driver
        options = {"args": [*_FLAGS, f"--user-data-dir={profile}", *flags]}
        wanted = {"capabilities": {"alwaysMatch": {"goog:chromeOptions": options}}}
        self._session = driver.request("POST", "/session", wanted)["sessionId"]

    def command(self, method: str, path: str, body: object = None) -> Any:
        return self._driver.request(method, f"/session/{self._session}{path}", body)

    def open(self, file: Path) -> None:
        self.visit(f"file://{file}")

    def visit(self, url: str) -> None:
        """Return after the page's load event."""
        self.command("POST", "/url", {"url": url})

    def new_tab(self) -> str:
        """Switch to a new tab, and return its handle."""
        handle = self.command("POST", "/window/new", {"type": "tab"})["handle"]
        self.switch_to(handle)
        return handle

    def switch_to(self, handle: str) -> None:
        self.command("POST", "/window", {"handle": handle})

    def close_tab(self) -> None:
        self.command("DELETE", "/window")

    def run(self, script: str, *arguments: object) -> Any:
        return self.command("POST", "/execute/sync", {"script": script, "args": list(arguments)})

    def press(self, selector: str, keys: str) -> None:
        self.command("POST", f"{self._element(selector)}/value", {"text": keys})

    def click(self, selector: str) -> None:
        self.command("POST", f"{self._element(selector)}/click", {})

    def text(self, selector: str) -> str:
        return self.run("return document.querySelector(arguments[0]).textContent", selector)

    def close(self) -> None:
        self.command("DELETE", "")

    def _element(self, selector: str) -> str:
        found = self.command("POST", "/element", {"using": "css selector", "value": selector})
        return f"/element/{next(iter(found.values()))}"
