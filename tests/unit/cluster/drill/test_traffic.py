"""A drill's requests, against a server on loopback."""

from http.server import HTTPServer

import pytest

from quorate.client.follow_request import RequestFailed
from quorate.cluster.drill.traffic import Traffic, choose_urls

from ....loopback import handler, http_server
from .surveys import PLAN


@pytest.fixture(scope="module")
def server():
    with http_server(handler(lambda path: (int(path[1:4]), b"")), HTTPServer) as started:
        yield f"127.0.0.1:{started.server_port}"


def test_drill_traffic_counts_error_statuses_as_failed_and_redirects_as_served(server):
    urls = [f"http://{server}/302", f"http://{server}/503", f"tcp://{server}"]
    with Traffic(urls, [], 0.5) as traffic:
        traffic.wait(30)
    found = sorted((outcome.url, outcome.problem) for outcome in traffic.outcomes)
    assert found == sorted(2 * [*zip(urls, ("", "status 503", ""), strict=True)])


def test_a_drill_is_refused_without_showing_the_query_of_a_url_that_already_fails(server):
    with pytest.raises(RequestFailed, match="already fails: status 404") as refusal:
        choose_urls(None, PLAN, [f"http://{server}/404?token=secret"], [])
    assert "secret" not in str(refusal.value)


@pytest.mark.parametrize("via", [["/absent"], ["false"]])
def test_a_drill_is_refused_if_the_via_command_sends_nothing(server, via):
    with pytest.raises(RequestFailed, match="Check --via"):
        choose_urls(None, PLAN, [f"tcp://{server}"], via)
