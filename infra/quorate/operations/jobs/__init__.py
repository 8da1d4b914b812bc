"""Run jobs on request."""
