"""A login that protects less, or admits fewer visitors, than it seems to is reported."""

import io
import re
import shlex

import pytest

from ....memory_swarm.site import HOST, routed
from ....sampling import sampled
from ..protected_site import LOGIN, protected, store


def findings(result, code):
    return [found for found in result.document["findings"] if found["code"] == code]


@pytest.mark.slow
def test_each_public_route_on_a_host_with_a_login_is_named_until_it_has_one(shop, site):
    services = {
        "web": protected(host=HOST),
        "api": routed(host=f"{HOST}/api,{HOST}/hooks"),
        "blog": routed(host="blog.example.com"),
    }
    shop.write(services)
    store(shop)

    found = findings(shop.run("deploy", "--check", "--json"), "login-partial")

    assert [finding["cause"].split()[0] for finding in found] == [
        f"https://{HOST}/api",
        f"https://{HOST}/hooks",
    ]
    assert "Add `quorate.auth: SITE_LOGIN` to the deploy.labels of api" in found[0]["remedy"]
    services["api"] = protected(host=f"{HOST}/api,{HOST}/hooks")
    assert "login-partial" not in shop.given(services).output
    assert site.admits(LOGIN, f"{HOST}/api") and not site.admits("", f"{HOST}/api")


@pytest.mark.parametrize(
    ("typed", "doubt"),
    [
        ("crew:$apr1$Zx8mQw1a$b66sLBOfAqacOrCmUZZ3i/\n", "hash"),
        ("crew:otter-violin \r\n", "space"),
        ("crew:otter-violin,bobby:walrus-cello\n", "second user"),
        *(
            pytest.param(*case, marks=pytest.mark.slow)
            for case in [
                ("crew:$2y$05$" + "Zx8mQw1a" * 6, "hash"),
                ("crew:$$apr1$$Zx8mQw1a$$b66sLBOfAqacOrCmUZZ3i/", "hash"),
                ("crew:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=", "hash"),
                ("crew: otter-violin", "space"),
                (" crew:otter-violin", "space"),
                ("crew:otter-violin bobby:walrus-cello", "second user"),
            ]
        ),
    ],
)
def test_a_doubtful_login_warns_without_any_part_of_its_value(shop, site, monkeypatch, typed, doubt):
    def type_in(text, *command):
        monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(text.encode())))
        shop.succeed(*command)

    shop.write({"web": protected()})
    type_in(typed, "variables", "set", "SITE_LOGIN")

    result = shop.succeed("deploy", "--check", "--json")

    (found,) = findings(result, "login-value")
    assert doubt in found["cause"]
    assert not [part for part in re.findall(r"\w{3,}", typed) if part in result.output]
    type_in(LOGIN, *shlex.split(found["remedy"].split("`")[1])[1:])
    assert "login-value" not in shop.succeed("deploy").output
    assert site.admits(LOGIN)


@pytest.mark.parametrize(
    "password", sampled(["two words$b$c", "9f2c41d07be85a36" * 4, "$ecret$", "a,b;c"], every=4)
)
def test_an_ordinary_password_gets_no_warning(shop, site, password):
    shop.write({"web": protected()})
    store(shop, f"team:{password}")

    assert not findings(shop.succeed("deploy", "--check", "--json"), "login-value")


@pytest.mark.parametrize("value", sampled(["false", '""', "true", "off"], every=4))
def test_a_switch_is_answered_with_the_way_to_drop_the_login(shop, site, value):
    def override(setting):
        text = f"services:\n  web:\n    deploy:\n      labels:\n        {setting}\n"
        (shop.folder / "compose.quorate.demo.yaml").write_text(text)
        return shop.run("deploy", "--env=demo")

    shop.write({"web": protected()})

    refused = override(f"quorate.auth: {value}")

    assert refused.code == 1 and "variables set" not in refused.output
    released = override(re.search("For no login, write `(.*?)`", refused.output)[1])
    assert released.code == 0 and site.admits("", "shop-demo.example.com"), released.output
