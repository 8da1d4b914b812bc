"""Read and explain a cluster's state. Each module covers one subject, and changes nothing."""
