"""`quorate cluster`: one module per subcommand, registered in `main`.

`common`, `playbook` and `access` contain what several subcommands share, and `render` formats reports.
"""
