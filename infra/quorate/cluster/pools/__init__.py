"""Scaling and rolling worker pools."""
