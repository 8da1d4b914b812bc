"""Address ranges, load balancers and endpoints derived from the settings."""
