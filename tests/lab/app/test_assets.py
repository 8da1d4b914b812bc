"""Two releases' assets load from an image that has no shell and does not run as root."""

from .page_visitors import PageVisitors, repeating

DOCKERFILE = """\
FROM scratch
COPY --from=busybox /bin/busybox /httpd
COPY index.html /www/
COPY {0}.js /www/assets/
USER 1000
STOPSIGNAL SIGKILL
CMD ["/httpd", "-f", "-p", "8080", "-h", "/www"]
"""


def write_release(developer, version, path="/www/assets"):
    deploy = {"replicas": 2, "labels": {"quorate.assets": path}}
    web = {"build": ".", "ports": ["8080:8080"], "deploy": deploy}
    page = f'<script src="/assets/{version}.js"></script>'
    developer.write({"Dockerfile": DOCKERFILE.format(version), "index.html": page, f"{version}.js": version})
    developer.write({"compose.yaml": {"services": {"web": web}}})


def test_no_asset_is_missing_during_or_after_a_release_and_a_rollback(developer):
    write_release(developer, "old")
    developer.init("--public", "web:8080")
    developer.quorate("deploy")
    visitors = PageVisitors(developer)
    write_release(developer, "new", path="/assets")
    assert "has no file in /assets" in developer.quorate("deploy", code=1).stderr
    write_release(developer, "new")

    with repeating(visitors.load_page, seconds=0.2) as pages:
        developer.quorate("deploy")
        assert visitors.request("/assets/old.js") == (200, "old")
        developer.quorate("rollback")
        assert visitors.request("/assets/new.js") == (200, "new")

    assert set(pages) == {("/assets/old.js",), ("/assets/new.js",)}
