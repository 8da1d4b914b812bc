"""The monthly cost of a cluster at list prices. `layout.cost` prices its nodes and its network."""
