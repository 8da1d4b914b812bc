"""The data record keeps a site closed when no service still has its login."""

from quorate.client.data_records.store import RecordStore
from quorate.swarm.data.record import DataRecord, RecordedRoute
from quorate.swarm.state.held_services import held_spec

from ....memory_swarm.site import HOST, routed
from ..protected_site import protected, store


def hold_a_backup_from_before_the_login(shop):
    shop.given({"web": routed("1")})
    shop.given({"web": routed("2")})
    records = RecordStore(shop.table.session, shop.table.cluster)
    records.write("shop", DataRecord((), routes=(RecordedRoute("shop_web", HOST, has_login=True),)))
    web = shop.engine.service("shop_web")
    shop.engine.update_service(web, held_spec(web))


def test_a_release_needs_consent_to_publish_a_held_site(shop, site):
    hold_a_backup_from_before_the_login(shop)

    assert "--allow login-removed" in shop.run("deploy").stderr


def test_a_rollback_does_not_publish_a_held_site(shop, site):
    hold_a_backup_from_before_the_login(shop)

    shop.succeed("rollback", "1")

    assert (site.admits(""), shop.running()) == (False, ["web 1"])


def test_a_record_with_only_a_login_does_not_excuse_a_known_secret(shop, site):
    shop.write({"web": protected()})
    store(shop)
    shop.succeed("deploy")
    shop.succeed("remove", "--yes")
    web = protected()
    web["environment"]["SECRET_KEY"] = "changeme"

    assert "--allow sample-secret" in shop.release({"web": web}).stderr
