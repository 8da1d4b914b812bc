# Recorded by tests/compat/interface.py. Do not edit.
config: acceptExposure access access=none access=session-manager backup backup.interval backup.restoreFrom backup.retention
  cluster crossZone deregistrationDelay disk disk.gib disk.iops disk.throughput disk.type disk.type=gp2 disk.type=gp3
  disk.type=io1 disk.type=io2 drainSeconds durableVolumes durableVolumes.key durableVolumes.retention ecr efs egress
  egress=endpoints egress=per-zone egress=single egressRules egressRules.description egressRules.lastPort egressRules.port
  egressRules.protocol egressRules.protocol=tcp egressRules.protocol=udp egressRules.to endpointResources endpoints
  endpoints=ecr endpoints=kms endpoints=logs endpoints=monitoring endpoints=secretsmanager endpoints=sns endpoints=sqs
  endpoints=sts engine engine.logDriver engine.logOptions engine.noProxy engine.proxy flowLogs flowLogs=cloudwatch
  flowLogs=none flowLogs=s3 flowLogsBucket image imageKeys ingress ingress.certificate ingress.clientAddress ingress.clientAddress=none
  ingress.clientAddress=preserve ingress.clientAddress=proxy-protocol ingress.domain ingress.from ingress.health
  ingress.health.path ingress.health.port ingress.hostedZone ingress.name ingress.pools ingress.port ingress.protocol
  ingress.protocol=tcp ingress.protocol=tls ingress.protocol=udp ingress.target layout logs logs.containers logs.retention
  managerInstanceType managerInstanceTypes managerPlacementGroup managerPolicies managers managersSchedulable metricsFrom
  monitoring monitoring.emails monitoring.topic network network.subnets network.subnets.private network.subnets.public
  network.vpcId overlayCidr permissionsBoundary pinVolumes preflight preflight=refuse preflight=warn protect registry
  registry.ca registry.mirror serviceRoles sessionKey sessionLog survive survive=2-zones survive=node survive=none
  survive=zone survive=zone+node tags vpcCidr workerImage workers workers.autoscale workers.desired workers.disk
  workers.disk.gib workers.disk.iops workers.disk.throughput workers.disk.type workers.disk.type=gp2 workers.disk.type=gp3
  workers.disk.type=io1 workers.disk.type=io2 workers.headroom workers.instanceTypes workers.labels workers.max
  workers.min workers.name workers.prices workers.securityGroups workers.spot workers.sysctls workers.unneededSeconds
  workers.volumes workers.volumes.disposable workers.volumes.replicated workers.warm workers.warmImages workers.workerPolicies
  workers.zoneHeadroom workers.zones zones
flags:
  quorate.cli.main:parser: {? '' : --version, cluster: --version, cluster advise: --apply --check --cluster --force
      --hours --json --region --stack --timeout --version, cluster backup: --check --cluster --from --json --list
      --region --stack --timeout --version, cluster cancel: --check --cluster --json --region --stack --version,
    cluster context: --check --cluster --json --name --region --stack --version, cluster deploy: --check --cluster
      --content-names --env-file --force --json --prune --region --revision --revisions --stack --timeout --version
      --with-registry-auth, cluster docker: --cluster --node --region --stack --version, cluster drain: --check
      --cluster --force --interrupt --json --region --stack --timeout --verbose --version -v, cluster drill: --check
      --cluster --duration --json --region --stack --url --version --via --yes --zone, cluster events: --cluster
      --follow --json --region --since --stack --version, cluster exec: --cluster --no-tty --node --region --stack
      --task --user --version -T -u, cluster follow: --cluster --json --region --stack --version, cluster forward: --cluster
      --json --node --region --stack --task --version, cluster ingress: --cluster --ignore --json --region --stack
      --version, cluster level: --check --cluster --json --region --stack --timeout --verbose --version -v, cluster logs: --cluster
      --follow --json --raw --region --since --stack --tail --version -f -n, cluster nodes: --cluster --json --region
      --stack --version, cluster pin: --check --cluster --force --json --region --stack --timeout --version, cluster proxy: --cluster
      --region --stack --version, cluster rebalance: --check --cluster --json --region --stack --timeout --verbose
      --version -v, cluster recover: --check --cluster --delete-volumes --json --region --stack --timeout --version
      --yes, cluster replace: --bake-time --check --cluster --delete-volumes --force --interrupt --json --region
      --resume --stack --timeout --verbose --version -v, cluster restore: --check --cluster --from --give-up --json
      --region --source-is-down --stack --timeout --version --yes, cluster roll: --bake-time --check --cluster --delete-volumes
      --force --interrupt --json --managers --max --only --region --resume --stack --surge --timeout --verbose --version
      --window -v, cluster rtt: --cluster --json --out --region --stack --version, cluster run: --check --cluster
      --json --region --stack --timeout --version, cluster scale: --accept-exposure --check --cluster --delete-volumes
      --hold --interrupt --json --level --rebalance --region --stack --timeout --verbose --version -v, cluster scaling: --cluster
      --json --label --per-task --record --region --replay --service --stack --svg --timeout --version, cluster services: --cluster
      --json --region --stack --version, cluster shell: --cluster --region --stack --version, cluster status: --cluster
      --json --region --scaling --stack --version --watch, cluster undrain: --check --cluster --json --region --stack
      --timeout --verbose --version -v, cluster unpin: --check --cluster --json --region --stack --timeout --version,
    cluster upgrade: --bake-time --check --cluster --delete-volumes --force --interrupt --json --region --resume
      --stack --timeout --verbose --version -v, cluster verify: --check --cleanup --cluster --image --json --only
      --region --report --skip --stack --timeout --version --via =backup =cluster =dns =efs =egress =encryption
      =ingress =isolation =logs =mesh =metrics =mtu =overlay =probes =registry =service-role =virtual-ip =volume,
    cluster volume: --version, cluster volume adopt: --check --cluster --from --json --region --stack --timeout
      --version --yes, cluster volume cancel: --check --cluster --json --region --stack --timeout --version, cluster volume delete: --check
      --cluster --json --region --retired --stack --timeout --version --yes, cluster volume detach: --check --cluster
      --force --json --region --stack --timeout --version --yes, cluster volume import: --check --cluster --json
      --node --region --size --stack --timeout --version --yes --zone, cluster volume list: --cluster --json --region
      --stack --version, cluster volume ls: --cluster --json --region --stack --version, cluster volume move: --check
      --cluster --json --region --stack --timeout --version --yes --zone, cluster volume restore: --as --check --cluster
      --json --region --snapshot --stack --timeout --version --yes --zone, cluster volume snapshot: --check --cluster
      --json --region --stack --timeout --version, cluster volume snapshots: --cluster --json --region --stack --version,
    completion: --version =bash =fish =zsh, doctor: --fix --json --region --stack --version, image: --version, image ami: --directory
      --packer --vars --version --without-ssm-agent, image base: --directory --fresh-base --packer --vars --version,
    image build: --check --cluster --directory --json --no-cluster --packer --prefix --stack --vars --version --without-ssm-agent,
    image disk: --accelerator --directory --fresh-base --packer --vars --version --without-ssm-agent =kvm =tcg,
    image pin: --region --vars --version =all =base =engine =ssm-agent, image prune: --check --days --json --newest
      --prefix --region --version --yes, image publish: --check --cluster --directory --json --no-cluster --prefix
      --stack --version, image roll-back: --check --cluster --json --no-cluster --prefix --region --stack --version,
    image unpublish: --check --cluster --json --prefix --region --stack --version, init: --check --domain --json
      --lab --name --region --size --stack --version --zones =production =trial, lab: --directory --version, lab balancer: --directory
      --json --times --version =aws =short, lab deploy: --check --config --destroy --directory --outputs --preview
      --refresh --version, lab down: --directory --version, lab drill: --directory --json --only --pairs --version
      =all =hosts =zones, lab env: --directory --version, lab exec: --directory --version, lab host: --directory
      --marked --seconds --version =clock =interrupt =kill =start =stop, lab hosts: --directory --json --version,
    lab image: --directory --version =all =busybox =web, lab outside: --address --directory --version, lab start: --directory
      --version, lab status: --directory --json --version, lab up: --config --directory --patience --timeout --version,
    lab zone: --directory --partition --version =down =up, layout: --version, layout check: --arbiter --egress --html
      --ingress --instance-type --json --members --node-loss --node-mtbf --node-mttr --node-outage --prices --region-outage
      --rtt --rule --strict --survive --svg --together --version --zone --zone-loss --zone-mtbf --zone-mttr --zone-of
      --zone-outage --zones =both =endpoints =internet =joint =majority =none =per-zone =single =vpc =weighted,
    layout completion: --version =bash =fish =zsh, layout frontier: --egress --ingress --instance-type --json --managers
      --node-outage --prices --rtt --strict --survive --svg --version --zone --zone-outage --zones =both =endpoints
      =internet =none =per-zone =single =vpc, layout gate: --all-up --docker-host --down --json --layout --leaves
      --members --node --reachable --reachable-layout --rule --survive --target --version --zone --zone-of =down
      =joint =majority =up =weighted, layout live: --all-up --docker-host --down --json --layout --members --rule
      --stack --survive --version --zone --zone-lost --zone-of =joint =majority =weighted, layout move: --all-up
      --docker-host --down --html --json --max-managers --members --out --replace --replace-all --rule --spare-zone
      --step --survive --verify --version --zone --zone-of =joint =majority =weighted, layout plan: --by --egress
      --from-aws --html --ingress --instance-type --json --managers --node-loss --node-mtbf --node-mttr --node-outage
      --prices --region --region-outage --rtt --strict --survive --svg --together --top --version --zone --zone-loss
      --zone-mtbf --zone-mttr --zone-outage --zones =availability =both =cost =endpoints =internet =none =per-zone
      =single =vpc, layout pool: --compose --docker-host --instance-type --json --label --overhead --prices --top
      --version --zone --zones, stack: --version, stack adopt: --json --region --stack --version --yes}
json: {'infra/quorate/cli/cluster/advise.py:186': advice command outcome service since until, 'infra/quorate/cli/cluster/advise.py:62': error
    missing services, 'infra/quorate/cli/cluster/backup.py:44': bucket cluster, 'infra/quorate/cli/cluster/cancel.py:36': check
    request, 'infra/quorate/cli/cluster/context.py:41': changes check context, 'infra/quorate/cli/cluster/deploy.py:320': changes
    dependencies error former_revision growth logs migrations not_updated pins problems revision services stack
    unplaced volume_zones warnings way_back written zone_loss, 'infra/quorate/cli/cluster/drill.py:78': check cluster
    code message, 'infra/quorate/cli/cluster/events.py:51': cluster events, 'infra/quorate/cli/cluster/forward.py:40': address
    cluster local_port node port task, 'infra/quorate/cli/cluster/ingress.py:85': cluster dns_name gaps listeners
    published services targets whole, 'infra/quorate/cli/cluster/logs.py:62': cluster lines service, 'infra/quorate/cli/cluster/nodes.py:53': cluster,
  'infra/quorate/cli/cluster/recover.py:48': check cluster code deleted_data message, 'infra/quorate/cli/cluster/render/cluster_state.py:158': alarms
    backup cluster complaints full groups images known nodes outdated outdated_managers report report_age_seconds
    request scaling stopped_managers tolerance unverified_managers warnings writable, 'infra/quorate/cli/cluster/render/replay.py:134': at
    before changes from labels name reason recorded_replica_hours replica_hours replicas seconds_above_target to,
  'infra/quorate/cli/cluster/render/replay.py:30': --replay --svg nodes recorded_nodes services, 'infra/quorate/cli/cluster/render/status.py:30': problems
    verdict, 'infra/quorate/cli/cluster/restore.py:133': age_seconds backup cluster_id counts engine_version restarts
    waiting_managers warnings workers, 'infra/quorate/cli/cluster/restore.py:61': check code reason state, 'infra/quorate/cli/cluster/run_job.py:107': error
    exit_code run service state, 'infra/quorate/cli/cluster/scaling.py:83': file reports, 'infra/quorate/cli/cluster/services.py:47': cluster
    services, 'infra/quorate/cli/cluster/status.py:89': cluster known report_age_seconds scaling, 'infra/quorate/cli/cluster/verify.py:144': checks
    cluster ok, 'infra/quorate/cli/cluster/verify.py:165': check checks cluster leftovers nodes, 'infra/quorate/cli/cluster/volume/cancel.py:32': check
    cluster notes operation state, 'infra/quorate/cli/cluster/volume/list_volumes.py:42': cluster, 'infra/quorate/cli/cluster/volume/operation.py:154': changed
    check cluster command effects name notes snapshot volume_id zone, 'infra/quorate/cli/cluster/volume/snapshots.py:38': cluster
    id name size_gib snapshots state taken taken_by volume_id, 'infra/quorate/cli/doctor.py:44': checks ok, 'infra/quorate/cli/image/build.py:96': check,
  'infra/quorate/cli/image/prune_images.py:40': image images name removed stays, 'infra/quorate/cli/image/publish_images.py:84': check
    parameters, 'infra/quorate/cli/image/unpublish_images.py:31': check cluster labels region, 'infra/quorate/cli/init.py:55': check
    cluster cost created directory domain kept next project region resilience size stack zones, 'infra/quorate/cli/planner/commands/frontier.py:121': amount
    currency layout meets_goal monthly_cost prices_of slowest_commit_ms tolerates unavailability, 'infra/quorate/cli/planner/figures.py:61': amount
    currency durability egress ingress instance_type leader_zone loss_probability monthly_cost prices_of region
    whole zone_lost, 'infra/quorate/cli/planner/render/formatting.py:95': question, 'infra/quorate/cli/stack/adopt.py:41': absent
    found, 'infra/quorate/layout/checks.py:44': advice failing_zones goal layout managers meets_goal outages quorum
    tolerates unavailability zone_outages zones, 'infra/quorate/layout/durability.py:32': copies last_copy_zones
    nodes zones, 'infra/quorate/layout/live_tolerance.py:44': fatal kind name slack, 'infra/quorate/layout/live_tolerance.py:56': found
    planned zone, 'infra/quorate/layout/live_tolerance.py:87': differences failures goal has_quorum layout managers
    meets_goal quorum reachable tolerates unlabelled unreachable zones zones_lost, 'infra/quorate/layout/membership_rules.py:32': allowed
    reason slack, 'infra/quorate/layout/move_files.py:36': digest, 'infra/quorate/layout/move_files.py:40': from
    goal kind max_managers replace replace_slots replacements spare_zone steps to unsafe_catch_ups unsafe_steps
    zones, 'infra/quorate/layout/plans.py:29': layouts, 'infra/quorate/layout/survival.py:24': nodes zone_plus_nodes
    zones, 'infra/quorate/layout/survival.py:35': survived total zones_lost, 'infra/quorate/operations/cluster/backups.py:44': age_seconds
    enabled overdue, 'infra/quorate/operations/cluster/latencies.py:27': assumed_within measured_at rtt_ms zones,
  'infra/quorate/operations/cluster/verify/report.py:49': agent architecture aws_error checks code ecr engine error
    features instance_type kernel leader_agent managers managersSchedulable name node nodes peer pinVolumes pool
    pools problems python quorate seconds status system versions zone zones, 'infra/quorate/operations/image/build.py:189': name,
  'infra/quorate/placement/scheduler.py:32': nodes placed reason reasons service waiting wanted, 'lab/quorate_lab/cli/drill.py:55': holds
    outages, 'lab/quorate_lab/status.py:115': cluster_id healthy leader managers node reachability spread state
    tolerates workers zone, 'quorate.cli.cluster.render.problems:Problem': code message severity subject, 'quorate.cli.cluster.render.versions:NodeVersions': agent
    engine group instance outdated role, 'quorate.operations.cluster.alarms:AlarmState': description name since
    state topics, 'quorate.operations.cluster.drill.prediction:Prediction': election first_back instances managers
    services zone, 'quorate.operations.cluster.drill.prediction:ServiceEffect': durable id in_zone limits_restarts
    name remaining running shares_data twice, 'quorate.operations.cluster.image_ages:ImageAge': age_days exact image
    instances, 'quorate.operations.cluster.ingress.compare:IngressGap': about part text, 'quorate.operations.cluster.ingress.load_balancers:FoundTarget': groups
    instance reason state zone, 'quorate.operations.cluster.node_overview:NodeData': name storage, 'quorate.operations.cluster.node_overview:NodeOverview': nodes
    notes report_age_seconds unknown, 'quorate.operations.cluster.node_overview:NodeRow': address agent data disk_percent
    engine hostname id instance instance_type leader lifecycle load pool role slot state zone, 'quorate.operations.cluster.pools.group_states:GroupState': desired
    failure ids instances name warm, 'quorate.operations.cluster.pools.scale:Scaling': came pool size size_before
    went, 'quorate.operations.cluster.recover.choose:RecoveryPlan': resumed survivor terminate, 'quorate.operations.cluster.service_overview:ServicePort': mode
    protocol published target, 'quorate.operations.cluster.service_overview:ServiceRow': cause desired healthy id
    image last_run mode name next_run ports ready stack state update, 'quorate.operations.cluster.stopped_voters:StoppedVoter': instance
    name reachable state, 'quorate.operations.cluster.volumes.listing:ListedVolume': instance last_snapshot name
    node overdue services size_gib state storage used_percent volume_id waiting zone, 'quorate.operations.cluster.volumes.listing:Listing': unknown
    volumes, 'quorate.operations.deploy.convergence:FailedTask': error id name node, 'quorate.operations.deploy.convergence:ServiceProgress': ready
    reason service state task wanted, 'quorate.operations.deploy.preview:ServiceChange': action details service,
  'quorate.operations.deploy.stack_specs:Problem': code message subject, 'quorate.operations.doctor.check:Check': fix
    message name status, 'quorate.operations.init.estimate:CostItem': monthly name quantity, 'quorate.scaling.task_sizes:ResourceSize': limit
    reservation, 'quorate.scaling.task_sizes:SizeAdvice': p95 peak present reasons resource suggested}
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
  quorate.components: {Cluster: name settings= region= existing_vpc= opts= **kwargs, load_settings: opts=, run_program: opts=}
  quorate.layout: {Check: layout zones quorum tolerates outages failing unavailability goal meets_goal advice, Check.managers: null,
    Check.to_json: '', LayoutError: null, RankedLayouts: layouts floor= interrupted=, RankedLayouts.to_json: '',
    Tolerance: nodes zones zone_plus_nodes, Tolerance.to_json: '', Verdict: allowed slack reason keeps_goal=, Verdict.to_json: '',
    best_spread: managers zones goal, check: spread zones= goal= node_outage=, may_promote: members reachable view=,
    may_remove: members reachable target_reachable view=, plan: managers zones goal= node_outage= * top= fewest_first=
      work=, slots: zones spread, tolerance: spread}
  quorate_lab.lab: {Lab: directory=, Lab.aws: null, Lab.balancers: '', Lab.command: verb, Lab.daemon: null, Lab.deploy: config=
      progress=, Lab.desired: '', Lab.destroy: progress=, Lab.down: '', Lab.endpoint: null, Lab.environment: '',
    Lab.exec: word argv timeout=, Lab.exec_argv: word argv, Lab.host: word, Lab.hosts: '', Lab.hosts_and_trouble: '',
    Lab.image: name=, Lab.is_dead: '', Lab.is_running: '', Lab.preview: config= progress=, Lab.refresh: config=,
    Lab.require_daemon: '', Lab.set_balancer_timing: timing, Lab.start: progress=, Lab.status: '', Lab.switches: null,
    Lab.up: config= progress= patience=, Lab.wait_healthy: seconds= progress=}
  quorate_lab.status: {Status: desired hosts nodes cluster_ids trouble notes=, Status.cluster_id: null, Status.healthy: null,
    Status.leader: null, Status.managers: null, Status.milestones: null, Status.spread: null, Status.to_json: '',
    Status.tolerates: null, Status.workers: null}
  quorate_lab.switchboard: {Switchboard: lab, Switchboard.host_clock: word seconds, Switchboard.host_interrupt: word
      * marked= seconds=, Switchboard.host_kill: word, Switchboard.host_start: word, Switchboard.host_stop: word,
    Switchboard.zone_cut: zone, Switchboard.zone_down: zone, Switchboard.zone_up: zone, Switchboard.zones: ''}
