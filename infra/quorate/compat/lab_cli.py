"""The tables that listed the lab's subcommands before `quorate.cli.group` existed."""

from importlib import import_module

_SUBCOMMANDS = import_module("quorate_lab.cli.__main__").COMMANDS.subcommands

VERBS = {
    one.name: (getattr(import_module(one.module), one.module.rpartition(".")[2]), one.summary)
    for one in _SUBCOMMANDS
}
OWN_ARGUMENTS = {
    name: import_module(f"quorate_lab.cli.{name}").add_arguments
    for name in ("balancer", "outside", "zone", "drill", "host")
}
