"""Find values that suit only a laptop: local addresses, debug modes and sample secrets.

Only a first release is refused, because no data depends on its values yet.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import product
from pathlib import Path

from quorate.app.application import Application
from quorate.app.compose.cli import Model
from quorate.app.database.clients import SHORTEST_PASSWORD
from quorate.app.draft import Draft
from quorate.app.init.selection import Selection
from quorate.app.init.service_settings import variables_text
from quorate.app.init.site import backends
from quorate.app.init.structure import read_structure
from quorate.app.init.zones import is_data_server, is_database_server
from quorate.app.routes import draft_routes
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.names import Usage, read_usage, references, written_environment, written_models
from quorate.app.variables.own_address import public_value
from quorate.app.variables.published_ports import LOOPBACK, Destination, destinations
from quorate.app.variables.remedies import DATABASE_NAME, OLD_KEY_ADVICE, set_command, store_command
from quorate.app.variables.sample_secrets import generator, holds_secret, is_placeholder
from quorate.client.programs import output_of
from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.labels import LABEL_HOST, LABEL_PORT
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import entries, items
from quorate.deploy.read.variables.interpolation import InvalidValue, compose_value
from quorate.errors import Failed, QuorateError

_UNKNOWN_URL = "https://YOUR-DOMAIN"
_ONE_VARIABLE = re.compile(r"\$(\w+)|\$\{(\w+)(:?[-?][^}]*)?\}")
_SAMPLE_FILE = re.compile(r"example|sample|template|dist|default")
_SERVER_PREFIXES = ("MARIADB_", "MONGO_INITDB_", "MYSQL_", "POSTGRES_")
_OTHER_SERVER = re.compile(r"CLICKHOUSE|ELASTIC|MEILI|MINIO|RABBITMQ|REDIS|TYPESENSE|VALKEY")
_CLIENT_PASSWORDS = ("MARIADB_PASSWORD", "MYSQL_PASSWORD", "POSTGRES_PASSWORD")
_REQUIRED_PASSWORDS = ("MARIADB_ROOT_PASSWORD", "MYSQL_ROOT_PASSWORD", "POSTGRES_PASSWORD")
_OTHER_LOGIN = re.compile(r"AUTH_METHOD=trust|(ALLOW_EMPTY|RANDOM_ROOT|(ROOT|POSTGRES)_PASSWORD)\w*=.")
"""With one of these, a database's image starts although a required password is empty."""
_DEBUG_NAME = re.compile(r"((APP|DJANGO|FLASK)_)?DEBUG")
_DEBUG_OFF = {"1": "0", "true": "false", "yes": "no", "on": "off"}
_AFTER_RELEASE = (
    "Plan its replacement: a new key can make stored data unreadable, and a database container ignores a new "
    "password. See `quorate docs variables values-from-your-laptop`"
)


@dataclass(frozen=True, repr=False)
class _Setting:
    """One entry of a service's environment or build arguments."""

    service: str
    name: str
    value: str
    section: str = "environment"


@dataclass(frozen=True)
class _Site:
    """A routed service, its address in the cluster, and its ports on a laptop."""

    service: str
    url: str
    ports: frozenset[int]


def check_laptop_values(draft: Draft) -> Iterator[Finding]:
    """This step must follow `plan_routes`."""
    application = draft.application
    services = draft.model["services"]
    sites = []
    for route in sorted(draft_routes(draft), key=lambda route: (route.is_wildcard, route.path)):
        name = application.short_name(route.service)
        url = _UNKNOWN_URL if route.is_wildcard else route.url
        sites.append(_Site(name, url, _ports(services[name]) | {route.port}))
    review = _Review(application, draft.model, is_stored=draft.dotenv is not None)
    on_rds = [name for name in draft.services if LABEL_DATABASE in draft.labels(name)]
    findings = review.findings(sites, on_rds, is_first=True)
    if findings and draft.was_released():
        findings = review.findings(sites, on_rds, is_first=False)
    yield from findings


def first_release_findings(draft: Draft, url: str, on_rds: Collection[str]) -> list[Finding]:
    """Check an application whose cluster does not exist yet. `url` may be empty."""
    sites = [
        _Site(name, _own_url(service) or url or _UNKNOWN_URL, _ports(service))
        for name, service in draft.model["services"].items()
        if _is_routed(service)
    ]
    review = _Review(draft.application, draft.model, is_stored=draft.dotenv is not None)
    return review.findings(sites, on_rds, is_first=True)


def init_findings(
    root: Path,
    files: Sequence[Path],
    stack: str,
    url: str,
    *,
    model: Model | None = None,
    public: Collection[str] | None = None,
) -> list[Finding]:
    """Check an application before its first release. `url` may be empty, and `public` names its services."""
    try:
        model = model or read_structure(Selection(root, list(map(str, files))), stack)
    except QuorateError:
        return []
    services = model["services"]
    routed = services if public is None else public
    sites = [
        _Site(name, _own_url(services[name]) or url or _UNKNOWN_URL, _ports(services[name]))
        for name in routed
    ]
    review = _Review(Application(root, tuple(files), stack, project=""), model, is_stored=False)
    return review.findings(sites, on_rds=(), is_first=True)


def _own_url(service: Model) -> str:
    host = service.get("deploy", {}).get("labels", {}).get(LABEL_HOST, "").partition(",")[0]
    return f"https://{host}" if host and "*" not in host else ""


def _is_routed(service: Model) -> bool:
    return not {LABEL_HOST, LABEL_PORT}.isdisjoint(service.get("deploy", {}).get("labels", {}))


def _ports(service: Model) -> frozenset[int]:
    mapped = [port.get(key) for port in service.get("ports") or () for key in ("published", "target")]
    return frozenset(int(port) for port in (*mapped, *(service.get("expose") or ())) if str(port).isdecimal())


class _Review:
    """The environments of an application's services, and the origin of each value."""

    def __init__(self, application: Application, model: Model, *, is_stored: bool) -> None:
        self._application = application
        self._model = model
        self._is_stored = is_stored
        self._settings = [
            _Setting(service, name, unescaped(value))
            for service, definition in model["services"].items()
            for name, value in (definition.get("environment") or {}).items()
            if value is not None
        ]

    def findings(self, sites: Sequence[_Site], on_rds: Collection[str], *, is_first: bool) -> list[Finding]:
        found = [
            *self._addresses(sites),
            *self._debug_modes(sites),
            *self._secrets(on_rds, is_first=is_first),
        ]
        return found if is_first else [replace(finding, is_advice=True) for finding in found]

    def _debug_modes(self, sites: Sequence[_Site]) -> Iterator[Finding]:
        public = {site.service for site in sites}
        public.update(*(backends(site.service, self._model["services"]) for site in sites))
        for setting in self._settings:
            is_on = _DEBUG_NAME.fullmatch(setting.name) and setting.value.lower() in _DEBUG_OFF
            if is_on and setting.service in public and self._is_from_dotenv(setting):
                off = _DEBUG_OFF[setting.value.lower()]
                assignment = f"{self._variable(setting)}={off.title() if setting.value.istitle() else off}"
                step = self._storing(self._application.command("variables", "set", assignment))
                cause = f"{setting.name} from .env turns on a debug mode, which can show secrets to visitors"
                remedy = f'To turn it off, {step}. To keep it, write `{setting.name}: "{setting.value}"` '
                remedy += f"under `environment` in {self._application.overlay_name}"
                yield self._finding("debug-mode", setting, cause, remedy)

    def _is_from_dotenv(self, setting: _Setting) -> bool:
        """This also holds after the file has been imported."""
        return local_values(self._application.dotenv_files).get(self._variable(setting)) == setting.value

    def _addresses(self, sites: Sequence[_Site]) -> Iterator[Finding]:
        groups: dict[tuple[str, str, str | Destination], list[_Setting]] = {}
        bare: dict[str, list[_Setting]] = {}
        for setting in (*self._settings, *self._build_arguments()):
            if right := self._correction(setting, sites):
                name = self._variable(setting) or setting.name
                groups.setdefault((name, setting.section, right), []).append(setting)
            elif LOOPBACK.fullmatch(setting.value):
                bare.setdefault(setting.name, []).append(setting)
        for (name, _, right), settings in groups.items():
            if isinstance(right, Destination):
                finding = self._other_service(name, settings, right, sites)
            else:
                finding = self._own_site(name, settings, right)
            yield replace(finding, is_advice=not any(map(self._is_from_dotenv, settings)))
        # Without a port, localhost identifies nothing. Show it only beside other values from a laptop.
        affected = {setting.service for settings in groups.values() for setting in settings}
        for name, settings in bare.items():
            if shown := [setting for setting in settings if setting.service in affected]:
                cause = f"{name} is {shown[0].value}, which reaches only the container itself"
                remedy = "If it means the site or another service, set it to that name"
                yield replace(self._finding("laptop-address", shown[0], cause, remedy), is_advice=True)

    def _build_arguments(self) -> Iterator[_Setting]:
        for service, definition in self._model["services"].items():
            for name, value in (definition.get("build", {}).get("args") or {}).items():
                if value:
                    yield _Setting(service, name, unescaped(value), "build.args")

    def _correction(self, setting: _Setting, sites: Sequence[_Site]) -> str | Destination | None:
        """Return the public value, or else the other service that the setting means."""
        services = self._model["services"]
        found = list(destinations(setting.value, services))
        if not found:
            return _right_address(setting, sites)
        for destination in found:
            direct = [site for site in sites if site.service == destination.service]
            proxies = (site for site in sites if destination.service in backends(site.service, services))
            ports = _ports(services[destination.service])
            for site in direct or proxies:
                if right := public_value(setting.name, setting.value, site.url, ports):
                    return right
        if self._is_of_server(setting):  # It only shares the application's env file.
            return None
        others = (other for other in found if other.service != setting.service)
        return next(others, None) or _right_address(setting, sites)

    def _own_site(self, name: str, settings: Sequence[_Setting], right: str) -> Finding:
        others = [setting for setting in settings if not self._variable(setting)]
        overlay = self._application.overlay_name
        section = settings[0].section
        if all(references(self._as_written(setting).get(setting.name) or "") for setting in others):
            command = self._application.command("variables", "set", f"{name}={right}")
            edit = f"in {overlay}, set {_places(settings)} to `${{{name}}}` under `{section}`"
            steps = ", then ".join([*([edit] if others else []), self._storing(command)])
            remedy = steps[0].upper() + steps[1:]
        else:
            remedy = f"In {overlay}, set {_places(settings)} to `{right}` under `{section}`"
            if not self._application.env:
                remedy += ". Other environments inherit that file, so give each its own value"
        cause = f"{name} gives a local address as the site's own"
        return self._finding("laptop-address", settings[0], cause, remedy)

    def _other_service(
        self, name: str, settings: Sequence[_Setting], other: Destination, sites: Sequence[_Site]
    ) -> Finding:
        """Print only the address, because the rest of the value may have a password."""
        first = settings[0]
        cause = f"{name} has {other.address}, which reaches {other.service} only on your machine"
        remedy = f"Replace it with `{other.service}:{other.port}`"
        if self._is_stored and all(map(self._variable, settings)):
            remedy += f", using `{self._application.command('variables', 'set', name)}`"
        else:
            remedy += f" in {_places(settings)}"
        is_routed = any(site.service == other.service for site in sites)
        if first.value.startswith(("http", "ws")) and not is_routed:
            remedy += (
                f". If browsers use it, they need a public URL instead: give {other.service} the labels "
                f'`quorate.port: "{other.port}"` and `{LABEL_HOST}` in {self._application.overlay_name}'
            )
        return self._finding("laptop-address", first, cause, remedy)

    def _secrets(self, on_rds: Collection[str], *, is_first: bool) -> Iterator[Finding]:
        groups = self._secret_groups()
        reported: set[str] = set()
        for name, own in groups.items():
            weakness = next(filter(None, map(self._weakness, own)), "")
            if not weakness or name in reported:
                continue
            login = self._same_login(name, groups)
            reported.update(login)
            settings = [setting for group in login.values() for setting in group]
            first = own[0]
            is_rds_login = any(
                setting.service in on_rds and setting.name == "POSTGRES_PASSWORD" for setting in settings
            )
            is_short = is_rds_login and len(first.value) < SHORTEST_PASSWORD
            if is_short and (len(login) == 1 or all(map(self._variable, settings))):
                continue  # The database's own check reports it, and its remedy sets these variables.
            remedy = self._replacement(login) if is_first else _AFTER_RELEASE
            # Only the cluster reaches RDS, so a long password may be written in a Compose file.
            is_chosen = is_rds_login and not self._is_default(settings)
            is_refused = is_first and not is_chosen and not self._is_private(settings, on_rds)
            if is_refused:
                remedy += ". " + OLD_KEY_ADVICE.format(code="sample-secret")
            finding = self._finding("sample-secret", first, f"{name} {weakness}", remedy)
            yield replace(finding, is_advice=not is_refused)

    def _same_login(self, name: str, groups: Mapping[str, list[_Setting]]) -> dict[str, list[_Setting]]:
        """Return this variable, and those that may be a client's or a server's side of the same password.

        Their values are equal, so giving them one new value breaks nothing even if they are unrelated.
        """
        login = {name: groups[name]}
        pending = [name]
        while pending:
            own = groups[pending.pop()]
            for other, settings in groups.items():
                if other not in login and any(self._is_login(*pair) for pair in product(own, settings)):
                    login[other] = settings
                    pending.append(other)
        return login

    def _is_login(self, first: _Setting, second: _Setting) -> bool:
        if self._is_of_server(first) and self._is_of_server(second):
            return False  # Each server has its own logins.
        return _logs_in_with(first, second) or _logs_in_with(second, first)

    def _is_default(self, settings: Sequence[_Setting]) -> bool:
        """A placeholder or a variable's default applies by omission. Any other literal was chosen."""
        return any(
            is_placeholder(own.value) or (self._variable(own) and self._weakness(own)) for own in settings
        )

    def _is_private(self, settings: Sequence[_Setting], on_rds: Collection[str]) -> bool:
        """Return whether this is the password of a database container that only its stack can reach."""
        unpublished = {
            name
            for name, service in self._model["services"].items()
            if is_data_server(service)
            and not (name in on_rds or self._publishes(name) or _is_routed(service))
        }
        # A server that shares the application's env file also gets secrets that are not its own.
        if any(self._is_of_server(own) and own.service not in unpublished for own in settings):
            return False
        logins = [own for own in self._settings if own.service in unpublished]
        return any(_logs_in_with(setting, login) for setting in settings for login in logins)

    def _publishes(self, service: str) -> bool:
        """The cluster publishes only the ports of the last overlay that has the key."""
        for overlay in reversed(self._sources.overlays):
            if ports := entries(overlay.section("services").get(service)).get("ports"):
                return bool(items(ports))
        return False

    def _secret_groups(self) -> dict[str, list[_Setting]]:
        """Group the settings that must keep the same value, by the variable that would replace them."""
        secrets = [setting for setting in self._settings if holds_secret(setting.name, setting.value)]
        secrets += self._empty_passwords()
        groups: dict[tuple[str, str], list[_Setting]] = {}
        for setting in secrets:
            origin = self._origin(setting, secrets)
            groups.setdefault((self._variable(origin) or origin.name, setting.value), []).append(setting)
        supplied = {self._variable(setting): setting.value for setting in secrets}
        named = {}
        for (name, value), settings in groups.items():
            # Two servers can have different passwords under one name.
            is_taken = supplied.setdefault(name, value) != value
            prefix = re.sub(r"\W", "_", settings[0].service).upper()
            named[f"{prefix}_{name}" if is_taken else name] = settings
        return named

    def _origin(self, setting: _Setting, secrets: Sequence[_Setting]) -> _Setting:
        """Only a client's literal in a Compose file may take the variable of another setting."""
        is_literal = setting.name in self._written[setting.service] and not self._variable(setting)
        if not is_literal or self._is_of_server(setting):
            return setting
        servers = [other for other in secrets if _logs_in_with(setting, other) and self._is_of_server(other)]
        servers = [other for other in servers if other.name == setting.name] or servers
        return servers[0] if len({other.name for other in servers}) == 1 else setting

    def _is_of_server(self, setting: _Setting) -> bool:
        return is_data_server(self._model["services"][setting.service])

    def _empty_passwords(self) -> list[_Setting]:
        """A sample often leaves these for the user to fill in. Any other empty secret turns a feature off."""
        empty = [own for own in self._settings if own.name in _REQUIRED_PASSWORDS and not own.value]
        required = set()
        for setting in empty:
            service = self._model["services"][setting.service]
            if is_database_server(service) and not _OTHER_LOGIN.search(variables_text(service)):
                required.add(setting.name)
        return [setting for setting in empty if setting.name in required]

    def _weakness(self, setting: _Setting) -> str:
        if not setting.value:
            return "is empty, so its database cannot be created"
        if is_placeholder(setting.value):
            return "is a placeholder, which anyone can guess"
        with suppress(InvalidValue):
            if compose_value(self._written[setting.service].get(setting.name) or "", {}) == setting.value:
                return "has its value from a Compose file, so anyone with the repository knows it"
        for file, values in self._committed.items():
            if values.get(self._variable(setting) or setting.name) == setting.value:
                return f"has its value from {file}, so anyone with the repository knows it"
        return ""

    def _replacement(self, login: Mapping[str, Sequence[_Setting]]) -> str:
        """Return the steps that give all of a login's variables one new value."""
        settings = [setting for group in login.values() for setting in group]
        source = generator(next(iter(login)))
        files = [self._untracked_file(setting) for setting in settings]
        steps = []
        if all(files) and not self._is_stored:
            lines = dict.fromkeys(f"{own.name} in {file}" for own, file in zip(settings, files, strict=True))
            value = f"one new value from `{source}`" if source else "your own value"
            steps.append(f"set {' and '.join(lines)} to {value}")
        else:
            for name, group in login.items():
                if others := [setting for setting in group if self._variable(setting) != name]:
                    steps.append(f"set {_places(others)} to ${{{name}}} under `environment`")
            steps.append(self._storing(set_command(self._application, list(login), source)))
        copies = []
        urls = [url for url in self._settings if f":{settings[0].value}@" in url.value]
        for url in urls:
            written = self._written[url.service].get(url.name) or ""
            if not any(name in written for name in login):
                copies.append(url)
        if copies:
            steps.append(f"make sure that {_places(copies)} gets the new value")
        if not urls and len(settings) == 1 and settings[0].name in _CLIENT_PASSWORDS:
            steps.append("pass the password to each client, whose image may have the old one")
        return f"Before the first release, {', then '.join(steps)}"

    def _untracked_file(self, setting: _Setting) -> str:
        """Return the `env_file` that supplies the value, if it can hold a secret and is not `.env`."""
        if self._variable(setting) or setting.name in self._written[setting.service]:
            return ""
        for file in reversed(self._usage[setting.service].env_files):
            if local_values([file]).get(setting.name) == setting.value:
                path = os.path.relpath(file, self._application.root)
                return "" if path in self._committed else path
        return ""

    def _storing(self, command: str) -> str:
        return f"run `{store_command(self._application, command, is_stored=self._is_stored)}`"

    def _as_written(self, setting: _Setting) -> Model:
        """Return the section that has the setting, before interpolation."""
        if setting.section == "environment":
            return self._written[setting.service]
        return {setting.name: "", **written_environment(self._templates, setting.service, build=True)}

    def _variable(self, setting: _Setting) -> str:
        """Return the variable that supplies the whole value, or "" if storing one would not change it."""
        written = self._as_written(setting)
        if setting.name not in written:
            usage = self._usage[setting.service]
            return setting.name if usage.reads_dotenv and setting.name not in usage.overridden else ""
        if written[setting.name] is None:
            return setting.name
        found = _ONE_VARIABLE.fullmatch(written[setting.name])
        return (found[1] or found[2]) if found else ""

    def _finding(self, code: str, setting: _Setting, cause: str, remedy: str) -> Finding:
        path = ("services", setting.service)
        assignment = rf"^{re.escape(setting.name)}(=|$)"
        place = self._sources.search(assignment, *path) or self._sources.locate(*path)
        return Finding(code, self._application.service(setting.service), cause, remedy, *place)

    @cached_property
    def _sources(self) -> Sources:
        return Sources(self._application)

    @cached_property
    def _templates(self) -> list[Model]:
        return written_models(self._application)

    @cached_property
    def _written(self) -> dict[str, Model]:
        return {name: written_environment(self._templates, name) for name in self._model["services"]}

    @cached_property
    def _usage(self) -> dict[str, Usage]:
        values = local_values(self._application.dotenv_files)
        return read_usage(self._application, self._model, self._templates, values)

    @cached_property
    def _committed(self) -> dict[str, Mapping[str, str]]:
        """The values of each env file that Git tracks, and of the samples beside the env files."""
        root = self._application.root
        used = set(self._application.dotenv_files).union(*(usage.env_files for usage in self._usage.values()))
        neighbors = {other for file in used for other in file.parent.glob("*env*")} - used
        files = [file for file in neighbors if _SAMPLE_FILE.search(file.name)]
        files += filter(_is_tracked, filter(os.path.isfile, used))
        return {os.path.relpath(file, root): local_values([file]) for file in sorted(files)}


def _logs_in_with(client: _Setting, server: _Setting) -> bool:
    """Equal values are not always enough, because a sample can use one word for unrelated secrets."""
    if client.value != server.value:
        return False
    if kind := _OTHER_SERVER.match(server.name):
        if kind[0] in client.name.upper():
            return True
        return not is_placeholder(client.value) and not DATABASE_NAME.search(client.name)
    return server.name.startswith(_SERVER_PREFIXES) and bool(DATABASE_NAME.search(client.name))


def _right_address(setting: _Setting, sites: Sequence[_Site]) -> str | None:
    """Prefer the site whose port the value names, and then the service's own."""

    def closeness(site: _Site) -> tuple[bool, bool]:
        names_port = any(re.search(rf":{port}\b", setting.value) for port in site.ports)
        return names_port, site.service == setting.service

    if not sites:
        return None
    site = max(sites, key=closeness)
    return public_value(setting.name, setting.value, site.url, site.ports)


def _places(settings: Sequence[_Setting]) -> str:
    users: dict[str, list[str]] = {}
    for setting in settings:
        users.setdefault(setting.name, []).append(setting.service)
    return " and ".join(f"{name} of {', '.join(services)}" for name, services in users.items())


def _is_tracked(file: Path) -> bool:
    with suppress(Failed):
        return bool(output_of(["git", "-C", file.parent, "ls-files", "--", file.name]))
    return False
