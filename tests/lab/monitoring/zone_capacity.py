"""Makes a zone of the lab's cloud run out of capacity."""

from contextlib import contextmanager
from urllib.request import Request, urlopen


@contextmanager
def without_capacity(site, zone):
    url = f"{site.lab.endpoint}/quorate-lab/zones/{zone}"
    urlopen(Request(url, method="PUT")).close()
    try:
        yield
    finally:
        urlopen(Request(url, method="DELETE")).close()
