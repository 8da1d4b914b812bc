"""Find what cannot run, or would not run as the user meant."""
