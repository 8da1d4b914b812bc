"""Read the output of tasks, from their nodes and from CloudWatch Logs."""
