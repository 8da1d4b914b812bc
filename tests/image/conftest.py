"""A failed VM test keeps the journals, before any fixture removes a VM."""

import pytest

from .journals import save_journals


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if report.failed and (lines := save_journals(item.name)):
        report.sections.append(("VM journals", "\n".join(lines)))
    return report
