"""Rules that involve several configuration keys."""
