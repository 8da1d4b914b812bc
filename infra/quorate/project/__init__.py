"""Create, check and remove a user's Pulumi project and its cluster.

init/       `quorate init`: generate the project
github/     its GitHub Actions workflows
doctor/     `quorate doctor`: check tools, credentials and the AWS account
lifecycle/  `quorate up` and `quorate down`
adopt/      `quorate stack adopt`: repair a stack's state after a killed `pulumi up`

dns_host.py      choose between Route 53 and external DNS for `quorate init`
image_target.py  select the stacks of `quorate image`
lab_install.py   find the optional `lab` extra

`quorate.pulumi_project` finds the project's files, because every layer needs them.
"""
