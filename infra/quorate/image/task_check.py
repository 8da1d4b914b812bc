"""Check a project's image tasks before a build, which would reach them only after several minutes."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from quorate.client.ansible_program import ansible_version, find_ansible_playbook, run_briefly
from quorate.client.programs import crash_in
from quorate.errors import Explanation, UsageError
from quorate.resources import resource_path
from quorate.yaml_limits import MAX_BYTES, LimitedLoader, read_text

_BLOCKS = ("block", "rescue", "always")
_ORIGIN = re.compile(r"^Origin: (?P<file>.+):(?P<line>\d+):\d+$", re.MULTILINE)
_UNQUOTED = re.compile(r"[:-] \{\{")
_WITHOUT_COLLECTIONS = {
    "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH": "false",
    "ANSIBLE_COLLECTIONS_PATH": os.devnull,
    "ANSIBLE_LIBRARY": os.devnull,
}


@dataclass(frozen=True)
class _Task:
    """A task or a block, with its values by keyword. Modules of `ansible.builtin` have their short names."""

    file: Path
    keywords: Mapping[str, yaml.Node]


def check_tasks(path: Path) -> Explanation | None:
    """Check a task file with the Ansible that builds images.

    Returns a warning if the tasks need a module that a plain installation of Quorate lacks.
    Raises UsageError if the build would fail, and Failed if Ansible does not start.
    """
    files = [path]
    tasks: list[_Task] = []
    for file in files:
        for task in _read_tasks(file):
            tasks.append(task)
            if (included := _included_file(task)) and included not in files:
                files.append(included)
    _refuse_handlers(tasks)

    missing = _syntax_error(files, _WITHOUT_COLLECTIONS)
    if missing is None:
        return None
    ansible_version(find_ansible_playbook())  # A crash of Ansible is not a fault of the tasks.
    if error := _syntax_error(files, {}):
        raise UsageError(f"{error}. See `quorate docs images`")
    return Explanation(
        f"a plain installation, such as weekly patching uses, cannot run these tasks: {missing}",
        "Use a module of ansible.builtin",
    )


def _read_tasks(path: Path) -> Iterator[_Task]:
    if not path.is_file() or path.stat().st_size > MAX_BYTES:
        raise UsageError(f"{path} must be a file of at most {MAX_BYTES:,} bytes. Put data in image/files")
    text = read_text(path)
    try:
        # Composing accepts Ansible's own tags, such as !unsafe.
        document = yaml.compose(text, LimitedLoader)
    except (yaml.YAMLError, RecursionError) as error:
        reason = " ".join(str(error).replace('in "<unicode string>",', "at").split())
        hint = ". Quote each value that starts with {{" if _UNQUOTED.search(text) else ""
        raise UsageError(f"{path} is not valid YAML: {reason:.300}{hint}") from error
    if document is not None:
        _refuse_unquoted_templates(document, path)
        yield from _tasks_in(document, path)


def _refuse_unquoted_templates(document: yaml.Node, file: Path) -> None:
    """An unquoted `{{ item }}` has the key `{ item }`. Ansible can blame a colon for that."""
    nodes = [document]
    for node in nodes:
        if isinstance(node, yaml.SequenceNode):
            nodes += node.value
        elif isinstance(node, yaml.MappingNode):
            for key, value in node.value:
                if not isinstance(key, yaml.ScalarNode):
                    raise UsageError(
                        f"{file}, line {key.start_mark.line + 1}: a value that starts with {{{{ is read as "
                        'a mapping, which Ansible refuses. Quote the whole value, as in "{{ item }}"'
                    )
                nodes.append(value)


def _tasks_in(node: yaml.Node, file: Path) -> Iterator[_Task]:
    if node.tag.endswith(":null"):
        return
    if not isinstance(node, yaml.SequenceNode):
        raise _not_a_task_list(node, file)
    for item in node.value:
        if not isinstance(item, yaml.MappingNode):
            raise _not_a_task_list(item, file)
        keywords = {key.value.removeprefix("ansible.builtin."): value for key, value in item.value}
        if "hosts" in keywords:
            raise _not_a_task_list(item, file)
        yield _Task(file, keywords)
        for section in _BLOCKS:
            if section in keywords:
                yield from _tasks_in(keywords[section], file)


def _not_a_task_list(node: yaml.Node, file: Path) -> UsageError:
    return UsageError(
        f"{file}, line {node.start_mark.line + 1}: expected a list of Ansible tasks, "
        "without a play's `hosts` and `tasks` keys. See `quorate docs images`"
    )


def _included_file(task: _Task) -> Path | None:
    """Return the file that a task includes by name. Ansible's syntax check does not follow an include."""
    target = task.keywords.get("include_tasks") or task.keywords.get("import_tasks")
    if isinstance(target, yaml.MappingNode):
        target = next((value for key, value in target.value if key.value == "file"), None)
    if not isinstance(target, yaml.ScalarNode):
        return None
    path = task.file.parent / target.value
    return path.resolve() if os.path.isfile(path) else None  # noqa: PTH113 - a template can be too long


def _refuse_handlers(tasks: Sequence[_Task]) -> None:
    """Refuse `notify`, unless a role may bring its handler. Ansible looks for one only after the task."""
    if any(task.keywords.keys() & {"include_role", "import_role"} for task in tasks):
        return
    for task in tasks:
        notify = task.keywords.get("notify")
        if notify is not None and notify.value:
            handler = notify.value[0] if isinstance(notify, yaml.SequenceNode) else notify
            raise UsageError(
                f"{task.file}, line {handler.start_mark.line + 1}: the handler {handler.value!r:.80} does "
                "not exist, because a task list cannot define handlers. Remove `notify`. "
                "Services read their configuration when a node boots"
            )


def _syntax_error(files: Sequence[Path], variables: Mapping[str, str]) -> str | None:
    """Return Ansible's first objection to these task files, with its place."""
    play = {
        "hosts": "all",
        "vars": {"image_role": "manager"},
        "tasks": [{"ansible.builtin.import_tasks": str(file.absolute())} for file in files],
    }
    environment = {**os.environ, "ANSIBLE_CONFIG": str(resource_path("ansible/ansible.cfg")), **variables}
    with TemporaryDirectory(prefix="quorate-") as scratch:
        playbook = Path(scratch, "check.json")
        playbook.write_text(json.dumps([play]))
        result = run_briefly([find_ansible_playbook(), "--syntax-check", playbook], environment)
    if result.returncode == 0:
        return None
    report = result.stderr[result.stderr.find("[ERROR]") :]
    origin = _ORIGIN.search(report)
    place = f"{origin['file']}, line {origin['line']}" if origin else files[0]
    reason = crash_in(report) or f"ansible-playbook exited with code {result.returncode}"
    return f"{place}: {reason.rstrip('.'):.300}"
