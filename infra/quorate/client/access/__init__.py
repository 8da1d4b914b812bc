"""Shell and Docker access to nodes through Session Manager."""
