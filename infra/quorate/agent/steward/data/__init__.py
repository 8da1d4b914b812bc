"""Tracks which nodes hold user data, and decides whether a running instance may be terminated."""
