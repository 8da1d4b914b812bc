"""GitHub: the workflows that `init` writes, and the lookup of a repository's IDs."""
