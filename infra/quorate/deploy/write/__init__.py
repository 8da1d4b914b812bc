"""Write the planned objects and services, in order."""
