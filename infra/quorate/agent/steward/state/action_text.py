"""Describe actions for the log and the status file."""

from __future__ import annotations

from typing import assert_never

from quorate.agent.steward.state import actions
from quorate.contract.labels import INGRESS_IN, LABEL_INGRESS
from quorate.plurals import counted


def describe(action: actions.Action) -> str:  # noqa: PLR0911, PLR0912 - one branch per action
    """Describe an action in one line. Actions never contain secrets."""
    match action:
        case actions.Label(node, labels, availability):
            named = " ".join(f"{key}={value}" for key, value in sorted(labels.items()))
            if availability:
                named += f", {availability}"
            return f"label {node}: {named}"
        case actions.Promote(node) | actions.Demote(node) | actions.Drain(node) | actions.Remove(node):
            return f"{type(action).__name__.lower()} {node}"
        case actions.Evict(node, _):
            return f"evict {node} from Raft"
        case actions.Pause(node, _):
            return f"pause {node}"
        case actions.Activate(node):
            return f"activate {node}"
        case actions.EnterIngress(node):
            return f"label {node}: {LABEL_INGRESS}={INGRESS_IN}"
        case actions.LeaveIngress(node, _):
            return f"remove the label {LABEL_INGRESS} from {node}"
        case actions.RegisterTarget(target_group, instance):
            return f"register {instance} with {target_group}"
        case actions.DeregisterTarget(target_group, instance):
            return f"deregister {instance} from {target_group}"
        case actions.MoveService(service, leaving, tasks, at_once, mode):
            text = f"move {counted(tasks, 'task')} of service {service} away from {', '.join(leaving)}"
            if at_once:
                text += " in parallel"
            if mode:
                text += f" ({mode})"
            return text
        case actions.WidenService(service):
            return f"add a temporary replica to rebalance service {service}"
        case actions.RestoreService(service):
            return f"restore the settings of service {service}"
        case actions.WriteAnswer(response):
            return f"respond to request {response.request}: {response.state}"
        case actions.WriteForecast(forecast):
            return f"respond to check {forecast.request}"
        case actions.HandOver(node, _):
            return f"hand over: demote the leader {node}"
        case actions.PublishAddresses(addresses):
            return f"publish addresses {', '.join(addresses)}"
        case actions.PublishToken():
            return "publish the worker token"
        case actions.CompleteHook(group, instance):
            return f"complete the termination hook of {instance} in {group}"
        case actions.CompleteLaunch(group, instance):
            return f"complete the launch hook of {instance} in {group}"
        case actions.AbandonLaunch(group, instance):
            return f"abandon the launch of {instance} in {group}"
        case actions.Heartbeat(group, instance):
            return f"extend the termination hook of {instance} in {group}"
        case actions.MarkUnhealthy(instance):
            return f"mark {instance} unhealthy"
        case actions.EndRetained(instance):
            return f"terminate retained instance {instance}"
        case actions.SetDesired(_, group, count):
            return f"set the desired capacity of {group} to {count}"
        case actions.EndInstance(_, instance, replaced):
            verb = "keep" if replaced else "decrement"
            return f"terminate {instance} and {verb} the desired capacity"
        case actions.ForceSnapshots():
            return "take a Raft snapshot after every entry"
        case actions.RestoreSnapshots():
            return "restore the Raft snapshot interval"
        case actions.ExtendHeartbeatPeriod():
            return "extend the heartbeat period for a demotion"
        case actions.RestoreHeartbeatPeriod():
            return "restore the heartbeat period"
        case actions.EndDrill():
            return "remove the expired record of a drill"
        case actions.ReplaceManager(instance):
            return f"replace manager {instance}"
        case actions.RequestBackup():
            return "request a backup"
        case actions.MarkUnneeded(_, node, unneeded):
            return f"mark {node} as unneeded" if unneeded else f"mark {node} as needed"
        case _:
            assert_never(action)
