"""An environment gets the main environment's secret from AWS only if its own file says so."""

import base64
import json

from ....memory_swarm.cluster import service

LIVE_KEY = "live-payment-key-4417"
SOURCE = {"quorate.source": "secretsmanager:shop/live-key"}


def staging_secrets(shop):
    stored = shop.swarm.objects["secret"]
    tasks = (task for task in shop.swarm.history if task.name.startswith("shop-staging_"))
    entries = (entry for task in tasks for entry in task.container.get("Secrets") or ())
    return {base64.b64decode(stored[entry["SecretID"]]["Spec"]["Data"]).decode() for entry in entries}


def release_main(shop):
    shop.aws_secrets["shop/live-key"] = LIVE_KEY
    shop.given({"web": service(secrets=["key"])}, secrets={"key": {"file": "key", "labels": SOURCE}})


def test_staging_does_not_get_the_live_payment_key(shop, site):
    release_main(shop)

    shop.run("deploy", "--env=staging")

    assert LIVE_KEY not in staging_secrets(shop)


def test_the_environments_own_file_can_confirm_the_source(shop, site):
    release_main(shop)
    own = {"secrets": {"key": {"labels": SOURCE}}}
    (shop.folder / "compose.quorate.staging.yaml").write_text(json.dumps(own))

    shop.succeed("deploy", "--env=staging")

    assert staging_secrets(shop) == {LIVE_KEY}


def inherited(shop):
    findings = shop.run("deploy", "--check", "--json", "--env=staging").document["findings"]
    return [found for found in findings if found["code"] == "inherited-access"]


def test_the_printed_line_confirms_an_external_secret(shop):
    shop.write({"web": service(secrets=["key"])}, secrets={"key": {"external": True}})

    (finding,) = inherited(shop)
    (shop.folder / "compose.quorate.staging.yaml").write_text(finding["remedy"].split("`")[1])

    assert not inherited(shop)


def test_a_role_in_copied_variables_is_inherited(shop):
    shop.write({"web": service(deploy={"labels": ["quorate.aws-role=${ROLE}"]})})
    shop.succeed("variables", "set", "ROLE=production")
    shop.succeed("variables", "copy", "--from=shop", "--env=staging")

    (finding,) = inherited(shop)

    assert "shares: [ROLE]" in finding["remedy"]
