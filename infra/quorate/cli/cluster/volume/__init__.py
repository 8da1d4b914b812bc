"""`quorate cluster volume`: one module for each subcommand."""
