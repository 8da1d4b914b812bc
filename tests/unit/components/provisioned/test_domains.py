"""A listener's domain gets a certificate and an alias record, in a cloud that validates as AWS does."""

from types import SimpleNamespace

import pytest
from botocore.exceptions import ClientError

from quorate.cluster.ingress.certificates import certificate_domains
from quorate.contract.plan import read_plan
from quorate.domains import covers
from quorate.project.doctor.account_facts import AwsReader
from quorate.project.doctor.domains import domain_findings
from quorate.settings import Settings
from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused

from ....dns_records import change_record, create_zone, issued_certificate, records, request_certificate
from ....provisioning.account import new_account
from ....provisioning.running_cluster import delete_hooks

SMALL = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "deregistrationDelay": 0}
HTTPS = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "app.example.com"}
SEVERAL = HTTPS | {"domain": ""}
LONG = pytest.mark.part("components")


@pytest.fixture
def account(request, tmp_path):
    with new_account(tmp_path, getattr(request, "param", "in process")) as made:
        yield made


def up(account, *listeners):
    return account.warned("up", **SMALL, ingress=listeners)


def certificates(account):
    return {
        summary["CertificateArn"]: summary
        for summary in account.aws("acm").list_certificates()["CertificateSummaryList"]
    }


def aliases(account, zone=None):
    found = records(account.aws, zone)
    return {name: record["AliasTarget"]["DNSName"] for name, record in found.items() if record["Type"] == "A"}


def tls_listener(account):
    """Return the load balancer's name, and the ARNs of its TLS listener and that listener's certificate."""
    elb = account.aws("elbv2")
    (balancer,) = elb.describe_load_balancers()["LoadBalancers"]
    listeners = elb.describe_listeners(LoadBalancerArn=balancer["LoadBalancerArn"])["Listeners"]
    (listener,) = (listener for listener in listeners if listener["Protocol"] == "TLS")
    assert "TLS13" in listener["SslPolicy"]
    return f"{balancer['DNSName']}.", listener["ListenerArn"], listener["Certificates"][0]["CertificateArn"]


def doctor(account, listener):
    aws = AwsReader("us-east-1")
    aws.client = account.aws
    settings = Settings(**SMALL, image="ami-785db401", cluster="quorate-lab", ingress=[listener])
    return [finding.line("quorate") for finding in domain_findings(aws, settings)]


def test_listeners_share_a_domain_in_the_most_specific_public_route_53_zone(account):
    create_zone(account.aws, "app.example.com", private=True)
    zone = create_zone(account.aws, "app.example.com")

    assert up(account, HTTPS, {"name": "http", "port": 80, "domain": "App.Example.com."}) == []

    target, listener, certificate = tls_listener(account)
    assert aliases(account, zone) == {"app.example.com.": target}
    assert list(certificates(account)) == [certificate]
    assert doctor(account, HTTPS) == []
    with pytest.raises(ClientError, match="ResourceInUse"):
        account.aws("acm").delete_certificate(CertificateArn=certificate)
    pending, *_ = request_certificate(account.aws, "other.example.com")
    with pytest.raises(ClientError, match="UnsupportedCertificate"):
        account.aws("elbv2").modify_listener(ListenerArn=listener, Certificates=[{"CertificateArn": pending}])


def test_several_domains_share_a_certificate_and_each_gets_an_alias_in_its_zone(account):
    other = create_zone(account.aws, "example.org")
    domains = ["*.example.com", "example.com", "shop.example.org"]

    up(account, SEVERAL | {"domains": domains}, {"name": "http", "port": 80, "target": 81})

    target, _, certificate = tls_listener(account)
    assert list(certificates(account)) == [certificate]
    assert aliases(account) == {"example.com.": target, "\\052.example.com.": target}
    assert aliases(account, other) == {"shop.example.org.": target}
    item = account.aws("dynamodb").get_item(TableName="quorate-lab", Key={"id": {"S": "plan"}})["Item"]
    session = SimpleNamespace(client=lambda service, config: account.aws(service))
    listeners = read_plan(item["document"]["S"]).listeners
    assert [certificate_domains(session, listener) for listener in listeners] == [None, tuple(domains)]


def test_a_wildcard_covers_exactly_one_label():
    hosts = ["example.com", "Shop.example.com", "a.b.example.com", ".example.com", "badexample.com"]
    assert [host for host in hosts if covers("*.example.com", host)] == ["Shop.example.com"]
    assert [host for host in hosts if covers("example.com", host)] == ["example.com"]


@LONG
@pytest.mark.parametrize("account", ["in process", "by the CLI"], indirect=True)
def test_pulumi_up_and_destroy_keep_another_certificates_dns_validation_record(account):
    other = issued_certificate(account.aws, "app.example.com")
    shared = set(records(account.aws))
    up(account, HTTPS)
    target, listener, _ = tls_listener(account)

    wildcard = HTTPS | {"domain": "*.app.example.com", "hostedZone": "example.com"}
    up(account, wildcard)
    (new,) = certificates(account).keys() - {other}
    assert tls_listener(account) == (target, listener, new)
    assert certificates(account)[new]["DomainName"] == "*.app.example.com"
    assert aliases(account) == {"\\052.app.example.com.": target}

    up(account, wildcard | {"from": "vpc", "certificate": other})
    assert list(certificates(account)) == [other]
    assert list(aliases(account).values()) == [tls_listener(account)[0]] != [target]

    delete_hooks(account.aws)
    account.warned("destroy", **SMALL)
    assert set(records(account.aws)) == shared


def test_preflight_and_doctor_report_unusable_domains_before_any_change(account):
    aws = account.aws
    private = create_zone(aws, "example.com", private=True)
    twin, _ = create_zone(aws, "example.org"), create_zone(aws, "example.org")
    change_record(aws, "www.example.com", "A", "192.0.2.1")
    change_record(aws, "*.example.com", "CNAME", "example.net")
    change_record(aws, "team.example.com", "NS", "ns.example.net")
    change_record(aws, "example.com", "CAA", '0 issue "amazon.com"')
    change_record(aws, "caa.example.com", "CAA", '0 issue "amazon.com; a=b"', '0 issuewild ";"')
    for keys, expected in [
        ({"domain": "app.example.net"}, "must be in a public Route 53 hosted zone"),
        ({"domain": "example.org"}, "must match only one hosted zone"),
        ({"hostedZone": "Z404"}, "not found"),
        ({"hostedZone": twin}, "must contain app.example.com"),
        ({"hostedZone": private}, "must be a public hosted zone"),
        ({"domain": "www.example.com"}, "existing A record"),
        ({"domain": "*.example.com"}, "existing CNAME record"),
        (SEVERAL | {"domains": ["a.example.com", "www.example.com"]}, "ingress[0].domains"),
        ({"domain": "a.team.example.com"}, "delegates team.example.com"),
        ({"domain": "*.caa.example.com"}, "CAA record of caa.example.com"),
    ]:
        (line,) = account.refused(**SMALL, ingress=[HTTPS | keys])
        assert expected in line
        assert doctor(account, HTTPS | keys) == [line]
    assert doctor(account, HTTPS | {"domain": "a.caa.example.com"}) == []
    assert doctor(account, HTTPS | {"domain": "example.org", "hostedZone": twin}) == []

    account.deny("route53:GET /2013-04-01/hostedzone")
    assert "could not read the hosted zone" in account.refused(**SMALL, ingress=[HTTPS])[0]


@pytest.mark.parametrize(
    ("listeners", "key"),
    [
        *(
            ([HTTPS | {"domain": domain}], "ingress[0].domain")
            for domain in (
                "https://example.com",
                "localhost",
                "192.0.2.10",
                "a.*.com",
                "example.com\n",
                "ü.com",
                ".",
            )
        ),
        ([HTTPS | {"domain": "a" * 53 + ".example.com"}], "ingress[0].domain"),
        ([HTTPS | {"domains": ["example.com"]}], "ingress[0].domain"),
        ([SEVERAL | {"domains": ["example.com", "Example.com"]}], "ingress[0].domains"),
        ([SEVERAL | {"domains": [f"a{n}.example.com" for n in range(11)]}], "ingress[0].domains"),
        ([SEVERAL | {"domains": [""]}], "ingress[0].domains[0]"),
        ([{"name": "web", "port": 80, "hostedZone": "Z1"}], "ingress[0].domain"),
        ([HTTPS, HTTPS | {"name": "b", "port": 444, "from": "vpc"}], "ingress[1].domain"),
        ([HTTPS, HTTPS | {"name": "b", "port": 444, "hostedZone": "Z1"}], "ingress[1].hostedZone"),
    ],
)
def test_invalid_domain_settings_are_refused(listeners, key):
    keys = SMALL | {"image": "ami-785db401", "managersSchedulable": True, "ingress": listeners}
    with pytest.raises(SettingsRefused) as refused:
        parse({f"quorate:{name}": value for name, value in keys.items()}, project="quorate", stack="lab")
    assert [problem.key for problem in refused.value.problems] == [key]


def test_the_simulated_acm_issues_a_certificate_only_with_its_public_dns_record(account, monkeypatch):
    monkeypatch.setattr("moto.settings.ACM_VALIDATION_WAIT", -1)
    arn, name, value = request_certificate(account.aws, "app.example.com")
    change_record(
        account.aws, name, "CNAME", value, zone=create_zone(account.aws, "example.com", private=True)
    )
    change_record(account.aws, name, "CNAME", "wrong.example.net")
    assert certificates(account)[arn]["Status"] == "PENDING_VALIDATION"

    change_record(account.aws, name, "CNAME", value)
    assert certificates(account)[arn]["Status"] == "ISSUED"


def test_the_simulated_route_53_rejects_conflicting_records_and_inexact_deletions(account):
    change_record(account.aws, "www.example.com", "A", "192.0.2.1")
    before = records(account.aws)
    for action, *record in [
        ("CREATE", "WWW.example.com.", "A", "192.0.2.2"),
        ("DELETE", "www.example.com", "A", "192.0.2.2"),
        ("UPSERT", "www.example.com", "CNAME", "example.net"),
        ("CREATE", "notexample.com", "A", "192.0.2.2"),
    ]:
        with pytest.raises(ClientError, match="InvalidChangeBatch"):
            change_record(account.aws, *record, action=action)
    assert records(account.aws) == before
