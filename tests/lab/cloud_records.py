"""Reads the records that a lab's cloud keeps for tests."""

import json
from urllib.request import urlopen


def recorded(lab, kind):
    with urlopen(f"{lab.endpoint}/quorate-lab/{kind}") as response:
        return json.load(response)[kind]
