"""The warning about an nginx that resolves a name once, through the real command."""

from ....memory_swarm.cluster import service


def test_a_mounted_directory_of_nginx_is_searched_and_the_release_is_not_refused(shop):
    (shop.folder / "conf").mkdir()
    (shop.folder / "conf/site.conf").write_text("proxy_pass http://tasks.app:8000;\r\n")
    front = service(volumes=["./conf:/etc/nginx/conf.d:ro"])

    result = shop.release({"front": front, "app": service()}, "--check")

    assert result.code == 0 and "resolves tasks.app only once" in result.stdout
