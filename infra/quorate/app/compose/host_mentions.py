"""Find a service's host name in the settings of other services."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping


def is_addressed(name: str, aliases: Collection[str], texts: Mapping[str, str]) -> bool:
    """Return whether another service's settings use one of a service's aliases as a host."""
    any_alias = "|".join(map(re.escape, aliases))
    host = rf"(?:tasks\.)?(?:{any_alias})"
    in_url_or_setting = (
        rf"(?://|@|(?:host|hostname|addr|address|server)=)"  # after //, USER@ or a name such as DB_HOST=
        rf"{host}"
        rf"(?![\w.@-]|:[^\s/]*@)"  # but not as part of a longer name, or as a URL's user
    )
    # HOST:PORT as a whole word, but not USER:123@.
    with_port = rf"(?<![\w./-]){host}:\d+(?![\w@])"
    address = re.compile(f"{in_url_or_setting}|{with_port}", re.IGNORECASE)
    others = (text for other, text in texts.items() if other != name)
    mentions = (text for text in others if any(alias in text for alias in aliases))
    return any(address.search(text) for text in mentions)
