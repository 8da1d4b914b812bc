"""Rules that add, promote, demote, replace and remove nodes.

labels.py                label each node with its instance, zone, and slot or pool
managers.py              promote and demote managers, one at a time; start here
candidates.py            the nodes that may be promoted; probation.py holds back an untested one
departures.py            whether a departing manager is still needed
role_changes.py          wait for a promotion or demotion, and resolve a stuck one
check_voters.py          find voters whose votes do not arrive; orphaned_voters.py evicts removed ones
handover.py              step down when the leader cannot reach AWS
replace_unresponsive.py  replace unresponsive instances, within the limit of replacement_brake.py
remove_dead_nodes.py     remove the nodes of terminated instances
join_data.py             publish the addresses and the token that nodes join with
launches.py              handle suspended launches and uncompleted launch hooks
teardown.py              tear down the whole cluster
"""
