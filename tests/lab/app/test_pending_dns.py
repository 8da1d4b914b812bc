"""A site is tested before its DNS record exists, and a port that the firewall blocks is reported."""

from quorate_lab.cli.dns import set_record
from quorate_lab.outside.outside_client import OutsideClient

from ..waiting import eventually

WEB = {
    "image": "busybox",
    "command": "sh -c 'mkdir /www && echo hello >/www/index.html && exec httpd -f -p 8080 -h /www'",
    "ports": ["8080:8080"],
    "environment": {"MAIL_URL": "smtp://shop:password@mail.example.org:587"},
    "init": True,
}


def test_a_release_is_verified_through_the_load_balancer_until_dns_points_to_it(developer):
    lab, host = developer.lab, f"{developer.stack}.example.com"
    port, client = lab.require_daemon().port, OutsideClient(lab.names)
    api = WEB | {"command": WEB["command"].replace("hello", "api"), "ports": [], "environment": {}}
    developer.write({"compose.yaml": {"services": {"web": WEB, "api": api}}})
    developer.init("--public", "api:8080", "--public", "web:8080")
    set_record(port, "example.com", "NS", "ns1.example.net")
    try:
        eventually(lambda: not client.resolve(host))
        result = developer.quorate("deploy")
        output = result.stdout + result.stderr
        assert f"https://{host} works through the load balancer" in output
        assert "{to: 0.0.0.0/0, port: 587}" in output and "mail.example.org" not in output

        (balancer,) = lab.aws.client("elbv2").describe_load_balancers()["LoadBalancers"]
        developer.quorate("lab", "dns", "--directory", str(lab.directory), host, "CNAME", balancer["DNSName"])
        eventually(lambda: client.resolve(host))
        assert developer.get(f"https://{host}/") == "hello\n"
    finally:
        set_record(port, "example.com", "NS")
    eventually(lambda: client.resolve(f"api-{host}"))
    assert developer.get(f"https://api-{host}/") == "api\n"
