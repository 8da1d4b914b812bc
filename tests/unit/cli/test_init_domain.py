"""`quorate init --domain` writes a listener and a stack that fit together."""

import json

import pytest
import yaml

from quorate.cli import init
from quorate.errors import UsageError

from ...package.tutorial import SAMPLE_SITE

TRIAL = ["--region", "us-east-1", "--zones", "use1-az1"]
PRODUCTION = ["--region", "us-east-1", "--size", "production", "--zones", "use1-az1,use1-az2,use1-az4"]


@pytest.fixture
def generate(tmp_path, monkeypatch, capsys):
    def run(*options):
        assert init.run(["mine", "--json", *options]) == 0
        return json.loads(capsys.readouterr().out)

    monkeypatch.chdir(tmp_path)
    return run


@pytest.mark.parametrize("options", [TRIAL, PRODUCTION, ["--lab"]])
def test_the_listener_that_init_generates_forwards_to_the_sample_proxy(generate, tmp_path, options):
    result = generate(*options, "--domain", "*.Example.com.")
    stack, ingress, sample = (
        yaml.safe_load((tmp_path / f"mine/{name}.yaml").read_text())
        for name in (f"Pulumi.{result['stack']}", "ingress", "compose")
    )

    (listener,), proxy = stack["config"]["quorate:ingress"], ingress["services"]["proxy"]
    assert listener["domain"] == result["domain"] == "*.example.com"
    assert not listener.keys() & {"http2", "strictChecks"}  # The project owns this proxy, and may replace it.
    assert proxy["ports"][0]["published"].endswith(f":-{listener['target']}}}")
    assert proxy["environment"]["SCHEME"].endswith(":-https}")
    stack_name = " ".join(result["next"]).split("cluster deploy ")[1].split()[0]
    assert proxy["environment"]["BACKEND"].endswith(f":-{stack_name}_web}}")
    assert ("haproxy:" in proxy["image"]) == ("--lab" not in options)
    assert proxy["networks"] == sample["services"]["web"]["networks"]
    mounted = {config["file"].rpartition(":-")[2].rstrip("}") for config in ingress["configs"].values()}
    assert mounted < set(result["created"])
    assert generate(*options, "--domain", "*.example.com")["created"] == []


def test_init_with_a_domain_prints_the_https_steps_and_prices_the_load_balancer(generate):
    without = generate(*TRIAL, "--check")["cost"]["monthly"]
    result = generate(*TRIAL, "--domain", "app.example.com")

    assert result["next"] == SAMPLE_SITE[1:]
    assert result["cost"]["monthly"] - without == pytest.approx(16.43 + 3.65, abs=0.02)


@pytest.mark.parametrize("domain", ["", "https://example.com", "a" * 53 + ".example.com", "example.org"])
def test_init_with_an_invalid_domain_writes_no_files(generate, tmp_path, domain):
    with pytest.raises(UsageError, match="invalid --domain"):
        generate("--lab", "--dns=route53", "--domain", domain)
    assert not (tmp_path / "mine").exists()
