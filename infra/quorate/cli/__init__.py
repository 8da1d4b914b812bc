"""The command line: parses arguments and formats results. The work itself is in the layers below.

`main` is the `quorate` command, and `group` explains how to add a subcommand. Each command that has
subcommands has a package with one module per subcommand; the package of `quorate layout` is `planner`.
"""
