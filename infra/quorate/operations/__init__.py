"""The implementation of the operator's commands.

app/              release and operate an application from its repository
data/             read and write the data records of applications
lifecycle/        `quorate up` and `quorate down`
github/           set up deployments from GitHub Actions
jobs/             run jobs on request
init/             create a project
doctor/           check tools, credentials and the AWS account
image/            build, publish, roll back and prune node images
cluster/          drain, scale, roll, inspect and connect to a running cluster
unattended/       upgrade a cluster from a scheduler, and roll back a faulty image
deploy/           deploy and roll back Compose files
advise/           recommend and apply task sizes
stack/            repair a stack's state after a killed `pulumi up`
ansible_program.py  find Ansible, and check that it starts
aws_errors.py     explain errors in the local AWS configuration
aws_session.py    create boto3 sessions; aws_models.py loads their models
credentials.py    select a stack's credentials; delegated_credentials.py passes them to programs
offered_zones.py  find the zones that offer an instance type
programs.py       run and interrupt external programs
waiting.py        wait for AWS, the table or the swarm

The other modules are small helpers for the Docker CLI, HTTPS, DNS, masking secrets and editing YAML.
"""
