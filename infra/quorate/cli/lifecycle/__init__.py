"""The arguments and output of `quorate up` and `quorate down`. Their steps are in `project.lifecycle`."""
