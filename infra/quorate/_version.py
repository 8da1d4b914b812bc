"""The version of Quorate. The build backend reads it from this file."""

__version__ = "0.9.0"
