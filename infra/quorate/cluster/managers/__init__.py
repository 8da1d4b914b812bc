"""Replace managers: find the outdated ones, and hand them to the steward."""
