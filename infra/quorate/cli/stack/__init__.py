"""`quorate stack`: one module per subcommand, registered in `main`."""
