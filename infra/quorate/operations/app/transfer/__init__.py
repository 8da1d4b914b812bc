"""Export, import, copy and restore a stack's databases and volumes.

Each of them is a store (`stores`), which has its live data and named copies beside it. Data is always loaded
into a new copy while the application serves (`transfer`). Only a switch (`switch`) touches the live data, and
it only renames. The standard tools do the work, in one-off tasks (`shell`, `tasks`).
"""
