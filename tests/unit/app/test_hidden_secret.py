"""A release does not succeed while a literal hides a stored secret."""

from ...memory_swarm.cluster import service

STORED = "5d1c0b7e94aa3f6281c7d0e5b9f34a68"


def test_a_replaced_key_takes_effect_or_the_release_fails(shop, site):
    shop.given({"web": service(environment={"SECRET_KEY": "k9Zp41xQw7Lm02Rt"})}, "--allow=sample-secret")
    shop.succeed("variables", "set", f"SECRET_KEY={STORED}")

    result = shop.run("deploy")

    assert result.code == 1 or shop.environment("shop_web")["SECRET_KEY"] == STORED, result.output


def test_a_literal_host_still_overrides_the_laptops_value(shop, site):
    shop.write({"db": service(), "web": service(env_file=".env", environment={"DB_HOST": "db"})})
    (shop.folder / ".env").write_text("DB_HOST=localhost\n")
    shop.succeed("variables", "import", ".env")

    shop.succeed("deploy")

    assert shop.environment("shop_web")["DB_HOST"] == "db"
