"""Values as people type them are accepted, or get a short error that names their key."""

import pytest
import yaml

from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused
from quorate.yaml_limits import LimitedLoader

BASE = {"zones": ["use1-az1", "use1-az2", "use1-az4"], "image": "ami-785db401", "managersSchedulable": True}
HTTPS = {"name": "https", "port": 443, "protocol": "tls", "target": 80, "domain": "example.com"}


def settings_of(**keys):
    return parse({f"quorate:{key}": value for key, value in (BASE | keys).items()}, project="a", stack="b")


@pytest.mark.parametrize("network", ["2001:DB8::/32", "2001:0db8::/32", "2001:db8:0:0::/32"])
def test_any_spelling_of_an_ipv6_network_is_accepted(network):
    (listener,) = settings_of(ingress=[HTTPS | {"trustedProxies": [network]}]).ingress
    assert listener.trusted_proxies == ("2001:db8::/32",)


def test_an_impossible_unquoted_date_is_refused_with_its_key():
    restore = yaml.load("{from: db, time: 2027-02-30T09:30:00Z}", LimitedLoader)
    with pytest.raises(SettingsRefused, match=r"databases.db2.restore.time = 2027-02-30.*date must exist"):
        settings_of(databases={"db": {"version": 17}, "db2": {"version": 17, "restore": restore}})


@pytest.mark.parametrize(
    "keys",
    [
        {"ingress": [HTTPS | {"trustedProxies": ["192.0.2.1"] * 5000}]},
        {"databases": {"a." * 250_000: {"version": 17}}},
        {"a" * 500_000: True},
    ],
)
def test_oversized_input_gets_a_short_error(keys):
    with pytest.raises(SettingsRefused) as refusal:
        settings_of(**keys)
    assert len(str(refusal.value)) < 15_000


@pytest.mark.parametrize("key", ["backup", "logs", "monitoring", "durableVolumes"])
@pytest.mark.parametrize("word", ["True", "False", "TRUE", "yes", "off"])
def test_a_switch_accepts_the_words_of_any_boolean_key(key, word):
    settings = settings_of(**{key: word, "protect": word}).model_dump(by_alias=True)
    assert (settings[key] is not None) == settings["protect"]


@pytest.mark.parametrize("zone", ["use1-bos1-az1", "use1-wl1-bos-wlz1"])
def test_a_local_zone_is_refused_as_such(zone):
    with pytest.raises(SettingsRefused, match=rf"zones\[0\] = {zone}: .*Local Zones"):
        settings_of(zones=[zone])
