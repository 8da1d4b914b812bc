"""`quorate variables`: manage the stored variables of an application."""
