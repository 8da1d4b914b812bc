"""Configuration keys with their types, defaults and limits."""
