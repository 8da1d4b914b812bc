"""The steps that turn Docker Compose's model into a stack file with safe defaults."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from quorate.app.application import Application
from quorate.app.build.lab_images import copy_to_lab
from quorate.app.build.plan import check_builds, plan_images
from quorate.app.build.web_roots import mounted_secrets
from quorate.app.checks.inherited_access import inherited_access
from quorate.app.checks.laptop_values import check_laptop_values
from quorate.app.checks.near_misses import near_misses
from quorate.app.checks.outbound import check_outbound
from quorate.app.checks.retyped_values import check_retyped_values
from quorate.app.database.step import use_databases
from quorate.app.draft import Draft
from quorate.app.prepare.claim import claim_stack
from quorate.app.prepare.update_order import choose_update_order
from quorate.app.routes.planning import plan_routes
from quorate.app.storage.drivers import assign_storage, unmanaged_data
from quorate.app.storage.efs import complete_creators
from quorate.app.translate.document import translate
from quorate.app.translate.locations import located
from quorate.app.translate.services import hidden_variables
from quorate.app.translate.sources import Sources
from quorate.app.variables.resolve import Resolved
from quorate.app.variables.usage import track_variables
from quorate.deploy.findings import Finding, InvalidFiles
from quorate.deploy.read.compose import REPRODUCE
from quorate.deploy.read.compose_document import read_document
from quorate.deploy.read.files import ComposeFiles, read_files
from quorate.deploy.read.ignored_keys import ignored_keys
from quorate.deploy.read.privileges import supports_privileges
from quorate.errors import Explanation, UsageError
from quorate.suggestions import suggest

_UNPRINTABLE = re.compile(r"[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]")
"""JSON leaves these as they are, but YAML refuses or folds them."""


def run_steps(
    draft: Draft, resolved: Resolved, images: Mapping[str, str] | None, *, is_first: bool = False
) -> list[Finding]:
    """Fill the draft's document, and return the findings. `images` is None before the build.

    `is_first` marks a command's first draft, which has `images` if nothing is built.
    """
    steps = (
        translate,
        near_misses,
        check_retyped_values,
        mounted_secrets,
        partial(inherited_access, resolved=resolved),
        use_databases,
        assign_storage,
        claim_stack,
        partial(track_variables, resolved=resolved),
        partial(plan_images, images=images),
        partial(copy_to_lab, is_copied=images is not None and not is_first),
        complete_creators,
        plan_routes,
        check_outbound,
        check_laptop_values,
        choose_update_order,
    )
    findings = [finding for step in steps for finding in step(draft)]
    sources = Sources(draft.application)
    return [finding if finding.file else located(sources, draft.application, finding) for finding in findings]


def check_files(draft: Draft) -> list[Finding]:
    """Run the checks that use neither the draft's `table` nor its `ask`, for `init`."""
    steps = (translate, near_misses, check_retyped_values, unmanaged_data, check_builds)
    findings = [finding for step in steps for finding in step(draft)]
    return [*findings, *_ignored_keys(draft, sets_privileges=True)]


def ignored_settings(draft: Draft) -> list[Finding]:
    """Return the pipeline's findings about a filled draft that need neither an image nor a request."""
    return _ignored_keys(draft, sets_privileges=draft.ask(supports_privileges))


def _ignored_keys(draft: Draft, *, sets_privileges: bool) -> list[Finding]:
    document = read_document(str(_write_document(draft)))
    return list(
        ignored_keys(draft.application.stack, [document], ordered=True, sets_privileges=sets_privileges)
    )


def stack_files(draft: Draft) -> ComposeFiles:
    """Write the document, and read it as the pipeline's input. Raises InvalidFiles if Docker rejects it."""
    file = _write_document(draft)
    try:
        files = read_files(draft.application.stack, [str(file)])
        return replace(files, content_names=True, variables=hidden_variables(draft.services))
    except InvalidFiles:
        raise
    except UsageError as error:
        message = Explanation.of(error.args[0])
        # The user does not have the generated file, so cannot reproduce the error with it.
        cause = message.cause if message.remedy == REPRODUCE else str(error)
        cause = cause.replace(str(file), draft.application.files[0].name)
        raise InvalidFiles([Finding("invalid-file", draft.application.stack, cause)]) from None


def for_user(application: Application, findings: Iterable[Finding]) -> list[Finding]:
    """Adapt the pipeline's findings, which refer to the generated file, to the user's files."""
    sources = Sources(application)
    # These replace remedies that name an option of `cluster deploy`.
    remedies = {"revision-not-converged": f"Choose one that {suggest('history')} lists as good"}
    adapted = []
    for finding in findings:
        # `assign_storage` reports local data, and only warns if the user has chosen it.
        if finding.code != "local-data":
            remedy = remedies.get(finding.code, finding.remedy)
            adapted.append(located(sources, application, replace(finding, remedy=remedy)))
    return adapted


def _write_document(draft: Draft) -> Path:
    file = draft.folder / "stack.yaml"
    # JSON's surrogate pairs are not valid YAML.
    text = json.dumps(draft.document, indent=1, ensure_ascii=False)
    text = _UNPRINTABLE.sub(lambda character: f"\\u{ord(character[0]):04x}", text)
    file.write_text(text, encoding="utf-8")
    return file
