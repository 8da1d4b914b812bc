"""Read and explain a cluster's state. Each module covers one subject, and changes nothing.

facts.py             everything that `quorate cluster status` shows; ../read_status.py collects it
node_overview.py     the list of `cluster nodes`; group_instances.py has its instances
service_overview.py  the list of `cluster services`
stopped_voters.py    reported managers that EC2 shows as not running
expired_managers.py  managers whose certificates expired while they were stopped
target_health.py     unhealthy load balancer targets
launch_images.py     whether each group can still launch its image
zonal_data.py        the data that is down with one zone
probe_output.py      the output of failed health probes, from a task's node
sampler_pages.py     request a page of a node's sampler through the leader
latencies.py         round-trip times between zones
"""
