"""The leader's report and the local status file.

report.py           write the report that `quorate cluster status` shows; start here
*_warnings.py       its warnings about jobs, memory, roles and services
node_list.py        the list that `quorate cluster nodes` shows
service_summary.py  the counts of services by state
service_watch.py    events for crash loops
leader_events.py    events for changes of leader
status_file.py      the last pass, in a file on the node
"""
