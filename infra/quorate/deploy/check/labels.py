"""Find `quorate.*` labels that are invalid, or set where Quorate does not read them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from difflib import get_close_matches

from quorate.contract import labels as known_labels
from quorate.contract.labels import LABEL_APP_PREFIX, LABEL_AUTH, LABEL_PREFIX
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.plan.content_names import LABEL_VERSION_OF
from quorate.deploy.plan.schedules import JOB_LABEL_PREFIXES
from quorate.deploy.read.compose_document import locate
from quorate.deploy.stack_specs import FILE_KINDS, LABEL_SOURCE, container_of, with_container
from quorate.suggestions import suggest
from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state.services import Raw, SwarmService

MISSPELLED_PREFIX = re.compile(
    r"(?!quorate\.)"  # not the correct prefix
    r"(qu?o?rate|qourate|quorat|quorrate)[._-]"  # but one such as qorate. or quorate_
    r"(scale|drain|volume)"
)
_KNOWN_KEYS = [value for name, value in vars(known_labels).items() if name.startswith("LABEL_")]
_FAMILIES = {re.split(r"\W", key)[1] for key in _KNOWN_KEYS if key.startswith(LABEL_PREFIX)}
"""The first word after the prefix. Some of Quorate's own records, such as quorate-follows-pin, have none."""
_PREFIXED_KEY = re.compile(
    r"(?:x-)?(?P<prefix>[a-z]{5,9})[._:/-]"  # a word about as long as quorate, and a separator
    r"(?P<rest>(?P<family>[a-z]+).*)"  # such as scale.max, whose family is scale
)
# The word quorate or a common misspelling, after any blanks or punctuation.
_LIKE_QUORATE = re.compile(r"\W*(qu?o?rate|qourate|quorat|quorrate)", re.IGNORECASE)


def check_service_labels(context: Context) -> Iterator[Finding]:
    for service in context.services:
        # An invalid label of a job is already a problem of the plan.
        labels = {
            key: value for key, value in service.labels.items() if not key.startswith(JOB_LABEL_PREFIXES)
        }
        yield from invalid_labels(service.name, {**service.spec, "Labels": labels})


def check_logins(context: Context) -> Iterator[Finding]:
    """Only a release turns the label into a login. An application's stored revision already has that."""
    if context.is_application or context.rollback:
        return
    for service in context.services:
        if LABEL_AUTH in service.labels:
            cause = f"{service.name} has {LABEL_AUTH}, but this command sets up no login"
            remedy = (
                f"Deploy it with {suggest('deploy')}. Or remove the label, and require a login in your proxy"
            )
            yield Finding("login-unenforced", service.name, cause, remedy)


def check_secret_labels(context: Context) -> Iterator[Finding]:
    """Report a mistyped source, which would deploy a local file in place of the value from AWS."""
    for kind in FILE_KINDS:
        for name, spec in sorted(context.specs.objects[kind].items()):
            labels = spec.get("Labels") or {}
            written = labels.get(LABEL_VERSION_OF, name)
            keys = {key for key in labels if not key.startswith(LABEL_APP_PREFIX)}
            keys -= {LABEL_SOURCE, LABEL_VERSION_OF}
            for key in sorted(filter(_LIKE_QUORATE.match, keys)):
                cause = (
                    f"{kind} {written} has the unknown label {key!r:.80}, which has no effect on its content"
                )
                remedy = f"To fill a secret from AWS, write `labels: {{{LABEL_SOURCE}: SOURCE}}`"
                place = locate(context.documents, f"{kind}s", written.removeprefix(f"{context.stack}_"))
                yield Finding("secret-label", written, cause, remedy, *place)


def invalid_labels(name: str, spec: Raw) -> Iterator[Finding]:
    service = SwarmService(id="", version=0, spec=with_container(spec, {"Labels": {}}))
    yield from (Finding("invalid-label", name, f"{name}: {error}") for error in label_errors(service))
    for key in sorted(service.labels):
        has_wrong_case = _is_quorate(key) and not key.startswith(LABEL_PREFIX)
        if MISSPELLED_PREFIX.match(key) or has_wrong_case:
            cause = f"{name}: invalid label {key!r:.60}: expected the prefix {LABEL_PREFIX!r}"
            yield Finding("invalid-label", name, cause)
        elif meant := _meant_label(key):
            cause = f"{name}: the label {key!r:.60} has no effect"
            yield Finding("misspelled-key", name, cause, f"Write {meant:.60}")
    places = {"its containers": container_of(spec)}
    for mount in container_of(spec).get("Mounts") or ():
        places[f"volume {mount.get('Source')}"] = mount.get("VolumeOptions") or {}
    for place, settings in places.items():
        misplaced = sorted(filter(_is_quorate, settings.get("Labels") or {}))
        if keys := ", ".join(misplaced):
            cause = f"{name}: labels on {place} are ignored ({keys:.200})"
            yield Finding("invalid-label", name, cause, "Move them to `deploy: labels:`")


def _meant_label(key: str) -> str:
    """Return the corrected key if its prefix is a misspelling of Quorate's, or else an empty string."""
    match = _PREFIXED_KEY.fullmatch(key.strip().lower())
    if not match or key.startswith(LABEL_PREFIX) or match["family"] not in _FAMILIES:
        return ""
    if get_close_matches(match["prefix"], ["quorate"], cutoff=0.85):
        return LABEL_PREFIX + match["rest"]
    return ""


def _is_quorate(key: str) -> bool:
    """Return whether a key is meant as a service label. `quorate deploy` keeps its records on any object."""
    return key.lower().startswith(LABEL_PREFIX) and not key.startswith(LABEL_APP_PREFIX)
