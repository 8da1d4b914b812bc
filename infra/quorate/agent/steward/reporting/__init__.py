"""The leader's report and the local status file."""
