"""The change guard: which configuration changes a deployed stack allows."""
