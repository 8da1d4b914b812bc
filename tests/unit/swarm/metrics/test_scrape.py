"""Pages are fetched from servers that may be slow or hostile, and read as Prometheus text."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.swarm.metrics.pages import PageAddress, read_page
from quorate.swarm.metrics.prometheus import read_series, series_line
from quorate.swarm.metrics.scrape import fetch_pages

OK = b"HTTP/1.1 200 OK\r\n"


@contextmanager
def endless(piece: bytes, pause: Callable[[], None] = lambda: None) -> Iterator[PageAddress]:
    """Yield the address of a server whose response never ends."""

    def respond() -> None:
        with suppress(OSError), listener.accept()[0] as client:
            client.sendall(OK + b"\r\n")
            while True:
                client.sendall(piece)
                pause()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=respond, daemon=True).start()
        yield PageAddress(*listener.getsockname(), "/")


def test_scraping_metrics_from_a_slow_server_times_out() -> None:
    with endless(b"x", lambda: time.sleep(0.01)) as address:
        assert fetch_pages([address], 0.2, 10**6)[0].trouble == "timed out after 0.2 s"


def test_an_endless_metrics_response_is_cut_off_at_the_size_limit() -> None:
    with endless(b"x" * 10_000) as address:
        assert fetch_pages([address], 60, 10**5)[0].trouble == "the response exceeds 100,000 bytes"


@pytest.mark.parametrize(
    ("response", "body", "trouble"),
    [
        (OK + b"Transfer-Encoding: chunked\r\n\r\n2\r\nn \r\n1\r\n5\r\n0\r\n\r\n", b"n 5", ""),
        (OK + b"Content-Length: 9\r\n\r\nn 5", b"", "invalid or truncated HTTP response"),
        (OK + b"Content-Length: " + b"9" * 30 + b"\r\n\r\n", b"", "invalid or truncated HTTP response"),
        (b"SSH-2.0\r\n", b"", "invalid or truncated HTTP response"),
        (b"HTTP/1.1 302 Found\r\nLocation: http://169.254.169.254/\r\n\r\n", b"", "HTTP status 302"),
    ],
)
def test_only_a_complete_http_200_response_is_a_valid_metrics_page(
    response: bytes, body: bytes, trouble: str
) -> None:
    page = read_page(response)

    assert (page.body, page.trouble) == (body, trouble)


@given(st.text(), st.integers(0, 2**53))
def test_any_prometheus_label_value_survives_formatting_and_parsing(text: str, value: int) -> None:
    line = series_line("n", {"a": text, "b": "x"}, value)

    assert list(read_series(line, {"n"})) == [("n", {"a": text, "b": "x"}, value)]


def test_invalid_lines_in_a_prometheus_metrics_page_are_skipped() -> None:
    text = 'n\nn{a="b} 1\nn{a=b} 2\nn x\n# n 3\nn{' + 'a="\\' * 100_000 + "\nn 4\r\n"

    assert list(read_series(text, {"n"})) == [("n", {}, 4)]


def test_a_scrape_error_distinguishes_an_http_status_from_a_refused_connection() -> None:
    missing = read_page(b"HTTP/1.1 404 Not Found\r\n\r\n")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        (refused,) = fetch_pages([PageAddress(*closed.getsockname(), "/")], 60, 100)

    assert (missing.trouble, refused.trouble) == ("HTTP status 404", "connection refused")
