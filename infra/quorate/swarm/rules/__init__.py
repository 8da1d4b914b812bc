"""Pure rules that the steward and the operator's commands must apply alike."""
