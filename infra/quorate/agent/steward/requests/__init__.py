"""Operator requests and checks from the coordination table.

serve.py               accept the open request, and advance it; start here
dry_runs.py            respond to `--check`
validation.py          the reasons to refuse either
responses.py           the progress and the result that the operator reads
drain_nodes.py         `drain` and `undrain`
move_home.py           `pin` and `unpin`
roll_managers.py       replace managers; check_managers.py decides whether that is safe
hand_over_services.py  keep a replaced manager until its services run elsewhere
choose_instances.py    choose the workers that `scale` removes
check_termination.py   the termination check of `scale` and `roll`
forecast_roll.py       forecast every drain of a pool's roll
"""
