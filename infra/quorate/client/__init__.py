"""An operator's means of reaching a cluster. Every command above this layer uses them.

aws/               sessions, credentials, errors and tags
access/            shell and Docker access to nodes, through Session Manager
logs/              the output of tasks
data_records/      the records of applications' data, in Parameter Store
find_cluster.py    select the cluster and region; program_clusters.py asks a user's own Pulumi program
stack_state.py     read a Pulumi stack's state; stack_clusters.py finds the clusters in it
request_table.py   read and write the cluster's DynamoDB items
follow_request.py  submit a request to the steward, and wait for its result
peers.py           refuse to change a cluster that is too old
node_names.py      translate between a node's names
programs.py        run and interrupt external programs; ansible_program.py finds Ansible
docker_cli.py      run the Docker CLI against older engines; docker_config.py adds registry logins
masking.py         hide secrets in the output of containers
waiting.py         wait for AWS, the table or the swarm; background.py runs calls in threads

The other modules are small helpers for zones, HTTPS, public DNS and editing YAML.
"""
