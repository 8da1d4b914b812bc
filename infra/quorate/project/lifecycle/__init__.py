"""Create and remove a project's cluster: the steps of `quorate up` and `quorate down`."""
