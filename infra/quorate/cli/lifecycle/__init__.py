"""`quorate up` and `quorate down`."""
