"""Create and remove a project's cluster: the steps of `quorate up` and `quorate down`.

Start reading at `up_steps.bring_up`, `provision.provision` and `down_steps.take_down`. They take options as
values, and reach the user and Quorate's other commands only through `interfaces`.

`quorate data` restores and deletes RDS instances through the same stack file, in the `instance_*` modules.
"""
