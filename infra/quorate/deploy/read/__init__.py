"""Read the input: Compose files, variables and secrets."""
