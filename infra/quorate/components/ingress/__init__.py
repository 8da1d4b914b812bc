"""Network Load Balancers, listeners and target groups."""
