"""A front end and an API share a host."""

import json
import re

from ..waiting import eventually
from .shared_host import release, server


def test_an_api_takes_over_its_path_and_the_front_end_is_released_without_a_failed_request(developer):
    host = f"{developer.stack}.example.com"
    release(developer, {"web": server("web 1", host)})

    with (
        developer.steady_requests(f"https://{host}/apix") as pages,
        developer.steady_requests(f"https://{host}/api/users?token=secret") as calls,
    ):
        release(developer, {"web": server("web 2", host), "api": server("api 1", f"{host}/api")})
        eventually(lambda: pages.tally().answers["web 2"] and calls.tally().answers["api 1"])

    assert (pages.tally().failures, calls.tally().failures) == ((), ())
    assert set(pages.tally().answers) == {"web 1", "web 2"}
    logged = json.loads(developer.quorate("logs", "--requests", "api", "--json", "-n", "5").stdout)[
        "requests"
    ]
    assert (200, "/api/users") in {(request["status"], request["path"]) for request in logged}
    eventually(lambda: developer.quorate("ps").stdout.count(" MiB") == 2)
    assert "--- task of revision 1 stopped by Swarm" in developer.quorate("logs", "web").stderr
    (task,) = json.loads(developer.quorate("ps", "api", "--json").stdout)["tasks"]
    assert (task["revision"], task["zone"]) == (2, "use1-az1") and task["memory_bytes"]

    with developer.steady_requests(f"https://{host}/api/status?500") as errors:
        eventually(lambda: errors.tally().failures)
    assert re.search(rf"api: {host}/api: [1-9]\d* of \d+ requests? failed", developer.quorate("ps").stdout)
    status = developer.quorate("status").stdout
    assert re.search(r"median \d+ ms, p95 \d+ ms", status)
    assert status.startswith(f"{developer.stack} is serving, but requests have failed")
