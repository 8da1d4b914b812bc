"""Create and remove a project's cluster: the steps of `quorate up` and `quorate down`.

Start reading at `up_steps.bring_up`, `provision.provision` and `down_steps.take_down`. They take options as
values, and reach the user and Quorate's other commands only through `interfaces`.

prerequisites.py    what `up` needs; taken_name.py and first_release.py also refuse before anything is billed
preparations.py     complete the files, the account and the images; program.py installs Quorate for Pulumi
consent.py          show the changes of preview.py, and ask; losses.py names the data that they would delete
provision.py        create the cluster, with provision_databases.py, or provision_lab.py in a lab
external_dns.py     wait for records at another DNS host; certificates.py requests their certificates
pulumi_stack.py     run the Pulumi CLI

shared_stack.py     `down` refuses a stack that has more than one cluster's resources
teardown.py         name the data that ends with a cluster, and let its nodes terminate
retained.py         find the resources that outlive it, with managed_data.py; delete_data.py deletes them

`quorate data` restores and deletes RDS instances through the same stack file, in the `instance_*` modules.
"""
