"""Keep the journals of the running VMs when a test or a fixture fails."""

import re
from contextlib import contextmanager

from quorate.errors import Failed
from quorate.image.build_paths import BuildPaths

_READ = "journalctl --no-pager --no-hostname --output short-precise"
JOURNAL = f"{_READ} --lines 1000 --unit 'quorate-*'; {_READ} --lines 4000"
"""Quorate's units come first, because one goroutine dump of the engine can fill the rest."""
_fleets = []


@contextmanager
def logs_kept(fleet):
    """Include the fleet in `save_journals` during the block, and then keep its console logs."""
    _fleets.append(fleet)
    try:
        yield
    except Exception as error:
        error.add_note("\n".join(save_journals("fixture")))
        raise
    finally:
        _fleets.remove(fleet)
        fleet.save_logs(_directory())


def save_journals(test):
    """Write the journal of each VM to a file, and return one line for each VM."""
    directory = _directory() / re.sub(r"[^\w.-]", "_", test)
    lines = []
    for fleet in _fleets:
        directory.mkdir(parents=True, exist_ok=True)
        for vm in fleet.vms().values():
            file = directory / f"{vm.plug.address}.journal"
            file.write_text(_read_journal(vm))
            lines.append(f"journal of {vm.view.id}: {file}")
    return lines


def _read_journal(vm):
    if not vm.qemu.is_on:
        return f"The VM is powered off. Its console:\n{vm.qemu.log}"
    try:
        _, journal = vm.qemu.console.attempt(JOURNAL, timeout=120)
    except Failed as error:
        return f"{error}. Its console:\n{vm.qemu.log}"
    return journal


def _directory():
    return BuildPaths().top / "vm-logs"
