"""Report variables that name an outside host on a port that the cluster's security groups block."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from ipaddress import ip_address, ip_network
from typing import Any
from urllib.parse import urlsplit

from quorate.app.draft import Draft
from quorate.app.init.site import aliases_of
from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import list_instances
from quorate.client.aws.session import CALLS
from quorate.contract.cluster_names import TAG_CLUSTER
from quorate.deploy.findings import Finding
from quorate.errors import Unknown
from quorate.suggestions import suggest

_HTTPS = 443
_LONGEST_VALUE = 4096
_LAST_PORT = 65535
_ALL_PROTOCOLS = "-1"
_DEFAULT_PORTS = {
    "http": 80,
    "ws": 80,
    "smtp": 25,
    "smtps": 465,
    "imap": 143,
    "imaps": 993,
    "ldap": 389,
    "ldaps": 636,
    "postgres": 5432,
    "postgresql": 5432,
    "postgis": 5432,
    "mysql": 3306,
    "mysql2": 3306,
    "mariadb": 3306,
    "redis": 6379,
    "rediss": 6379,
    "mongodb": 27017,
    "amqp": 5672,
    "amqps": 5671,
    "nats": 4222,
    "sftp": 22,
}
_PORTS_BY_NAME = {"SMTP": 587, "MAIL": 587, "POSTGRES": 5432, "PGHOST": 5432, "MYSQL": 3306, "REDIS": 6379}
_HOST_NAME = re.compile(r"(?P<prefix>.*?)(HOST|HOSTNAME|SERVER|ADDRESS|ADDR)")
_DATABASE_HOST = re.compile(
    r"(?i)(.*_)?(DB|DATABASE|MARIADB|MONGO|MONGODB|MSSQL|RDS|SQL)_?(.*_)?(HOST|HOSTNAME|SERVER)"
)
_CONNECTION_STRING = re.compile(
    r"(?i)(?:(?:^|[\s;:?&])(?:host|server|data source)='?(?:tcp:)?|@tcp\()([\w.-]+)"
)
"""The host in the formats of libpq, .NET, PDO and Go's MySQL driver."""
_SQLITE_SUFFIXES = (".db", ".sqlite")
_WEB_SCHEMES = ("http://", "https://", "ws://", "wss://")
_LOCAL_SUFFIXES = (".localhost", ".local", ".test", ".docker.internal")


def check_outbound(draft: Draft) -> Iterator[Finding]:
    """Yield a note that never quotes a value. AWS is asked only if a variable names an outside host."""
    services = draft.model.get("services") or {}
    inside = {name.lower() for service in services for name in aliases_of(service, services[service])}
    targets = []
    for service in draft.services:
        environment = (services.get(service) or {}).get("environment") or {}
        for name, host, port in _targets(environment):
            if port and port != _HTTPS and host not in inside and _is_outside(host):
                targets.append((service, name, host, port))
    try:
        rules = _outbound_rules(draft) if targets else []
    except Unknown as error:
        yield Finding("check-skipped", draft.application.stack, f"outbound ports were not checked: {error}")
        return
    for service, name, host, port in targets:
        if not any(_allows(rule, host, port) for rule in rules):
            yield Finding(
                "outbound-blocked",
                f"{draft.application.stack}_{service}",
                f"{name} names a host outside the cluster, and connections to its port {port} would time out",
                f"Add `{{to: 0.0.0.0/0, port: {port}}}` to quorate:egressRules, and run {suggest('up')}",
            )


def outside_servers(environment: Mapping[str, str | None]) -> dict[str, str]:
    """Return the host of each variable that names an outside server, other than a web server."""
    web_ports = {_DEFAULT_PORTS["http"], _HTTPS}
    hosts = {name: host for name, host, port in _targets(environment) if port not in web_ports}
    for name, value in environment.items():
        match = _CONNECTION_STRING.search(str(value or ""))
        if match and not match[1].lower().endswith(_SQLITE_SUFFIXES):
            hosts[name] = match[1].lower()
    return {
        name: host
        for name, host in hosts.items()
        if _is_outside(host) and not str(environment[name]).lower().startswith(_WEB_SCHEMES)
    }


def _targets(environment: Mapping[str, str | None]) -> Iterator[tuple[str, str, int]]:
    """Yield the name, host and port of each URL, HOST:PORT, and pair such as MAIL_HOST and MAIL_PORT.

    The port is 0 for a URL or a database's host that implies none.
    """
    for name, value in environment.items():
        text = str(value or "")
        if not text or len(text) > _LONGEST_VALUE:
            continue
        scheme, separator, rest = text.removeprefix("jdbc:").rpartition("://")
        is_url = bool(separator)
        is_email_address = "@" in rest and not is_url
        if scheme == "udp" or is_email_address:
            continue
        protocol, _, _driver = scheme.lower().partition("+")
        default = _DEFAULT_PORTS.get(protocol) if is_url else _paired_port(name, environment)
        # Drop the credentials first: a password with a slash would be taken for the port.
        _, _, hosts = rest.rpartition("@")
        first_host = re.split("[,;]", hosts)[0]
        with suppress(ValueError):  # The value is not an address, or its port is not a number.
            address = urlsplit(f"//{first_host}")
            port = address.port or int(default or 0)  # 0 means that it is unknown.
            is_server = port or is_url or _DATABASE_HOST.fullmatch(name)
            if address.hostname and is_server and 0 <= port <= _LAST_PORT:
                yield name, address.hostname, port


def _paired_port(name: str, environment: Mapping[str, str | None]) -> str | int | None:
    """For a name such as MAIL_HOST, return MAIL_PORT, or else the port that the name implies."""
    match = _HOST_NAME.fullmatch(name)
    if not match:
        return None
    implied = next((port for word, port in _PORTS_BY_NAME.items() if word in name), None)
    return environment.get(f"{match['prefix']}PORT") or implied


def _is_outside(host: str) -> bool:
    with suppress(ValueError):
        address = ip_address(host)
        return not (address.is_loopback or address.is_unspecified or address.is_link_local)
    # A name with a top-level domain, such as smtp.example.com.
    is_name = re.fullmatch(r"([\w-]+\.)+[a-z]{2,}\.?", host)
    return bool(is_name) and not host.startswith("tasks.") and not host.endswith(_LOCAL_SUFFIXES)


def _outbound_rules(draft: Draft) -> list[Mapping[str, Any]]:
    with translate_aws_errors("ec2 DescribeInstances and DescribeSecurityGroupRules"):
        ec2 = all_pages(draft.table.session.client("ec2", config=CALLS))
        nodes = list_instances(ec2, {f"tag:{TAG_CLUSTER}": draft.table.cluster})
        groups = sorted({group["GroupId"] for node in nodes for group in node.get("SecurityGroups", ())})
        if not groups:
            raise Unknown("EC2 lists no security group of the nodes")
        rules = ec2.describe_security_group_rules(Filters=[{"Name": "group-id", "Values": groups}])
    return [rule for rule in rules["SecurityGroupRules"] if rule["IsEgress"]]


def _allows(rule: Mapping[str, Any], host: str, port: int) -> bool:
    """A name may resolve differently in the VPC, so any destination counts for it."""
    with suppress(ValueError, KeyError):
        if ip_address(host) not in ip_network(rule["CidrIpv4"]):
            return False
    if rule["IpProtocol"] == _ALL_PROTOCOLS:
        return True
    return bool(rule["IpProtocol"] == "tcp" and rule["FromPort"] <= port <= rule["ToPort"])
