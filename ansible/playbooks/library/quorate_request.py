# The one declaration of the task's options. ansible-doc shows it, the action plugin of the same name
# validates against it, and `quorate cluster` passes on each of its arguments that matches an option.
DOCUMENTATION = """
module: request
short_description: Run an operation on a Quorate cluster and wait for it
description:
  - Writes requests to the cluster's DynamoDB table for the steward on the leader.
  - Requires AWS credentials with the policy in the stack output C(operatorPolicy), and no access to nodes.
  - C(deploy) instead runs C(quorate cluster deploy), which connects to a manager. It needs the Docker CLI,
    the OpenSSH client and the AWS session-manager-plugin.
  - A drain, undrain, rebalance or manager replacement outlives Ansible. Repeat the task to follow it.
  - Scaling and pool rolls stop with Ansible. Repeat the task to continue, with O(resume) for a roll.
  - In check mode, returns a forecast and changes nothing.
  - Runs on the controller, whichever hosts the play has.
options:
  kind:
    description:
      - One of C(deploy), C(drain), C(undrain), C(rebalance) or C(level), C(scale), C(roll),
        C(roll-managers), C(replace) and C(upgrade). The last two also take O(bake_seconds) and O(resume).
    type: str
    required: true
  nodes:
    description: The nodes to drain or undrain, or one to replace, by hostname, instance, slot or node ID.
    type: list
    elements: str
    default: []
  services:
    description: The services to rebalance. The default is all that can move.
    type: list
    elements: str
    default: []
  cluster:
    description: The cluster name. Defaults to E(QUORATE_CLUSTER), or to that of the current project.
    type: str
  region:
    description: The AWS region. Defaults to that of the stack or the AWS configuration.
    type: str
  seconds:
    description: The timeout of a deployment or a drain. Tasks that have not moved stay on the node.
    type: float
    default: 900
  interrupt:
    description: Allow brief downtime for services that cannot run an extra task.
    type: bool
    default: false
  force:
    description: Stop tasks that cannot run on any other node, or deploy some that cannot be scheduled.
    type: bool
    default: false
  pool:
    description: For C(scale) and C(roll), the pool.
    type: str
    default: ""
  size:
    description: Required for C(scale). The number of nodes, between the pool's C(min) and C(max).
    type: int
  accept_exposure:
    description: Scale in even if a zone outage would then leave tasks unschedulable.
    type: bool
    default: false
  hold_seconds:
    description: For C(scale), how long to pause autoscaling of the pool.
    type: float
  surge:
    description: For C(roll), the nodes to launch at a time after the first; 0 means a quarter of the pool.
    type: int
    default: 0
  bake_seconds:
    description: For C(roll), how long the first new node must be schedulable before an old one is removed.
    type: float
    default: 60
  most:
    description: For C(roll), pause after replacing this many nodes; 0 means no limit.
    type: int
    default: 0
  resume:
    description: For C(roll), continue an interrupted roll. Its original command must have exited.
    type: bool
    default: false
  window:
    description: For C(roll), a maintenance window such as C(Sat 02:00-04:00 UTC).
    type: str
    default: ""
  only:
    description: For C(roll), replace only these instance IDs, hostnames or zones.
    type: list
    elements: str
    default: []
  delete_volumes:
    description:
      - The volumes that may be deleted with terminated nodes. An empty list allows none.
      - For C(deploy), the anonymous volumes that may be deleted, as C(SERVICE:/PATH).
    type: list
    elements: str
    default: []
  delete_all_volumes:
    description: Allow deleting all such data, unless O(delete_volumes) names any.
    type: bool
    default: false
  stack:
    description: Required for C(deploy). The name of the Docker stack.
    type: str
    default: ""
  files:
    description: For C(deploy), the Compose files, which are found like the C(src) of C(copy).
    type: list
    elements: path
    default: []
  revision:
    description: For C(deploy), a stored revision to roll back to, instead of O(files).
    type: int
  env_files:
    description: For C(deploy), files with variables for the Compose files.
    type: list
    elements: path
    default: []
  variables:
    description: For C(deploy), variables for the Compose files, as text. They override O(env_files).
    type: dict
    default: {}
  allow:
    description: For C(deploy), the codes of the hazards to accept.
    type: list
    elements: str
    default: []
  rerun:
    description: For C(deploy), the completed migrations to run again.
    type: list
    elements: str
    default: []
  prune:
    description: For C(deploy), remove services that are no longer defined.
    type: bool
    default: false
  strict:
    description: For C(deploy), also refuse warnings.
    type: bool
    default: false
  content_names:
    description: For C(deploy), rename configs and secrets when their content changes.
    type: bool
    default: false
  with_registry_auth:
    description: For C(deploy), send the controller's C(docker login) credentials to the nodes.
    type: bool
    default: false
author: Quorate
"""

EXAMPLES = """
- name: Drain a node
  quorate.swarm.request:
    kind: drain
    nodes: [ip-10-0-4-7]
    cluster: quorate-prod

- name: Deploy a stack
  quorate.swarm.request:
    kind: deploy
    stack: shop
    files: [shop.yaml]
    variables: {TAG: "1.4"}
"""

RETURN = """
changed:
  description: Whether the cluster was changed. It is false if the cluster already had that state.
  type: bool
  returned: always
msg:
  description: A summary of the outcome.
  type: str
  returned: always
exit_code:
  description: The exit code of the equivalent command, 0 on success.
  type: int
  returned: always
code:
  description: The reason code of a refusal or failure, if it has one.
  type: str
  returned: always
answer:
  description: The final response, as C(quorate cluster) prints it with C(--json).
  type: dict
  returned: when the steward has responded
forecast:
  description: The effect on each service that has tasks on the nodes.
  type: dict
  returned: in check mode, except for C(deploy)
deployment:
  description: The result, as C(quorate cluster deploy) prints it with C(--json).
  type: dict
  returned: when C(deploy) succeeds
"""
