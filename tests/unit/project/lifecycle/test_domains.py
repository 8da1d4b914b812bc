"""`quorate up` obtains a certificate through any DNS host, and checks the delegation of a hosted zone."""

import json
import os
import socket
from pathlib import Path

import dns.message
import dns.rcode
import pytest

from quorate.cli import init
from quorate.cli.lifecycle import down, up
from quorate.cli.lifecycle.commands import InProcessCommands
from quorate.client import public_dns
from quorate.errors import Failed, Unknown, UsageError
from quorate_lab.cli.dns import set_record
from quorate_lab.cloud import dns_server
from quorate_lab.cloud.faults import Fault

from .account_resources import publish, tags

slow = pytest.mark.slow


def listen(operator, domain="example.org", dns="external"):
    publish(operator)
    listener = {
        "name": "https",
        "port": 443,
        "protocol": "tls",
        "domains": [domain, f"*.{domain}"],
        "dns": dns,
    }
    file = Path("Pulumi.trial.yaml")
    file.write_text(
        file.read_text().partition("  quorate:ingress:")[0] + f"  quorate:ingress: [{json.dumps(listener)}]\n"
    )


def up_fails(message, error=Failed):
    with pytest.raises(error, match=message):
        up.run(["--yes", "--timeout=1"])


def statuses(operator):
    return [entry["Status"] for entry in operator.client("acm").list_certificates()["CertificateSummaryList"]]


def printed_record(capsys):
    (line,) = {line for line in capsys.readouterr().out.splitlines() if line.startswith("  _")}
    return line.split()


def test_init_chooses_external_dns_unless_the_account_has_the_zone(operator, capsys):
    for name, domain in (("route53", "app.example.com"), ("external", "example.org")):
        init.run([f"../{name}", "--region=us-east-1", f"--domain={domain}", "--json"])
        result = json.loads(capsys.readouterr().out)
        assert result["dns"] == name and result["cost"]["monthly"] < 50
        assert ("dns: external" in Path(f"../{name}/Pulumi.trial.yaml").read_text()) == (name == "external")


@pytest.mark.slow
def test_the_cluster_is_created_only_after_the_printed_record_exists(operator, capsys):
    listen(operator)
    up_fails("still pending")
    assert (statuses(operator), operator.pulumi_calls()) == (["PENDING_VALIDATION"], ["stack"])

    set_record(operator.cloud.port, *printed_record(capsys))
    up_fails("nodes are not ready")
    assert (statuses(operator), operator.pulumi_calls()) == (["ISSUED"], ["stack", "up"])


@slow
def test_an_interrupted_request_is_reused_and_a_wrong_record_is_named(operator, capsys, monkeypatch):
    listen(operator)
    up.run(["--check"])
    assert statuses(operator) == []
    for action in ("acm:RequestCertificate", "acm:DescribeCertificate", "acm:ListTagsForCertificate"):
        operator.cloud.faults.add(Fault("error", action, code="AccessDeniedException", status=400, times=1))
        up_fails("acm", Unknown)
    capsys.readouterr()
    up.run(["--check", "--json"])
    (record,) = json.loads(capsys.readouterr().out)["records"]
    set_record(operator.cloud.port, record["name"], "CNAME", "typo.example.net")
    operator.client("ssm").delete_parameter(Name="/quorate/images/manager")
    monkeypatch.setattr(InProcessCommands, "build_image", lambda *_: print("BUILDING"))

    up_fails("still pending")

    output = capsys.readouterr()
    assert record["value"] in output.out.partition("BUILDING")[0]
    assert "wrong value typo.example.net" in "".join(output)
    assert statuses(operator) == ["PENDING_VALIDATION"]


@slow
def test_a_refusal_or_new_names_get_a_new_certificate(operator, capsys):
    listen(operator)
    up_fails("still pending")
    set_record(operator.cloud.port, "example.org", "CAA", '0 issue "ca.example.net"')
    set_record(operator.cloud.port, *printed_record(capsys))
    up_fails("CAA record excludes Amazon")
    set_record(operator.cloud.port, "example.org", "CAA")
    up_fails("nodes are not ready")
    file = Path("Pulumi.trial.yaml")
    file.write_text(file.read_text().replace("*.example.org", "www.example.org"))
    up_fails("still pending")


def test_down_deletes_only_the_certificates_that_up_requested_for_its_cluster(operator):
    operator.set_state()
    acm, foreign = operator.client("acm"), set()
    acm.request_certificate(DomainName="example.org", Tags=tags(cluster="shop-trial", certificate="1"))
    for values in ({"cluster": "shop-trial-2", "certificate": "1"}, {"cluster": "shop-trial"}):
        foreign.add(acm.request_certificate(DomainName="example.org", Tags=tags(**values))["CertificateArn"])
    with pytest.raises(Failed, match="Pass --yes"):
        down.run([])
    down.run(["--yes"])
    assert {entry["CertificateArn"] for entry in acm.list_certificates()["CertificateSummaryList"]} == foreign


@pytest.mark.slow
def test_a_zone_that_is_not_delegated_is_reported_with_its_name_servers(operator, capsys):
    listen(operator, "example.com", "route53")
    set_record(operator.cloud.port, "example.com", "NS", "ns1.example.net")
    before, route53 = operator.writes(), operator.client("route53")
    up_fails("1 check did not pass")
    (zone,) = route53.list_hosted_zones()["HostedZones"]
    servers, output = (
        route53.get_hosted_zone(Id=zone["Id"])["DelegationSet"]["NameServers"],
        capsys.readouterr().out,
    )
    assert len(servers) == 4 and all(server in output for server in (*servers, "ns1.example.net"))
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])

    set_record(operator.cloud.port, "example.com", "NS", *servers)
    up.run(["--check"])
    assert "delegat" not in capsys.readouterr().out


@slow
def test_a_resolver_that_does_not_respond_causes_only_a_warning(operator, capsys, monkeypatch):
    listen(operator, "example.com", "route53")
    monkeypatch.setattr(public_dns, "_TIMEOUT_SECONDS", 0.1)
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        os.environ["QUORATE_DNS_SERVER"] = f"127.0.0.1:{silent.getsockname()[1]}"
        up.run(["--check"])
    assert "example.com may not be delegated" in capsys.readouterr().out


@pytest.mark.parametrize("server", ["not an address", "127.0.0.1:99999", "["])
def test_an_invalid_dns_server_is_refused(monkeypatch, server):
    monkeypatch.setenv("QUORATE_DNS_SERVER", server)
    with pytest.raises(UsageError, match="invalid QUORATE_DNS_SERVER"):
        public_dns.look_up("example.org", "NS")


@slow
def test_neither_an_encrypted_key_nor_a_removed_listener_hides_a_certificate(operator):
    listen(operator)
    text = (file := Path("Pulumi.trial.yaml")).read_text()
    file.write_text(text + "  quorate:tags: {owner: {secure: 'v1:abc:def'}}\n")
    up_fails("still pending")
    file.write_text(text.partition("  quorate:ingress:")[0])
    down.run(["--yes"])
    assert statuses(operator) == []


def test_a_delegation_to_a_deleted_zone_differs_from_a_broken_resolver(operator, monkeypatch):
    failing = {"example.com."}

    def respond(request):
        response = dns.message.make_response(request)
        if str(request.question[0].name) in failing:
            response.set_rcode(dns.rcode.SERVFAIL)
        return response

    monkeypatch.setattr(dns_server, "_respond", respond)
    assert public_dns.name_servers("example.com") == set()
    failing.add("com.")
    with pytest.raises(Unknown):
        public_dns.name_servers("example.com")
