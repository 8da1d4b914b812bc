"""The formats and names that the Pulumi program, the CLI and the nodes share.

    user_data.py      the document that an instance reads at boot
    plan.py           the desired state that the steward reconciles
    compatibility.py  versioning rules for those two documents
    peers.py          the oldest agents that a command accepts
    codec.py          the decoder of the plan and every other table document
    items.py          IDs and attributes of the DynamoDB items
    requests.py       operator requests and the steward's responses
    forecasts.py      results of `--check`
    reports.py        the leader's status report
    samples.py        task metrics that nodes serve to the leader
    *volume*.py       durable volumes: the registry, driver options, grants and requests
    cluster_names.py  AWS resource names and tags
    labels.py         node and service labels
    port_numbers.py   ports used between nodes

Each other module holds the formats of the feature that it is named after, such as backups.py or drills.py.

To pass a new configuration key to the nodes, change `settings/schema/cluster.py`, `user_data.py` or `plan.py`
here, `components/compute/user_data.py`, and the agent module that uses it.

Nodes can run older images than the program, so the meaning of a released field must never change. Import no
third-party package but msgspec here: imports add to every node's boot time.
"""
