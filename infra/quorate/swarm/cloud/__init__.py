"""Clients for AWS and the coordination table.

aws.py              the AWS calls of a node; errors.py converts their failures
table.py            the DynamoDB client, for nodes and operators
dynamodb.py         the plan, claim, epoch and dissolve items
*_table.py          the items of events, restores and volumes
ebs.py              the EC2 calls for durable volumes
instance_lookup.py  describe instances during a zone outage, which zone_outage.py recognizes
recent_reads.py     reuse responses, to stay within API rate limits
"""
