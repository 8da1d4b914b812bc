"""Lab images that run the agent of an earlier release."""

from quorate_lab.hosts.units import IMAGE_PRODUCT

from ...compat.released_code import extract_release


def install_released_agent(image, release):
    product = image / IMAGE_PRODUCT.removeprefix("/")
    extract_release(release, product)
    # `socket` imports this late on a newer Python than a node's, and `nobody` may not read that Python.
    with (product / "quorate/__init__.py").open("a") as package:
        package.write("import array\n")
