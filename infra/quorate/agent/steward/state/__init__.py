"""The values that all rules share: the cluster view, actions, and memory between polls."""
