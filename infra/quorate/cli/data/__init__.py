"""`quorate data` and its subcommands."""
