"""Call AWS with the operator's credentials.

session.py      create boto3 sessions; models.py loads their models
credentials.py  select a stack's credentials; delegated_credentials.py passes them to programs
errors.py       explain AWS errors
instances.py    list instances, groups and images; filters.py builds the filters
tagging.py      tag the resources that commands create outside Pulumi
zone_ids.py     translate an account's zone names into zone IDs
"""
