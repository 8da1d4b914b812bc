"""A site with a login, a redirect and compression, released by the real commands."""

import json

from quorate_lab.outside.outside_client import OutsideClient

from ..https.trust import trust_certificate
from ..waiting import eventually

SCRIPT = (
    "mkdir /www && echo hello >/www/index.html && seq 999 >/www/site.css && exec httpd -f -p 8080 -h /www"
)
WEB = {"image": "busybox", "command": ["sh", "-c", SCRIPT], "ports": ["8080:8080"], "init": True}
LOGIN = "team:a long password"


def test_a_site_is_verified_and_served_behind_its_login_until_a_rollback_removes_that(developer):
    host = f"{developer.stack}.example.com"
    trust = trust_certificate(developer.lab, developer.root.parent)

    def head(url, *options):
        command = ["curl", "-sS", "--dump-header", "-", "--output", "/dev/null", *trust, *options, url]
        return OutsideClient(developer.lab.names).run(command).stdout.lower()

    developer.write({"compose.yaml": {"services": {"web": WEB}}})
    developer.init("--public", "web:8080")
    developer.quorate("deploy")
    labels = {"quorate.auth": "SITE_LOGIN", "quorate.redirect": f"www-{host}"}
    developer.write({"compose.yaml": {"services": {"web": WEB | {"deploy": {"labels": labels}}}}})
    assert "variables set SITE_LOGIN" in developer.quorate("deploy", code=1).stdout
    developer.quorate("variables", "set", "SITE_LOGIN", stdin=f"{LOGIN}\n")

    (check,) = json.loads(developer.quorate("deploy", "--json").stdout)["urls"]

    assert (check["state"], check["status"]) == ("ok", 200)
    assert head(f"https://{host}/").startswith("http/2 401")
    assert head(f"https://{host}/", "--http1.1").startswith("http/1.1 401")
    assert f"location: https://{host}/a?b" in head(f"https://www-{host}/a?b")
    styles = head(
        f"https://{host}/site.css", "--compressed", "--user", LOGIN, "--header", "X-Request-Id: mine"
    )
    assert styles.startswith("http/2 200") and "content-encoding: gzip" in styles
    eventually(lambda: '"mine"' in developer.quorate("logs", "--requests", "--json").stdout)
    assert f"{developer.stack} is serving" in developer.quorate("status").stdout

    result = developer.quorate("rollback", "--allow", "login-removed")

    assert f"https://{host} will be public" in result.stdout + result.stderr
    assert developer.get(f"https://{host}/") == "hello\n"
