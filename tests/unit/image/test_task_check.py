"""Ansible checks a project's image tasks before a build."""

import pytest

from quorate.errors import UsageError
from quorate.image.task_check import check_tasks

from ...company_account import TASKS

BANNER = "- ansible.builtin.copy: {content: shop, dest: /etc/motd}\n"
UNKNOWN_MODULE = "- example.tuning.sysctl: {name: vm.swappiness}\n"


@pytest.fixture
def check(tmp_path):
    def write_and_check(tasks, **others):
        for name, text in {"tasks": tasks, **others}.items():
            (tmp_path / f"{name}.yml").write_bytes(text if isinstance(text, bytes) else text.encode())
        return check_tasks(tmp_path / "tasks.yml")

    return write_and_check


@pytest.mark.slow
def test_tasks_that_ansible_can_run_pass_without_a_warning(check):
    tasks = TASKS + (
        "- debug: {msg: !unsafe '{{'}\n"
        "- include_tasks: empty.yml\n"
        "- include_tasks: tasks.yml\n"
        "  when: false\n"
        "- include_tasks: '{{ chosen_later }}.yml'\n"
        "- import_tasks: '{{ image_role }}.yml'\n"
    )
    assert check(tasks, empty="---\n", manager=BANNER) is None


@pytest.mark.slow
@pytest.mark.parametrize("include", ["include_tasks: more.yml", "include_tasks: {file: more.yml}"])
def test_an_unknown_module_in_an_included_file_is_refused_with_its_line(check, include):
    with pytest.raises(UsageError, match=r"more\.yml, line 2: .*example\.tuning\.sysctl"):
        check(f"- block:\n  - ansible.builtin.{include}\n", more=BANNER + UNKNOWN_MODULE)


@pytest.mark.slow
def test_a_module_that_only_this_installation_has_gets_a_warning(check):
    warning = check(BANNER + "- sysctl: {name: vm.swappiness, value: '1'}\n")
    assert "plain installation" in warning.cause
    assert "tasks.yml, line 2" in warning.cause and "sysctl" in warning.cause


@pytest.mark.parametrize(
    "value", ["{{ item }}", "[a, {{ item }}]", "{name: {{ item | lower }}}", "{{ item }}/file"]
)
def test_an_unquoted_template_is_refused_with_its_line(check, value):
    with pytest.raises(UsageError, match=r"tasks\.yml.* line 3\b.* Quote "):
        check(f"- block:\n  - ansible.builtin.debug:\n      msg: {value}\n")


@pytest.mark.parametrize("handlers", ["restart chrony", "[restart chrony, reload nginx]"])
def test_a_notified_handler_is_refused_by_name(check, handlers):
    more = f"- block: []\n  always:\n  {BANNER}    notify: {handlers}\n"
    with pytest.raises(UsageError, match=r"more\.yml, line 4: the handler 'restart chrony' does not exist"):
        check("- import_tasks: more.yml", more=more)


@pytest.mark.slow
def test_a_handler_that_a_role_may_define_is_accepted(check):
    assert check(f"- include_role: {{name: /srv/roles/chrony}}\n{BANNER}  notify: restart chrony") is None


@pytest.mark.parametrize(
    "content",
    [b"- hosts: all", b"tasks: []", b"- text", b"- {", b"\xff", b"[" * 9999, b"#" * 5_000_000],
    ids=lambda content: repr(content[:12]),
)
def test_anything_but_a_list_of_tasks_is_refused(check, content):
    with pytest.raises(UsageError, match=r"tasks\.yml"):
        check(content)
