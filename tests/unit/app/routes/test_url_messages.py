"""The last line of a release says what its URL has answered."""

from quorate.app.routes.verification import RouteCheck

URL = "https://shop.example.com"


def test_only_a_400_points_to_the_allowed_hosts():
    good, rejected, missing = (RouteCheck(URL, "shop_web", "ok", status) for status in (200, 400, 404))

    assert good.message == URL
    assert missing.message == f"{URL} responds with 404"
    assert "ALLOWED_HOSTS" in rejected.message
    assert [check.is_warning for check in (good, rejected, missing)] == [False, True, False]
