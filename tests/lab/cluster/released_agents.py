"""Lab images that run the agent of an earlier release."""

from quorate_lab.hosts.units import IMAGE_PRODUCT

from ...compat.released_code import extract_release


def install_released_agent(image, release):
    extract_release(release, image / IMAGE_PRODUCT.removeprefix("/"))
