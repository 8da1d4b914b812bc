"""Follow the tasks until each service has converged or failed."""
