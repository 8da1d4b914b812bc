"""The operator's side of `quorate cluster volume`. The leader carries out the requests."""
