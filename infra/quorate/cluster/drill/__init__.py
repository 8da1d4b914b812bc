"""Cut a zone's nodes off for a few minutes, and compare the effect with a prediction.

survey.py         reads the cluster through a manager outside the zone (vantage.py)
refusals.py       decides whether a drill is safe, with data_risks.py
prediction.py     predicts the effect on each service
run.py            runs the drill, with record.py, measure.py and traffic.py
cut.py            the packet filter that cuts the nodes off
request_rules.py  judges the requests that request_sender.py sends
"""
