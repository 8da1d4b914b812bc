"""Write compose.quorate.yaml: `decisions` chooses its content, and `file` renders and stores it."""
