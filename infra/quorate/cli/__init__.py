"""The command line: parses arguments and formats results. The work itself is in the layers below.

`main` is the `quorate` command, and `group` explains how to add a subcommand. Each command that has
subcommands has a package with one module per subcommand; the package of `quorate layout` is `planner`.

app/                 the application's commands, such as `deploy` and `ps`
lifecycle/           `up` and `down`
command.py           the parser, errors and interrupts; options.py has shared argument types
output.py            tables and progress lines; terminal.py has colour, and json_output.py has JSON
progress.py          timed steps; keep_alive.py prints while an operation is silent
account.py           name the account that a command is about to change
peers.py             the commands that are exempt from the rule on version skew
docs.py              `quorate docs`, which reads manual.py's pages
reference.py         generate the command reference from the parsers
lab_extra.py         `quorate lab`, which delegates to the optional lab
quorum_layout.py     the entry point of `quorate layout`
"""
