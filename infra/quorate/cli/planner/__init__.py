"""`quorate layout`: one module per subcommand, and their file readers and output formats.

The subcommands are registered in `quorate.cli.quorum_layout`. The calculations are in `quorate.layout`.
"""
