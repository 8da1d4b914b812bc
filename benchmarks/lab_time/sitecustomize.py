"""Record the CPU time of each Python that only the lab needs, so that commands.py can subtract it.

These are `quorate lab`, with which a command finds the lab, and the lab's stand-in for the internet.
"""

import atexit
import os
import resource
import sys

FILE_VARIABLE = "QUORATE_BENCH_LAB_TIME"


def _is_for_the_lab(argv: list[str]) -> bool:
    if "-m" not in argv:
        return False
    module, *arguments = argv[argv.index("-m") + 1 :]
    return module.startswith("quorate_lab.") or (module == "quorate" and arguments[:1] == ["lab"])


def _record(path: str) -> None:
    usages = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    with open(path, "a") as file:  # noqa: PTH123 - importing pathlib would add to every command
        print(sum(usage.ru_utime + usage.ru_stime for usage in usages), file=file)


if FILE_VARIABLE in os.environ and _is_for_the_lab(sys.orig_argv):
    # This process's time includes that of its children, which must not record it again.
    atexit.register(_record, os.environ.pop(FILE_VARIABLE))
