"""Write compose.quorate.yaml: `decisions` chooses its content, and `file` renders it."""
