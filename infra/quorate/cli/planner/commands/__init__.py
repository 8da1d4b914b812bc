"""The planner's subcommands. `any_quorum` runs them on member lists and correlated failures."""
