"""Rules that add, promote, demote, replace and remove nodes."""
