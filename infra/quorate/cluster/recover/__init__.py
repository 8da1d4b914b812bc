"""Restore a permanently lost quorum from one surviving manager."""
