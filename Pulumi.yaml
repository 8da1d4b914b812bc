name: quorate
description: Docker Swarm clusters on AWS that keep their quorum when a zone is lost
main: infra/
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: .venv
config:
  cluster:
    type: string
    description: >-
      The cluster name. Defaults to <project>-<stack>. It cannot be changed later, even if the stack is renamed. It
      must be 3 to 56 letters, digits, hyphens and underscores, start with a letter, and not start with aws, ssm or
      sg-.
    default: ""
  managers:
    type: integer
    description: >-
      The number of managers. It must be odd: 1, 3, 5 or 7.
    default: 3
  survive:
    type: string
    description: >-
      The failure that the cluster must survive without losing quorum. It must be one of none, node, zone,
      zone+node, 2-zones.
    default: "zone"
  zones:
    type: array
    items:
      type: string
    description: >-
      The IDs of the availability zones to use. Their order only matters for layout. It must be a list of 1 to 7
      unique zone IDs such as use1-az1.
  layout:
    type: array
    items:
      type: integer
    description: >-
      The number of managers in each zone, in the order of zones. Use it to move managers step by step. The total
      can be even if it meets survive. It must be a list of managers per zone, 1 to 7 in total, or [] for the best
      layout.
    default: []
  managersSchedulable:
    type: boolean
    description: >-
      Allows tasks to run on managers. It must be true or false.
    default: false
  vpcCidr:
    type: string
    description: >-
      The CIDR block of the VPC. It cannot be changed later. It must be an IPv4 network such as 10.20.0.0/16 with
      no host bits set.
    default: "10.20.0.0/16"
  network:
    type: object
    description: >-
      A VPC to use instead of a new one. Quorate does not modify or delete it, so it must already have the routes
      or endpoints that egress requires. It cannot be changed later. It must be an object {vpcId, subnets}.
    default: {}
  overlayCidr:
    type: string
    description: >-
      The address pool for overlay networks. It cannot be changed later. It must be an IPv4 network such as
      10.128.0.0/12 with no host bits set.
    default: "10.128.0.0/12"
  egress:
    type: string
    description: >-
      How nodes reach AWS and the internet: a NAT gateway in each zone (per-zone), one shared NAT gateway (single),
      VPC endpoints with no internet access (endpoints), or a public address on each node, with no open port
      (public). With single, survive must be node or none. It must be one of per-zone, single, endpoints, public.
    default: "per-zone"
  ingress:
    type: array
    items:
      type: object
    description: >-
      Network Load Balancer listeners that forward to the nodes. Without listeners, services are not reachable from
      outside the cluster. See `quorate docs networking load-balancers`. It must be a list of at most 20 listeners
      {name, port, protocol, target, pools, from, health, certificate, clientAddress, domain, domains, hostedZone,
      dns, trustedProxies, http2, strictChecks, zonalShift}.
    default: []
  deregistrationDelay:
    type: integer
    description: >-
      How long a node keeps serving after it is deregistered, in seconds. AWS sends it new connections for about
      120 seconds, so values below the default drop requests. It must be an integer from 0 to 3600.
    default: 180
  access:
    type: string
    description: >-
      How operators and pipelines connect to nodes. With none, the node roles and operatorPolicy have no Session
      Manager permissions, so you cannot log in or deploy. It must be one of session-manager, none.
    default: "session-manager"
  sessionLog:
    type: string
    description: >-
      The log group or bucket set in the account's Session Manager preferences, if any. Nodes get permission to
      write to it. AWS does not log the content of SSH sessions. It must be a log group ARN, or a bucket ARN with
      an optional prefix.
    default: ""
  sessionKey:
    type: string
    description: >-
      The KMS key set in the account's Session Manager preferences, if any. Nodes and operators get permission to
      use it. It must be a KMS key ARN (arn:aws:kms:REGION:ACCOUNT:key/ID).
    default: ""
  egressRules:
    type: array
    items:
      type: object
    description: >-
      Outbound traffic to allow in addition to HTTPS, for example to a database or mail server. Rules change the
      security group but do not add routes. It must be a list of at most 40 rules {to, port, lastPort, protocol,
      description}.
    default: []
  metricsFrom:
    type: array
    items:
      type: string
    description: >-
      Networks and security groups that can scrape node metrics on port 9377, for example from Prometheus. By
      default, only managers can. The port has no authentication. It must be a list of at most 10 unique security
      groups (sg-…) or IPv4 networks such as 10.30.0.0/24, with no host bits set and not 0.0.0.0/0.
    default: []
  endpoints:
    type: array
    items:
      type: string
    description: >-
      With egress: endpoints, additional AWS services that tasks call. Each endpoint is billed per zone, and ecr
      needs two. It must be a list of unique names from ecr, kms, logs, monitoring, secretsmanager, sns, sqs, sts.
    default: []
  endpointResources:
    type: array
    items:
      type: string
    description: >-
      With egress: endpoints, resources in other accounts that the endpoint policies allow. It must be a list of at
      most 40 unique ARNs such as arn:aws:s3:::partner-data/*.
    default: []
  flowLogsBucket:
    type: string
    description: >-
      An existing bucket for flowLogs: s3. Use a dedicated bucket, because AWS overwrites its policy if the
      identity that runs `pulumi up` has permission to. It must be a bucket name of 3 to 63 lowercase letters,
      digits, dots and hyphens.
    default: ""
  image:
    type: string
    description: >-
      The node AMI. Its root device must be /dev/xvda. For an SSM parameter without a version or label, nodes use
      the image that `quorate image` last published for this cluster. It must be an AMI ID (ami-…) or an SSM
      parameter that contains one (resolve:ssm:/path), of at most 256 characters.
  workerImage:
    type: string
    description: >-
      The worker AMI. Defaults to image. It must be an AMI ID (ami-…) or an SSM parameter that contains one
      (resolve:ssm:/path), of at most 256 characters.
    default: ""
  imageKeys:
    type: array
    items:
      type: string
    description: >-
      The customer managed KMS keys that encrypt the AMIs' snapshots. Auto Scaling gets a grant on each key, which
      it needs to launch instances. It must be a list of at most 10 unique KMS key ARNs
      (arn:aws:kms:REGION:ACCOUNT:key/ID).
    default: []
  managerInstanceType:
    type: string
    description: >-
      The manager instance type. To list several, use managerInstanceTypes. It must be an EC2 instance type such as
      t3.small.
    default: "t3.small"
  managerInstanceTypes:
    type: array
    items:
      type: string
    description: >-
      Manager instance types, replacing managerInstanceType. A new manager uses the first type with On-Demand
      capacity in its zone. It must be a list of at most 40 unique EC2 instance types in order of preference.
    default: []
  managerPlacementGroup:
    type: boolean
    description: >-
      Launches new managers in a spread placement group, so that they do not share a rack. If you disable it later,
      `pulumi up` cannot delete the group until its managers are replaced. It must be true or false.
    default: false
  disk:
    type: object
    description: >-
      The root volume for new managers, and the default for new workers. It is always encrypted. It must be an
      object {gib, type, iops, throughput}.
    default: {}
  workers:
    type: array
    items:
      type: object
    description: >-
      The worker pools. It must be a list of at most 20 pools {name, min, max, desired, instanceTypes, spot,
      labels}.
    default: []
  managerPolicies:
    type: array
    items:
      type: string
    description: >-
      Additional managed policies for the manager role. It must be a list of at most 10 unique managed policy ARNs,
      such as arn:aws:iam::123456789012:policy/uploads.
    default: []
  permissionsBoundary:
    type: string
    description: >-
      The permissions boundary for every role that the stack creates. It must allow the actions listed in `quorate
      docs security set-a-permissions-boundary`. It must be a managed policy ARN, such as
      arn:aws:iam::123456789012:policy/boundary.
    default: ""
  drainSeconds:
    type: integer
    description: >-
      The drain timeout in seconds when Auto Scaling terminates an instance. Tasks that have not moved by then are
      stopped and rescheduled. It must be an integer from 60 to 86400.
    default: 900
  efs:
    type: boolean
    description: >-
      Creates an encrypted EFS file system with a mount target in each zone, for volumes that any node can mount.
      Disabling it detaches the file system, which protect prevents. With efsRetain: false, it also deletes all
      files. It must be true or false.
    default: false
  dataTransfers:
    type: boolean
    description: >-
      Creates a private, encrypted S3 bucket for `quorate data import`, which is otherwise limited by Session
      Manager. The bucket is deleted with the stack. It must be true or false.
    default: false
  ecr:
    type: boolean
    description: >-
      Enables pulls from the account's ECR registry in the stack's region. Managers get read access, and the leader
      refreshes the credentials of services that use it. It must be true or false.
    default: false
  registry:
    type: object
    description: >-
      Registry mirror settings. Changes apply to new nodes only. It must be an object {mirror, ca}.
    default: {"mirror": "", "ca": ""}
  engine:
    type: object
    description: >-
      Docker Engine logging and proxy settings. Changes apply to new nodes only. It must be an object {logDriver,
      logOptions, proxy, noProxy}.
    default: {"logDriver": "json-file", "logOptions": {}, "proxy": "", "noProxy": []}
  acceptExposure:
    type: boolean
    description: >-
      Allows one manager change that temporarily does not meet survive. Remove the key when the change is complete.
      It must be true or false.
    default: false
  preflight:
    type: string
    description: >-
      Whether a failed preflight check stops the update before any change (refuse) or only logs a warning (warn).
      Use warn for a false positive or an urgent change. It must be one of refuse, warn.
    default: "refuse"
  protect:
    type: boolean
    description: >-
      Prevents deletion of the VPC, table, KMS keys, worker token parameter, file system, databases, log groups and
      load balancers, and refuses changes that terminate workers or schedulable managers. Set it to false and run
      `pulumi up` before `pulumi destroy`. It must be true or false.
    default: true
  tags:
    type: object
    description: >-
      Additional tags for every resource. Images, repositories, parameters and certificates that commands create
      get them only at creation. It must be a map of at most 40 strings; keys (1 to 128 characters) and values (up
      to 256) can contain letters, digits, spaces and ._:/=+@-; Name and the prefixes aws: and quorate: are
      reserved.
    default: {}
  monitoring:
    description: >-
      Publishes health metrics, and creates CloudWatch alarms and a dashboard. It must be true, false, email
      addresses, an SNS topic ARN, or an object with either emails or topic.
    default: false
  serviceRoles:
    type: object
    description: >-
      IAM roles that services select with the label quorate.aws-role. Only nodes launched after you add the first
      role serve credentials. It must be a map of at most 100 names to objects {policies, statements}; a name has
      up to 32 lowercase letters, digits, - and _, and starts with a letter.
    default: {}
  github:
    type: object
    description: >-
      Creates the roles for a repository's GitHub Actions workflows. See `quorate docs team deploy-on-every-push`.
      It must be an object {repository, branch, environment, patchWorkflow, renewHaproxy, ownerId, repositoryId,
      secrets}.
    default: {}
  databases:
    type: object
    description: >-
      PostgreSQL instances on RDS, which services select with x-quorate.database. Removing one deletes it and
      leaves a final snapshot. It must be a map of at most 10 names to objects such as {version: 17}; a name has up
      to 30 lowercase letters, digits and single hyphens, and starts with a letter.
    default: {}
