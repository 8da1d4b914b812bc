"""Keeps the steward from reacting to the nodes that `quorate cluster drill` has cut off."""
