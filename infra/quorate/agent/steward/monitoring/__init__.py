"""Publishes health metrics and AWS events from a thread, so that the steward never waits for them."""
