"""Write compose.quorate.yaml. Start with decide.py.

Read the application:

selection.py         choose its Compose files and profiles
structure.py         read them without values for their variables
service_settings.py  what a service's settings and Dockerfile reveal
image_contents.py    what its image contains
source_mounts.py     tell source from data in a mounted directory
site.py              find the web servers, their proxies and their backends
target.py            what an existing cluster offers it

Decide:

decide.py            the steps in order; decisions.py has their result
public_services.py   which services get a route
mounts.py            which mounts are dropped, and which become volumes
volumes.py           each volume's storage
zones.py             which data can move to RDS or EFS
offers.py            the questions about volumes that only the user can answer
replicas.py          the site's replicas and update order

Write and report:

file.py              render the file, or keep the one that exists
summary.py           one line for each decision
warnings.py          what the user must still change
"""
