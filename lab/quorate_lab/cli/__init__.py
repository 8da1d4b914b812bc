"""`quorate lab`: one module per subcommand, each a thin layer over `Lab`. `__main__` registers them."""
