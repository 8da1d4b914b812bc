"""The release that a swarm restore advises repairs the logins of a backup from before a password change."""

import pytest

from .real_rds import NEW, app, url


@pytest.mark.slow
def test_a_release_repairs_services_that_have_returned_with_an_old_password(shop, rds):
    shop.given(app())
    rds.psql(url(), f"ALTER ROLE shop PASSWORD '{NEW}'").check_returncode()
    rds.rotate()
    assert rds.locked_out()

    shop.given(app(password=NEW))

    assert not rds.locked_out()
