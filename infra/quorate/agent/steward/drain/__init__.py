"""Moving tasks between nodes without interrupting their services."""
