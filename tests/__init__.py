"""A regular package, because quoracle installs its own `tests`, which would hide a namespace package."""
