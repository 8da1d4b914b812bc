# Recorded by tests/compat/interface.py. Do not edit.
config: acceptExposure access access=none access=session-manager cluster crossZone deregistrationDelay disk disk.gib
  disk.iops disk.throughput disk.type disk.type=gp2 disk.type=gp3 disk.type=io1 disk.type=io2 drainSeconds ecr efs
  egress egress=endpoints egress=per-zone egress=single egressRules egressRules.description egressRules.lastPort
  egressRules.port egressRules.protocol egressRules.protocol=tcp egressRules.protocol=udp egressRules.to endpointResources
  endpoints endpoints=ecr endpoints=kms endpoints=logs endpoints=monitoring endpoints=secretsmanager endpoints=sns
  endpoints=sqs endpoints=sts engine engine.logDriver engine.logOptions engine.noProxy engine.proxy flowLogs flowLogs=cloudwatch
  flowLogs=none flowLogs=s3 flowLogsBucket image imageKeys ingress ingress.certificate ingress.clientAddress ingress.clientAddress=none
  ingress.clientAddress=preserve ingress.clientAddress=proxy-protocol ingress.from ingress.health ingress.health.path
  ingress.health.port ingress.name ingress.pools ingress.port ingress.protocol ingress.protocol=tcp ingress.protocol=tls
  ingress.protocol=udp ingress.target layout managerInstanceType managerInstanceTypes managerPlacementGroup managerPolicies
  managers managersSchedulable metricsFrom network network.subnets network.subnets.private network.subnets.public
  network.vpcId overlayCidr permissionsBoundary preflight preflight=refuse preflight=warn protect registry registry.ca
  registry.mirror sessionKey sessionLog survive survive=2-zones survive=node survive=none survive=zone survive=zone+node
  tags vpcCidr workerImage workers workers.autoscale workers.desired workers.disk workers.disk.gib workers.disk.iops
  workers.disk.throughput workers.disk.type workers.disk.type=gp2 workers.disk.type=gp3 workers.disk.type=io1 workers.disk.type=io2
  workers.headroom workers.instanceTypes workers.labels workers.max workers.min workers.name workers.prices workers.securityGroups
  workers.spot workers.unneededSeconds workers.warm workers.warmImages workers.workerPolicies workers.zoneHeadroom
  workers.zones zones
constants: {quorate.agent.configure_engine: DAEMON_FILE NEVER_BY_PROXY PROXY_FILE, quorate.agent.join.__main__: ENGINE_SECONDS
    SERVICE_RECORD STANDBY_RECORD, quorate.agent.join.boot: END_SECONDS JOIN_SECONDS LOOKUP_SECONDS RECOVERY_HINT,
  quorate.agent.join.cluster_id_check: BEGIN COMMON_NAME END EXPLICIT_VERSION OBJECT_ID ORGANISATION ORGANISATIONAL_UNIT
    SEQUENCE SET, quorate.agent.join.founding: RENEW_BELOW_SECONDS, quorate.agent.join.init_claim: CLAIM_SECONDS,
  quorate.agent.join.joining: ACTIVE_SECONDS LISTEN_SECONDS LOCAL_ERRORS PUBLISHED_FORM, quorate.agent.join.launch_hook: END_SECONDS
    GIVE_UP_SECONDS OVER_SECONDS WAITING, quorate.agent.join.warming: PULL_SECONDS STATE_SECONDS, quorate.agent.metadata: METADATA_SECONDS
    SESSION_SECONDS, quorate.agent.report_node: ENGINE_DATA METADATA_SECONDS, quorate.agent.sampler.__main__: EVERY_ADDRESS,
  quorate.agent.sampler.cgroups: UNIFIED, quorate.agent.sampler.engine_look: ENGINE_SECONDS, quorate.agent.sampler.history_file: PRUNED_SHARE
    PRUNE_SECONDS, quorate.agent.sampler.sample_server: CLIENT_SECONDS MANAGERS_SECONDS STRANGER_SECONDS, quorate.agent.sampler.samples_text: SERIES,
  quorate.agent.sampler.take_samples: LATE_SECONDS LOOK_SECONDS METRIC_SECONDS MOST_METRIC_BYTES QUESTION_SECONDS
    READINGS_SECONDS SHORTEST_SECONDS, quorate.agent.sampler.task_containers: KILLED SWARM_LABEL, quorate.agent.steward.actions: Action
    AwsAction IDLE_SECONDS LabelAction NodeAction PoolAction ServiceAction Since SwarmAction, quorate.agent.steward.apply: PROOF_SECONDS,
  quorate.agent.steward.autoscale.collect_samples: ANSWER_SECONDS FIELDS MOST_BYTES MOST_CORES MOST_MEMORY MOST_METRIC
    MOST_TROUBLES, quorate.agent.steward.autoscale.explain_pools: GIB MOST_NAMED, quorate.agent.steward.autoscale.give_back_nodes: FORCE_SECONDS
    MOST_AT_ONCE SHARE_AT_ONCE, quorate.agent.steward.autoscale.leave_alone: UPDATE_STATES, quorate.agent.steward.autoscale.pool_scaler: FORMER_SECONDS
    READ_SECONDS READ_SHARE WATCH_SHARE, quorate.agent.steward.autoscale.pool_view: AVOID_SECONDS LEAST_MEMORY RETRY_SECONDS
    SHOWN_SECONDS USABLE_MEMORY, quorate.agent.steward.autoscale.scale_pools: FIRST_SECONDS LAUNCH_LOOK_SECONDS
    PENDING_SECONDS, quorate.agent.steward.autoscale.scale_services: CHANGE_SECONDS MOST_WRITES QUIET_SECONDS RETRY_SECONDS
    ROUND_SECONDS, quorate.agent.steward.autoscale.scaling_report: DECISION_SECONDS, quorate.agent.steward.autoscale.service_load: RESOURCES,
  quorate.agent.steward.check_voters: CHECK_SECONDS RETRY_SECONDS UNANSWERED_SECONDS WAIT_SECONDS, quorate.agent.steward.choose_instances: INTERRUPTION,
  quorate.agent.steward.drain_leaving_nodes: LONGEST_SECONDS SLOW_SECONDS SPOT_DRAIN_SECONDS SPOT_LOOK_SECONDS,
  quorate.agent.steward.follower: ANSWER_SECONDS LEADERLESS_SECONDS LOOK_SECONDS, quorate.agent.steward.forecast_drain: MOST_NODES,
  quorate.agent.steward.handover: FEWEST_MEMBERS PAUSE SILENCE_SECONDS TIME_FORMAT, quorate.agent.steward.ingress.place_targets: UNHEALTHY_LOOK_SECONDS,
  quorate.agent.steward.ingress.targets_view: ARRIVING HEALTH_SECONDS TARGET_LOOK_SECONDS, quorate.agent.steward.leader: AT_WORK_SECONDS
    BURST_SECONDS CHANGE_LOOK_SECONDS CHANGE_SECONDS NEXT_REQUEST_SECONDS REQUEST_SECONDS SCALED_SECONDS, quorate.agent.steward.level_services: LEFT_ALONE
    MOST_AT_ONCE STEP_SECONDS, quorate.agent.steward.login_rules: PULLED, quorate.agent.steward.move_tasks: CLOCK_SECONDS
    LAST_MOVE_SECONDS MOST_MOVES MOVE_LOOK_SECONDS, quorate.agent.steward.observe: FIRST_LOOKS_SECONDS KNOCK_SECONDS
    T TAGGED_CACHE_SECONDS TOKEN_CACHE_SECONDS, quorate.agent.steward.promote_and_demote: ARRIVAL_SECONDS CATCH_UP_SECONDS
    ENTRY_SECONDS HOLD_SECONDS SNAPSHOT_ENTRIES STEADY_SECONDS STUCK_SECONDS YIELD_SECONDS, quorate.agent.steward.remove_gone: ENDED_SECONDS
    GONE_SECONDS MISSED_SECONDS UNFINISHED_SECONDS, quorate.agent.steward.renew_logins: MOST_WRITES QUIET_SECONDS
    RETRY_SECONDS ROLLBACK_SECONDS WAIT_SECONDS, quorate.agent.steward.replace_silent: HANG_SECONDS MARK_AGAIN_SECONDS,
  quorate.agent.steward.report: CHANGE_SECONDS SHARE_OF_TIME SHORTEST_SECONDS, quorate.agent.steward.serve_request: EMPTY,
  quorate.agent.steward.status_file: STATUS_FILE, quorate.agent.steward.watch_launches: LAUNCH_SECONDS, quorate.agent.time_peers: CONNECT_SECONDS
    FIRST_PAUSES SAMPLES TCP_INFO, quorate.cli.cluster_access: CONTEXT DOCKER NEEDS NODE PROXY SHELL, quorate.cli.cluster_advise: ABOUT
    ADVISE_EXAMPLES GOES_ON, quorate.cli.cluster_command: DESCRIPTION EXAMPLES FATES INTERRUPTED POOL_INTERRUPTED
    PROGRAM, quorate.cli.cluster_deploy: ABOUT ACTIONS DEPLOY_EXAMPLES OLD_CLI, quorate.cli.cluster_ingress: ABOUT
    EXAMPLES LAST_PORT, quorate.cli.cluster_scaling: ABOUT EXAMPLES REPLAY_OPTIONS, quorate.cli.cluster_status: COMPLAINT_SECONDS
    SHOWN_DECISIONS, quorate.cli.command: WIDTH, quorate.cli.draw_scaling: AXIS LEFT PANEL Points RIGHT STYLE TITLE
    WIDTH, quorate.cli.image: CLUSTER DESCRIPTION EXAMPLES PROGRAM ROLES, quorate.cli.planner.any_quorum: OUTAGES
    SETS_SHOWN, quorate.cli.planner.arguments: CAUSES GOALS HEALTH LISTED READ RULES WRITTEN, quorate.cli.planner.check: ABOUT
    EXAMPLES SETS_SHOWN, quorate.cli.planner.completion: ABOUT BASH SHELLS VALUES, quorate.cli.planner.compose_files: MODES
    NUMBER UNITS, quorate.cli.planner.drawing: DISC GAP PER_ROW SHOWN STYLE WIDTH, quorate.cli.planner.engines: LAB_STACK
    PATIENCE ROOT, quorate.cli.planner.figures: HOURS_A_YEAR RATES, quorate.cli.planner.files: LONGEST MISNAMED,
  quorate.cli.planner.from_aws: REGION, quorate.cli.planner.frontier: ABOUT EXAMPLES, quorate.cli.planner.gate: ABOUT
    DOWN EXAMPLES UP, quorate.cli.planner.live: ABOUT EXAMPLES FAILURES_SHOWN, quorate.cli.planner.member_lists: FIELDS
    FORMS KINDS LONGEST_NAME, quorate.cli.planner.move: ABOUT EXAMPLES, quorate.cli.planner.page: COLOUR TEMPLATE,
  quorate.cli.planner.plan: ABOUT CLOSE EXAMPLES PATIENCE TIES, quorate.cli.planner.pool: ABOUT EXAMPLES ON_MANAGERS,
  quorate.cli.planner.tables: MOST NUMBERS TEXTS, quorate.cli.planner.words: BAD BOLD GOOD SECONDS_A_YEAR, quorate.cli.progress: NAME_WIDTH,
  quorate.cli.quorum_layout: PROGRAM USAGE VERBS, quorate.cli.replay_scaling: MOST_CHARACTERS SHOWN_CHANGES SIGNALS,
  quorate.cli.stack_command: DESCRIPTION EXAMPLES PROGRAM, quorate.components.access_policies: SSM_AGENT, quorate.components.file_system: NFS_PORT,
  quorate.components.firewall_rules: DESCRIPTIONS HTTPS SAMPLES SWARM, quorate.components.flow_logs: RETENTION_DAYS
    WRITING, quorate.components.groups: RETAIN TAGGED WARMUP_SECONDS, quorate.components.ingress_balancers: TLS_POLICY,
  quorate.components.ingress_policies: INGRESS_DESCRIBES TARGET_ACTIONS TARGET_HEALTH, quorate.components.instance_sizes: GET_TYPE,
  quorate.components.invokes: ABSENT Answer, quorate.components.listener_targets: CHECK_SECONDS CHECK_THRESHOLD
    CHECK_TIMEOUT_SECONDS PASSING_CODES, quorate.components.living_stack: FRESH_SECONDS OWN_OUTPUTS, quorate.components.naming: DIGEST_LETTERS
    LONGEST_BALANCER LONGEST_ROLE, quorate.components.network: ANYWHERE DEPARTURE_SECONDS SHUTDOWN_SECONDS, quorate.components.policies: AUTO_SCALING_GRANT
    DESCRIBES HOOK_ACTIONS IMAGE_PARAMETER OPERATOR_DESCRIBES OWN_REPORT PULLS SCALING, quorate.components.policy_grammar: PolicyStatement,
  quorate.components.program_end: PROCESS REASON_SHOWN, quorate.components.read_account: BY_PARAMETER, quorate.components.read_vpc: ROUTE_TARGETS,
  quorate.components.roles_and_keys: DELETION_WINDOW_DAYS PROTECTED_DELETION_WINDOW_DAYS, quorate.components.stack_settings: UNVERSIONED,
  quorate.components.table_and_token: TOKEN_PLACEHOLDER, quorate.contract.bridge_pools: BRIDGE_POOLS, quorate.contract.cluster_names: LAUNCH_HOOK
    POOL_PREFIX SLOT_PREFIX TAG_AUTOSCALE TAG_CLUSTER TAG_PREFIX TERMINATION_HOOK, quorate.contract.compatibility: OLDER_IMAGE
    READER SCHEMA, quorate.contract.forecasts: MOST_SERVICES, quorate.contract.hook_times: DRAIN_SECONDS LAUNCH_SECONDS
    TERMINATION_SECONDS, quorate.contract.items: ANSWER_ITEM ASKED_ITEMS CHECK_ITEM CLAIM_ITEM DISSOLVE_ITEM DOCUMENT
    EPOCH_ITEM FORECAST_ITEM HOLD_PREFIX ITEM_KEY LOOK_ITEMS PLAN_ITEM REPORT_ITEM REQUEST_ID REQUEST_ITEM ROLL_ITEM
    SCALING_ITEM, quorate.contract.labels: INGRESS_IN LABEL_AWS_ANSWER LABEL_AWS_QUESTION LABEL_DRAIN_ORDER LABEL_DRAIN_PARALLEL
    LABEL_DRAIN_RULE LABEL_DRAIN_UNTIL LABEL_HANDED_OVER LABEL_INGRESS LABEL_INGRESS_LEFT LABEL_INSTANCE LABEL_MOVING
    LABEL_POOL LABEL_PREFIX LABEL_ROLE LABEL_SCALE LABEL_SCHEDULABLE LABEL_SLOT LABEL_UNNEEDED LABEL_ZONE, quorate.contract.listeners: DEREGISTRATION_SECONDS
    HEALTH_PATH, quorate.contract.node_access: LOGIN_USER SSH_DOCUMENT SSH_PORT, quorate.contract.node_reports: EXPIRES
    KEEP_SECONDS NODE_REPORT, quorate.contract.pool_scaling: UNNEEDED_SECONDS, quorate.contract.port_numbers: GOSSIP_PORT
    HEALTH_PORT MANAGER_PORT OVERLAY_PORT PROXY_HEALTH_PORT SAMPLES_PORT, quorate.contract.reports: MOST_NAMES OLD_SECONDS
    REPORT_SECONDS, quorate.contract.requests: CANCELLED DONE FAILED FINISHED KINDS MOST_CHARACTERS MOST_EVENTS
    OPEN PORTS REFUSED SCALE_IN SCHEMA, quorate.contract.round_trips: LONGEST_MILLISECONDS ROUND_TRIPS ROUND_TRIP_SECONDS,
  quorate.contract.samples: METRICS_PATH METRIC_NAME METRIC_PATH SAMPLE_SECONDS SERIES_AGE SERIES_CPU SERIES_CPU_TOTAL
    SERIES_MEMORY SERIES_METRIC SERIES_METRIC_ERROR SERIES_THROTTLED, quorate.contract.scaling_reports: LAST_SECOND
    MOST_BYTES MOST_DECISIONS SCALING_SECONDS STALE_SECONDS, quorate.contract.usage_periods: HISTORY_PATH HISTORY_SECONDS
    LARGEST_NUMBER MOST_HISTORY_BYTES PERIOD_SECONDS, quorate.contract.user_data: DIRECT_HOST LIMIT LONGEST_CA LONGEST_TEXT
    NEXT NO_IMAGES NULLABLE SERVER_URL UNSET, quorate.contract.zone_types: NO_ZONE_ID NO_ZONE_NAME ZoneId ZoneName,
  quorate.errors: BAD_USAGE DOES_NOT_HOLD HOLDS INTERRUPTED NOT_KNOWN, quorate.layout.advice: DOCKER_MAXIMUM, quorate.layout.bounds: MAX_MANAGERS
    MAX_NAME MAX_ZONES SEPARATORS Spread, quorate.layout.checks: FAILING_SHOWN, quorate.layout.common_causes: EFFORT
    STATES_PER_LAYOUT States, quorate.layout.cost: EGRESS ENDPOINTS INGRESS LIST_PRICES PER_ZONE SINGLE SIZES USUAL,
  quorate.layout.goals: REGION, quorate.layout.latency: LONGEST Matrix, quorate.layout.lifetime: Condition MAX_STATES
    PRECISION ROUNDS State, quorate.layout.live_tolerance: UNLABELLED, quorate.layout.move_files: KIND SCHEMA, quorate.layout.moves: ADD
    Alike Cost EFFORT Place REMOVE RENEW REPLACE SURGE SlotNumber State, quorate.layout.pareto: MOST_LAYOUTS, quorate.layout.plans: TOP,
  quorate.layout.probability: NODE_OUTAGE ZONE_OUTAGE, quorate.layout.quorum_systems: MAX_GROUPS MAX_WEIGHT, quorate.layout.ranking: EFFORT
    Key LAST_ZONES REPORT ROUNDING Watch, quorate.layout.spreads: ALTERNATIVES LOSSES, quorate.layout.transitions: Place
    State, quorate.operations.advise.read_histories: AT_ONCE LeaderShell MOST_BYTES NODE_SECONDS, quorate.operations.advise.resize_service: BACK_SECONDS
    LOOK_SECONDS, quorate.operations.advise.service_advice: KINDS UNITS, quorate.operations.cluster.compare_ingress: CONSTRAINT
    REPAIR STEWARD, quorate.operations.cluster.engine_tunnel: CLOSING_SECONDS END_SECONDS LONGEST_FOLDER OTHER_ENGINES
    READY, quorate.operations.cluster.find_cluster: LAB LAB_CLUSTER, quorate.operations.cluster.find_nodes: LEADER,
  quorate.operations.cluster.follow: NO_STEWARD TABLE_SECONDS TAKEN_SECONDS, quorate.operations.cluster.group_states: IN_SERVICE,
  quorate.operations.cluster.leader_engine: PATIENCE PAUSE_SECONDS WHO_LEADS, quorate.operations.cluster.node_ssh: SSH_FAILED
    SSH_OPTIONS, quorate.operations.cluster.pool_group: RESOLVE, quorate.operations.cluster.read_balancers: EVERY_PROTOCOL
    FILTER_VALUES PROTOCOL_NAMES, quorate.operations.cluster.record_scaling: LOOK_SECONDS, quorate.operations.cluster.request_table: CALLS
    CONDITION_FAILED MOST_ITEMS T, quorate.operations.cluster.run_playbook: ENVIRONMENT ERRORS FAILED INTERRUPTED_CODES
    INTERRUPT_SECONDS OTHER_REASONS ROOT TASK_ACTION UNANSWERED UNREACHABLE, quorate.operations.cluster.scale_pool: LOOK_SECONDS
    MOST_FAILED Say, quorate.operations.cluster.session_manager: INSTALL_PLUGIN LAST_WITHOUT_VARIABLE PLUGIN RESPONSE_VARIABLE,
  quorate.operations.cluster.ssh_proxy: COMMAND CONTEXT_NAME HOST_SUFFIX INCLUDE, quorate.operations.cluster.time_window: DAYS
    EXAMPLE FORM, quorate.operations.deploy.convergence: ATTEMPTS LOGIN_SECONDS PENDING_SECONDS STABLE_SECONDS,
  quorate.operations.deploy.deploy_lock: EXPIRY_SECONDS LABEL_HEARTBEAT LABEL_HOLDER LABEL_LOCK_OF RENEWAL_SECONDS,
  quorate.operations.deploy.deploy_stack: LOOKS REGISTRATION_SECONDS T, quorate.operations.deploy.docker_stack: ENGINE_VARIABLES
    LONGEST_NAME NO_ENGINE PASSING STACK_NAME, quorate.operations.deploy.leader_calls: CALL_SECONDS OVERTAKEN PAUSES
    SUCCESSOR_SECONDS T, quorate.operations.deploy.preview: IMAGE NAMED_IMAGE REPLICAS, quorate.operations.deploy.revisions: LABEL_CONVERGED
    LABEL_REVISION_OF MOST_REVISIONS, quorate.operations.deploy.stack_file: Fingerprints, quorate.operations.image.amis: CURRENT_VERSIONS
    ENDING TAG_BUILD TAG_ROLE, quorate.operations.image.base: FILES MIRROR PACKAGES SECURITY_MIRROR SIZE SUITE USER,
  quorate.operations.image.build: ROLES SSH_TIMEOUT Say, quorate.operations.image.build_paths: FULL_BYTES NEEDED_BYTES
    REPOSITORY, quorate.operations.image.builder: APPLIED_WITHIN CHECK_IP PAUSE SET_IT WIDEST, quorate.operations.image.bundle: PLANNER
    PLATFORMS PYTHON ROOMS, quorate.operations.image.downloads: LARGEST SECONDS, quorate.operations.image.engine_versions: INDEXES
    REBUILD TESTED_ENGINES, quorate.operations.image.leftovers: DRAWN GROUP KEY LAUNCH LAUNCHED LISTED_WITHIN PAUSE
    Say, quorate.operations.image.packer: BUILDER_MARK CONCERNS OLDEST WITH_PLUGINS, quorate.operations.image.pin: PATTERN
    PIN_STAYS, quorate.operations.image.publish: PREFIX Regions, quorate.operations.image.ssm_agent: NOT_BUILT,
  quorate.operations.programs: CAUSE HEARS_INTERRUPTS KILLED_WITHIN OUTCOME PATIENCE PREFIX, quorate.operations.stack.created_resources: ABSENT
    GONE TAGGED, quorate.operations.stack.interrupted_creates: CREATING FindCreated State, quorate.placement.choose_nodes: MOST_REFUSED,
  quorate.placement.filters: ARCHITECTURES CONSTRAINT, quorate.placement.inputs: Port, quorate.placement.level: Evenness,
  quorate.placement.purchase: NO_ZONE Needs, quorate.placement.scheduler: Path, quorate.placement.simulation: TaskCounts,
  quorate.placement.unneeded: EFFORT EFFORT_OF_A_TASK MOST_REFUSALS MOST_TRIALS, quorate.scaling.recorded_load: SERVICE_LABELS
    UNNAMED, quorate.scaling.replay: MOST_DAYS, quorate.scaling.replica_count: DOUBLING_SECONDS IDLE ROUNDING TOLERANCE,
  quorate.scaling.scale_labels: DOWN_WINDOW_SECONDS KEYS METRIC METRIC_EXAMPLE MOST_PERCENT T WINDOW_BOUNDS, quorate.scaling.schedule: DAYS_BACK
    EXAMPLE LONGEST_SECONDS MONTHS MOST_ENTRIES MOST_REPLICAS UNITS WEEKDAYS, quorate.scaling.task_sizes: BEYOND_LIMIT
    MARGIN MIB MORE_REPLICAS STEPS THROTTLED_SECONDS THROTTLED_SHARE TOLERANCE, quorate.settings.access_keys: AccessSetting
    SessionKeySetting SessionLogSetting, quorate.settings.autoscale_rules: ONLY_WITH_AUTOSCALE, quorate.settings.disks: A_DISK
    IOPS IOPS_PER_THROUGHPUT LARGEST_GIB LEAST_THROUGHPUT MOST_THROUGHPUT SMALLEST_GIB, quorate.settings.egress_keys: A_PORT
    BUCKET BucketName EndpointServices LAST_PORT MOST_RESOURCES MOST_RULES OutboundRules PEER_ID RESOURCE_ARN RULE_DESCRIPTION
    ResourceArns, quorate.settings.engine_keys: A_CA A_SERVER CERTIFICATES HIDDEN LOG_OPTIONS MOST_DIRECT_HOSTS
    NEEDED_OPTION, quorate.settings.ingress_keys: CERTIFICATE CrossZoneSetting DeregistrationDelaySetting FROM_INTERNET
    FROM_VPC IngressSetting LONGEST_DELAY MOST_LISTENERS PortNumber, quorate.settings.ingress_rules: CLUSTER_PORTS
    ENGINE_PORTS LISTENER_RULES MOST_SOURCES SERVICE_PORTS, quorate.settings.key_types: A_COUNT A_TYPE Count INSTANCE_TYPE
    InstanceType Text ZONE_ID ZoneIdText, quorate.settings.keys: CLUSTER IMAGE IMAGE_KEY LONGEST_CLUSTER LONGEST_DRAIN
    MANAGER_TYPE MOST_MANAGERS MOST_POOLS MOST_TAGS MOST_ZONES SHORTEST_DRAIN TAG_TEXT, quorate.settings.metrics_keys: MOST_READERS
    MetricsFromSetting SECURITY_GROUP, quorate.settings.network_keys: ID_DIGITS, quorate.settings.networks: BLOCK_BITS
    DOCKER_BRIDGES LARGEST_OVERLAY LARGEST_VPC PRIVATE_RANGES RESERVED_BY_AWS SMALLEST_OVERLAY SMALLEST_VPC, quorate.settings.parsing: MISSING
    OPTIONAL STRUCTURED, quorate.settings.policy_keys: BoundaryArn MOST_POLICIES POLICY_ARN PolicyArns, quorate.settings.pool_keys: IMAGE_NAME
    ImageName LABEL_KEY POOL_NAME RESERVED_LABEL_PREFIXES SECURITY_GROUP, quorate.settings.preflight.check_account: SCALING_ROLE,
  quorate.settings.preflight.check_balancers: FREE_ADDRESSES WITHOUT_BALANCERS, quorate.settings.preflight.check_images: ARCHITECTURE
    ROOT_DEVICE, quorate.settings.preflight.check_quotas: ELASTIC_IPS SIZE VCPU_QUOTAS, quorate.settings.preflight.check_vpc: VPC_KEY,
  quorate.settings.preflight.check_zones: WITHOUT_NAT, quorate.settings.problems: LONGEST_VALUE, quorate.settings.reference: INTRODUCTION
    PAGE PAGE_WIDTH PROJECT PROJECT_WIDTH REPOSITORY SECTION, quorate.settings.rules: ARM_FAMILY RACKS_PER_ZONE
    RULES, quorate.settings.storage_keys: EfsSetting, quorate.settings.ways_in: EVERY_ADDRESS, quorate.settings.ways_out: AGENT_SERVICES
    ECR_SERVICES GATEWAY_SERVICES HTTPS_TO_ANYWHERE IN_ARNS, quorate.swarm.aws: ACCOUNTED ENDING_REQUESTS FILTER_VALUES
    GROUPS_A_CALL NO_ACTION, quorate.swarm.aws_failures: ABSENCES DENIALS, quorate.swarm.backoff: HEARTBEAT_SECONDS,
  quorate.swarm.coordination: Item KINDS RECOVERY_HINT T, quorate.swarm.engine: OVERLAY_SUBNET_BITS T, quorate.swarm.http_pages: MOST_CONNECTIONS,
  quorate.swarm.ingress_state: DEREGISTERED HEALTHY INITIAL, quorate.swarm.node_lookup: CALL DATA END_HEADERS END_STREAM
    GO_AWAY HEADERS MANAGER_NAME NOT_FOUND OK PREFACE RESET SECONDS SETTINGS STATUS, quorate.swarm.occupancy: Raw,
  quorate.swarm.prometheus_text: CONTENT_TYPE, quorate.swarm.registry_login: SHORTEST_SECONDS, quorate.swarm.services: ALIVE
    HALTED Raw START_FIRST UPDATING, quorate.swarm.stack_state: LABEL_IMAGE LABEL_STACK, quorate.swarm.start_first: MONITOR_NANOSECONDS,
  quorate.swarm.volumes: EBS_DRIVER SHARED_FILESYSTEMS, quorate_lab.aws_services: AWS_SERVICES RARE_SERVICES, quorate_lab.balancing.balancer_service: IDLE_SECONDS
    LOOK_SECONDS log, quorate_lab.balancing.forwarding_rules: HOOKS NEW TO_RELAY, quorate_lab.balancing.name_server: ADDRESS_IN_INTERNET
    AUTHORITATIVE_ANSWER DNS_PORT HEADER NAME_OF_QUESTION NO_SUCH_NAME RECURSION_AVAILABLE RECURSION_DESIRED TIME_TO_LIVE,
  quorate_lab.balancing.node_connections: Streams, quorate_lab.balancing.proxy_header: LOCAL PROXY SIGNATURE TCP_OVER_IPV4
    WITHOUT_CLIENT, quorate_lab.balancing.relay: BACKLOG CONNECT_SECONDS RESET_AT_CLOSE, quorate_lab.balancing.tracked_flows: CTA_MARK
    CTA_MARK_MASK DELETE HEADER NETLINK_NETFILTER REQUEST_WITH_ANSWER, quorate_lab.checkout: PRODUCT PYTHON_PATH
    ROOT, quorate_lab.cli.__main__: DESCRIPTION EXAMPLES OWN_ARGUMENTS PROGRAM VERBS, quorate_lab.cli.balancer_verbs: BALANCER_HELP
    OUTSIDE_HELP, quorate_lab.cli.drill_verb: HELP, quorate_lab.cli.outage_verbs: HOST_HELP ZONE_HELP, quorate_lab.cli.tree: NUMBERS
    WIDTH, quorate_lab.clients: CREDENTIALS REGION, quorate_lab.cloud.calls: SIGNATURE_SECONDS, quorate_lab.cloud.cloud: LOOPBACK,
  quorate_lab.cloud.container_registry: ACCOUNT ACTIONS PULL TOKEN_SECONDS, quorate_lab.cloud.denials: MOST RECENT
    log, quorate_lab.cloud.ec2.compute_api: SPOT_FILTERS, quorate_lab.cloud.ec2.compute_backend: CONSTRAINED_ZONE,
  quorate_lab.cloud.ec2.machine_images: OWNER PUBLIC_IMAGES, quorate_lab.cloud.ec2.placement_groups: ID_PREFIX MOST_PER_ZONE,
  quorate_lab.cloud.ec2.spot_requests: MARKED NO_CAPACITY, quorate_lab.cloud.ec2.subnets: RESERVED_AT_START, quorate_lab.cloud.elb.balancer_backend: MOST_TAGS,
  quorate_lab.cloud.elb.instance_targets: AS_BALANCER CROSS_ZONE DELAY END_DRAINED END_UNHEALTHY LONGEST_DELAY PRESERVE
    PROXY_PROTOCOL, quorate_lab.cloud.elb.network_balancer: INTERNET_FACING PROTECTION PUBLIC_ADDRESSES, quorate_lab.cloud.elb.registrations: DRAINING
    HEALTHY INITIAL UNHEALTHY UNUSED, quorate_lab.cloud.faults: KINDS METADATA, quorate_lab.cloud.judge.conditions: Match
    YES, quorate_lab.cloud.judge.evaluation: BOUNDARY ENDPOINT_POLICY IDENTITY_POLICY, quorate_lab.cloud.judge.needs: FREE,
  quorate_lab.cloud.judge.needs.dynamodb: LEADING_KEYS, quorate_lab.cloud.judge.needs.judged_call: ENDPOINT_KEYS
    GLOBAL_ABSENT RESOURCE_ACCOUNT VIA_SERVICE, quorate_lab.cloud.judge.needs.kms: CONTEXT, quorate_lab.cloud.judge.needs.load_balancing: SERVICE,
  quorate_lab.cloud.judge.needs.logins: CALLS DEFAULT_DOCUMENT, quorate_lab.cloud.judge.patterns: VARIABLE, quorate_lab.cloud.metadata_service: ADDRESS
    LONGEST_TTL TOKEN_HEADER TTL_HEADER, quorate_lab.cloud.moto_backends: ACCOUNT PARTITION, quorate_lab.cloud.parameter_store: DEFAULT_KEY,
  quorate_lab.cloud.principals: Judge, quorate_lab.cloud.reconciler: log, quorate_lab.cloud.request_pipeline: CONTROL_PATH
    ControlHandler WSGIApp log, quorate_lab.cloud.scaling.group: WARMED log, quorate_lab.cloud.scaling.group_backend: WHOLLY_ON_DEMAND,
  quorate_lab.cloud.scaling.hooks: ABANDON CONTINUE LAUNCHING TERMINATING, quorate_lab.cloud.scaling.instance_launch: SERVICE_ROLE,
  quorate_lab.cloud.service_quotas: APPLIED DEFAULTS, quorate_lab.cloud.sessions: AGENT_CALLS KEY_SECONDS KEY_TYPES
    SEND_KEY SSH_DOCUMENT START_SESSION, quorate_lab.cloud.timing: AWS_BALANCER_TIMING Clock, quorate_lab.daemon.client: DEFAULT_DIRECTORY,
  quorate_lab.daemon.control_socket: FULL_PAUSE Route SOCKET, quorate_lab.daemon.outages: ZONE_LOST, quorate_lab.daemon.process: FILE,
  quorate_lab.daemon.running_lab: AWS_PORT ECR_PORT RULES_SECONDS log, quorate_lab.daemon.session_channels: CHUNK
    LONGEST_TOKEN, quorate_lab.daemon.spawn: MODULE START_SECONDS fork_server, quorate_lab.drill.rehearse: LEADER
    NO_LEADER NO_LEADER_SECONDS POLL_SECONDS PREDICTION_SECONDS, quorate_lab.drill.service: ASK CLIENT NETWORK SERVE
    WEB, quorate_lab.folder: LOCK LOCK_SECONDS MARK REMAINING, quorate_lab.hosts.cpu_limit: PERIOD_MICROSECONDS,
  quorate_lab.hosts.dockerd: ENVIRONMENT IMAGE_SETTINGS IMAGE_UNIT MEMBER_PATIENCE PATIENCE REGISTRY_PORT RESTART_SECONDS
    SHUTDOWN_SECONDS, quorate_lab.hosts.example_images: BUILD_SECONDS CACHE EXAMPLE_IMAGES RECIPE, quorate_lab.hosts.fabric: AWS_ADDRESS
    BRIDGED ECR_HOST METADATA_ADDRESS METADATA_LISTENER NAME_SERVER_ADDRESS OUTSIDE_LINK REGISTRY_ADDRESS, quorate_lab.hosts.fork_server: AGENTS
    DAEMON MESSAGE_BYTES NAMESPACES ROOM SERVICES, quorate_lab.hosts.host: PRIVATE, quorate_lab.hosts.names: LAB_VARIABLE
    UNIX_PATH_LIMIT, quorate_lab.hosts.namespaces: CLONE_NEWNET RUN_NETNS T, quorate_lab.hosts.power: PAUSE_SECONDS
    TRIES, quorate_lab.hosts.registry: ADDRESS APPLETS, quorate_lab.hosts.requirements: PACKAGES SBIN, quorate_lab.hosts.sshd: IMAGE_FILES
    PASSWD SETTINGS SSHD START START_SECONDS, quorate_lab.hosts.states: CUT_OFF MANAGER WORKER, quorate_lab.hosts.sweep: CGROUPS,
  quorate_lab.hosts.units: CLOCK CONFIGURED IMAGE_PRODUCT RESTART_SECONDS, quorate_lab.lab: BACKEND DEFAULT_PORT
    HEALTHY_SECONDS PROGRAM_MODULES SILENT STACK, quorate_lab.outside.outside_client: DEFAULT_ADDRESS, quorate_lab.outside.request_sender: LONGEST_ANSWER,
  quorate_lab.outside.steady_load: SENDER, quorate_lab.packet_filter.denied_packets: MOST_KINDS RECENT_SECONDS,
  quorate_lab.packet_filter.enforcement: SERVICES, quorate_lab.packet_filter.iptables: IN OUT REPORTS SPOOFED TRACKED,
  quorate_lab.packet_filter.nflog: BIND COMMAND CONFIG COPY_PACKET HEADER_BYTES MODE NETLINK_NETFILTER PACKET PAYLOAD
    PREFIX PROTOCOLS RECEIVE_BUFFER REQUEST_WITH_ANSWER WITH_PORTS, quorate_lab.packet_filter.security_groups: ALL
    ANYWHERE HTTPS PROTOCOLS, quorate_lab.provider.account_functions: FUNCTIONS NO_RESULTS, quorate_lab.provider.configuration: IGNORED
    NONCE_PATH NONCE_VARIABLE, quorate_lab.provider.functions: FUNCTIONS, quorate_lab.provider.plugin: ORPHAN_CHECK_SECONDS
    UNFINISHED WORKERS, quorate_lab.provider.provider: DEFAULTS, quorate_lab.provider.rows: ROWS, quorate_lab.provider.rows.autoscaling: DISTRIBUTION
    HOOK OVERRIDE PLAIN POLICY RETENTION SPECIFICATION TEMPLATE WARM_POOL, quorate_lab.provider.rows.autoscaling_hooks: GONE,
  quorate_lab.provider.rows.dynamodb: GONE, quorate_lab.provider.rows.ec2: CLIENT_TOKEN_TAG PAGE TAGS, quorate_lab.provider.rows.ec2_default_group: RULES
    SIDES, quorate_lab.provider.rows.ec2_firewall: ALL_EGRESS, quorate_lab.provider.rows.ec2_network: GONE_STATES,
  quorate_lab.provider.rows.ec2_routes: NO_TABLE, quorate_lab.provider.rows.ec2_templates: DISK FLAGS INTERFACE
    METADATA PLACEMENT PROFILE WHOLE, quorate_lab.provider.rows.efs: GONE, quorate_lab.provider.rows.elbv2_targets: ENDS_CONNECTIONS
    ENDS_CONNECTIONS_KEY HEALTH_CHECK, quorate_lab.provider.rows.iam: GONE, quorate_lab.provider.rows.kms: GONE,
  quorate_lab.provider.rows.logs: GONE, quorate_lab.provider.rows.ssm: GONE, quorate_lab.provider.values: UNKNOWN
    Values, quorate_lab.provider.vpc_functions: FUNCTIONS ROUTE_PROPERTIES, quorate_lab.provider.wire: OUTPUT RESOURCE
    SECRET SIGNATURE UNKNOWNS UNKNOWN_TEXT, quorate_lab.pulumi_engine.deployment: CREDENTIALS, quorate_lab.pulumi_engine.events: Listener,
  quorate_lab.pulumi_engine.monitor: STACK STACK_OUTPUTS, quorate_lab.pulumi_engine.order: WORKERS, quorate_lab.pulumi_engine.program: WORKERS,
  quorate_lab.pulumi_engine.project: TYPES, quorate_lab.pulumi_engine.providers: PREFIX, quorate_lab.pulumi_engine.run: SECRET,
  quorate_lab.pulumi_engine.run_record: RECOVERY_HINT SIGNAL_SECONDS, quorate_lab.pulumi_engine.state: SCHEMA, quorate_lab.session_plugin: CHUNK
    STREAM VARIABLE, quorate_lab.status: AUTOLOCK CERTIFICATE, quorate_lab.switchboard: ANSWER_SECONDS INTERRUPTION_SECONDS,
  quorate_lab.vms.console: COMMAND_SECONDS FILES GREETING_SECONDS RETRY_SECONDS UNIT, quorate_lab.vms.engine_socket: ENGINE_FILES
    ENGINE_PORT, quorate_lab.vms.fleet: AWS_PORT ENVIRONMENT LAB_FILES log, quorate_lab.vms.nfs: SETTINGS, quorate_lab.vms.qemu: COMMAND_LINE
    EMULATED_CPU EMULATED_KERNEL SLOW_CLOCK, quorate_lab.vms.ramdisk: FOLDER ORDER, quorate_lab.vms.traffic: ARP
    AWS DHCP EVERY_PROTOCOL FORCED_BUFFER GROUP HEAD ICMP IPV4 IPV6 LINK_PROTOCOLS NEIGHBOURS PACKET SAMPLES STATISTICS
    SWARM TRANSPORTS UNREACHABLE, quorate_lab.vms.vm_fabric: DHCP_SERVER FIRST_PORT NTP_EPOCH TIME_ADDRESS UNFILTERED}
flags:
  quorate.cli.cluster_command:build_parser: {? '' : '', advise: --apply --check --cluster --force --hours --json
      --region --timeout, cancel: --cluster --json --region, context: --check --cluster --json --name --region,
    deploy: --check --cluster --force --json --prune --region --revision --revisions --timeout --with-registry-auth,
    docker: --cluster --node --region, drain: --check --cluster --force --interrupt --json --region --timeout --verbose
      -v, follow: --cluster --json --region, ingress: --cluster --ignore --json --region, level: --check --cluster
      --json --region --timeout --verbose -v, proxy: --cluster --region, roll: --bake-time --check --cluster --interrupt
      --json --max --only --region --resume --surge --timeout --verbose --window -v, rtt: --cluster --json --out
      --region, scale: --accept-exposure --check --cluster --hold --interrupt --json --level --region --timeout
      --verbose -v, scaling: --cluster --json --label --per-task --record --region --replay --service --svg --timeout,
    shell: --cluster --region, status: --cluster --json --region --scaling --watch, undrain: --check --cluster --json
      --region --timeout --verbose -v}
  quorate.cli.image:build_parser: {? '' : '', ami: --directory --packer --vars --without-ssm-agent, base: --directory
      --fresh-base --packer --vars, disk: --accelerator --directory --fresh-base --packer --vars --without-ssm-agent
      =kvm =tcg, pin: --region --vars =all =base =engine =ssm-agent, prune: --days --json --newest --prefix --region
      --yes, publish: --directory --json --prefix --stack, roll-back: --json --prefix --region --stack}
  quorate.cli.planner.check:parser: {? '' : --arbiter --egress --html --ingress --instance-type --json --members
      --node-loss --node-mtbf --node-mttr --node-outage --prices --region-outage --rtt --rule --strict --survive
      --svg --together --zone --zone-loss --zone-mtbf --zone-mttr --zone-of --zone-outage --zones =both =endpoints
      =internet =joint =majority =none =per-zone =single =vpc =weighted}
  quorate.cli.planner.completion:parser: {? '' : =bash =fish =zsh}
  quorate.cli.planner.frontier:parser: {? '' : --egress --ingress --instance-type --json --managers --node-outage
      --prices --rtt --strict --survive --svg --zone --zone-outage --zones =both =endpoints =internet =none =per-zone
      =single =vpc}
  quorate.cli.planner.gate:parser: {? '' : --all-up --docker-host --down --json --layout --leaves --members --node
      --reachable --reachable-layout --rule --survive --target --zone --zone-of =down =joint =majority =up =weighted}
  quorate.cli.planner.live:parser: {? '' : --all-up --docker-host --down --json --layout --members --rule --stack
      --survive --zone --zone-lost --zone-of =joint =majority =weighted}
  quorate.cli.planner.move:parser: {? '' : --all-up --docker-host --down --html --json --max-managers --members
      --out --replace --replace-all --rule --spare-zone --step --survive --verify --zone --zone-of =joint =majority
      =weighted}
  quorate.cli.planner.plan:parser: {? '' : --by --egress --from-aws --html --ingress --instance-type --json --managers
      --node-loss --node-mtbf --node-mttr --node-outage --prices --region --region-outage --rtt --strict --survive
      --svg --together --top --zone --zone-loss --zone-mtbf --zone-mttr --zone-outage --zones =availability =both
      =cost =endpoints =internet =none =per-zone =single =vpc}
  quorate.cli.planner.pool:parser: {? '' : --compose --docker-host --instance-type --json --label --overhead --prices
      --top --zone --zones}
  quorate.cli.stack_command:build_parser: {? '' : '', adopt: --json --region --stack --yes}
  quorate_lab.cli.__main__:build_parser: {? '' : --directory, balancer: --directory --json --times =aws =short,
    deploy: --config --destroy --directory --preview --refresh, down: --directory, drill: --directory --json --only
      --pairs =all =hosts =zones, env: --directory, exec: --directory, host: --directory --marked --seconds =clock
      =interrupt =kill =start =stop, hosts: --directory --json, image: --directory =all =busybox =web, outside: --address
      --directory, start: --directory, status: --directory --json, up: --config --directory --patience, zone: --directory
      --partition =down =up}
json: {'quorate.agent.steward.status_file:30': leads node swarm, 'quorate.agent.steward.status_file:34': about cluster_id
    done epoch leads managers node notes reachable spread text tone troubles, 'quorate.cli.cluster_access:87': changes
    check context, 'quorate.cli.cluster_advise:190': advice command outcome service since until, 'quorate.cli.cluster_advise:65': error
    missing services, 'quorate.cli.cluster_deploy:226': changes error former_revision revision services stack unplaced
    way_back written zone_loss, 'quorate.cli.cluster_ingress:75': cluster dns_name gaps listeners published services
    targets whole, 'quorate.cli.cluster_scaling:77': file reports, 'quorate.cli.cluster_scaling:97': cluster known
    report_age_seconds scaling, 'quorate.cli.cluster_status:94': cluster complaints full groups known outdated report
    report_age_seconds request scaling tolerance, 'quorate.cli.image:134': image images name removed stays, 'quorate.cli.image:184': parameters,
  'quorate.cli.planner.figures:61': amount currency durability egress ingress instance_type leader_zone loss_probability
    monthly_cost prices_of region whole zone_lost, 'quorate.cli.planner.frontier:104': amount currency layout meets_goal
    monthly_cost prices_of slowest_commit_ms tolerates unavailability, 'quorate.cli.planner.words:93': question,
  'quorate.cli.replay_scaling:124': at before changes from labels name reason recorded_replica_hours replica_hours
    replicas seconds_above_target to, 'quorate.cli.replay_scaling:26': --replay --svg nodes recorded_nodes services,
  'quorate.components.living_stack:115': S, 'quorate.components.policy_grammar:21': Statement Version, 'quorate.contract.compatibility:53': requires,
  'quorate.contract.node_reports:34': failure, 'quorate.layout.checks:44': advice failing_zones goal layout managers
    meets_goal outages quorum tolerates unavailability zone_outages zones, 'quorate.layout.durability:30': copies
    last_copy_zones nodes zones, 'quorate.layout.live_tolerance:45': fatal kind name slack, 'quorate.layout.live_tolerance:57': found
    planned zone, 'quorate.layout.live_tolerance:87': differences failures goal has_quorum layout managers meets_goal
    quorum reachable tolerates unlabelled unreachable zones zones_lost, 'quorate.layout.membership_rules:31': allowed
    reason slack, 'quorate.layout.move_files:35': digest, 'quorate.layout.move_files:39': from goal kind max_managers
    replace replace_slots replacements spare_zone steps to unsafe_catch_ups unsafe_steps zones, 'quorate.layout.plans:29': layouts,
  'quorate.layout.survival:23': nodes zone_plus_nodes zones, 'quorate.layout.survival:34': survived total zones_lost,
  'quorate.operations.cluster.latencies:26': assumed_within measured_at rtt_ms zones, 'quorate.operations.image.build:165': name,
  'quorate.placement.scheduler:30': nodes placed reason reasons service waiting wanted, 'quorate_lab.cli.drill_verb:34': holds
    outages, 'quorate_lab.cloud.control_paths:56': calls denials instances nonce, 'quorate_lab.cloud.denials:48': call
    count first last principal, 'quorate_lab.cloud.faults:115': faults id, 'quorate_lab.daemon.outages:141': cut_off
    switched_off unpowered, 'quorate_lab.drill.rehearse:54': as_predicted, 'quorate_lab.pulumi_engine.state:98': nonce
    project stack, 'quorate_lab.status:103': cluster_id healthy leader managers node reachability spread state tolerates
    workers zone}
layout_json: {'check 2,2,1 --survive zone': advice durability durability.copies durability.last_copy_zones durability.nodes
    durability.zones failing_zones goal layout managers meets_goal monthly_cost monthly_cost.amount monthly_cost.currency
    monthly_cost.egress monthly_cost.ingress monthly_cost.instance_type monthly_cost.prices_of monthly_cost.region
    outages outages.survived outages.total outages.zones_lost question question.egress question.ingress question.instance_type
    question.layout question.node_outage question.survive quorum schema tolerates tolerates.nodes tolerates.zone_plus_nodes
    tolerates.zones unavailability zone_outages zones, 'check 3,2 --survive zone': advice durability durability.copies
    durability.last_copy_zones durability.nodes durability.zones failing_zones goal layout managers meets_goal monthly_cost
    monthly_cost.amount monthly_cost.currency monthly_cost.egress monthly_cost.ingress monthly_cost.instance_type
    monthly_cost.prices_of monthly_cost.region outages outages.survived outages.total outages.zones_lost question
    question.egress question.ingress question.instance_type question.layout question.node_outage question.survive
    quorum schema tolerates tolerates.nodes tolerates.zone_plus_nodes tolerates.zones unavailability zone_outages
    zones, frontier --managers 3-5 --zones 3: advice layouts layouts.layout layouts.meets_goal layouts.monthly_cost
    layouts.monthly_cost.amount layouts.monthly_cost.currency layouts.monthly_cost.prices_of layouts.slowest_commit_ms
    layouts.tolerates layouts.tolerates.nodes layouts.tolerates.zone_plus_nodes layouts.tolerates.zones layouts.unavailability
    question question.egress question.ingress question.instance_type question.managers question.node_outage question.survive
    question.zones schema zones, 'gate --layout 2,2,1 --leaves c --target up': allowed keeps_goal question question.layout
    question.leaves question.survive question.target reason schema slack, 'move 2,2,1 2,2,1 --replace-all': advice
    digest from goal kind max_managers question question.end question.replace_all question.start question.survive
    replace replace_slots replacements schema spare_zone steps steps.action steps.catch_up_safe steps.config_layout
    steps.in_slot steps.layout steps.meets_goal steps.slot steps.step steps.tolerates steps.tolerates.nodes steps.tolerates.zone_plus_nodes
    steps.tolerates.zones steps.zone steps.zone_name to unsafe_catch_ups unsafe_steps zones, plan --managers 3-5 --zones 3: advice
    layouts layouts.adds layouts.adds.goals layouts.adds.managers layouts.adds.monthly_cost layouts.adds.nodes layouts.adds.unavailability
    layouts.adds.zones layouts.advice layouts.durability layouts.durability.copies layouts.durability.last_copy_zones
    layouts.durability.nodes layouts.durability.zones layouts.failing_zones layouts.goal layouts.layout layouts.managers
    layouts.meets_goal layouts.monthly_cost layouts.monthly_cost.amount layouts.monthly_cost.currency layouts.monthly_cost.egress
    layouts.monthly_cost.ingress layouts.monthly_cost.instance_type layouts.monthly_cost.prices_of layouts.monthly_cost.region
    layouts.outages layouts.outages.survived layouts.outages.total layouts.outages.zones_lost layouts.quorum layouts.tolerates
    layouts.tolerates.nodes layouts.tolerates.zone_plus_nodes layouts.tolerates.zones layouts.unavailability layouts.zone_outages
    layouts.zones question question.egress question.ingress question.instance_type question.managers question.node_outage
    question.survive question.top question.zones schema search search.complete search.least_possible_unavailability
    ties, pool --compose docs/examples/shop.yaml --zones 3 --top 1: advice currency question question.compose question.overhead
    question.top question.zones schema workers workers.cpus workers.decided_by workers.instance_type workers.memory_gib
    workers.monthly_cost workers.per_zone}
modules:
  quorate: {}
  quorate.agent: {}
  quorate.agent.configure_engine: {configure: environment metadata journal, engine_files: user_data daemon vpc,
    main: ''}
  quorate.agent.dissolve_without_leader: {release_hook: user_data identity metadata}
  quorate.agent.environment: {Environment: docker metadata run state certificate engine_files=, Environment.engine_record: null,
    Environment.history: null, Environment.root_certificate: null, read_environment: variables=}
  quorate.agent.join: {}
  quorate.agent.join.__main__: {main: ''}
  quorate.agent.join.boot: {Boot: context hook release_hook= clock= deadline=, Boot.become_member: '', Boot.clock: null,
    Boot.give_up: reason, Boot.release_hook: '', Boot.step: claim}
  quorate.agent.join.cluster_id_check: {NodeCertificate: cluster_id role node_id=, NodeCertificate.is_from: claim,
    read_certificate: path}
  quorate.agent.join.context: {JoinContext: user_data identity engine aws table journal certificate has_node wall=,
    JoinContext.wall: null}
  quorate.agent.join.evidence: {evidence_of_swarm: context plan groups}
  quorate.agent.join.founding: {Founding: context, Founding.create_swarm: claim}
  quorate.agent.join.init_claim: {ClaimAction: null, ClaimAction.ASK: null, ClaimAction.CREATE_SWARM: null, ClaimAction.JOIN: null,
    ClaimAction.TAKE_OVER: null, ClaimAction.WAIT: null, ClaimWatch: nonce= since=, ClaimWatch.seconds: claim now,
    OwnerState: null, OwnerState.GONE: null, OwnerState.PRESENT: null, OwnerState.UNKNOWN: null, new_claim: me wall,
    next_action: claim me wall watched owner=}
  quorate.agent.join.joining: {Joining: context, Joining.attempt: claim, Joining.verify: claim, OutOfReach: null}
  quorate.agent.join.launch_hook: {Ending: null, Ending.OVER: null, Ending.TAKEN: null, Ending.UNANSWERED: null,
    LaunchHook: aws name group instance journal record is_ending= lists_group= termination= clock=, LaunchHook.abandon: reason,
    LaunchHook.clock: null, LaunchHook.complete: '', LaunchHook.complete_warming: '', LaunchHook.heartbeat: '',
    LaunchHook.is_ending: '', LaunchHook.was_completed: null, ServiceRecord: path, ServiceRecord.names: instance,
    ServiceRecord.write: instance}
  quorate.agent.join.warming: {pull_images: engine images meanwhile journal, stands_by: metadata journal}
  quorate.agent.journal: {Journal: name quiet= _last=, Journal.forget: topic, Journal.say: text, Journal.say_once: topic
      text}
  quorate.agent.metadata: {InstanceIdentity: instance address, Metadata: endpoint= timeout=, Metadata.get: path,
    Metadata.identity: deadline, Metadata.must_terminate: '', Metadata.node_report_item: '', Metadata.vpc: '', Metadata.vpc_ranges: deadline,
    Metadata.wait_for: path deadline}
  quorate.agent.report_node: {main: trouble, report_node: table metadata trouble journal}
  quorate.agent.sampler: {}
  quorate.agent.sampler.__main__: {main: ''}
  quorate.agent.sampler.cgroups: {Cgroup: version cpu cpuacct memory, Cgroup.read: '', CgroupCounters: cpu_seconds
      periods throttled memory oom_kills, find_cgroup: pid container root=}
  quorate.agent.sampler.engine_look: {EngineLook: look, EngineLook.run: seconds}
  quorate.agent.sampler.history_file: {HistoryFile: file journal most_bytes=, HistoryFile.add: now container sample
      seconds, HistoryFile.count_kills: now container total, HistoryFile.lines: since services=, HistoryFile.store: now
      * everything=}
  quorate.agent.sampler.sample_server: {ManagerAddresses: docker_host, ManagerAddresses.includes: address, SampleServer: address
      sampler history manages, SampleServer.handle_error: request client_address, SampleServer.verify_request: request
      client_address}
  quorate.agent.sampler.samples_text: {samples_text: tasks}
  quorate.agent.sampler.take_samples: {MetricReading: asked at value, SampledTask: container reading sample, Sampler: containers
      history journal clock=, Sampler.answer: question, Sampler.tick: '', TaskReading: at counters metric= trouble=,
    sample_between: earlier reading seconds}
  quorate.agent.sampler.task_containers: {TaskContainer: id task service service_name started= cpu_limit= memory_limit=
      address= cgroup=, TaskContainers: docker_host root=, TaskContainers.ended_for_memory: '', TaskContainers.refresh: ''}
  quorate.agent.steward: {}
  quorate.agent.steward.__main__: {main: ''}
  quorate.agent.steward.actions: {AbandonLaunch: group instance, Activate: node, CompleteHook: group instance, CompleteLaunch: group
      instance, Decision: actions= notes= memory= look_again=, Demote: node, DeregisterTarget: target_group instance,
    Draft: now before after= actions= notes= look_again= membership_stable= one_too_many=, Draft.count_moves: moves,
    Draft.decision: '', Draft.do: '*args', Draft.look_within: seconds, Draft.may_change_membership: null, Draft.record: what
      moments, Draft.refuses: about text, Draft.remember: what keys, Draft.remember_pools: pools, Draft.unknown: about
      text, Draft.waits: about text, Drain: node, EndInstance: pool instance replaced reason, EndRetained: instance,
    EnterIngress: node, HandOver: node at, Heartbeat: group instance, Label: node labels availability=, LeaveIngress: node
      at, MarkUnhealthy: instance, MarkUnneeded: pool node unneeded reason, Memory: arrived_since= fit_since= gone_since=
      launching_since= leading_since= silent_since= stuck_since= terminating_since= interrupted_since= unfinished_since=
      widened_since= heartbeat_at= marked_at= moves= pools=, MoveService: service nodes tasks at_once=, Note: about
      tone text, Pause: node until, Promote: node, PublishAddresses: addresses, PublishToken: '', RegisterTarget: target_group
      instance, Remove: node, RestoreService: service, SetDesired: pool group count reason, Tone: null, Tone.REFUSES: null,
    Tone.UNKNOWN: null, Tone.WAITS: null, WidenService: service, WriteAnswer: answer, WriteForecast: forecast}
  quorate.agent.steward.apply: {Applier: user_data engine aws observer journal leadership clock= done=, Applier.apply: snapshot
      decision, Applier.clock: null, Leadership: engine table journal epoch=, Leadership.prove: node_id, describe: action}
  quorate.agent.steward.autoscale: {}
  quorate.agent.steward.autoscale.autoscaler: {Autoscaler: services pools reporter next_step=, Autoscaler.step: snapshot}
  quorate.agent.steward.autoscale.buy_nodes: {buy_nodes: pools purchase memory draft, take_back_launches: pools
      purchase memory draft}
  quorate.agent.steward.autoscale.collect_samples: {SampleCollector: interval= * port= clock=, SampleCollector.busy: null,
    SampleCollector.due: null, SampleCollector.due_in: null, SampleCollector.latest: '', SampleCollector.step: nodes
      services tasks, SampleCollector.troubles: null, SampleRound: samples= troubles=, collect_round: nodes services
      tasks interval= port=, read_samples: text tasks}
  quorate.agent.steward.autoscale.explain_pools: {counted: count thing, explain_lacks: demand pending pools purchase,
    explain_pool: view pool memory reason, explain_purchase: pool pools purchase, explain_shortage: shortage}
  quorate.agent.steward.autoscale.give_back_nodes: {GivingBack: view moves draft, GivingBack.begin: pools memory,
    GivingBack.carry_on: memory halt, GivingBack.end_drained: pools purchase memory, GivingBack.explain: pool memory,
    GivingBack.find: pools purchase memory}
  quorate.agent.steward.autoscale.leave_alone: {reason_to_leave: service tasks}
  quorate.agent.steward.autoscale.pool_scaler: {PoolScaler: engine aws table log clock= reported= notes= _next_read=
      _next_watch= _left_unread= _trouble= _pending= _complete_at= _not_done=, PoolScaler.clock: null, PoolScaler.record: decision
      done, PoolScaler.step: snapshot, PoolScaler.with_demand: snapshot}
  quorate.agent.steward.autoscale.pool_view: {PoolView: planned group size offer hold in_doubt newcomers overdue
      failure stalled, PoolView.name: null, PoolView.reason_not_to_grow: null, is_ending: view one memory, view_pools: view
      demand before zones_out}
  quorate.agent.steward.autoscale.scale_pools: {note_silence: draft, scale_pools: view moves draft}
  quorate.agent.steward.autoscale.scale_services: {FollowedService: service rule tasks= count= history=, ServiceScaler: engine
      events collector log clock= reported= _followed= _notes= _looked_at= _look_at= _retry_at= _writes= _has_samples=,
    ServiceScaler.clock: null, ServiceScaler.notes: null, ServiceScaler.sampling: null, ServiceScaler.step: nodes}
  quorate.agent.steward.autoscale.scaling_report: {DecisionLog: journal wall_clock= decisions= count=, DecisionLog.decided: about
      text, DecisionLog.wall_clock: null, ScalingReporter: leadership log clock= _tried_at= _reported_decisions=
      _was_empty=, ScalingReporter.clock: null, ScalingReporter.write: snapshot services pools notes}
  quorate.agent.steward.autoscale.service_load: {for_report: service replicas loads reason, rule_of: service, task_loads: tasks
      samples, unsampled_signals: rule loads}
  quorate.agent.steward.check_voters: {CheckedNodes: nodes unconfirmed troubles, VoterCheck: root clock= _voters=,
    VoterCheck.check: nodes leader_id, VoterCheck.clock: null}
  quorate.agent.steward.choose_instances: {choose_instances: snapshot request}
  quorate.agent.steward.decide: {decide: snapshot memory}
  quorate.agent.steward.dissolve: {being_deleted: view, dissolve: view draft, note_closing_slots: view draft}
  quorate.agent.steward.drain_leaving_nodes: {drain_leaving: view moves draft, end_retained: view draft, record_leaving: view
      draft}
  quorate.agent.steward.follower: {Follower: user_data identity metadata environment status_file journal clock=
      _leaderless_since= _looked_at_aws=, Follower.clock: null, Follower.look: '', Follower.run: stopped, LocalNode: node_id
      leads trouble= labels=}
  quorate.agent.steward.forecast_drain: {forecast_services: workload now nodes, named: forecasts fate, unplaced_services: now
      nodes}
  quorate.agent.steward.handover: {Silence: since nonce= answered=, consider_handover: look decision before * unlisted
      now nonce, usable: look}
  quorate.agent.steward.handover_witness: {require_aws: user_data identity metadata, write_answer: docker node_id
      nonce}
  quorate.agent.steward.ingress: {}
  quorate.agent.steward.ingress.describe_ports: {describe_ports: targets now, forecast_leaving: targets nodes}
  quorate.agent.steward.ingress.place_targets: {place_targets: targets may_be_left draft}
  quorate.agent.steward.ingress.read_targets: {read_ingress: aws engine plan nodes * requests complain}
  quorate.agent.steward.ingress.targets_view: {TargetsView: view, TargetsView.awaited: null, TargetsView.awaits_failed_check: listener
      node, TargetsView.concerned: node, TargetsView.is_in: node, TargetsView.last_targets: nodes, TargetsView.listeners: null,
    TargetsView.may_send: node, TargetsView.planned: node, TargetsView.reason_to_serve_on: node, TargetsView.reason_to_stay_in: node
      leaving * interrupt, TargetsView.state: listener node, TargetsView.states: listener, has_label: node, is_to_serve: one,
    leaving_seconds: plan, left_at: node, own_health_note: listeners}
  quorate.agent.steward.label_nodes: {expected_labels: view assignment, has_labels: node labels, label_nodes: view
      draft}
  quorate.agent.steward.leader: {Leader: user_data identity * environment metadata status_file journal, Leader.lead: node_id
      events stopped, PendingChanges: arriving=, PendingChanges.expect: promoted, PendingChanges.update: nodes}
  quorate.agent.steward.level_services: {LevelStep: moved texts= done=, forecast_level: workload now names, next_step: snapshot
      moved moves draft, services_to_level: workload names}
  quorate.agent.steward.login_rules: {GivenLogin: image renew_at, LoginStep: null, LoginStep.REPLACE: null, LoginStep.RESTORE: null,
    LoginStep.WRITE: null, LoginWait: reason, is_due: service given now, lies_in: image registry, next_step: service
      tasks registry * expiring}
  quorate.agent.steward.move_tasks: {Moves: view draft, Moves.carry_on: '', Moves.empty: node until * at_once= ends=
      interrupt=, Moves.failure: nodes, Moves.give_back: node, Moves.keep_widened: service, Moves.let_stop: services,
    Moves.may_be_left: node, Moves.moved_too_often: service, Moves.tasks_on: node, drain_until: node}
  quorate.agent.steward.observe: {CachedAnswer: value= at=, Observer: user_data identity engine aws metadata voters
      clock= wall_clock= troubles= unlisted= _zone_ids= _token_digest= _tagged_groups= _labelled_groups= _vpc= _zones_answered=
      _requests= _interrupted=, Observer.asked: '', Observer.clock: null, Observer.look: node_id, Observer.token_was_published: token,
    Observer.wall_clock: null}
  quorate.agent.steward.pool_memory: {PoolMemory: asked= ended_at= expected_since= waiting_since= refused_since=
      failed_at= search= unneeded_since= leaving= called_off= reported= notes=}
  quorate.agent.steward.promote_and_demote: {demote_departing_member: view draft, demote_gone_member: view draft,
    finish_last_change: view draft, promote_steady_node: view draft}
  quorate.agent.steward.publish_join_data: {joined_at: view, publish_addresses: snapshot draft, publish_token: snapshot
      draft}
  quorate.agent.steward.quorum: {goal_holds: view, verdict_on_demotion: view node * zone_rule, verdict_on_promotion: view
      node}
  quorate.agent.steward.remove_gone: {gone_members: view, gone_twice: view node draft, may_count_dead: view draft,
    record_gone: view draft, remove_gone_nodes: view draft}
  quorate.agent.steward.renew_logins: {LoginRenewal: engine aws events journal registry= clock= notes= _given= _look_at=
      _retry_at=, LoginRenewal.clock: null, LoginRenewal.renew: ''}
  quorate.agent.steward.replace_silent: {replace_silent_instance: view draft}
  quorate.agent.steward.report: {Reporter: leadership journal clock= _last= _written_at= _fragile= _services_due=,
    Reporter.clock: null, Reporter.report: snapshot decision troubles, compose: snapshot decision troubles fragile,
    find_fragile: now utc}
  quorate.agent.steward.serve_request: {answer_check: view draft, serve_request: view moves draft}
  quorate.agent.steward.status_file: {StatusFile: directory journal _last=, StatusFile.follows: node_id leader,
    StatusFile.leads: snapshot decision done troubles epoch}
  quorate.agent.steward.view: {Assignment: group listed ec2 slot pool planned, Assignment.address: null, Assignment.id: null,
    Assignment.running: null, Assignment.stays: null, ClusterView: snapshot plan groups, ClusterView.answering_zones: null,
    ClusterView.assignment_of: null, ClusterView.assignments: null, ClusterView.departing: node, ClusterView.empty_slots: null,
    ClusterView.ended: node, ClusterView.filled: slot, ClusterView.gone: node, ClusterView.held: slot, ClusterView.instances: null,
    ClusterView.members: null, ClusterView.members_of_slot: null, ClusterView.nodes_at: null, ClusterView.nodes_labelled: null,
    ClusterView.nodes_of: assignment, ClusterView.only_ready_node: assignment, ClusterView.slot_of: node, ClusterView.superseded: node,
    ClusterView.zone_of: node, labelled_assignments: nodes}
  quorate.agent.steward.watch_launches: {complete_launches: view draft, note_suspended_launches: view draft}
  quorate.agent.time_peers: {handshake_milliseconds: address, main: '', measure: own_id nodes, time_peers_for_ever: ''}
  quorate.cli: {}
  quorate.cli.cluster_access: {add_access_verbs: verbs table_of, context: table arguments, docker: table arguments,
    proxy: table arguments, shell: table arguments, split_command: words}
  quorate.cli.cluster_advise: {add_advise: verbs table seconds, advise: arguments find_table, shown: found arguments}
  quorate.cli.cluster_command: {build_parser: '', cancel: arguments, drain: arguments, follow: arguments, level: arguments,
    main: '', roll: arguments, rtt: arguments, run: words, scale: arguments, shown: forecast, status: arguments,
    undrain: arguments}
  quorate.cli.cluster_deploy: {add_deploy: verbs seconds, deploy: arguments}
  quorate.cli.cluster_ingress: {add_ingress: verbs table_of}
  quorate.cli.cluster_rtt: {report_latencies: table out * as_json}
  quorate.cli.cluster_scaling: {add_scaling: verbs table seconds, explanations: report decisions, is_present: report
      now, show_scaling: table * watch as_json}
  quorate.cli.cluster_status: {ClusterState: cluster now report groups request= outdated= outdated_unknown= complaints=
      complaints_unknown= scaling= scaling_unknown=, ClusterState.age: null, ClusterState.present_scaling: null,
    ClusterState.recent_complaints: null, ClusterState.to_json: '', ClusterState.tolerance: null, ClusterState.trouble: null,
    ClusterState.unknown: null, shown: state}
  quorate.cli.command: {HelpFormatter: prog, Parser: '**kwargs', Parser.error: message, Parser.long_options: '',
    Parser.parse_known_args: args= namespace=, clock_time: at, complain: program message, interrupt_on_sigterm: '',
    nearest: word known, run_command: program run interrupted=}
  quorate.cli.draw_scaling: {Curve: name kind points, draw_replay: replays recorded_nodes replayed_nodes}
  quorate.cli.image: {ami: arguments, base: arguments, build_parser: '', disk: arguments, main: '', pin: arguments,
    prune: arguments, publish: arguments, roll_back: arguments, run: words}
  quorate.cli.planner: {}
  quorate.cli.planner.any_quorum: {check: asked, gate: asked, live: asked, read_system: asked, search: asked counts
      watch, voters_by_zone: asked zones}
  quorate.cli.planner.arguments: {add_causes: parser, add_goal: parser * regions=, add_json: parser, add_members: parser
      * health countable=, add_outages: parser, add_pictures: parser, add_zones: parser, answering: text, beyond_layouts: asked,
    counted: what low= high=, counts: text what= most=, goal: text, goal_or_region: text, hours: text, layout: text,
    manager_counts: asked, new_parser: verb about examples, probability: text, question: asked, read: parser words,
    refuse_beside: asked chosen allowed, refuse_even: managers strict, refuse_without: asked needed options, shortened: text,
    zones: words needed=}
  quorate.cli.planner.check: {parser: '', reason: found, run: given, shown: found computed}
  quorate.cli.planner.completion: {parser: '', run: given}
  quorate.cli.planner.compose_files: {read_services: name}
  quorate.cli.planner.drawing: {draw: found, draw_frontier: found goal currency answer}
  quorate.cli.planner.engines: {Planned: spread goal, by_zone: zones found, engine: docker_host, fates: asked zone,
    is_lab: docker_host, members: asked, planned: stack, steady_members: asked}
  quorate.cli.planner.figures: {Figures: cost terms lifetime latencies loss, Figures.to_json: layout zones, Terms: bill
      prices rates round_trips losses, add_options: parser, add_tables: parser, compute: found given, rates: asked,
    set_outages: asked, terms: asked zones given, years: hours}
  quorate.cli.planner.files: {read_json: name what, read_text: name what, refuse_clashes: written read, write_whole: name
      content}
  quorate.cli.planner.from_aws: {name_zones: asked most_managers}
  quorate.cli.planner.frontier: {parser: '', run: given}
  quorate.cli.planner.gate: {chosen_member: found name, parser: '', run: given}
  quorate.cli.planner.live: {answer: live, parser: '', run: given, shown: live fates=}
  quorate.cli.planner.member_lists: {read_peers: name zone_file}
  quorate.cli.planner.move: {parser: '', run: given, shown: plan advice}
  quorate.cli.planner.packages: {enable: needed what_for}
  quorate.cli.planner.page: {Page: zones goal node_outage bill prices, render: page layouts answer plan=}
  quorate.cli.planner.pictures: {write: asked computed answer}
  quorate.cli.planner.plan: {added: base other, parser: '', run: given, shown: computed advice each}
  quorate.cli.planner.pool: {PoolOffer: monthly_cost per_zone instance_type cpus memory_gib decided_by, parser: '',
    run: given}
  quorate.cli.planner.tables: {read_prices: name, read_round_trips: name zones, timed_zones: name}
  quorate.cli.planner.words: {a_year: probability, as_json: document asked, count: number what, entry: title said,
    left_out: floor, paint: words colour, refuse: reason shown, table: rows right=, tolerated: held, verdict: found,
    wrapped: line indent= width=}
  quorate.cli.progress: {Steps: stream=, Steps.begin: step, Steps.done: '', Steps.note: line, Steps.seconds: null,
    Steps.tell: detail, TimedStep: name began ended= failed= detail=, TimedStep.seconds: now}
  quorate.cli.quorum_layout: {main: '', run: words}
  quorate.cli.replay_scaling: {replay_file: arguments}
  quorate.cli.stack_command: {adopt: arguments, build_parser: '', main: '', run: words}
  quorate.components: {Cluster: name settings region existing_vpc= opts=, end_when_interrupted: '', load_settings: '',
    refuse: reason}
  quorate.components.access_policies: {node_sessions: settings, operator_sessions: arns settings}
  quorate.components.arns: {Arns: naming region, Arns.account_root: null, Arns.auto_scaling_role: null, Arns.group: name,
    Arns.parameter: name, Arns.regional: service, Arns.table: null, Arns.token_parameter: null}
  quorate.components.cluster: {Cluster: name settings region existing_vpc= opts=}
  quorate.components.destroy_commands: {destroy_commands: naming region * pools protect}
  quorate.components.documents: {plan: naming settings region slots token_key * listeners=, user_data: naming settings
      region group * role slot= pool= token_key=}
  quorate.components.endpoints: {InterfaceEndpoints: name * settings network security_group region naming opts=}
  quorate.components.file_system: {SharedFileSystem: name * settings network nodes naming opts=}
  quorate.components.firewall_rules: {Firewall: name * settings network naming opts=, Traffic: name protocol port
      to why source=}
  quorate.components.flow_logs: {FlowLogs: name * settings vpc arns opts=}
  quorate.components.groups: {GroupDependencies: settings region naming network firewall identity prerequisites,
    GroupDependencies.user_data: group role **kwargs, Size: min max desired, launch_template: parent logical dependencies
      * group role profile tags user_data disk instance_type= further_security_groups= placement_group=, mixed_instances: template
      types * spot=, node_group: parent logical dependencies * group size zones tags launch_template= mixed_instances_policy=
      capacity_rebalance= retain= warm= ignored=}
  quorate.components.ingress_balancers: {IngressBalancers: name dependencies * target_groups groups opts=}
  quorate.components.ingress_firewall: {IngressFirewall: name * settings network nodes naming opts=}
  quorate.components.ingress_policies: {manager_ingress: arns settings, operator_ingress: settings}
  quorate.components.instance_sizes: {read_instance_sizes: settings namespace}
  quorate.components.invokes: {Questions: '', Questions.ask: subject function **kwargs, Questions.warning: '', ask_aws: what
      ask, is_absent: error, require_answer: what function **kwargs, wait_for_answers: questions}
  quorate.components.listener_targets: {attached_groups: naming settings listener, declare_target_groups: parent
      settings network naming, planned_listeners: target_groups settings network naming}
  quorate.components.living_stack: {read_living_stack: cluster}
  quorate.components.managers: {Managers: name dependencies slots opts=}
  quorate.components.naming: {Naming: cluster own_tags=, Naming.balancer: scheme, Naming.pool_role: pool, Naming.tags: name
      **kwargs, Naming.target_group: listener, child: parent, fit_role_name: name, named_child: parent}
  quorate.components.network: {Network: name * settings region naming opts=, Network.ids: null, unchanged_network: current
      configured}
  quorate.components.network_ids: {NetworkIds: vpc blocks private public route_tables prefix_lists, existing_ids: settings
      vpc}
  quorate.components.perimeter: {endpoint_policy: service settings region, vpc_only_policy: vpc}
  quorate.components.policies: {RoleInputs: arns settings token_key, key_policy: arns, manager_policy: inputs, operator_policy: arns
      settings, trust_ec2: '', worker_policy: inputs pools}
  quorate.components.policy_grammar: {allow: sid actions resource **kwargs, policy_document: statements}
  quorate.components.program_end: {end_when_interrupted: '', refuse: reason}
  quorate.components.read_account: {read_account: settings questions}
  quorate.components.read_vpc: {read_vpc: settings network region questions}
  quorate.components.roles_and_keys: {Identity: name * settings region naming only_from= opts=, VpcOnly: vpc endpoints}
  quorate.components.run_preflight: {run_preflight: settings region * first_up}
  quorate.components.stack_settings: {load_settings: ''}
  quorate.components.table_and_token: {TableAndToken: name * settings region slots token_key listeners naming opts=}
  quorate.components.workers: {Workers: name dependencies opts=}
  quorate.contract: {}
  quorate.contract.bridge_pools: {BridgePool: bridge base size}
  quorate.contract.cluster_names: {ClusterNames: cluster, ClusterNames.image_label: null, ClusterNames.pool_group: pool,
    ClusterNames.role: role, ClusterNames.slot_group: slot, ClusterNames.slot_or_pool: group, ClusterNames.table: null,
    ClusterNames.token_parameter: null}
  quorate.contract.compatibility: {Document: '* ignored_keys=', Document.added_keys: '', Document.keys: '', Document.to_json: '',
    Document.warning: null, added_key: default reader=, older_than: document, unknown_keys: document known}
  quorate.contract.forecasts: {DrainForecast: request refused= services= unplaced= left_out= changes= chosen= notes=
      ingress=, DrainForecast.to_json: '', ServiceForecast: service tasks fate reason=, read_forecast: document,
    shortened: forecast}
  quorate.contract.hook_times: {longest_wait: timeout}
  quorate.contract.items: {}
  quorate.contract.labels: {}
  quorate.contract.listeners: {PlannedListener: '* name port protocol target target_group balancer groups sources
      client_address health_port health_path own_health', read_listener: raw}
  quorate.contract.node_access: {}
  quorate.contract.node_reports: {NodeReport: at failure free_disk free_inodes, NodeReport.to_json: '', node_report_item: partition
      region account instance, read_node_report: document}
  quorate.contract.plan: {Plan: '* ignored_keys= cluster region= survive layout= zones managers_schedulable= slots
      pools launch_hook termination_hook token_parameter token_key overlay_cidr= drain_seconds= spot_pools= ecr_registry=
      listeners= deregistration_seconds= autoscaled=', Plan.assignment_of: group, Plan.group_of: slot pool, Plan.listeners_of: group,
    PlannedPool: name group labels=, PlannedSlot: name zone group, read_plan: document, write_plan: plan}
  quorate.contract.pool_scaling: {AutoscaledPool: name minimum maximum zones types headroom= zone_headroom= unneeded_seconds=,
    AutoscaledPool.smallest: null, NodeType: name cpus memory price, PoolHold: by until, PoolHold.end: null, PoolHold.to_json: '',
    hold_item: pool, read_autoscaled_pool: raw, read_hold: document}
  quorate.contract.port_numbers: {}
  quorate.contract.published_ports: {PublishedPort: service protocol port mesh= is_global= needs_label=, PublishedPort.answers_checks: listener,
    PublishedPort.serves: listener, SwarmIngress: listeners= published= without_tasks= labelled=, node_protocol: listener,
    read_swarm_ingress: raw}
  quorate.contract.reports: {FragileServices: at= one_replica= one_zone=, Report: at cluster_id leader epoch reader
      survive planned= managers= pools= resting= notes= troubles= fragile= awaited=, Report.age: now, Report.to_json: '',
    ReportedManager: name slot zone reachable, ReportedPool: name nodes, read_report: document, shortened_texts: texts}
  quorate.contract.requests: {ProgressEvent: at about text, Request: id kind nodes= by= at= seconds= interrupt=
      force= cancel= services= count= accept_exposure= schema=, Request.subject: null, Request.to_json: '', StewardAnswer: request
      state= until= nodes= reason= events= epoch= stops= levelled= changed=, StewardAnswer.finished: null, StewardAnswer.to_json: '',
    StewardAnswer.with_events: at texts, read_answer: document, read_document: document name, read_request: document}
  quorate.contract.round_trips: {RoundTrips: at zone milliseconds, RoundTrips.to_json: '', read_round_trips: document}
  quorate.contract.samples: {OwnMetric: port path name kind, SampleQuestion: seconds= metrics=, SampleQuestion.path: null,
    TaskSample: cpu= memory= metric= age= throttled=, read_question: query}
  quorate.contract.scaling_reports: {ScaledPool: name nodes wanted minimum maximum reason node_cpus= node_memory=,
    ScaledService: name replicas running reason labels= load= cpus= memory=, ScalingDecision: at about text, ScalingReport: at
      leader= epoch= services= pools= decisions= notes= left_out= nodes=, ScalingReport.empty: null, ScalingReport.to_json: '',
    read_scaling_report: document, within_size: report}
  quorate.contract.usage_periods: {UsagePeriod: start service cpu_limit= memory_limit= task_seconds= cpu_mean= cpu_p95=
      cpu_max= memory_mean= memory_p95= memory_max= throttled= oom_kills=, UsagePeriod.to_line: '', read_period: line}
  quorate.contract.user_data: {UserData: cluster role region table token_parameter token_key group slot pool launch_hook
      termination_hook overlay_cidr warm= warm_images= registry_mirror= registry_ca= engine_log_driver= engine_log_options=
      engine_proxy= engine_no_proxy= * ignored_keys=, UserData.hosts_without_proxy: null, UserData.images_to_pull: null,
    UserData.log_options: null, UserData.manages: null, UserData.sets_engine: null, group_in: body, read_user_data: body,
    write_user_data: user_data}
  quorate.contract.zone_types: {ZoneId: null, ZoneName: null}
  quorate.errors: {Failed: null, QuorateError: null, Refused: given bound reason next_step, Unknown: null, UsageError: null}
  quorate.layout: {Check: layout zones quorum tolerates outages failing unavailability goal meets_goal advice, Check.managers: null,
    Check.to_json: '', Goal: null, Goal.NODE: null, Goal.NONE: null, Goal.TWO_ZONES: null, Goal.ZONE: null, Goal.ZONE_AND_NODE: null,
    LayoutError: null, MAX_MANAGERS: null, MAX_ZONES: null, NODE_OUTAGE: null, Outage: zones_lost survived total,
    Outage.to_json: '', RankedLayouts: layouts floor= interrupted=, RankedLayouts.to_json: '', Slot: name zone index,
    Spread: null, Tolerance: nodes zones zone_plus_nodes, Tolerance.to_json: '', Verdict: allowed slack reason keeps_goal=,
    Verdict.to_json: '', ZONE_OUTAGE: null, Zone: name outage=, ZoneView: members reachable zone goal names=, ZoneView.zone_name: null,
    alternatives: managers zones goal, as_goal: value, as_spread: values, as_zones: zones outage=, best_spread: managers
      zones goal, catch_up_safe: before goal, check: spread zones= goal= node_outage=, even_spread: managers zones,
    failing_sets: spread, holds: members reachable goal, may_promote: members reachable view=, may_remove: members
      reachable target_reachable view=, meets: spread goal, outages: spread, plan: managers zones goal= node_outage=
      * top= fewest_first= work=, quorum: managers, slots: zones spread, survives: spread zones_lost= nodes_lost=,
    tolerance: spread, tolerated_nodes: managers, unavailability: spread zone_outages= node_outage=}
  quorate.layout.advice: {advise: spread goal}
  quorate.layout.bounds: {as_spread: values, change_zone: spread zone by, letters: count, managers: value, names: zone_names
      count, probability: value what, text: spread, whole: value what low high, zones: value}
  quorate.layout.checks: {Check: layout zones quorum tolerates outages failing unavailability goal meets_goal advice,
    Check.managers: null, Check.to_json: '', check: spread zones= goal= node_outage=}
  quorate.layout.common_causes: {CommonCause: zones outage, CommonCauseSearch: managers model goal, CommonCauseSearch.run: sharers=
      watch=, FailureModel: zones node_outage causes=, FailureModel.unavailability: system, RatedLayout: missed
      key layout unavailability, TooManyStates: null}
  quorate.layout.cost: {Bill: instance_type= disk_gib= egress= endpoints= ingress=, Bill.ways: null, Prices: date
      region currency hours instances disk_gib nat_gateway interface_endpoint load_balancer public_address, cheapest: goal
      bill= prices=, monthly: spread bill= prices=}
  quorate.layout.durability: {Durability: copies nodes zones last_copy_zones, Durability.to_json: '', durability: spread,
    loss_probability: spread zone_losses node_loss}
  quorate.layout.errors: {LayoutError: null}
  quorate.layout.goals: {Goal: null, Goal.NODE: null, Goal.NONE: null, Goal.TWO_ZONES: null, Goal.ZONE: null, Goal.ZONE_AND_NODE: null,
    as_goal: value, catch_up_safe: before goal, meets: spread goal, worst_loss: spread goal}
  quorate.layout.latency: {LeaderLatency: zone whole without, as_matrix: rows zones, commit_latency: spread round_trips,
    slowest_commit: spread round_trips, worst: latencies}
  quorate.layout.lifetime: {Rates: node_mtbf node_mttr zone_mtbf zone_mttr, Rates.node_outage: null, Rates.zone_outage: null,
    mean_time_to_quorum_loss: spread rates, state_count: spread}
  quorate.layout.live_tolerance: {Difference: zone planned found, Difference.to_json: '', LiveTolerance: zones members
      reachable lost has_quorum tolerates goal meets_goal failures differences unlabelled unreachable, LiveTolerance.fatal: null,
    LiveTolerance.to_json: '', Member: name zone reachable leader= id= slot=, SingleFailure: kind name slack, SingleFailure.to_json: '',
    live_tolerance: members goal= planned= zones_lost=}
  quorate.layout.majority: {quorum: managers, survives: spread zones_lost= nodes_lost=, tolerated_nodes: managers}
  quorate.layout.manager_slots: {Slot: name zone index, slots: zones spread}
  quorate.layout.membership_rules: {Verdict: allowed slack reason keeps_goal=, Verdict.to_json: '', ZoneView: members
      reachable zone goal names=, ZoneView.zone_name: null, holds: members reachable goal, may_promote: members
      reachable view=, may_remove: members reachable target_reachable view=}
  quorate.layout.move_advice: {advise_move: move}
  quorate.layout.move_files: {MovePlan: move zones, MovePlan.slot: step, MovePlan.to_json: '', Verified: allowed
      reason done= step=, as_slot: zones name, read_move: document, slot_name: zone number, verify: plan members
      reachable at=}
  quorate.layout.moves: {Move: start end goal max_managers spare_zone replaced steps slots=, Move.config_layouts: '',
    Move.replacements: null, Move.unsafe_catch_ups: null, Move.unsafe_steps: null, MoveStep: action zone slot layout
      tolerates meets_goal catch_up_safe in_slot=, plan_move: start end goal= * max_managers= spare_zone= replaced=
      slots=}
  quorate.layout.pareto: {Tradeoff: layout cost tolerates latency unavailability, frontier: counts widths zones
      * node_outage bill prices round_trips=}
  quorate.layout.plans: {RankedLayouts: layouts floor= interrupted=, RankedLayouts.to_json: '', plan: managers zones
      goal= node_outage= * top= fewest_first= work=, plan_each: counts zones goal node_outage * top= work=}
  quorate.layout.probability: {survivor_chances: spread zone_failures node_failure failure, unavailability: spread
      zone_outages= node_outage=, with_zone: chances count outage node_outage, zone_chances: count outage node_outage}
  quorate.layout.quorum_systems: {Peer: name zone= weight= groups= reachable= arbiter= id=, QuorumRule: null, QuorumRule.JOINT: null,
    QuorumRule.MAJORITY: null, QuorumRule.WEIGHTED: null, QuorumSystem: peers rule zones=, QuorumSystem.counterexample: goal,
    QuorumSystem.failing_sets: '', QuorumSystem.fatal_peers: zones=, QuorumSystem.layout: null, QuorumSystem.may_remove: leaving
      goal, QuorumSystem.slack: zones= name=, QuorumSystem.tolerance: '', Tally: weights spare, implied_rule: peers,
    system_of: spread zones arbiters=}
  quorate.layout.ranking: {Ranking: spreads floor= interrupted=, Work: watch=, Work.allow: searches, Work.exhausted: bound
      best, Work.spend: products best, best_layouts: counts outages goal node_outage * top fewest_first= work=,
    rank: spread unavailability}
  quorate.layout.spreads: {alternatives: managers zones goal, best_spread: managers zones goal, even_spread: managers
      zones, partitions: managers zones}
  quorate.layout.survival: {Outage: zones_lost survived total, Outage.to_json: '', Tolerance: nodes zones zone_plus_nodes,
    Tolerance.to_json: '', failing_sets: spread, outages: spread, tolerance: spread}
  quorate.layout.transitions: {exposed_layout: before after goal, replaces_quorum: before after}
  quorate.layout.zones: {Zone: name outage=, as_zones: zones outage=, regions: zones}
  quorate.operations: {}
  quorate.operations.advise: {}
  quorate.operations.advise.read_histories: {NodeHistories: periods= missing=, read_histories: shell nodes hours
      services= port=}
  quorate.operations.advise.resize_service: {ServiceResize: leader seconds say check= force= outcomes=, ServiceResize.run: found}
  quorate.operations.advise.service_advice: {ServiceAdvice: service since= until= sizes=, ServiceAdvice.changes: null,
    ServiceAdvice.options: null, ServiceAdvice.resources: null, advise_service: service periods nodes now}
  quorate.operations.cluster: {}
  quorate.operations.cluster.compare_ingress: {IngressGap: about part text, find_gaps: swarm aws ignored=}
  quorate.operations.cluster.engine_tunnel: {EngineTunnel: running_node docker_host first_output _ssh _shared, EngineTunnel.ends_soon: '',
    EngineTunnel.environment: null, EngineTunnel.lost: null, EngineTunnel.node: null, EngineTunnel.run: command
      given, engine_tunnel: session node first_command=}
  quorate.operations.cluster.find_cluster: {find_cluster: name, find_region: name}
  quorate.operations.cluster.find_nodes: {RunningNode: instance name address slot, managers_leader_first: table,
    named_node: word nodes, running_nodes: table}
  quorate.operations.cluster.follow: {find_open: table, follow: table request show, forecast: table request, now: '',
    open_request: table, submit: table request, succeeded: answer}
  quorate.operations.cluster.group_states: {GroupState: name desired instances= failure= ids= warm=, GroupState.full: null,
    group_states: cluster session}
  quorate.operations.cluster.hold_pool: {holding: table pool request seconds say, require_hold: pool size seconds}
  quorate.operations.cluster.latencies: {ZoneLatencies: zones milliseconds assumed at, ZoneLatencies.to_json: '',
    zone_latencies: zones measured}
  quorate.operations.cluster.leader_engine: {EngineTunnel: running_node docker_host first_output _ssh _shared, EngineTunnel.ends_soon: '',
    EngineTunnel.environment: null, EngineTunnel.lost: null, EngineTunnel.node: null, EngineTunnel.run: command
      given, leader_engine: table patience=, require_docker: ''}
  quorate.operations.cluster.node_ssh: {SshCall: options environment node folder, SshCall.argv: options command=,
    make_key: file, proxy_command: argv, require_ssh: '', run_attached: argv environment, ssh_call: session node}
  quorate.operations.cluster.playbook_task: {run_task: kind * nodes= services= cluster= region= seconds= interrupt=
      force= pool= size= accept_exposure= hold_seconds= surge= bake_seconds= most= resume= window= only= check=
      say}
  quorate.operations.cluster.pool_group: {Launch: image template, PoolGroup: cluster session pool, PoolGroup.autoscaled: '',
    PoolGroup.end: instance * replaced=, PoolGroup.instances: '', PoolGroup.launch_failure: since, PoolGroup.next_launch: '',
    PoolGroup.replace_warm: instance, PoolGroup.set_desired: count, PoolGroup.size: '', PoolGroup.warm_instances: '',
    PoolGroup.zone_ids: '', PoolInstance: id host zone since launch}
  quorate.operations.cluster.read_balancers: {AwsIngress: balancers= targets= rules=, FoundBalancer: name dns_name
      state groups forwards, FoundRule: group outbound protocol ports peer, FoundRule.covers: network, FoundRule.names_addresses: null,
    FoundRule.opens: protocol port, FoundTarget: instance state reason= zone= groups=, read_balancers: session listeners}
  quorate.operations.cluster.record_scaling: {ScalingRecorder: read path say clock= sleep= count=, ScalingRecorder.clock: null,
    ScalingRecorder.record: seconds, ScalingRecorder.sleep: null}
  quorate.operations.cluster.request_table: {RequestTable: cluster region, RequestTable.answer: '', RequestTable.begin_roll: request,
    RequestTable.caller: '', RequestTable.check: '', RequestTable.end_roll: request, RequestTable.forecast: '',
    RequestTable.hold: pool, RequestTable.node_report: instance, RequestTable.node_reports: instances, RequestTable.post: request
      after, RequestTable.post_check: request, RequestTable.report: '', RequestTable.request: '', RequestTable.roll: '',
    RequestTable.round_trips: instances, RequestTable.scaling_report: '', RequestTable.take_back: request, RequestTable.withdraw: request,
    RequestTable.write_hold: pool hold, asking: what}
  quorate.operations.cluster.roll_pool: {Pace: surge= bake_seconds= most= resume= window= only=, outdated: pool
      only=, outdated_by_pool: cluster session groups, require_named: pool only, roll_pool: table pool pace request
      say}
  quorate.operations.cluster.run_playbook: {PlaybookRun: verbose= answered= result= failure= complaint=, PlaybookRun.error: playbook
      code, PlaybookRun.read: line, run_playbook: name variables * check verbose say}
  quorate.operations.cluster.scale_pool: {NotReady: null, Scaling: pool size_before size came= went=, await_targets: table
      pool instances seconds say, chosen_nodes: pool foreseen, empty_and_end: table pool going request say * replaced=,
    foresee_end: table pool instances count request, foresee_scale_in: table pool found size request, reported_nodes: table
      pool, require_size: pool size, scale_in: table pool size request say, scale_out: table pool size request say
      * before_asking=, scale_pool: table pool size request say}
  quorate.operations.cluster.session_manager: {PluginCall: argv environment, require_plugin: '', start_session: session
      node public_key}
  quorate.operations.cluster.ssh_proxy: {ContextChange: what apply, context_changes: name cluster region, stored_public_key: ''}
  quorate.operations.cluster.time_window: {TimeWindow: days opens length, TimeWindow.next_opening: now, read_time_window: words}
  quorate.operations.deploy: {}
  quorate.operations.deploy.convergence: {Convergence: names before written, Convergence.look: stack now, FailedTask: id
      name node error, ServiceProgress: service state ready wanted task= reason=, found_whole: stack}
  quorate.operations.deploy.deploy_lock: {DeployLock: stack clock=, DeployLock.release: engine, DeployLock.renew: engine,
    DeployLock.take: engine}
  quorate.operations.deploy.deploy_stack: {ComposeFiles: names services with_registry_auth= version= counts=, DeployOutcome: preview=
      written= revision= services= former= added= new_stack=, StackDeploy: leader stack source prune deadline say
      outcome= _lock=, StackDeploy.check: '', StackDeploy.run: approve, progress_text: progress}
  quorate.operations.deploy.docker_stack: {check_stack_name: name, stack_config: files, stack_deploy: docker_host
      stack files options meanwhile}
  quorate.operations.deploy.leader_calls: {LeaderCalls: connect say, LeaderCalls.ask: call, LeaderCalls.ask_once: call,
    LeaderCalls.close: ''}
  quorate.operations.deploy.present_counts: {present_counts: labels living utc}
  quorate.operations.deploy.preview: {DeployPreview: changes unplaced zone_loss, ServiceChange: service action details=,
    change_by_file: service spec last digest, change_by_spec: wanted spec, preview: now arriving changes * prune
      stack}
  quorate.operations.deploy.revisions: {Revision: number specs fingerprints converged= created=, Revision.has: specs,
    former_revision: revisions specs, read_revisions: engine stack, record_revision: engine stack specs fingerprints
      * converged}
  quorate.operations.deploy.stack_file: {FileService: demands image fingerprints labels, counts_file: stack version
      counts, read_stack_file: stack printed, read_version: printed}
  quorate.operations.image: {}
  quorate.operations.image.amis: {Image: id name role created state snapshots shared_with= tags=, ImageRegion: name
      ec2 ssm, ImageRegion.end_instances: build, ImageRegion.give_to_stack: parameter version stack was, ImageRegion.images: '',
    ImageRegion.images_in_use: '', ImageRegion.labelled_images: parameter, ImageRegion.newest_name: owner pattern,
    ImageRegion.of: name endpoint=, ImageRegion.publish: parameter image was, ImageRegion.published: parameter stack=,
    ImageRegion.remove: image, ImageRegion.remove_helpers: groups keys, ImageRegion.remove_named: names, ImageRegion.require_imds_v2: image,
    ImageRegion.require_tokens_of: instance, ImageRegion.token_requirements: build, Published: current version previous
      previous_version=, asking: what}
  quorate.operations.image.base: {base_disk: paths say * fresh=, install_debian: root suite packages}
  quorate.operations.image.build: {Workshop: paths packer say pip=, build_ami: shop role * without_ssm_agent=, build_disk: shop
      role * accelerator= fresh_base= without_ssm_agent=, revision: ''}
  quorate.operations.image.build_paths: {BaseDisk: folder, BaseDisk.image: null, BaseDisk.key: null, BaseDisk.recipe: null,
    BuildPaths: top=, BuildPaths.base: null, BuildPaths.disk: role, BuildPaths.one_build: '', BuildPaths.require_room: needed=,
    BuildPaths.work: null, DiskFolder: folder, DiskFolder.initrd: null, DiskFolder.kernel: null, NodeDisk: folder,
    NodeDisk.bill_of_materials: null, NodeDisk.image: null, NodeDisk.manifest: null, digest: path}
  quorate.operations.image.builder: {caller_network: given ssh_interface check_ip=, imds_v2_command: region build,
    main: words, require_tokens: region build}
  quorate.operations.image.bundle: {Bundle: archive digest, make_bundle: folder pip repository=}
  quorate.operations.image.contents: {bill_of_materials: root name version, debian_packages: root, mounted: image
      work, python_distributions: root, take_kernel: root folder, unpacked: lists, write_json: path document}
  quorate.operations.image.downloads: {download: url next_step}
  quorate.operations.image.engine_versions: {is_tested: version, offered_versions: package indexes, require_tested_engine: version}
  quorate.operations.image.leftovers: {remove_leftovers: regions name build log say}
  quorate.operations.image.packer: {Packer: program= ansible_playbook= images= vars_folder= log= environment=, Packer.build: target
      work variables say, Packer.given: concern, Packer.log_in: work, Packer.version: '', read_list: name concern
      folder=, read_variables: concern folder=}
  quorate.operations.image.pin: {pin_base: region vars_folder pattern=, pin_engine: vars_folder indexes=, pin_ssm_agent: vars_folder,
    write_variables: concern vars_folder values}
  quorate.operations.image.publish: {parameter_of: prefix role, prune: region roles rule * prefix= really=, publish: manifests
      regions prefix= stacks=, read_manifest: path, roll_back: roles region prefix= stack=}
  quorate.operations.image.retention: {Judged: image stays, RetentionRule: newest= days=, judge: images rule * in_use
      published now}
  quorate.operations.image.ssm_agent: {fetch_ssm_agent: pin folder}
  quorate.operations.offered_zones: {OfferedZones: region available offering, offered_zones: region instance_type}
  quorate.operations.programs: {failure_in: log program code, output_of: argv * env=, run_logged: argv log * cwd=
      env= say= progress=}
  quorate.operations.stack: {}
  quorate.operations.stack.created_resources: {CreatedResources: client, CreatedResources.find: type_ inputs, CreatedResources.types: null}
  quorate.operations.stack.interrupted_creates: {RepairedState: state found= absent=, name_of: urn, repair: state
      find}
  quorate.placement: {Leveller: now, Leveller.moves: service_id, NodeChoice: nodes shortage=, NodeInfo: id hostname=
      address= role= zone= ready= active= cpus= memory= os= arch= labels= engine_labels=, Occupancy: nodes services
      tasks, PlacementOutcome: service wanted placed reasons=, PlacementOutcome.fits: null, PlacementOutcome.to_json: '',
    Service: id name replicas cpus= memory= constraints= spread= platforms= host_ports= max_per_node=, Shortage: services
      zone=, Task: service node, choose_nodes: now pool costs count * keep_zones, with_services: now arriving removed=,
    without_nodes: now gone, without_zone: now zone}
  quorate.placement.arrival: {with_services: now arriving removed=}
  quorate.placement.choose_nodes: {NodeChoice: nodes shortage=, Shortage: services zone=, choose_nodes: now pool
      costs count * keep_zones}
  quorate.placement.filters: {NodeLoad: node cpus= memory= tasks= ports= of_service=, NodeLoad.copy: '', NodeLoad.give_back: service,
    NodeLoad.has_room: service, NodeLoad.take: service, attribute: node key, refusal: load service, satisfies: node
      constraint, suits: node service}
  quorate.placement.inputs: {NodeInfo: id hostname= address= role= zone= ready= active= cpus= memory= os= arch=
      labels= engine_labels=, Occupancy: nodes services tasks, Service: id name replicas cpus= memory= constraints=
      spread= platforms= host_ports= max_per_node=, Task: service node}
  quorate.placement.level: {Leveller: now, Leveller.moves: service_id}
  quorate.placement.offers: {Offer: pool price templates room sizes= members= launched= unlaunched= headroom= zone_headroom=
      avoided=, Offer.coming: services, Offer.empty_nodes: services, Offer.expected: null, Offer.largest_task: services,
    takes: load service}
  quorate.placement.purchase: {NodePurchase: present for_pending= for_zones= for_headroom= waiting= uncured= exposed=
      still_exposed= short=, NodePurchase.nodes: null, lacks_headroom: now offer new=, plan_purchase: now pending
      offers * cover_zones=}
  quorate.placement.scheduler: {Branch: tasks= branches= nodes=, Branch.add: path tasks, Branch.choose: '', Branch.leaf: path,
    NodeFacts: nodes, NodeFacts.paths_for: service, NodeFacts.suitable_for: service, PlacementOutcome: service wanted
      placed reasons=, PlacementOutcome.fits: null, PlacementOutcome.to_json: '', Room: loads facts=, Room.place: service
      count, loads_of: now gone, without_nodes: now gone, without_zone: now zone}
  quorate.placement.simulation: {Simulation: services loads _facts _shortfalls=, Simulation.of: now, Simulation.shortfall: zone,
    Simulation.with_nodes: loads, Simulation.with_tasks: tasks, Simulation.without: nodes, Simulation.zones: null}
  quorate.placement.sizing: {nodes_needed: service services node}
  quorate.placement.unneeded: {UnneededNodes: nodes= verified= step= refused= shortages=, find_unneeded: now offers
      movable most before, shortage_without: now offers gone}
  quorate.scaling: {}
  quorate.scaling.recorded_load: {LoadPoint: at load replicas=, RecordedService: name points labels= cpus= memory=,
    Recording: services nodes= pools= skipped=, read_range_query: answer signal allowance=, read_recording: lines}
  quorate.scaling.replay: {ReplayStep: at needed before replicas recorded reason, ServiceReplay: service rule steps,
    ServiceReplay.changes: null, ServiceReplay.overloaded_seconds: null, ServiceReplay.recorded_hours: null, ServiceReplay.replica_hours: null,
    replay_nodes: replays pool, replay_service: service rule}
  quorate.scaling.replica_count: {Recommendation: replicas reason, ReplicaDecision: replicas reason history again_at=,
    ScaleHistory: recommended= raised_from=, TaskLoad: samples= young=, decide_replicas: rule replicas tasks history
      * now utc, recommend: rule replicas tasks}
  quorate.scaling.scale_labels: {MetricSignal: port path name kind target, ReplicaBounds: minimum maximum entry=,
    ScaleRule: minimum maximum cpu= memory= metric= schedule= down_window=, ScaleRule.bounds_at: utc, ScaleRule.bounds_under: entry,
    ScaleRule.targets: null, WrongLabel: key value bound, read_metric: text, read_rule: labels, scale_labels: labels}
  quorate.scaling.schedule: {CronTimes: minutes hours days months weekdays either_day zone, CronTimes.last: utc,
    ScheduleEntry: text times minimum= maximum= seconds=, entry_in_force: entries utc, read_count: text, read_duration: text
      least most, read_schedule: text}
  quorate.scaling.task_sizes: {ResourceSize: reservation= limit=, SizeAdvice: resource present suggested reasons
      p95 peak, add_periods: one other, advise_size: resource periods present target most, amount: resource value}
  quorate.settings: {Disk: '* gib= type= iops= throughput=', Egress: null, Egress.ENDPOINTS: null, Egress.PER_ZONE: null,
    Egress.SINGLE: null, LivingStack: cluster region= vpc_cidr= overlay_cidr= slots= silent= whole= vpc= existing_subnets=
      protected_files= ingress=, Pool: '* name min max desired= autoscale= headroom= zoneHeadroom= unneededSeconds=
      prices= instanceTypes zones= spot= warm= warmImages= workerPolicies= disk= securityGroups= labels=', Pool.first_desired: null,
    Problem: key value bound reason, Problem.line: namespace, Region: name partition account zones instance_sizes=,
    Region.ecr_registry: null, Settings: '* cluster= managers= survive= zones layout= managersSchedulable= vpcCidr=
      network= overlayCidr= egress= ingress= deregistrationDelay= crossZone= access= sessionLog= sessionKey= egressRules=
      metricsFrom= endpoints= endpointResources= flowLogs= flowLogsBucket= image workerImage= imageKeys= managerInstanceType=
      managerInstanceTypes= managerPlacementGroup= disk= workers= managerPolicies= permissionsBoundary= drainSeconds=
      efs= ecr= registry= engine= acceptExposure= preflight= protect= tags=', Settings.disk_of: pool, Settings.image_for: role,
    Settings.in_order_of_zone_ids: '', Settings.manager_types: null, Settings.spread: null, Settings.zones_of: pool,
    SettingsRefused: namespace problems, check_changes: settings living namespace, check_image_keys: settings region
      namespace, check_names: living cluster region namespace, check_policies: settings region namespace, check_zones: settings
      region namespace, parse: config * project stack, private_subnet: vpc zone_id, public_subnet: vpc zone_id}
  quorate.settings.access_keys: {Access: null, Access.NONE: null, Access.SESSION_MANAGER: null, AccessSetting: '*args
      **kwargs'}
  quorate.settings.autoscale_rules: {autoscale_problems: settings, prices_of: pool}
  quorate.settings.disks: {Disk: '* gib= type= iops= throughput=', disk_problems: key disk}
  quorate.settings.egress_keys: {EndpointService: null, EndpointService.ECR: null, EndpointService.KMS: null, EndpointService.LOGS: null,
    EndpointService.MONITORING: null, EndpointService.SECRETS_MANAGER: null, EndpointService.SNS: null, EndpointService.SQS: null,
    EndpointService.STS: null, FlowLogTarget: null, FlowLogTarget.CLOUDWATCH: null, FlowLogTarget.NONE: null, FlowLogTarget.S3: null,
    OutboundRule: '* to port lastPort= protocol= description=', OutboundRule.ports: null}
  quorate.settings.engine_keys: {EngineKeys: '* logDriver= logOptions= proxy= noProxy=', RegistryKeys: '* mirror=
      ca=', engine_problems: engine, registry_problems: registry}
  quorate.settings.ingress_changes: {LivingBalancer: dns_name subnets protected, LivingIngress: balancers= listeners=,
    check_ingress_changes: settings living namespace}
  quorate.settings.ingress_keys: {ClientAddress: null, ClientAddress.NONE: null, ClientAddress.PRESERVE: null, ClientAddress.PROXY_PROTOCOL: null,
    HealthKeys: '* path= port=', ListenerKeys: '* name port protocol= target= pools= sources= health= certificate=
      clientAddress=', ListenerKeys.target_port: null, ListenerKeys.transport: null}
  quorate.settings.ingress_rules: {listener_port_problems: settings, listener_protocol_problems: settings, listener_source_problems: settings,
    listener_target_problems: settings, repeated_listener_problems: settings}
  quorate.settings.key_types: {Bound: accepts reason, check_unique: values, model_within: annotation}
  quorate.settings.keys: {Egress: null, Egress.ENDPOINTS: null, Egress.PER_ZONE: null, Egress.SINGLE: null, PreflightMode: null,
    PreflightMode.REFUSE: null, PreflightMode.WARN: null, Settings: '* cluster= managers= survive= zones layout=
      managersSchedulable= vpcCidr= network= overlayCidr= egress= ingress= deregistrationDelay= crossZone= access=
      sessionLog= sessionKey= egressRules= metricsFrom= endpoints= endpointResources= flowLogs= flowLogsBucket=
      image workerImage= imageKeys= managerInstanceType= managerInstanceTypes= managerPlacementGroup= disk= workers=
      managerPolicies= permissionsBoundary= drainSeconds= efs= ecr= registry= engine= acceptExposure= preflight=
      protect= tags=', Settings.disk_of: pool, Settings.image_for: role, Settings.in_order_of_zone_ids: '', Settings.manager_types: null,
    Settings.spread: null, Settings.zones_of: pool, zone_number: zone_id}
  quorate.settings.metrics_keys: {}
  quorate.settings.network_keys: {ExistingNetwork: '* vpcId subnets', ZoneSubnets: '* private public='}
  quorate.settings.networks: {block_problems: key block overlay, most_nodes: settings, network_problems: settings,
    private_subnet: vpc zone_id, public_subnet: vpc zone_id}
  quorate.settings.parsing: {parse: config * project stack}
  quorate.settings.policy_keys: {}
  quorate.settings.pool_keys: {Pool: '* name min max desired= autoscale= headroom= zoneHeadroom= unneededSeconds=
      prices= instanceTypes zones= spot= warm= warmImages= workerPolicies= disk= securityGroups= labels=', Pool.first_desired: null}
  quorate.settings.preflight: {}
  quorate.settings.preflight.account_facts: {AccountFacts: offerings= images= has_scaling_role= quotas= constrained=,
    ImageFacts: id= state= architecture= root_device=}
  quorate.settings.preflight.capacity: {NodeDemand: key types zones first most spot=, nat_zones: settings, node_demands: settings}
  quorate.settings.preflight.check_account: {account_findings: settings region facts}
  quorate.settings.preflight.check_balancers: {balancer_findings: settings region constrained, balancer_subnet_findings: settings
      network facts * first_up}
  quorate.settings.preflight.check_images: {image_findings: settings region images, images_in_use: settings}
  quorate.settings.preflight.check_quotas: {Quota: code unit default, QuotaDemand: quota first most, least_vcpus: instance_type,
    quota_demands: settings, quota_findings: settings region values}
  quorate.settings.preflight.check_vpc: {vpc_findings: settings network facts * first_up}
  quorate.settings.preflight.check_zones: {nat_findings: settings, offering_findings: settings region offerings}
  quorate.settings.preflight.findings: {Finding: key value bound reason blocking=, Finding.line: namespace, PreflightRefused: null,
    conclude: findings mode namespace}
  quorate.settings.preflight.vpc_facts: {EndpointFacts: route_tables private_dns, NatFacts: state zone, RouteFacts: table_id
      target, SubnetFacts: vpc_id zone block free, VpcFacts: blocks resolves_names has_host_names= prefix_lists=
      subnets= routes= public_routes= nat_gateways= endpoints=}
  quorate.settings.problems: {Problem: key value bound reason, Problem.line: namespace, SettingsRefused: namespace
      problems}
  quorate.settings.reference: {main: '', page: '', project: text}
  quorate.settings.region: {Region: name partition account zones instance_sizes=, Region.ecr_registry: null, check_image_keys: settings
      region namespace, check_policies: settings region namespace, check_zones: settings region namespace}
  quorate.settings.rules: {problems: settings}
  quorate.settings.stack_changes: {ExposureRefused: null, LivingStack: cluster region= vpc_cidr= overlay_cidr= slots=
      silent= whole= vpc= existing_subnets= protected_files= ingress=, check_changes: settings living namespace,
    check_names: living cluster region namespace}
  quorate.settings.storage_keys: {}
  quorate.settings.ways_in: {HealthQuestion: port path, Scheme: null, Scheme.INTERNAL: null, Scheme.INTERNET_FACING: null,
    health_question: listener, scheme_for: sources, scheme_of: listener, schemes: settings, source_networks: listener
      vpc, target_group_key: listener, target_pools: settings listener}
  quorate.settings.ways_out: {endpoint_problems: settings, flow_log_problems: settings, interface_services: settings,
    leads_to: service arn, outbound_problems: settings}
  quorate.swarm: {}
  quorate.swarm.aws: {Aws: region metadata=, Aws.complete: hook group instance result, Aws.deregister_target: target_group
      instance, Aws.end_instance: instance * replaced, Aws.end_retained: instance, Aws.get_item: table key, Aws.get_items: table
      keys, Aws.get_parameter: name, Aws.groups: names, Aws.groups_tagged: cluster, Aws.heartbeat: hook group instance,
    Aws.instances: asker ids, Aws.instances_at: asker own_address vpc addresses, Aws.interrupted: ids, Aws.launch_failure: group
      since, Aws.mark_unhealthy: instance, Aws.put_item: table item condition names= values=, Aws.put_parameter: name
      value key, Aws.register_target: target_group instance, Aws.registry_login: registry, Aws.set_attributes: table
      key attributes, Aws.set_desired: group count, Aws.target_states: target_group, Aws.zone_ids: '', read_group: raw,
    read_instance: raw}
  quorate.swarm.aws_failures: {Absent: null, ConditionFailed: null, Denied: null, failure_of: what error, require_field: answer
      field what}
  quorate.swarm.backoff: {Backoff: first= most= factor= sleep= draw=, Backoff.draw: a b, Backoff.pauses: '', Backoff.rounds: deadline=,
    Backoff.sleep: null, Deadline: seconds clock=, Deadline.clock: null, Deadline.left: null, Deadline.passed: null}
  quorate.swarm.coordination: {ClaimStore: '*args **kwargs', ClaimStore.create_claim: claim, ClaimStore.read_claim: '',
    ClaimStore.read_epoch: '', ClaimStore.read_plan: '', ClaimStore.replace_claim: nonce claim, CoordinationTable: aws
      table, CoordinationTable.create_claim: claim, CoordinationTable.hold_epoch: holder number, CoordinationTable.publish_addresses: claim,
    CoordinationTable.read_asked: '', CoordinationTable.read_claim: '', CoordinationTable.read_epoch: '', CoordinationTable.read_holds: pools,
    CoordinationTable.read_items: '', CoordinationTable.read_plan: '', CoordinationTable.replace_claim: nonce claim,
    CoordinationTable.take_epoch: holder, CoordinationTable.write_answer: answer, CoordinationTable.write_forecast: forecast,
    CoordinationTable.write_node_report: item report, CoordinationTable.write_report: report, CoordinationTable.write_round_trips: item
      measured, CoordinationTable.write_scaling_report: report, TableItems: by_id, TableItems.claim: '', TableItems.dissolve: '',
    TableItems.holds: pools, TableItems.plan: '', TableItems.requests: '', TableItems.roll: ''}
  quorate.swarm.demand: {Demand: occupancy services= pending= leading_seconds= holds= roll= launch_failures=, PendingTask: id
      service since error= bound=, read_demand: nodes services tasks, read_pending: tasks}
  quorate.swarm.engine: {Engine: docker_host timeout=, Engine.demand: '', Engine.init: address overlay_cidr timeout=,
    Engine.join: address managers token timeout=, Engine.leave: timeout=, Engine.membership: '', Engine.nodes: '',
    Engine.occupancy: '', Engine.pending_tasks: '', Engine.prove_leadership: node_id, Engine.pull: image meanwhile,
    Engine.remove_node: node_id, Engine.services: label=, Engine.swarm: '', Engine.tasks: '* nodes= services= wanted=',
    Engine.tasks_alive: node_id, Engine.update_node: node * role= availability= labels= name= without_labels=, Engine.update_service: service
      spec login=, EngineRefused: asked status said, Membership: state node_id= manages= cluster_id= error=, Membership.active: null,
    read_node: raw, read_nodes: raws}
  quorate.swarm.http_pages: {FetchedPage: body= at= trouble=, PageAddress: host port path, PageAddress.request: null,
    fetch_pages: addresses seconds most_bytes, read_page: answer}
  quorate.swarm.ingress_state: {IngressState: targets= deleted= published= starting=, published_ports: service,
    serves_on_its_node: service listeners}
  quorate.swarm.local: {NodeEvents: docker_host, NodeEvents.close: '', NodeEvents.wait: seconds, ServiceEvents: docker_host,
    answers: docker_host, ask: docker_host path timeout=, listening: addresses seconds, powered: addresses seconds,
    socket_path: docker_host}
  quorate.swarm.node_lookup: {has_node: managers root node_id}
  quorate.swarm.occupancy: {read_node: raw, read_occupancy: nodes services tasks, read_service: raw, read_tasks: raw}
  quorate.swarm.pool_size: {PoolSize: desired smallest largest instances= protected= suspended=, PoolSize.above_minimum: null,
    PoolSize.launched: null, PoolSize.require_endable: group, PoolSize.staying: null, PoolSize.unprotected: null,
    failed_launch: activities since}
  quorate.swarm.prometheus_text: {read_series: text names, series_line: name labels value}
  quorate.swarm.registry_login: {RegistryLogin: registry user password seconds, RegistryLogin.header: null, read_login: registry
      answer now}
  quorate.swarm.services: {Leaving: null, Leaving.BLOCKED: null, Leaving.ENDS: null, Leaving.INTERRUPTED: null,
    Leaving.MOVES: null, Leaving.NOWHERE: null, Leaving.WAITS: null, ServiceTask: id service node= slot= state=
      wanted= error= template=, ServiceTask.alive: null, ServiceTask.stays: null, SwarmService: id version spec=
      update= update_says= former_image=, SwarmService.former_resources: null, SwarmService.image: null, SwarmService.is_job: null,
    SwarmService.labels: null, SwarmService.moving_from: null, SwarmService.name: null, SwarmService.own_count: null,
    SwarmService.renews_login: null, SwarmService.replicas: null, SwarmService.resources: null, SwarmService.template: null,
    SwarmService.touched: null, Workload: services= tasks=, Workload.service: service, constraint_against: node,
    constraints_of: spec, fate_on_drain: service, image_of: template, in_flight: tasks, is_being_resized: service
      tasks, move_record: service, read_service: raw, read_task: raw, replacement_order: service, same_resources: one
      other}
  quorate.swarm.snapshot: {Claim: state owner= nonce= expiry= cluster_id= addresses=, Claim.ready: null, Group: name
      desired instances= deleting= largest= retains= launches_nothing= smallest= suspended=, Group.closing: null,
    Group.emptying: null, Group.size: null, GroupInstance: id lifecycle healthy= zone= zone_name= protected=, GroupInstance.ending: null,
    GroupInstance.in_service: null, GroupInstance.retained: null, GroupInstance.stays: null, GroupInstance.terminating: null,
    GroupInstance.terminating_wait: null, Instance: id state address zone= zone_name=, Instance.ended: null, Instance.terminated: null,
    Node: id address role= state= availability= labels= reachability= leader= version= name= hostname=, Node.down: null,
    Node.hostname_or_id: null, Node.instance: null, Node.member: null, Node.names: null, Node.reachable: null, Node.ready: null,
    Node.role_changing: null, Requests: request= answer= check= last_check=, Requests.needs_occupancy: null, Requests.new: null,
    Requests.open: null, Requests.progress: null, Snapshot: now node_id instance_id cluster_id nodes unconfirmed=
      plan= groups= zones= instances_at= tasks= claim= claim_known= dissolve= token_published= powered= workload=
      requests= occupancy= demand= utc= interrupted= ingress=, Snapshot.named: word, Snapshot.own_node: null}
  quorate.swarm.stack_engine: {StackEngine: docker_host timeout=, StackEngine.close: '', StackEngine.configs: label
      value, StackEngine.create_config: name labels data, StackEngine.create_service: spec, StackEngine.digest: image,
    StackEngine.label_config: config labels, StackEngine.remove_config: config, StackEngine.remove_service: service_id,
    StackEngine.stack: name, SwarmConfig: id version created name labels data}
  quorate.swarm.stack_state: {StackState: services= tasks= outdated= hostnames=, StackState.specs: null, StackState.tasks_of: service,
    by_path: document prefix=, container_settings: template, read_stack: services tasks nodes}
  quorate.swarm.start_first: {moved_spec: service nodes tasks_there * at_once=, replacing_spec: service, resized_spec: service
      resources, restored_spec: service, widened_spec: service}
  quorate.swarm.volumes: {VolumePlace: null, VolumePlace.ATTACHED: null, VolumePlace.NODE: null, VolumePlace.SHARED: null,
    volume_place: mount, zonal_volumes: template}
  quorate_lab: {}
  quorate_lab.aws_services: {boto3_name: service}
  quorate_lab.balancing: {}
  quorate_lab.balancing.balancer_service: {BalancerService: cloud fabric lost_zones=, BalancerService.addresses_in_dns: dns_name,
    BalancerService.close: '', BalancerService.start: ''}
  quorate_lab.balancing.forwarding_rules: {InstanceClient: address groups, flow_mark: port target, render_forwarding: balancers
      groups instances lost_zones}
  quorate_lab.balancing.health_checker: {HealthChecker: balancers checked, HealthChecker.follow: balancers lost_zones}
  quorate_lab.balancing.name_server: {NameServer: '', NameServer.connection_made: transport, NameServer.datagram_received: data
      addr}
  quorate_lab.balancing.node_connections: {connect_from: node address port client=}
  quorate_lab.balancing.proxy_header: {proxy_header: client node}
  quorate_lab.balancing.relay: {Relays: '', Relays.follow: ports}
  quorate_lab.balancing.target_choice: {NodePort: node listener, NodePort.reachable: null, NodePort.receivers: null,
    NodePort.relayed: null, NodePort.to_reset: null, addresses_in_dns: balancer lost_zones, node_ports: balancer}
  quorate_lab.balancing.tracked_flows: {forget_flows: mark}
  quorate_lab.checkout: {}
  quorate_lab.cli: {}
  quorate_lab.cli.__main__: {build_parser: '', deploy: lab arguments, down: lab _, env: lab _, execute: lab arguments,
    hosts: lab arguments, main: '', overrides: words, preview: lab config, run: words, start: lab _, status: lab
      arguments, up: lab arguments}
  quorate_lab.cli.balancer_verbs: {balancer: lab arguments, outside: lab arguments, take_balancer: verb, take_outside: verb}
  quorate_lab.cli.drill_verb: {drill: lab arguments, table_of: results, take: verb}
  quorate_lab.cli.image_verb: {image: lab arguments, take: verb}
  quorate_lab.cli.outage_verbs: {host: lab arguments, take_host: verb, take_zone: verb, zone: lab arguments}
  quorate_lab.cli.output: {print_json: document, print_table: rows}
  quorate_lab.cli.tree: {may_fail: status, show: status stream=}
  quorate_lab.clients: {OperatorClients: endpoint region=, OperatorClients.client: service}
  quorate_lab.cloud: {Cloud: port= region= timing= judge=, Cloud.calls: '', Cloud.close_zone: zone_id, Cloud.closed_zones: '',
    Cloud.credentials: instance_id, Cloud.delay_launch_hooks: pending early_answers, Cloud.endpoint: null, Cloud.expire_credentials: instance_id,
    Cloud.instance: instance_id, Cloud.instances: '', Cloud.interrupt: instance_id * marked seconds, Cloud.open_zone: zone_id,
    Cloud.port: null, Cloud.serve: listener, Cloud.serve_ecr: listener images, Cloud.ssh_keys: instance_id user,
    Cloud.start: listeners=, Cloud.stop: '', Cloud.version: null, Cloud.wait_for_change: since timeout=, Cloud.wake: '',
    Credentials: access_key_id secret_access_key token expiration last_updated role_name, Fault: kind action= principal=
      containing= code= message= status= seconds= times= probability=, Fault.answer: call, Fault.matches: principal
      call, InstanceView: id launch_index state image_id instance_type lifecycle launch_time region account zone_name
      zone_id vpc_id subnet_id subnet_cidr private_ip mac security_groups user_data profile_arn role_name metadata
      vpc_cidrs= group= lifecycle_state= health= tags= termination_time=, InstanceView.running: null, InstanceView.target_lifecycle_state: null,
    InstanceView.to_json: '', MetadataOptions: enabled= tokens= hop_limit= tags=, Principal: access_key_id instance_id=
      role_name=, Principal.is_instance: null, Principal.name: null, Timing: health_check= vanish= launch_backoff=
      launch_backoff_limit= pending= early_answers= credentials= balancer= clock=, Timing.clock: null}
  quorate_lab.cloud.balancer_access: {BalancerAccess: lock, BalancerAccess.record_check: target_group instance_id
      port * passed, BalancerAccess.timing: null, BalancerAccess.views: ''}
  quorate_lab.cloud.balancer_views: {BalancerNode: zone_id address private_address, BalancerView: name dns_name
      scheme security_groups nodes listeners, HealthCheckView: path codes interval timeout, ListenerView: port protocol
      target_group preserves_address proxy_protocol cross_zone check targets certificate=, ListenerView.transports: null,
    TargetView: instance_id zone_id address port health_port state registered known trusted ends_connections}
  quorate_lab.cloud.calls: {Answer: status body content_type headers=, Call: service action region access_key_id
      protocol session_token= parameters= body= from_vpc=, Call.name: null, Call.reads: null, ambiguous: call environ,
    denied: call message, empty: call, error: call code message status=, parse: environ body, seconds_off: environ
      now, signed_at_another_time: call off, throttled: call, unusable_credentials: call code}
  quorate_lab.cloud.cloud: {Cloud: port= region= timing= judge=, Cloud.calls: '', Cloud.close_zone: zone_id, Cloud.closed_zones: '',
    Cloud.credentials: instance_id, Cloud.delay_launch_hooks: pending early_answers, Cloud.endpoint: null, Cloud.expire_credentials: instance_id,
    Cloud.instance: instance_id, Cloud.instances: '', Cloud.interrupt: instance_id * marked seconds, Cloud.open_zone: zone_id,
    Cloud.port: null, Cloud.serve: listener, Cloud.serve_ecr: listener images, Cloud.ssh_keys: instance_id user,
    Cloud.start: listeners=, Cloud.stop: '', Cloud.version: null, Cloud.wait_for_change: since timeout=, Cloud.wake: ''}
  quorate_lab.cloud.container_registry: {ContainerRegistry: judge, ContainerRegistry.gate: images, ContainerRegistry.issue: asker
      call}
  quorate_lab.cloud.control_paths: {Control: cloud, ControlledCloud: '*args **kwargs', ControlledCloud.calls: '',
    ControlledCloud.close_zone: zone_id, ControlledCloud.closed_zones: '', ControlledCloud.delay_launch_hooks: pending
      early_answers, ControlledCloud.denials: null, ControlledCloud.ecr: null, ControlledCloud.faults: null, ControlledCloud.instances: '',
    ControlledCloud.nonce: null, ControlledCloud.open_zone: zone_id}
  quorate_lab.cloud.denials: {CallDenial: action resource kind reason message, CountedDenial: principal call denial
      count first last, CountedDenial.to_json: '', Denials: '', Denials.all: '', Denials.clear: '', Denials.news: '',
    Denials.record: principal call denial}
  quorate_lab.cloud.ec2: {ComputeBackend: region_name account_id, ComputeBackend.associate_iam_instance_profile: '*args
      **kwargs', ComputeBackend.create_flow_logs: '*args **kwargs', ComputeBackend.create_nat_gateway: subnet_id
      *args **kwargs, ComputeBackend.create_network_interface: subnet private_ip_address *args **kwargs, ComputeBackend.create_subnet: vpc_id
      cidr_block ipv6_cidr_block= availability_zone= availability_zone_id= ipv6_native= tags=, ComputeBackend.create_vpc_endpoint: vpc_id
      service_name endpoint_type *args **kwargs, ComputeBackend.delete_nat_gateway: nat_gateway_id, ComputeBackend.delete_network_interface: eni_id,
    ComputeBackend.delete_security_group: name= group_id=, ComputeBackend.delete_subnet: subnet_id, ComputeBackend.delete_vpc: vpc_id,
    ComputeBackend.delete_vpc_endpoints: vpce_ids=, ComputeBackend.describe_images: '*args **kwargs', ComputeBackend.describe_launch_templates: '*args
      **kwargs', ComputeBackend.describe_tags: filters=, ComputeBackend.detach_internet_gateway: internet_gateway_id
      vpc_id, ComputeBackend.end_interrupted: now, ComputeBackend.forget_instance: instance_id, ComputeBackend.modify_vpc_endpoint: vpc_id
      *args **kwargs, ComputeBackend.release_address: address= allocation_id=, ComputeBackend.run_instances: image_id
      count *args **kwargs, ComputeInstance: ec2_backend *args **kwargs, ComputeInstance.add_block_device: size
      device_path snapshot_id encrypted delete_on_termination kms_key_id volume_type, ComputeInstance.private_dns_name: null,
    ComputeInstance.private_ip: null, ComputeInstance.private_ip_address: null, ComputeInstance.public_ip: null,
    ComputeInstance.public_ip_address: null, ComputeInstance.subnet_id: null, ComputeInstance.terminate: '', LaunchLocation: zone_name
      zone_id vpc_id subnet_id subnet_cidr vpc_cidrs, SpotRequest: instance id= interruption=, SpotRequest.status: null,
    SpotRequest.to_answer: '', install: closed_zones}
  quorate_lab.cloud.ec2.compute_api: {ComputeApi: '', ComputeApi.copy_image: '', ComputeApi.create_launch_template_version: '',
    ComputeApi.describe_spot_instance_requests: '', ComputeApi.register_image: '', ComputeApi.terminate_instances: '',
    ComputeUrls: ''}
  quorate_lab.cloud.ec2.compute_backend: {ComputeBackend: region_name account_id, ComputeBackend.associate_iam_instance_profile: '*args
      **kwargs', ComputeBackend.create_flow_logs: '*args **kwargs', ComputeBackend.create_nat_gateway: subnet_id
      *args **kwargs, ComputeBackend.create_network_interface: subnet private_ip_address *args **kwargs, ComputeBackend.create_subnet: vpc_id
      cidr_block ipv6_cidr_block= availability_zone= availability_zone_id= ipv6_native= tags=, ComputeBackend.create_vpc_endpoint: vpc_id
      service_name endpoint_type *args **kwargs, ComputeBackend.delete_nat_gateway: nat_gateway_id, ComputeBackend.delete_network_interface: eni_id,
    ComputeBackend.delete_security_group: name= group_id=, ComputeBackend.delete_subnet: subnet_id, ComputeBackend.delete_vpc: vpc_id,
    ComputeBackend.delete_vpc_endpoints: vpce_ids=, ComputeBackend.describe_images: '*args **kwargs', ComputeBackend.describe_launch_templates: '*args
      **kwargs', ComputeBackend.describe_tags: filters=, ComputeBackend.detach_internet_gateway: internet_gateway_id
      vpc_id, ComputeBackend.end_interrupted: now, ComputeBackend.forget_instance: instance_id, ComputeBackend.modify_vpc_endpoint: vpc_id
      *args **kwargs, ComputeBackend.release_address: address= allocation_id=, ComputeBackend.run_instances: image_id
      count *args **kwargs}
  quorate_lab.cloud.ec2.dependencies: {refuse_detach: backend vpc_id, refuse_release: backend allocation_id, refuse_security_group: backend
      group_id, refuse_subnet: backend subnet_id, refuse_vpc: backend vpc_id}
  quorate_lab.cloud.ec2.instances: {ComputeInstance: ec2_backend *args **kwargs, ComputeInstance.add_block_device: size
      device_path snapshot_id encrypted delete_on_termination kms_key_id volume_type, ComputeInstance.private_dns_name: null,
    ComputeInstance.private_ip: null, ComputeInstance.private_ip_address: null, ComputeInstance.public_ip: null,
    ComputeInstance.public_ip_address: null, ComputeInstance.subnet_id: null, ComputeInstance.terminate: '', LaunchLocation: zone_name
      zone_id vpc_id subnet_id subnet_cidr vpc_cidrs}
  quorate_lab.cloud.ec2.machine_images: {add_public_images: backend}
  quorate_lab.cloud.ec2.placement_groups: {PlacementGroupApi: service_name=, PlacementGroupApi.create_placement_group: '',
    PlacementGroupApi.delete_placement_group: '', PlacementGroupApi.describe_placement_groups: '', PlacementGroups: backend,
    PlacementGroups.create: name tags, PlacementGroups.delete: name, PlacementGroups.describe: name, PlacementGroups.require_room: name
      zone_name count}
  quorate_lab.cloud.ec2.security_rules: {SecurityRule: ec2_backend ip_protocol group_id from_port to_port ip_range
      source_group= prefix_list_id= **kwargs, SecurityRule.description: null}
  quorate_lab.cloud.ec2.spot_requests: {Interruption: code at time, Interruption.begin: '* marked now seconds',
    SpotRequest: instance id= interruption=, SpotRequest.status: null, SpotRequest.to_answer: ''}
  quorate_lab.cloud.ec2.subnets: {RoundRobinSubnet: ec2_backend subnet_id vpc_id cidr_block ipv6_cidr_block availability_zone
      default_for_az map_public_ip_on_launch ipv6_native=, RoundRobinSubnet.get_available_subnet_ip: instance, RoundRobinSubnet.get_filter_value: filter_name
      method_name=}
  quorate_lab.cloud.elb: {install: timing}
  quorate_lab.cloud.elb.balancer_api: {BalancerApi: '', BalancerApi.modify_target_group: ''}
  quorate_lab.cloud.elb.balancer_backend: {BalancerBackend: region_name account_id, BalancerBackend.add_tags: resource_arns
      tags, BalancerBackend.balancer: arn, BalancerBackend.balancers: '', BalancerBackend.create_listener: load_balancer_arn
      protocol port ssl_policy certificate actions alpn_policy= tags=, BalancerBackend.create_load_balancer: name
      security_groups subnet_ids subnet_mappings= scheme= loadbalancer_type= ip_address_type= tags=, BalancerBackend.create_target_group: name
      **kwargs, BalancerBackend.delete_listener: listener_arn, BalancerBackend.delete_load_balancer: arn, BalancerBackend.delete_target_group: target_group_arn,
    BalancerBackend.describe_tags: resource_arns, BalancerBackend.describe_target_health: target_group_arn targets,
    BalancerBackend.modify_listener: arn port= protocol= ssl_policy= certificates= actions=, BalancerBackend.modify_target_group: arn
      *args **kwargs, BalancerBackend.modify_target_group_attributes: target_group_arn attributes, BalancerBackend.set_security_groups: arn
      sec_groups, BalancerBackend.set_subnets: arn subnets subnet_mappings, BalancerBackend.target_group: arn, BalancerBackend.target_group_of: listener}
  quorate_lab.cloud.elb.balancer_reader: {backends_in_use: '', read_balancers: ''}
  quorate_lab.cloud.elb.instance_targets: {InstanceTargetGroup: '*args **kwargs', InstanceTargetGroup.carries_udp: null,
    InstanceTargetGroup.complete_health_check: '', InstanceTargetGroup.deregister: targets, InstanceTargetGroup.deregister_terminated_instances: instance_ids,
    InstanceTargetGroup.draining_until: instance_id, InstanceTargetGroup.enabled: attribute, InstanceTargetGroup.health_for: target
      ec2_backend, InstanceTargetGroup.health_port: port, InstanceTargetGroup.listed: '', InstanceTargetGroup.modify: attributes,
    InstanceTargetGroup.record_check: instance_id port passed, InstanceTargetGroup.register: targets, InstanceTargetGroup.serve_zones: zones,
    InstanceTargetGroup.zone_of: instance_id}
  quorate_lab.cloud.elb.network_balancer: {NetworkBalancer: ec2 name scheme subnets security_groups, NetworkBalancer.occupy: subnets,
    NetworkBalancer.take_security_groups: group_ids, NetworkBalancer.zone_ids: null}
  quorate_lab.cloud.elb.registrations: {TargetRegistration: initial_until verdict= passes= failures= trusted_until=
      draining_until= known_until=, TargetRegistration.deregister: now delay timing, TargetRegistration.record_check: passed
      now thresholds timing, TargetRegistration.registered: null, TargetRegistration.state: now, TargetRegistration.trusted: now}
  quorate_lab.cloud.fast_import: {without_images: ''}
  quorate_lab.cloud.faults: {Fault: kind action= principal= containing= code= message= status= seconds= times= probability=,
    Fault.answer: call, Fault.matches: principal call, Faults: seed=, Faults.add: fault, Faults.clear: '', Faults.remove: number,
    Faults.strike: principal call, Faults.to_json: '', parse: document}
  quorate_lab.cloud.http_listener: {Server: listener app, Server.shutdown_request: request, Server.start: '', Server.stop: ''}
  quorate_lab.cloud.instance_reader: {InstanceReader: '', InstanceReader.instances: ''}
  quorate_lab.cloud.judge: {RolePolicyJudge: stored=}
  quorate_lab.cloud.judge.access_request: {AccessRequest: action resource context= known=, AccessRequest.tells: key,
    AccessRequest.values: key, context: pairs}
  quorate_lab.cloud.judge.account_state: {AccountState: '', AccountState.group: region name, AccountState.group_of: region
      instance_id, AccountState.hash_key: region table, AccountState.instance_tags: region instance_id, AccountState.key: region
      key_id, AccountState.parameter: region name, AccountState.parameters_below: region path, AccountState.role: name,
    AccountState.target_group_tags: region arn, AccountState.user: access_key_id, StoredGroup: arn tags, StoredKey: arn
      policy, StoredParameter: name secure key_id, StoredRole: arn documents boundary=}
  quorate_lab.cloud.judge.conditions: {Condition: operator key values, Condition.holds: request, ConditionResult: outcome
      why=, Tristate: null, Tristate.NO: null, Tristate.UNKNOWN: null, Tristate.YES: null, hold: conditions request,
    read: block}
  quorate_lab.cloud.judge.evaluation: {CallerIdentity: role_arn session_arn account instance_arn=, CallerIdentity.account_root: null,
    EvalDecision: null, EvalDecision.ALLOWED: null, EvalDecision.EXPLICIT: null, EvalDecision.IMPLICIT: null, EvalDecision.UNJUDGED: null,
    EvaluationResult: kind near= policy_type=, EvaluationResult.allowed: null, decide: statements request, decide_boundary: boundary
      request, decide_endpoint: policy request caller, decide_key: key_policy own request caller}
  quorate_lab.cloud.judge.needs: {access_requests: call account common_keys, named_as_called: call}
  quorate_lab.cloud.judge.needs.autoscaling: {access_requests: call}
  quorate_lab.cloud.judge.needs.dynamodb: {access_requests: call}
  quorate_lab.cloud.judge.needs.ec2: {access_requests: call}
  quorate_lab.cloud.judge.needs.ecr: {access_requests: call}
  quorate_lab.cloud.judge.needs.judged_call: {JudgedCall: call account common_keys, JudgedCall.action: null, JudgedCall.arn: service
      resource, JudgedCall.name: null, JudgedCall.needs: action resource pairs= known=, JudgedCall.parameters: null,
    JudgedCall.region: null, JudgedCall.text: name, JudgedCall.texts: name, JudgedCall.via_service: ''}
  quorate_lab.cloud.judge.needs.kms: {access_requests: call, use_key: call action key_id encryption via=}
  quorate_lab.cloud.judge.needs.load_balancing: {access_requests: call}
  quorate_lab.cloud.judge.needs.logins: {access_requests: call}
  quorate_lab.cloud.judge.needs.ssm: {access_requests: call}
  quorate_lab.cloud.judge.patterns: {action_matches: pattern action, arn_like: pattern arn, filled: text values,
    like: pattern text, resource_matches: pattern resource}
  quorate_lab.cloud.judge.role_policy_judge: {RolePolicyJudge: stored=}
  quorate_lab.cloud.judge.statements: {Statement: name effect actions not_actions resources not_resources conditions
      principal= unknown_part=, Statement.denies: null, Statement.fits: request, Statement.names_action: action,
    read: text}
  quorate_lab.cloud.judge.vpc_endpoints: {StoredEndpoint: id vpc_id policy, endpoint_of: call instance_id}
  quorate_lab.cloud.metadata_service: {InstanceSource: '*args **kwargs', InstanceSource.credentials: instance_id,
    InstanceSource.instance: instance_id, InstanceSource.ssh_keys: instance_id user, MetadataService: listener source
      instance_id clock= faults=, MetadataService.accepts: token, MetadataService.close: '', MetadataService.fault: method
      path, MetadataService.issue_token: ttl, MetadataService.read: path, MetadataService.start: '', MetadataService.view: ''}
  quorate_lab.cloud.moto_backends: {assume_role: role_name instance_id region seconds, clear: '', create: timing
      closed_zones, ec2_in_use: '', members: '', preload: application lock, role_of: profile_arn, spot_request: instance_id}
  quorate_lab.cloud.parameter_store: {InvalidKeyId: key_id, ParameterBackend: region_name account_id, ParameterBackend.put_parameter: name
      description value parameter_type allowed_pattern keyid *args **kwargs, install: ''}
  quorate_lab.cloud.principals: {Credentials: access_key_id secret_access_key token expiration last_updated role_name,
    IssuedCredentials: '', IssuedCredentials.current: instance_id role_name, IssuedCredentials.expire: instance_id,
    IssuedCredentials.principal: access_key_id, IssuedCredentials.record: instance_id credentials, IssuedCredentials.refuses: call,
    Principal: access_key_id instance_id= role_name=, Principal.is_instance: null, Principal.name: null, allow: _principal
      _call}
  quorate_lab.cloud.reconciler: {Reconciler: lock timing publish, Reconciler.start: '', Reconciler.stop: '', Reconciler.wake: ''}
  quorate_lab.cloud.request_pipeline: {RequestPipeline: '* moto lock faults ecr issued_credentials judge denials
      control changed sessions', RequestPipeline.counts: '', RequestPipeline.for_hosts: environ start_response,
    RequestPipeline.for_operator: environ start_response}
  quorate_lab.cloud.scaling: {install: timing}
  quorate_lab.cloud.scaling.activities: {Activity: group description cause, Activity.end: status message=, Activity.ended: null,
    Activity.proceed: '', Activity.wait_for_draining: '', Activity.wait_for_hook: ''}
  quorate_lab.cloud.scaling.attached_targets: {deregister: target_groups instance_id, draining_until: group instance_id,
    find: group arns=, register: target_groups instance}
  quorate_lab.cloud.scaling.choice: {Candidate: instance_id zone_name launched version protected=, GroupSubnet: subnet_id
      zone_name zone_id, Purchase: instance_type= spot= template=, choose_purchase: policy on_demand spot, choose_subnet: subnets
      zones_in_use closed, choose_terminations: candidates count policies}
  quorate_lab.cloud.scaling.group: {GroupMember: group instance version state, GroupMember.counts: null, GroupMember.enter: stage,
    GroupMember.launch_template: null, GroupMember.retained: null, GroupMember.stage: null, GroupMember.terminating: null,
    GroupMember.warm: null, ReconciledGroup: '*args **kwargs', ReconciledGroup.adopt: instance now, ReconciledGroup.begin_termination: member
      now why, ReconciledGroup.complete: member action result now, ReconciledGroup.end_all: '', ReconciledGroup.end_warm_pool: '',
    ReconciledGroup.members: null, ReconciledGroup.members_and_warm: null, ReconciledGroup.reconcile: now, ReconciledGroup.retains: null,
    ReconciledGroup.set_desired_capacity: new_capacity, ReconciledGroup.subnets: '', ReconciledGroup.suspended: process,
    ReconciledGroup.template_names: '', ReconciledGroup.warm_pool_size: null}
  quorate_lab.cloud.scaling.group_api: {GroupApi: '', GroupApi.autoscaling_backend: null, GroupApi.complete_lifecycle_action: '',
    GroupApi.create_auto_scaling_group: '', GroupApi.delete_auto_scaling_group: '', GroupApi.delete_warm_pool: '',
    GroupApi.describe_scaling_activities: '', GroupApi.describe_warm_pool: '', GroupApi.put_lifecycle_hook: '',
    GroupApi.record_lifecycle_action_heartbeat: '', GroupApi.set_instance_health: '', GroupApi.terminate_instance_in_auto_scaling_group: '',
    GroupApi.update_auto_scaling_group: '', GroupUrls: ''}
  quorate_lab.cloud.scaling.group_backend: {GroupBackend: region_name account_id, GroupBackend.activities: group_name
      ids, GroupBackend.attach_instances: group_name instance_ids, GroupBackend.attach_load_balancer_target_groups: group_name
      target_group_arns, GroupBackend.complete_lifecycle_action: group hook result token instance_id, GroupBackend.delete_auto_scaling_group: group_name
      force=, GroupBackend.delete_launch_configuration: launch_configuration_name, GroupBackend.delete_lifecycle_hook: as_name
      name, GroupBackend.delete_warm_pool: group_name force=, GroupBackend.describe_auto_scaling_instances: instance_ids,
    GroupBackend.detach_instances: group_name instance_ids should_decrement, GroupBackend.detach_load_balancer_target_groups: group_name
      target_group_arns, GroupBackend.group: name, GroupBackend.groups: '', GroupBackend.member: instance_id * or_warm=,
    GroupBackend.notify_terminate_instances: instance_ids, GroupBackend.now: '', GroupBackend.put_hook: group parameters,
    GroupBackend.put_warm_pool: group_name max_group_prepared_capacity min_size pool_state instance_reuse_policy,
    GroupBackend.record_heartbeat: group hook token instance_id, GroupBackend.set_desired_capacity: group_name desired_capacity,
    GroupBackend.set_instance_health: instance_id health_status respect_grace=, GroupBackend.terminate_in_group: instance_id
      decrement, GroupBackend.update_attached_target_groups: group_name, check_target_groups: group arns}
  quorate_lab.cloud.scaling.hooks: {Hook: group parameters before=, LifecycleAction: hook began deadline early_answers=
      token=, LifecycleAction.begin: hook now early_answers=, LifecycleAction.heartbeat: now, hooks_of: backend
      group transition}
  quorate_lab.cloud.scaling.instance_launch: {LaunchFailed: null, launch: group subnet purchase, version_of: group
      purchase}
  quorate_lab.cloud.service_quotas: {QuotaApi: '', QuotaApi.get_aws_default_service_quota: '', QuotaApi.get_service_quota: '',
    QuotaApi.request_service_quota_increase: '', QuotaBackend: region_name account_id, install: ''}
  quorate_lab.cloud.sessions: {Sessions: instance judge clock, Sessions.active_keys: instance_id user, Sessions.answer: call,
    Sessions.redeem: token, SsmAgents: '*args **kwargs', SsmAgents.stream_url: instance_id}
  quorate_lab.cloud.timing: {BalancerTiming: initial= after_deregistration= after_unhealthy=, Timing: health_check=
      vanish= launch_backoff= launch_backoff_limit= pending= early_answers= credentials= balancer= clock=, Timing.clock: null}
  quorate_lab.cloud.views: {InstanceView: id launch_index state image_id instance_type lifecycle launch_time region
      account zone_name zone_id vpc_id subnet_id subnet_cidr private_ip mac security_groups user_data profile_arn
      role_name metadata vpc_cidrs= group= lifecycle_state= health= tags= termination_time=, InstanceView.running: null,
    InstanceView.target_lifecycle_state: null, InstanceView.to_json: '', MetadataOptions: enabled= tokens= hop_limit=
      tags=}
  quorate_lab.daemon: {}
  quorate_lab.daemon.__main__: {detach: '', fork_server: names descriptor, main: ''}
  quorate_lab.daemon.balancer_routes: {balancer_routes: balancers service}
  quorate_lab.daemon.client: {DaemonClient: directory=, DaemonClient.balancers: '', DaemonClient.command: verb,
    DaemonClient.daemon: null, DaemonClient.desired: '', DaemonClient.host: word, DaemonClient.hosts: '', DaemonClient.hosts_and_trouble: '',
    DaemonClient.is_dead: '', DaemonClient.is_running: '', DaemonClient.require_daemon: '', DaemonClient.set_balancer_timing: timing}
  quorate_lab.daemon.control_socket: {ControlServer: directory routes, ControlServer.start: '', ControlServer.stop: '',
    ask: directory method path document= timeout=, short_path: directory}
  quorate_lab.daemon.outages: {OutageController: cloud inventory update_filters, OutageController.in_force: null,
    OutageController.routes: '', OutageController.to_json: ''}
  quorate_lab.daemon.process: {DaemonProcess: lab_id pid started boot port nonce, DaemonProcess.alive: null, DaemonProcess.own: lab_id
      port nonce, DaemonProcess.read: directory, DaemonProcess.to_json: '', DaemonProcess.write: directory, boot_id: '',
    start_ticks: pid}
  quorate_lab.daemon.running_lab: {RunningLab: names port fork_server, RunningLab.start: ''}
  quorate_lab.daemon.session_channels: {SessionChannels: redeem reachable say, SessionChannels.stream_url: instance_id}
  quorate_lab.daemon.spawn: {StartingDaemon: process= reader= log=, StartingDaemon.wait: '', spawn: names port}
  quorate_lab.desired: {DesiredCluster: plan workers, DesiredCluster.of: document, read_documents: ''}
  quorate_lab.drill: {}
  quorate_lab.drill.predict: {Loss: name zones host keeps_quorum, Loss.takes: host, host_losses: spread hosts, pair_losses: spread,
    zone_losses: spread}
  quorate_lab.drill.rehearse: {DrillResult: lost predicted seen seconds_to_leader seconds_to_full_count failed_requests
      requests, DrillResult.as_predicted: null, DrillResult.to_json: '', Rehearsal: lab replicas role progress,
    Rehearsal.rehearse: loss, Rehearsal.wait_whole: '', drill: lab only progress, role_that_runs_tasks: status}
  quorate_lab.drill.service: {AskedRequests: sent failed answering, answered: hosts since replicas, client: docker_host,
    count: docker_host lost_nodes, remove: docker_host seconds=, requests: hosts since until, running: manager image
      replicas role * patience=}
  quorate_lab.folder: {claim: directory, erase: directory, exclusive: directory verb, is_lab: directory}
  quorate_lab.hosts: {}
  quorate_lab.hosts.cpu_limit: {limit_cpu: names instance_id cores}
  quorate_lab.hosts.dockerd: {Dockerd: host * command= patience= say=, Dockerd.run: 'off', Dockerd.shut_down: '',
    engine_settings: cgroup storage_driver, storage_driver: folder, unit_variables: disk}
  quorate_lab.hosts.example_images: {example_rootfs: name, push_example_image: docker_host name version=}
  quorate_lab.hosts.fabric: {Fabric: names, Fabric.create: '', Fabric.cut: plugs, Fabric.exists: '', Fabric.listen: address
      port, Fabric.plug_in: plug, Fabric.unplug: plug, Plug: instance_id subnet_id subnet address mac, Plug.bridge: null,
    Plug.cable: null, Plug.gateway: null, Plug.links: subnet_id instance_id, Plug.router: null}
  quorate_lab.hosts.fork_server: {ForkRequest: module words environment pid report log descriptors, ForkRequest.detach: '',
    ForkRequest.read: message descriptors, ForkRequest.run: '', ForkServer: channel, ForkServer.close: '', ForkServer.fileno: '',
    ForkServer.run: module *args log environment pid= descriptors=, ForkServer.start: modules environment=, ForkedProgram: reader,
    ForkedProgram.wait: '', enter: pid, main: '', preload: modules, serve: channel}
  quorate_lab.hosts.host: {Host: names fabric spec, Host.cut: '', Host.fork: server module log environment, Host.is_on: null,
    Host.kill: '', Host.netns: null, Host.pid: null, Host.power_off: '', Host.power_on: '', Host.remove: '', Host.signal: process
      number, Host.socket: null, Host.start: argv log environment=, Host.stop: process number=, Host.write_etc: files,
    HostSpec: plug role zone_id, HostSpec.instance_id: null, HostSpec.name: null, first_process: folder hidden,
    keep_logs: names instance_id=, unit_environment: names hostname}
  quorate_lab.hosts.inventory: {HostedInstance: '*args **kwargs', HostedInstance.id: null, HostedInstance.image_id: null,
    HostedInstance.mac: null, HostedInstance.private_ip: null, HostedInstance.state: null, HostedInstance.subnet_cidr: null,
    HostedInstance.subnet_id: null, HostedInstance.user_data: null, HostedInstance.zone_id: null, Inventory: names
      fabric * metadata environment storage_driver say fork_server, Inventory.change: outages orderly=, Inventory.follow: instances,
    Inventory.reachable: instance_id, Inventory.set_clock: instance_id seconds, Inventory.states: ''}
  quorate_lab.hosts.names: {Names: directory, Names.cgroup: instance_id, Names.daemon_log: null, Names.fabric: null,
    Names.hosts: null, Names.image: image_id, Names.lab_id: null, Names.logs: null, Names.netns: instance_id, Names.of: directory,
    Names.prefix: null, hostname: address, short: instance_id}
  quorate_lab.hosts.namespaces: {add: netns, children: pid, enter: pid argv directory=, inside: netns work, listen: netns
      address port backlog=, mount_points: '', open_netns: netns, remove_folder: ''}
  quorate_lab.hosts.power: {HostPower: host new_boot, HostPower.apply: '', HostPower.set_clock: seconds, HostPower.state: '',
    PowerState: null, PowerState.GONE: null, PowerState.OFF: null, PowerState.ON: null, power_of: instance_state}
  quorate_lab.hosts.registry: {Registry: names fabric say=, Registry.start: '', Registry.stop: '', busybox_rootfs: busybox=,
    push_rootfs: docker_host rootfs name tag changes=, push_test_image: docker_host name}
  quorate_lab.hosts.requirements: {check_machine: '', check_root: '', search_path: ''}
  quorate_lab.hosts.sshd: {connect: host port, ensure_sshd: host}
  quorate_lab.hosts.states: {HostState: name role zone address docker_host instance_id state reason= pid= engine=,
    HostState.to_json: '', Outages: unpowered= cut_off= switched_off=}
  quorate_lab.hosts.subprocesses: {attempt: argv * stdin= timeout=, run: argv * stdin= timeout=}
  quorate_lab.hosts.sweep: {Remains: processes namespaces mounts cgroups, find: names, sweep: names patience=}
  quorate_lab.hosts.units: {HostBoot: host * metadata environment manages configures say fork_server, HostBoot.power_off: '',
    HostBoot.set_clock: seconds, HostBoot.shut_down: '', HostBoot.start: '', HostBoot.state: null, MetadataEndpoint: '*args
      **kwargs', MetadataEndpoint.close: '', MetadataEndpoint.start: '', agent_environment: aws_endpoint, failure_in: path,
    role_in: user_data, sets_engine: user_data}
  quorate_lab.lab: {Lab: directory=, Lab.aws: null, Lab.deploy: config= progress=, Lab.destroy: progress=, Lab.down: '',
    Lab.endpoint: null, Lab.environment: '', Lab.exec: word argv timeout=, Lab.exec_argv: word argv, Lab.image: name=,
    Lab.preview: config= progress=, Lab.refresh: config=, Lab.start: progress=, Lab.status: '', Lab.switches: null,
    Lab.up: config= progress= patience=, Lab.wait_healthy: seconds= progress=, refuse_stack_of_cli: backend}
  quorate_lab.outside: {}
  quorate_lab.outside.outside_client: {OutsideClient: names address=, OutsideClient.argv: argv, OutsideClient.connect: host
      port timeout=, OutsideClient.get: url headers= timeout=, OutsideClient.netns: null, OutsideClient.open_socket: kind=,
    OutsideClient.resolve: name, OutsideClient.run: argv timeout=, remove_outside_clients: names}
  quorate_lab.outside.request_sender: {RequestSender: url rate headers timeout dns_seconds _addresses= _addresses_until=
      _output=, RequestSender.send_all: ''}
  quorate_lab.outside.steady_load: {FailedRequest: sent_at address error, RequestTally: sent failures answers began_at,
    SteadyLoad: client url rate= * headers= timeout= dns_seconds=, SteadyLoad.tally: ''}
  quorate_lab.packet_filter: {}
  quorate_lab.packet_filter.denied_packets: {PacketDenial: text count last, PacketDenial.recent: null, PacketDenial.to_json: '',
    PacketDenials: '', PacketDenials.add: text, PacketDenials.all: '', explain: packet hosts services groups}
  quorate_lab.packet_filter.enforcement: {FilteredInstance: '*args **kwargs', FilteredInstance.id: null, FilteredInstance.private_ip: null,
    FilteredInstance.security_groups: null, FilteredInstance.subnet_id: null, FilteredInstance.zone_id: null, PacketFilters: fabric
      services * say, PacketFilters.denials: '', PacketFilters.follow: instances cut balancers, PacketFilters.install: ''}
  quorate_lab.packet_filter.iptables: {FilteredHost: key name address cable bridge zone groups, FilteredNode: name
      address front groups, ServicePorts: aws registry unfiltered=, node_mark: address, render: hosts groups cut
      services nodes=}
  quorate_lab.packet_filter.nflog: {DeniedPacket: where source target protocol port, listen: group, read: message}
  quorate_lab.packet_filter.security_groups: {SecurityGroup: id name ingress= egress=, SecurityGroupRule: protocol
      ports cidr= group= prefix_list=, SecurityGroupRule.allows: protocol port, SecurityGroups: by_id= endpoints=,
    SecurityGroups.lets_out: ids protocol port address its, SecurityGroups.of: ids, SecurityGroups.reaches_aws: ids,
    read: ''}
  quorate_lab.progress_listener: {ProgressListener: '*args **kwargs', ProgressListener.begin: step, ProgressListener.done: '',
    ProgressListener.note: line, ProgressListener.tell: detail, SilentListener: '', SilentListener.begin: step,
    SilentListener.done: '', SilentListener.note: line, SilentListener.tell: detail, step: progress name}
  quorate_lab.provider: {}
  quorate_lab.provider.account_functions: {}
  quorate_lab.provider.configuration: {Configuration: region endpoints, Configuration.everywhere: endpoint region,
    Configuration.parse: given, ask_nonce: endpoint, verify: configuration nonce}
  quorate_lab.provider.drift: {inputs_after_read: properties known seen, inputs_of_import: properties seen}
  quorate_lab.provider.durations: {seconds: text}
  quorate_lab.provider.functions: {invoke: aws token arguments}
  quorate_lab.provider.plugin: {Plugin: nonce, Plugin.Attach: request context, Plugin.Cancel: request context, Plugin.Check: request
      context, Plugin.CheckConfig: request context, Plugin.Configure: request context, Plugin.Create: request context,
    Plugin.Delete: request context, Plugin.Diff: request context, Plugin.DiffConfig: request context, Plugin.GetMapping: request
      context, Plugin.GetMappings: request context, Plugin.GetPluginInfo: request context, Plugin.GetSchema: request
      context, Plugin.Handshake: request context, Plugin.Invoke: request context, Plugin.Read: request context,
    Plugin.Update: request context, main: ''}
  quorate_lab.provider.provider: {Checked: inputs failures, Diff: changed= replaces= delete_before_replace=, LiveResource: id
      inputs outputs, PartlyCreated: resource cause, Provider: aws, Provider.cancel_waits: '', Provider.check: token
      name old new seed=, Provider.configure: configuration nonce, Provider.create: token inputs client_token= seconds=,
    Provider.delete: token id_ inputs seconds=, Provider.diff: token old new, Provider.find: token inputs client_token,
    Provider.finish: token id_ inputs seconds=, Provider.invoke: token arguments, Provider.preview_outputs: token
      new old, Provider.read: token id_ inputs, Provider.row: token, Provider.storable: token inputs, Provider.update: token
      id_ old new seconds=, Provider.write_only: token}
  quorate_lab.provider.row: {InputChange: old new names, Made: id outputs= finished=, Row: '', Row.check: inputs,
    Row.delete: aws id_ inputs wait, Row.find: aws inputs client_token, Row.finish_create: aws id_ inputs outputs
      wait, Row.forces_new: old new changed, Row.fresh: new changed, Row.make: aws inputs client_token, Row.read: aws
      id_ inputs, Row.update: aws id_ change wait, Wait: seconds cancelled=, Wait.until: done what, in_use: what
      holder next_step, pick: properties **kwargs}
  quorate_lab.provider.rows: {ROWS: null}
  quorate_lab.provider.rows.autoscaling: {Group: '', Group.check: inputs, Group.delete: aws id_ inputs wait, Group.find: aws
      inputs client_token, Group.finish_create: aws id_ inputs outputs wait, Group.fresh: new changed, Group.make: aws
      inputs client_token, Group.read: aws id_ inputs, Group.update: aws id_ change wait}
  quorate_lab.provider.rows.autoscaling_hooks: {LifecycleHook: '', LifecycleHook.delete: aws id_ inputs wait, LifecycleHook.find: aws
      inputs client_token, LifecycleHook.make: aws inputs client_token, LifecycleHook.read: aws id_ inputs, LifecycleHook.update: aws
      id_ change wait}
  quorate_lab.provider.rows.dynamodb: {Table: '', Table.check: inputs, Table.delete: aws id_ inputs wait, Table.find: aws
      inputs client_token, Table.finish_create: aws id_ inputs outputs wait, Table.make: aws inputs client_token,
    Table.read: aws id_ inputs, Table.update: aws id_ change wait, TableItem: '', TableItem.check: inputs, TableItem.delete: aws
      id_ inputs wait, TableItem.find: aws inputs client_token, TableItem.make: aws inputs client_token, TableItem.read: aws
      id_ inputs, TableItem.update: aws id_ change wait}
  quorate_lab.provider.rows.ec2: {Ec2Row: '', Ec2Row.arn: aws owner id_, Ec2Row.marked: aws client_token, Ec2Row.seen: aws
      id_, Ec2Row.tagged: inputs client_token=, Ec2Row.where: aws **kwargs, retag: aws id_ old new, tag_list: tags,
    tag_map: tags}
  quorate_lab.provider.rows.ec2_default_group: {DefaultSecurityGroup: '', DefaultSecurityGroup.check: inputs, DefaultSecurityGroup.delete: aws
      id_ inputs wait, DefaultSecurityGroup.find: aws inputs client_token, DefaultSecurityGroup.finish_create: aws
      id_ inputs outputs wait, DefaultSecurityGroup.make: aws inputs client_token, DefaultSecurityGroup.read: aws
      id_ inputs, DefaultSecurityGroup.update: aws id_ change wait}
  quorate_lab.provider.rows.ec2_endpoints: {VpcEndpoint: '', VpcEndpoint.delete: aws id_ inputs wait, VpcEndpoint.find: aws
      inputs client_token, VpcEndpoint.finish_create: aws id_ inputs outputs wait, VpcEndpoint.forces_new: old new
      changed, VpcEndpoint.make: aws inputs client_token, VpcEndpoint.read: aws id_ inputs, VpcEndpoint.update: aws
      id_ change wait, VpcEndpointRouteTableAssociation: '', VpcEndpointRouteTableAssociation.delete: aws id_ inputs
      wait, VpcEndpointRouteTableAssociation.find: aws inputs client_token, VpcEndpointRouteTableAssociation.make: aws
      inputs client_token, VpcEndpointRouteTableAssociation.read: aws id_ inputs, VpcEndpointRouteTableAssociation.update: aws
      id_ change wait}
  quorate_lab.provider.rows.ec2_firewall: {EgressRule: '', IngressRule: '', SecurityGroup: '', SecurityGroup.delete: aws
      id_ inputs wait, SecurityGroup.find: aws inputs client_token, SecurityGroup.finish_create: aws id_ inputs
      outputs wait, SecurityGroup.make: aws inputs client_token, SecurityGroup.read: aws id_ inputs, SecurityGroup.update: aws
      id_ change wait}
  quorate_lab.provider.rows.ec2_gateways: {Eip: '', Eip.delete: aws id_ inputs wait, Eip.find: aws inputs client_token,
    Eip.make: aws inputs client_token, Eip.read: aws id_ inputs, Eip.update: aws id_ change wait, InternetGateway: '',
    InternetGateway.delete: aws id_ inputs wait, InternetGateway.find: aws inputs client_token, InternetGateway.finish_create: aws
      id_ inputs outputs wait, InternetGateway.make: aws inputs client_token, InternetGateway.read: aws id_ inputs,
    InternetGateway.update: aws id_ change wait, NatGateway: '', NatGateway.delete: aws id_ inputs wait, NatGateway.find: aws
      inputs client_token, NatGateway.finish_create: aws id_ inputs outputs wait, NatGateway.make: aws inputs client_token,
    NatGateway.read: aws id_ inputs, NatGateway.seen: aws id_, NatGateway.update: aws id_ change wait}
  quorate_lab.provider.rows.ec2_network: {Subnet: '', Subnet.delete: aws id_ inputs wait, Subnet.find: aws inputs
      client_token, Subnet.finish_create: aws id_ inputs outputs wait, Subnet.make: aws inputs client_token, Subnet.read: aws
      id_ inputs, Subnet.update: aws id_ change wait, Vpc: '', Vpc.delete: aws id_ inputs wait, Vpc.find: aws inputs
      client_token, Vpc.finish_create: aws id_ inputs outputs wait, Vpc.make: aws inputs client_token, Vpc.read: aws
      id_ inputs, Vpc.update: aws id_ change wait, instances_in: aws name value, interfaces: aws name value}
  quorate_lab.provider.rows.ec2_placement: {PlacementGroup: '', PlacementGroup.delete: aws id_ inputs wait, PlacementGroup.find: aws
      inputs client_token, PlacementGroup.make: aws inputs client_token, PlacementGroup.read: aws id_ inputs, PlacementGroup.update: aws
      id_ change wait}
  quorate_lab.provider.rows.ec2_routes: {Route: '', Route.check: inputs, Route.delete: aws id_ inputs wait, Route.find: aws
      inputs client_token, Route.make: aws inputs client_token, Route.read: aws id_ inputs, Route.update: aws id_
      change wait, RouteTable: '', RouteTable.delete: aws id_ inputs wait, RouteTable.find: aws inputs client_token,
    RouteTable.make: aws inputs client_token, RouteTable.read: aws id_ inputs, RouteTable.update: aws id_ change
      wait, RouteTableAssociation: '', RouteTableAssociation.delete: aws id_ inputs wait, RouteTableAssociation.find: aws
      inputs client_token, RouteTableAssociation.make: aws inputs client_token, RouteTableAssociation.read: aws
      id_ inputs, RouteTableAssociation.update: aws id_ change wait, table: aws id_}
  quorate_lab.provider.rows.ec2_templates: {LaunchTemplate: '', LaunchTemplate.check: inputs, LaunchTemplate.delete: aws
      id_ inputs wait, LaunchTemplate.find: aws inputs client_token, LaunchTemplate.fresh: new changed, LaunchTemplate.make: aws
      inputs client_token, LaunchTemplate.read: aws id_ inputs, LaunchTemplate.update: aws id_ change wait}
  quorate_lab.provider.rows.efs: {FileSystem: '', FileSystem.delete: aws id_ inputs wait, FileSystem.find: aws inputs
      client_token, FileSystem.make: aws inputs client_token, FileSystem.read: aws id_ inputs, FileSystem.update: aws
      id_ change wait, MountTarget: '', MountTarget.delete: aws id_ inputs wait, MountTarget.find: aws inputs client_token,
    MountTarget.make: aws inputs client_token, MountTarget.read: aws id_ inputs, MountTarget.update: aws id_ change
      wait}
  quorate_lab.provider.rows.elbv2: {Elbv2Row: '', Elbv2Row.attribute_texts: inputs names, Elbv2Row.attribute_values: texts,
    Elbv2Row.delete: aws id_ inputs wait, Elbv2Row.described: aws **kwargs, Elbv2Row.find: aws inputs client_token,
    Elbv2Row.read_attributes: aws arn, Elbv2Row.seen: aws arn, Elbv2Row.write_attributes: aws arn texts, change_tags: aws
      arn change, read_tags: aws arn, tags_argument: inputs}
  quorate_lab.provider.rows.elbv2_balancers: {Listener: '', Listener.find: aws inputs client_token, Listener.make: aws
      inputs client_token, Listener.read: aws id_ inputs, Listener.update: aws id_ change wait, LoadBalancer: '',
    LoadBalancer.check: inputs, LoadBalancer.finish_create: aws id_ inputs outputs wait, LoadBalancer.forces_new: old
      new changed, LoadBalancer.make: aws inputs client_token, LoadBalancer.read: aws id_ inputs, LoadBalancer.update: aws
      id_ change wait}
  quorate_lab.provider.rows.elbv2_targets: {Attachment: '', Attachment.delete: aws id_ inputs wait, Attachment.find: aws
      inputs client_token, Attachment.make: aws inputs client_token, Attachment.read: aws id_ inputs, Attachment.update: aws
      id_ change wait, TargetGroup: '', TargetGroup.attribute_texts: inputs names, TargetGroup.check: inputs, TargetGroup.finish_create: aws
      id_ inputs outputs wait, TargetGroup.make: aws inputs client_token, TargetGroup.read: aws id_ inputs, TargetGroup.update: aws
      id_ change wait}
  quorate_lab.provider.rows.iam: {InstanceProfile: '', InstanceProfile.delete: aws id_ inputs wait, InstanceProfile.find: aws
      inputs client_token, InstanceProfile.finish_create: aws id_ inputs outputs wait, InstanceProfile.make: aws
      inputs client_token, InstanceProfile.read: aws id_ inputs, InstanceProfile.update: aws id_ change wait, Role: '',
    Role.delete: aws id_ inputs wait, Role.find: aws inputs client_token, Role.make: aws inputs client_token, Role.read: aws
      id_ inputs, Role.update: aws id_ change wait, RolePolicy: '', RolePolicy.delete: aws id_ inputs wait, RolePolicy.find: aws
      inputs client_token, RolePolicy.make: aws inputs client_token, RolePolicy.read: aws id_ inputs, RolePolicy.update: aws
      id_ change wait, RolePolicyAttachment: '', RolePolicyAttachment.delete: aws id_ inputs wait, RolePolicyAttachment.find: aws
      inputs client_token, RolePolicyAttachment.make: aws inputs client_token, RolePolicyAttachment.read: aws id_
      inputs, RolePolicyAttachment.update: aws id_ change wait, attached_to: aws role, document: policy, retag: aws
      thing key old new}
  quorate_lab.provider.rows.kms: {Alias: '', Alias.check: inputs, Alias.delete: aws id_ inputs wait, Alias.find: aws
      inputs client_token, Alias.fresh: new changed, Alias.make: aws inputs client_token, Alias.read: aws id_ inputs,
    Alias.update: aws id_ change wait, Grant: '', Grant.delete: aws id_ inputs wait, Grant.find: aws inputs client_token,
    Grant.make: aws inputs client_token, Grant.read: aws id_ inputs, Grant.update: aws id_ change wait, Key: '',
    Key.check: inputs, Key.delete: aws id_ inputs wait, Key.find: aws inputs client_token, Key.finish_create: aws
      id_ inputs outputs wait, Key.make: aws inputs client_token, Key.read: aws id_ inputs, Key.update: aws id_
      change wait}
  quorate_lab.provider.rows.logs: {FlowLog: '', FlowLog.delete: aws id_ inputs wait, FlowLog.find: aws inputs client_token,
    FlowLog.make: aws inputs client_token, FlowLog.read: aws id_ inputs, FlowLog.update: aws id_ change wait, LogGroup: '',
    LogGroup.delete: aws id_ inputs wait, LogGroup.find: aws inputs client_token, LogGroup.finish_create: aws id_
      inputs outputs wait, LogGroup.make: aws inputs client_token, LogGroup.read: aws id_ inputs, LogGroup.update: aws
      id_ change wait}
  quorate_lab.provider.rows.ssm: {Parameter: '', Parameter.check: inputs, Parameter.delete: aws id_ inputs wait,
    Parameter.find: aws inputs client_token, Parameter.fresh: new changed, Parameter.make: aws inputs client_token,
    Parameter.read: aws id_ inputs, Parameter.update: aws id_ change wait}
  quorate_lab.provider.schema: {CheckFailure: property reason, Property: kind required= replaces= default= computed=
      write_only= fields=, Shape: null, Shape.BLOCK: null, Shape.BLOCKS: null, Shape.BLOCK_SET: null, Shape.FLAG: null,
    Shape.FLAG_TEXT: null, Shape.JSON: null, Shape.TEXT: null, Shape.TEXTS: null, Shape.TEXT_MAP: null, Shape.TEXT_SET: null,
    Shape.WHOLE: null, changed: properties old new, clean: properties given, same: wanted old new}
  quorate_lab.provider.values: {holds_unknown: value}
  quorate_lab.provider.verified_clients: {AwsClients: endpoints region, AwsClients.account: null, AwsClients.arn: service
      resource * regional=, AwsClients.call: service operation **kwargs, AwsClients.client: service, AwsClients.lookup: service
      operation absent **kwargs, AwsClients.partition: null, AwsRefused: call code message, AwsSilent: null}
  quorate_lab.provider.vpc_functions: {}
  quorate_lab.provider.wire: {Decoder: '', Decoder.struct: struct, decode: struct, encode: values}
  quorate_lab.pulumi_engine: {Action: null, Action.ADOPT: null, Action.CREATE: null, Action.DELETE: null, Action.NOTE: null,
    Action.READ: null, Action.REPLACE: null, Action.SAME: null, Action.UPDATE: null, Event: action stage urn type
      custom seconds= error=, Event.name: null, Project: directory name program declared, Project.configuration: stack
      overrides=, Project.read: directory, ResourceChange: action urn type custom properties=, ResourceChange.name: null,
    Run: project_directory stack config= * state_path endpoint nonce on_event=, Run.destroy: '', Run.outputs: null,
    Run.preview: '', Run.refresh: '', Run.up: '', Stage: null, Stage.BEGUN: null, Stage.DONE: null, Stage.FAILED: null}
  quorate_lab.pulumi_engine.deployment: {Deployment: store executor providers record, Deployment.delete: resources,
    Deployment.register: registration, Deployment.sweep: ''}
  quorate_lab.pulumi_engine.events: {Action: null, Action.ADOPT: null, Action.CREATE: null, Action.DELETE: null,
    Action.NOTE: null, Action.READ: null, Action.REPLACE: null, Action.SAME: null, Action.UPDATE: null, Event: action
      stage urn type custom seconds= error=, Event.name: null, ResourceChange: action urn type custom properties=,
    ResourceChange.name: null, Stage: null, Stage.BEGUN: null, Stage.DONE: null, Stage.FAILED: null, ignore_event: event}
  quorate_lab.pulumi_engine.executor: {LiveExecutor: store providers, LiveExecutor.create: registration inputs,
    LiveExecutor.delete: resource, LiveExecutor.finish: resource, LiveExecutor.recover: pending, LiveExecutor.update: registration
      old inputs, PreviewExecutor: store providers, PreviewExecutor.create: registration inputs, PreviewExecutor.delete: resource,
    PreviewExecutor.finish: resource, PreviewExecutor.recover: pending, PreviewExecutor.update: registration old
      inputs, StepExecutor: '*args **kwargs', StepExecutor.create: registration inputs, StepExecutor.delete: resource,
    StepExecutor.finish: resource, StepExecutor.recover: pending, StepExecutor.update: registration old inputs,
    live_resource: resource}
  quorate_lab.pulumi_engine.lock: {locked: state}
  quorate_lab.pulumi_engine.monitor: {InvokeRefused: null, InvokeRefused.code: '', InvokeRefused.details: '', Monitor: project
      stack deployment providers record * last_outputs, Monitor.Invoke: request, Monitor.ReadResource: request,
    Monitor.RegisterResource: request, Monitor.RegisterResourceOutputs: request, Monitor.make_urn: parent type_
      name, ProgramLog: record, ProgramLog.Log: request}
  quorate_lab.pulumi_engine.order: {delete_all: resources delete halted, dependents: resources urn}
  quorate_lab.pulumi_engine.program: {Program: path project stack config, Program.run: monitor log * preview}
  quorate_lab.pulumi_engine.project: {Project: directory name program declared, Project.configuration: stack overrides=,
    Project.read: directory}
  quorate_lab.pulumi_engine.property_paths: {ignoring: new old paths, parse: path, touches: paths changed}
  quorate_lab.pulumi_engine.providers: {Providers: default nonce store, Providers.cancel_waits: '', Providers.make: urn
      type_ inputs, Providers.of: reference}
  quorate_lab.pulumi_engine.registration: {Registration: urn type name custom parent inputs secrets dependencies
      property_dependencies provider protect retain delete_before_replace ignore_changes replace_on_changes seconds=,
    Registration.of: request urn, Registration.resource: inputs id_= outputs=}
  quorate_lab.pulumi_engine.run: {Run: project_directory stack config= * state_path endpoint nonce on_event=, Run.destroy: '',
    Run.outputs: null, Run.preview: '', Run.refresh: '', Run.up: ''}
  quorate_lab.pulumi_engine.run_record: {RunRecord: listener, RunRecord.did: action what properties=, RunRecord.failed: what
      error, RunRecord.halted: null, RunRecord.interruptible: cancel_waits, RunRecord.note: text, RunRecord.raise_failure: '',
    RunRecord.working: action what properties= * counted=}
  quorate_lab.pulumi_engine.state: {PendingCreate: token resource, PendingCreate.text: null, Resource: urn type
      custom= id= parent= inputs= outputs= dependencies= property_dependencies= provider= protect= retain= delete_seconds=
      unfinished= pending_delete=, Resource.name: null, Resource.needs: null, Resource.text: null, State: project
      stack nonce= resources= pending_creates= outputs=, State.text: '', load: path project stack}
  quorate_lab.pulumi_engine.state_store: {StateStore: state path, StateStore.commit_create: pending resource, StateStore.current: urn,
    StateStore.drop_pending: pending, StateStore.forget: resource, StateStore.holds: type_ id_, StateStore.mark_pending_delete: resource,
    StateStore.note_outputs: outputs, StateStore.pending_create: urn, StateStore.put: resource, StateStore.record_pending: pending,
    StateStore.save: '', StateStore.state: null}
  quorate_lab.session_plugin: {main: words}
  quorate_lab.status: {Status: desired hosts nodes cluster_ids trouble notes=, Status.cluster_id: null, Status.healthy: null,
    Status.leader: null, Status.managers: null, Status.milestones: null, Status.spread: null, Status.to_json: '',
    Status.tolerates: null, Status.workers: null, StatusReader: hosts_folder, StatusReader.read: hosts desired known_trouble=,
    denial_lines: denials, missing: desired nodes clusters, out_of_swarm: membership, outage_lines: outages hosts
      command, powerless: desired hosts, read_cluster_id: folder, several: clusters, zone_of: node}
  quorate_lab.switchboard: {Switchboard: lab, Switchboard.host_clock: word seconds, Switchboard.host_interrupt: word
      * marked= seconds=, Switchboard.host_kill: word, Switchboard.host_start: word, Switchboard.host_stop: word,
    Switchboard.zone_cut: zone, Switchboard.zone_down: zone, Switchboard.zone_up: zone, Switchboard.zones: ''}
  quorate_lab.vms: {}
  quorate_lab.vms.console: {Console: path, Console.attempt: command timeout=, Console.close: '', Console.run: command
      timeout=}
  quorate_lab.vms.engine_socket: {engine_socket: fleet vm}
  quorate_lab.vms.fleet: {Fleet: names cloud image_for metadata_for= * filtered=, Fleet.reboot: vm **kwargs, Fleet.save_logs: folder,
    Fleet.vms: '', Vm: view plug qemu metadata traffic}
  quorate_lab.vms.nfs: {MountTarget: id zone_id subnet_id private_ip security_groups, serve_file_system: fleet file_system_id}
  quorate_lab.vms.qemu: {Qemu: folder spec enter tap mac, Qemu.is_on: null, Qemu.log: null, Qemu.power_off: '',
    Qemu.power_on: '', VmSpec: disk kernel initrd files= clock= memory_mib= processors= accelerator= niceness= root=
      slow_clock=}
  quorate_lab.vms.ramdisk: {with_files: initrd target files}
  quorate_lab.vms.traffic: {Flow: peer protocol port=, TrafficCounter: netns plug, TrafficCounter.close: '', TrafficCounter.flows: '',
    TrafficCounter.missed: null, flow_of: frame own, strangers: flows neighbours}
  quorate_lab.vms.vm_fabric: {VmFabric: names, VmFabric.create: '', VmFabric.inside_argv: argv, VmFabric.plug_in_vm: plug,
    VmFabric.remove: '', VmFabric.unplug_vm: plug, folder_of: names instance_id}
