"""The commands that developers run in the repository of an application."""
