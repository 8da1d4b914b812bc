# Recorded from 0.9.0 by tests/compat/surface.py. Do not edit.
JSON name: abandoned action address alarms all application arbiter assets at cause certain changed changes check
  checks code compared_with complaints converged converging copy costs cpu_cores create created data-unknown databases
  dependencies deploy deployment description destroys details differences dns domains drain due durable error exec
  external failed failing_routes file findings fix former_revision fragile gaps groups growth hazard hazards held
  holds-data id images import init interrupted kept last_exit leader-exists leave leave_zone left_out level line
  listeners logs manager-unreachable managersSchedulable median_ms memory_bytes memory_limit_bytes message migration_reasons
  migrations name needs-attention new_volumes newer-log no-survivor node node-certificate-expired none not_found
  not_updated note ok out_of_memory outcome p95_ms pins placed problem problems ps public_urls published quorum-can-return
  reachable ready reason reasons rebalance records recover redirect relays remedy remove report request_id requests
  requests_error restart restore revision rollback routers routes run scale schema search seconds service services
  skip skipped slot stack state status status-change stays_stopped step stopped stopped_managers subject swarm-frozen
  takes_over task tasks timings tolerance total unavailability unchanged undrain unhealthy_targets unknown unplaced
  up update verdict volume_zones wanted warning warnings way_back weight whole written zone zone_loss
JSON of cluster deploy: changed changes changes.action changes.details changes.service dependencies error findings
  findings.cause findings.code findings.file findings.level findings.line findings.remedy findings.subject former_revision
  growth logs migration_reasons migrations new_volumes not_updated pins problems revision schema services services.ready
  services.reason services.service services.state services.task services.wanted stack unplaced volume_zones warnings
  way_back written zone_loss
JSON of deploy: changed changes changes.action changes.details changes.service dependencies error findings findings.cause
  findings.code findings.file findings.level findings.line findings.remedy findings.subject former_revision growth
  logs migration_reasons migrations new_volumes not_updated outcome pins problems relays revision schema services
  services.ready services.reason services.service services.state services.task services.wanted stack stopped unplaced
  urls.redirect urls.service urls.state urls.status urls.url volume_zones warnings way_back written zone_loss
JSON of history: current revisions revisions.commit revisions.converged revisions.created revisions.images revisions.images.shop_web
  revisions.restores revisions.result revisions.revision schema stack
JSON of layout check: durability.copies durability.nodes durability.zones goal layout managers meets_goal monthly_cost.currency
  monthly_cost.egress monthly_cost.ingress monthly_cost.region outages.total question question.egress question.ingress
  question.layout question.survive quorum schema tolerates tolerates.nodes tolerates.zones unavailability zones
JSON of layout frontier: layouts.layout layouts.meets_goal layouts.monthly_cost.currency layouts.tolerates layouts.tolerates.nodes
  layouts.tolerates.zones layouts.unavailability question question.egress question.ingress question.managers question.survive
  question.zones schema zones
JSON of layout gate: question question.layout question.leaves question.survive question.target reason schema slack
JSON of layout move: from goal kind question question.end question.start question.survive replace replacements schema
  steps steps.action steps.config_layout steps.layout steps.meets_goal steps.slot steps.step steps.tolerates steps.tolerates.nodes
  steps.tolerates.zones steps.zone to zones
JSON of layout plan: layouts.adds.managers layouts.adds.nodes layouts.adds.unavailability layouts.adds.zones layouts.durability.copies
  layouts.durability.nodes layouts.durability.zones layouts.goal layouts.layout layouts.managers layouts.meets_goal
  layouts.monthly_cost.currency layouts.monthly_cost.egress layouts.monthly_cost.ingress layouts.monthly_cost.region
  layouts.outages.total layouts.quorum layouts.tolerates layouts.tolerates.nodes layouts.tolerates.zones layouts.unavailability
  layouts.zones question question.egress question.ingress question.managers question.survive question.top question.zones
  schema search search.complete
JSON of layout pool: currency question question.compose question.overhead question.top question.zones schema workers
  workers.cpus
JSON of ps: cluster failing_routes requests_error schema services services.cause services.cpu_cores services.desired
  services.healthy services.id services.image services.memory_bytes services.mode services.name services.ports services.ready
  services.service services.stack services.state services.update stack stopped
JSON of ps web: cluster failing_routes requests_error schema services services.cause services.cpu_cores services.desired
  services.healthy services.id services.image services.memory_bytes services.mode services.name services.ports services.ready
  services.service services.stack services.state services.update stack stopped tasks tasks.cpu_cores tasks.created
  tasks.id tasks.last_exit tasks.last_exit.at tasks.last_exit.description tasks.last_exit.out_of_memory tasks.last_exit.revision
  tasks.memory_bytes tasks.memory_limit_bytes tasks.name tasks.revision tasks.service tasks.state tasks.zone
JSON of rollback: changed changes changes.action changes.details changes.service dependencies error findings former_revision
  growth logs migration_reasons migrations new_volumes not_updated outcome pins problems relays revision schema
  services services.ready services.reason services.service services.state services.task services.wanted stack stopped
  unplaced urls.redirect urls.service urls.state urls.status urls.url volume_zones warnings way_back written zone_loss
JSON of variables list: names schema stack unset
Python quorate.components.Cluster: (name,settings=,region=,existing_vpc=,opts=,**kwargs) backup_bucket cluster_name
  export_outputs(prefix=) exports file_system_id ingress_dns_name ingress_zone_id layout manager_role_name manager_security_group_id
  node_security_group_id operator_policy pool_group_names pool_role_names private_subnet_ids public_subnet_ids recovery_policy
  region service_role_arns service_role_names vpc_id
Python quorate.components.ClusterArgs: accept_exposure access attach_managers auto_rebalance backup cross_zone data_transfers
  databases deregistration_delay disk drain_seconds durable_volumes ecr efs efs_backups efs_retain egress egress_rules
  endpoint_resources endpoints engine flow_logs flow_logs_bucket github image image_keys ingress layout logs manager_instance_type
  manager_instance_types manager_placement_group manager_policies manager_reserve managers managers_schedulable
  metrics_from monitoring network overlay_cidr permissions_boundary pin_volumes preflight protect registry service_roles
  session_key session_log survive tags tls_policy vpc_cidr worker_image workers zones
Python quorate.components.ListenerArgs: certificate client_address dns domain domains health hosted_zone http2 name
  pools port protocol sources strict_checks target trusted_proxies zonal_shift
Python quorate.components.NetworkArgs: subnets vpc_id
Python quorate.components.PoolArgs: autoscale desired disk headroom instance_types labels max min name prices security_groups
  spot sysctls unneeded_seconds volumes warm warm_images worker_policies zone_headroom zones
Python quorate.components.arguments.BackupArgs: interval restore_from retention
Python quorate.components.arguments.DatabaseArgs: instance_class kms_key maintenance_window max_size multi_az parameters
  protect restore size version
Python quorate.components.arguments.DiskArgs: gib iops throughput type
Python quorate.components.arguments.DurableVolumesArgs: key retention
Python quorate.components.arguments.EgressRuleArgs: description last_port port protocol to
Python quorate.components.arguments.EngineArgs: log_driver log_options no_proxy proxy
Python quorate.components.arguments.GitHubArgs: branch environment owner_id patch_workflow renew_haproxy repository
  repository_id secrets
Python quorate.components.arguments.HealthArgs: path port
Python quorate.components.arguments.LogArgs: containers databases retention
Python quorate.components.arguments.MonitoringArgs: emails site_errors topic
Python quorate.components.arguments.RegistryArgs: ca mirror
Python quorate.components.arguments.RestoreArgs: snapshot source time
Python quorate.components.arguments.ServiceRoleArgs: policies statements
Python quorate.components.arguments.SubnetArgs: private public
Python quorate.components.arguments.VolumeArgs: disposable replicated
Python quorate.components.load_settings: (opts=)
Python quorate.components.run_program: (opts=)
Python quorate.errors.QuorateError: ''
Python quorate.layout.Check: advice failing goal layout managers meets_goal outages quorum to_json() tolerates unavailability
  zones
Python quorate.layout.LayoutError: ''
Python quorate.layout.RankedLayouts: floor interrupted layouts to_json()
Python quorate.layout.Tolerance: nodes to_json() zone_plus_nodes zones
Python quorate.layout.Verdict: allowed keeps_goal reason slack to_json()
Python quorate.layout.best_spread: (managers,zones,goal)
Python quorate.layout.check: (spread,zones=,goal=,node_outage=)
Python quorate.layout.may_promote: (members,reachable,view=)
Python quorate.layout.may_remove: (members,reachable,target_reachable,view=)
Python quorate.layout.plan: (managers,zones,goal=,node_outage=,*,top=,fewest_first=,work=)
Python quorate.layout.slots: (zones,spread)
Python quorate.layout.tolerance: (spread)
Python quorate.settings.Settings: ''
Python quorate.testing.Mocks: (region=,architecture=) call(args) inputs(resource_type) new_resource(args) run(path,config=,**kwargs)
Python quorate_lab.cloud.Cloud: (port=,region=,timing=,judge=) endpoint instances() port start(listeners=) stop()
  version wait_for_change(since,timeout=)
Python quorate_lab.lab.Lab: (directory=) aws balancers() command(verb) daemon deploy(config=,progress=) desired()
  destroy(progress=) down() endpoint environment() exec(word,argv,timeout=) exec_argv(word,argv) host(word) hosts()
  hosts_and_trouble() image(name=) is_dead() is_running() preview(config=,progress=,*,destroy=,refresh=) refresh(config=)
  require_daemon() set_balancer_timing(timing) start(progress=) status() switches up(config=,progress=,patience=)
  wait_healthy(seconds=,progress=)
Python quorate_lab.status.Status: cluster_id cluster_ids desired healthy hosts leader managers milestones nodes
  notes spread to_json() tolerates trouble workers
Python quorate_lab.switchboard.Switchboard: (lab) host_clock(word,seconds) host_interrupt(word,*,marked=,seconds=)
  host_kill(word) host_start(word) host_stop(word) zone_cut(zone) zone_down(zone) zone_lossy(zone,percent=) zone_up(zone)
  zones()
command quorate: --version
command quorate cluster: --version
command quorate cluster advise: --apply --check --cluster --force --hours --json --region --stack --timeout --version
command quorate cluster backup: --check --cluster --from --json --list --region --stack --timeout --version
command quorate cluster cancel: --check --cluster --json --region --stack --version
command quorate cluster context: --check --cluster --json --name --region --stack --version
command quorate cluster deploy: --allow --check --cluster --content-names --delete-volumes --env-file --force --json
  --prune --region --rerun --revision --revisions --stack --strict --timeout --version --with-registry-auth
command quorate cluster docker: --cluster --node --region --stack --version
command quorate cluster drain: --check --cluster --force --interrupt --json --region --stack --timeout --verbose
  --version -v
command quorate cluster drill: --check --cluster --duration --json --region --stack --url --version --via --yes
  --zone
command quorate cluster events: --cluster --follow --json --region --since --stack --version
command quorate cluster exec: --cluster --no-tty --node --region --stack --task --user --version -T -u
command quorate cluster follow: --cluster --json --region --stack --version
command quorate cluster forward: --cluster --json --node --region --stack --task --version
command quorate cluster ingress: --cluster --ignore --json --region --stack --version
command quorate cluster level: --check --cluster --json --region --stack --timeout --verbose --version -v
command quorate cluster logs: --cluster --follow --json --raw --region --since --stack --tail --version -f -n
command quorate cluster nodes: --cluster --json --region --stack --version
command quorate cluster pin: --check --cluster --force --json --region --stack --timeout --version
command quorate cluster proxy: --cluster --region --stack --version
command quorate cluster rebalance: --check --cluster --json --region --stack --timeout --verbose --version -v
command quorate cluster recover: --check --cluster --delete-volumes --json --region --stack --timeout --version
  --yes
command quorate cluster renew: --check --cluster --interrupt --json --region --stack --version
command quorate cluster replace: --bake-time --check --cluster --delete-volumes --force --interrupt --json --region
  --resume --stack --timeout --verbose --version -v
command quorate cluster replicas: --allow --allow=anonymous-volume --allow=not-pinned --allow=pin-start-first --allow=volumes-unchecked
  --check --cluster --delete-volumes --json --region --stack --timeout --version
command quorate cluster restart: --allow --allow=anonymous-volume --allow=not-pinned --allow=pin-start-first --allow=volumes-unchecked
  --check --cluster --delete-volumes --json --region --stack --timeout --version
command quorate cluster restore: --check --cluster --from --give-up --json --region --skip-data-check --source-is-down
  --stack --timeout --version --yes
command quorate cluster roll: --bake-time --check --cluster --delete-volumes --force --interrupt --json --managers
  --max --only --region --resume --stack --surge --timeout --verbose --version --window -v
command quorate cluster rtt: --cluster --json --out --region --stack --version
command quorate cluster run: --check --cluster --json --region --stack --timeout --version
command quorate cluster scale: --accept-exposure --check --cluster --delete-volumes --hold --interrupt --json --level
  --rebalance --region --stack --timeout --verbose --version -v
command quorate cluster scaling: --cluster --json --label --per-task --record --region --replay --service --stack
  --svg --timeout --version
command quorate cluster services: --cluster --json --region --stack --version
command quorate cluster shell: --cluster --region --stack --version
command quorate cluster status: --cluster --json --region --scaling --stack --version --watch
command quorate cluster undrain: --check --cluster --json --region --stack --timeout --verbose --version -v
command quorate cluster unpin: --check --cluster --json --region --stack --timeout --version
command quorate cluster upgrade: --bake-time --check --cluster --delete-volumes --force --interrupt --json --region
  --resume --stack --timeout --unattended --verbose --version -v
command quorate cluster verify: --check --cleanup --cluster --image --json --only --only=backup --only=cluster --only=database
  --only=dns --only=efs --only=egress --only=encryption --only=ingress --only=isolation --only=logs --only=mesh
  --only=metrics --only=mtu --only=overlay --only=probes --only=registry --only=service-role --only=virtual-ip --only=volume
  --region --report --skip --skip=backup --skip=cluster --skip=database --skip=dns --skip=efs --skip=egress --skip=encryption
  --skip=ingress --skip=isolation --skip=logs --skip=mesh --skip=metrics --skip=mtu --skip=overlay --skip=probes
  --skip=registry --skip=service-role --skip=virtual-ip --skip=volume --stack --timeout --version --via
command quorate cluster volume: --version
command quorate cluster volume adopt: --check --cluster --from --json --region --retired --snapshots-only --stack
  --timeout --version --yes
command quorate cluster volume cancel: --check --cluster --json --region --stack --timeout --version
command quorate cluster volume delete: --check --cluster --json --region --retired --stack --timeout --version --yes
command quorate cluster volume detach: --check --cluster --force --json --region --stack --timeout --version --yes
command quorate cluster volume import: --check --cluster --json --node --region --size --stack --timeout --version
  --yes --zone
command quorate cluster volume list: --cluster --json --region --stack --version
command quorate cluster volume ls: --cluster --json --region --stack --version
command quorate cluster volume move: --check --cluster --json --region --stack --timeout --version --yes --zone
command quorate cluster volume restore: --as --check --cluster --json --region --replace --snapshot --stack --timeout
  --version --yes --zone
command quorate cluster volume snapshot: --check --cluster --json --region --retired --retired-volume --stack --timeout
  --version
command quorate cluster volume snapshots: --cluster --json --region --stack --version
command quorate completion: --version =bash =fish =zsh
command quorate data: --version
command quorate data copy: --allow --check --database --delete-volumes --env --from --json --start --timeout --version
  --volume --yes
command quorate data delete: --check --env --json --timeout --version --yes
command quorate data export: --check --database --env --json --timeout --version --volume
command quorate data import: --allow --check --database --delete-volumes --env --from-server --json --start --timeout
  --version --volume --yes
command quorate data list: --env --json --version
command quorate data restore: --allow --check --database --delete-volumes --env --from --json --time --timeout --version
  --yes
command quorate deploy: --allow --check --delete-volumes --env --json --no-build --no-rollback --renew-relays --rerun
  --timeout --verbose --version --with-registry-auth
command quorate docs: --path --version
command quorate doctor: --fix --json --region --stack --version
command quorate down: --account --check --cluster --delete-data --json --region --stack --version --yes
command quorate exec: --env --no-tty --task --user --version -T -u
command quorate history: --env --json --version
command quorate image: --version
command quorate image ami: --directory --packer --vars --version --without-ssm-agent
command quorate image base: --directory --fresh-base --packer --vars --version
command quorate image build: --check --cluster --directory --json --keep-versions --no-cluster --packer --prefix
  --stack --vars --version --without-ssm-agent
command quorate image disk: --accelerator --accelerator=kvm --accelerator=tcg --directory --fresh-base --packer
  --vars --version --without-ssm-agent
command quorate image pin: --region --vars --version =all =base =engine =ssm-agent
command quorate image prune: --built-for --check --days --json --newest --prefix --region --version --yes
command quorate image publish: --check --cluster --directory --json --no-cluster --prefix --stack --version
command quorate image roll-back: --check --cluster --from --json --no-cluster --prefix --region --stack --version
command quorate image unpublish: --check --cluster --json --prefix --region --stack --version
command quorate init: --check --cluster --database --database=container --database=managed --dns --dns=external
  --dns=route53 --domain --file --github --json --lab --name --no-application --notify --public --region --size
  --size=production --size=small --size=trial --stack --version --zones -f
command quorate lab: --directory --version
command quorate lab balancer: --directory --json --times --times=aws --times=short --version
command quorate lab deploy: --check --config --destroy --directory --json --outputs --preview --refresh --version
command quorate lab dns: --directory --version =CAA =CNAME =NS
command quorate lab down: --directory --version
command quorate lab drill: --directory --json --only --only=all --only=hosts --only=zones --pairs --version
command quorate lab env: --directory --version
command quorate lab exec: --directory --version
command quorate lab host: --directory --marked --seconds --version =clock =interrupt =kill =start =stop
command quorate lab hosts: --directory --json --version
command quorate lab image: --copy --directory --version =all =busybox =web
command quorate lab outside: --address --directory --version
command quorate lab start: --directory --no-hints --version
command quorate lab status: --directory --json --version
command quorate lab up: --config --directory --no-hints --patience --timeout --version
command quorate lab zone: --directory --json --partition --percent --version =down =lossy =up
command quorate layout: --version
command quorate layout check: --arbiter --egress --egress=endpoints --egress=per-zone --egress=public --egress=single
  --html --ingress --ingress=both --ingress=internet --ingress=none --ingress=vpc --instance-type --json --members
  --node-loss --node-mtbf --node-mttr --node-outage --prices --region-outage --rtt --rule --rule=joint --rule=majority
  --rule=weighted --strict --survive --svg --together --version --zone --zone-loss --zone-mtbf --zone-mttr --zone-of
  --zone-outage --zones
command quorate layout completion: --version =bash =fish =zsh
command quorate layout frontier: --egress --egress=endpoints --egress=per-zone --egress=public --egress=single --ingress
  --ingress=both --ingress=internet --ingress=none --ingress=vpc --instance-type --json --managers --node-outage
  --prices --rtt --strict --survive --svg --version --zone --zone-outage --zones
command quorate layout gate: --all-up --docker-host --down --json --layout --leaves --members --node --reachable
  --reachable-layout --rule --rule=joint --rule=majority --rule=weighted --survive --target --target=down --target=up
  --version --zone --zone-of
command quorate layout live: --all-up --cluster --docker-host --down --json --layout --members --rule --rule=joint
  --rule=majority --rule=weighted --stack --survive --version --zone --zone-lost --zone-of
command quorate layout move: --all-up --docker-host --down --html --json --max-managers --members --out --replace
  --replace-all --rule --rule=joint --rule=majority --rule=weighted --spare-zone --step --survive --verify --version
  --zone --zone-of
command quorate layout plan: --by --by=availability --by=cost --egress --egress=endpoints --egress=per-zone --egress=public
  --egress=single --from-aws --html --ingress --ingress=both --ingress=internet --ingress=none --ingress=vpc --instance-type
  --json --managers --node-loss --node-mtbf --node-mttr --node-outage --prices --region --region-outage --rtt --strict
  --survive --svg --together --top --version --zone --zone-loss --zone-mtbf --zone-mttr --zone-outage --zones
command quorate layout pool: --compose --docker-host --instance-type --json --label --overhead --prices --top --version
  --zone --zones
command quorate logs: --env --follow --json --raw --requests --since --tail --version -f -n
command quorate ps: --env --json --version
command quorate remove: --check --delete-volumes --env --json --timeout --version --yes
command quorate restart: --allow --allow=anonymous-volume --allow=not-pinned --allow=pin-start-first --allow=volumes-unchecked
  --check --delete-volumes --env --json --timeout --version
command quorate rollback: --allow --check --delete-volumes --env --json --timeout --verbose --version
command quorate run: --check --env --json --no-entrypoint --no-tty --no-volumes --timeout --user --version -T -u
command quorate scale: --allow --allow=anonymous-volume --allow=not-pinned --allow=pin-start-first --allow=volumes-unchecked
  --check --delete-volumes --env --json --timeout --version
command quorate stack: --version
command quorate stack adopt: --json --region --stack --version --yes
command quorate start: --check --env --json --timeout --version
command quorate status: --cluster --env --json --region --scaling --stack --version --watch
command quorate stop: --allow --allow=anonymous-volume --allow=not-pinned --allow=pin-start-first --allow=volumes-unchecked
  --check --delete-volumes --env --json --timeout --version
command quorate up: --allow --check --json --no-deploy --stack --timeout --version --yes
command quorate variables: --version
command quorate variables copy: --check --cluster --env --from --json --region --version --yes
command quorate variables import: --check --env --json --keep-stored --version
command quorate variables list: --env --json --version
command quorate variables set: --check --env --json --version
command quorate variables unset: --check --env --json --version
configuration key: acceptExposure access access=none access=session-manager attachManagers autoRebalance backup
  backup.interval backup.restoreFrom backup.retention cluster crossZone dataTransfers databases databases.class
  databases.kmsKey databases.maintenanceWindow databases.maxSize databases.multiAz databases.parameters databases.protect
  databases.restore databases.restore.from databases.restore.snapshot databases.restore.time databases.size databases.version
  deregistrationDelay disk disk.gib disk.iops disk.throughput disk.type disk.type=gp2 disk.type=gp3 disk.type=io1
  disk.type=io2 drainSeconds durableVolumes durableVolumes.key durableVolumes.retention ecr efs efsBackups efsRetain
  egress egress=endpoints egress=per-zone egress=public egress=single egressRules egressRules.description egressRules.lastPort
  egressRules.port egressRules.protocol egressRules.protocol=tcp egressRules.protocol=udp egressRules.to endpointResources
  endpoints endpoints=ecr endpoints=kms endpoints=logs endpoints=monitoring endpoints=secretsmanager endpoints=sns
  endpoints=sqs endpoints=sts engine engine.logDriver engine.logOptions engine.noProxy engine.proxy flowLogs flowLogs=cloudwatch
  flowLogs=none flowLogs=s3 flowLogsBucket github github.branch github.environment github.ownerId github.patchWorkflow
  github.renewHaproxy github.repository github.repositoryId github.secrets image imageKeys ingress ingress.certificate
  ingress.clientAddress ingress.clientAddress=none ingress.clientAddress=preserve ingress.clientAddress=proxy-protocol
  ingress.dns ingress.dns=external ingress.dns=route53 ingress.domain ingress.domains ingress.from ingress.health
  ingress.health.path ingress.health.port ingress.hostedZone ingress.http2 ingress.name ingress.pools ingress.port
  ingress.protocol ingress.protocol=tcp ingress.protocol=tls ingress.protocol=udp ingress.strictChecks ingress.target
  ingress.trustedProxies ingress.zonalShift layout logs logs.containers logs.databases logs.retention managerInstanceType
  managerInstanceTypes managerPlacementGroup managerPolicies managerReserve managers managersSchedulable metricsFrom
  monitoring monitoring.emails monitoring.siteErrors monitoring.topic network network.subnets network.subnets.private
  network.subnets.public network.vpcId overlayCidr permissionsBoundary pinVolumes preflight preflight=refuse preflight=warn
  protect registry registry.ca registry.mirror serviceRoles serviceRoles.policies serviceRoles.statements sessionKey
  sessionLog survive survive=2-zones survive=node survive=none survive=zone survive=zone+node tags tlsPolicy vpcCidr
  workerImage workers workers.autoscale workers.desired workers.disk workers.disk.gib workers.disk.iops workers.disk.throughput
  workers.disk.type workers.disk.type=gp2 workers.disk.type=gp3 workers.disk.type=io1 workers.disk.type=io2 workers.headroom
  workers.instanceTypes workers.labels workers.max workers.min workers.name workers.prices workers.securityGroups
  workers.spot workers.sysctls workers.unneededSeconds workers.volumes workers.volumes.disposable workers.volumes.replicated
  workers.warm workers.warmImages workers.workerPolicies workers.zoneHeadroom workers.zones zones
default: acceptExposure=false access="session-manager" attachManagers=true autoRebalance=false backup.interval="1h"
  backup.restoreFrom="" backup.retention="14d" backup=null cluster="" crossZone=false dataTransfers=false databases.class="db.t4g.micro"
  databases.kmsKey="" databases.maintenanceWindow="" databases.maxSize=200 databases.multiAz=true databases.protect=true
  databases.restore.from="" databases.restore.snapshot="" databases.restore.time="" databases.restore=null databases.size=20
  deregistrationDelay=180 disk.gib=30 disk.iops=null disk.throughput=null disk.type="gp3" disk=null drainSeconds=900
  durableVolumes.key="" durableVolumes.retention="14d" durableVolumes=null ecr=false efs=false efsBackups=false
  efsRetain=false egress="per-zone" egressRules.description="" egressRules.lastPort=null egressRules.protocol="tcp"
  egressRules=[] endpointResources=[] endpoints=[] engine.logDriver="json-file" engine.noProxy=[] engine.proxy=""
  flowLogs="none" flowLogsBucket="" github.branch="main" github.environment="" github.ownerId=0 github.patchWorkflow=null
  github.renewHaproxy=false github.repositoryId=0 github.secrets=[] github=null imageKeys=[] ingress.certificate=""
  ingress.clientAddress="preserve" ingress.dns="route53" ingress.domain="" ingress.domains=[] ingress.from=["internet"]
  ingress.health.path="" ingress.health.port=null ingress.health=null ingress.hostedZone="" ingress.http2=false
  ingress.pools=[] ingress.protocol="tcp" ingress.strictChecks=false ingress.target=null ingress.trustedProxies=[]
  ingress.zonalShift=false ingress=[] layout=[] logs.containers=true logs.databases=false logs.retention="30d" logs=null
  managerInstanceType="t3.small" managerInstanceTypes=[] managerPlacementGroup=false managerPolicies=[] managerReserve=false
  managers=3 managersSchedulable=false metricsFrom=[] monitoring.emails=[] monitoring.siteErrors=3 monitoring.topic=""
  monitoring=null network.subnets.public="" network=null overlayCidr="10.128.0.0/12" permissionsBoundary="" pinVolumes=false
  preflight="refuse" protect=true registry.ca="" registry.mirror="" serviceRoles.policies=[] serviceRoles.statements=[]
  sessionKey="" sessionLog="" survive="zone" tlsPolicy="ELBSecurityPolicy-TLS13-1-2-Res-2021-06" vpcCidr="10.20.0.0/16"
  workerImage="" workers.autoscale=false workers.desired=null workers.disk.gib=30 workers.disk.iops=null workers.disk.throughput=null
  workers.disk.type="gp3" workers.disk=null workers.headroom=false workers.securityGroups=[] workers.spot=false
  workers.unneededSeconds=600 workers.volumes.disposable=[] workers.volumes.replicated=[] workers.warm=0 workers.warmImages=[]
  workers.workerPolicies=[] workers.zoneHeadroom=false workers.zones=[] workers=[]
environment variable: QUORATE_BUILD_HOST QUORATE_CALLER_CIDR QUORATE_CLUSTER QUORATE_DNS_SERVER QUORATE_INGRESS_IMAGE
  QUORATE_LAB_ENGINE QUORATE_LAB_OFFLINE QUORATE_LAB_SESSION_BYTES_PER_SECOND QUORATE_LAB_SESSION_RTT_MS
finding code: alias-in-use ambiguous-name anonymous-volume build-variable-changed capacity check-skipped constraint
  content-changed cronjob-labels data-downgrade data-in-container database-change database-exposed database-in-use
  database-missing database-password database-password-short database-switch database-unsupported debug-mode diverged-checkout
  ecr-disabled empty-source env-file equal-password failed-objects file-ignored files-on-efs former-migration host-in-use
  host-network host-not-covered host-removed hostname-shared ignored-key ignored-setting image-digest-kept image-has-dotenv
  image-lacks-files image-missing image-not-built image-overrides-variables image-unchecked ingress-conflict inherited-access
  invalid-file invalid-label invalid-name invalid-network invalid-route invalid-schedule invalid-service invalid-size
  invalid-sysctl job-duplicated job-evicts job-recreated job-reservations job-running laptop-address local-bind
  local-data login-partial login-removed login-unenforced login-value managers-not-schedulable managers-skipped
  migration-restarts migration-scheduled migration-withheld missing-config missing-label missing-network missing-resource
  missing-secret misspelled-key mode-changed mode-deferred name-in-use network-full network-immutable network-nearly-full
  no-backup no-image no-listener node-size nodes-unavailable not-a-migration not-pinned not-routed older-checkout
  only-task-stopped other outbound-blocked pin-ambiguous pin-conflict pin-instance-gone pin-node-unavailable pin-split
  pin-start-first platform pool-limit port-address-ignored port-in-use port-unreachable privileges-deferred public-copy
  release-changed reserved-port restart-ignored revision-not-converged role-host-network role-nodes-outdated role-overridden
  role-unknown role-variables row-security sample-secret schedule-step schedule-zone secret-in-web-root secret-label
  secret-without-source setting-reverted similar-environment similar-volume stack-adopted stack-inherited stack-owned
  stale-upstream start-first status-change stops-first storage-changed storage-undecided subnet-in-use subnet-overlaps-bridge
  subpath-ignored unsupported-key unusable-mount value-retyped variable-hidden variable-misread variable-missing
  variable-not-stored variable-shadowed variable-unread variable-unset variables-local variables-shared variables-unused
  volume-autoscaled volume-busy volume-bypassed volume-deleted volume-driver-missing volume-global volume-hides-files
  volume-in-use volume-keeps-settings volume-keeps-snapshots volume-local volume-name volume-options volume-plugin
  volume-repeated volume-replaced volume-replicas volume-retired volume-shadowed volume-shared volume-shrink volume-split
  volume-start-first volume-zone volume-zone-empty volumes-disabled volumes-unchecked
image variable: accelerator allow_untested_engine architecture build caller_cidr copy_to_regions debian_release
  engine_source kms_key_id region region_kms_key_ids revision role share_with_accounts ssh_interface subnet_id
label: quorate.app.kill-unready quorate.assets quorate.auth quorate.aws-role quorate.compress quorate.drain quorate.drain.order
  quorate.drain.parallel quorate.finish-requests quorate.host quorate.ingress quorate.instance quorate.job.schedule
  quorate.job.timeout quorate.keepalive quorate.maintenance quorate.pool quorate.port quorate.redirect quorate.resumed
  quorate.slot quorate.snapshot-interval quorate.source quorate.sticky quorate.stopped quorate.timeout quorate.volumes.disposable
  quorate.volumes.pinned quorate.volumes.replicated quorate.zone
module request: accept_exposure allow bake_seconds cluster content_names delete_all_volumes delete_volumes env_files
  files force hold_seconds interrupt kind most nodes only pool prune region rerun resume revision seconds services
  size stack strict surge variables window with_registry_auth
playbook drain: cluster force interrupt node nodes pattern region seconds
playbook rebalance: cluster region seconds services
playbook replace: bake_seconds cluster delete_all_volumes delete_volumes force interrupt node nodes region resume
  seconds
playbook roll: bake_seconds cluster delete_all_volumes delete_volumes force interrupt most only pool region resume
  seconds surge window
playbook roll_managers: cluster delete_all_volumes delete_volumes force interrupt region seconds
playbook scale: accept_exposure cluster delete_all_volumes delete_volumes hold_seconds interrupt level pool rebalance
  region seconds size
playbook status: cluster region
playbook undrain: cluster node nodes pattern region seconds
playbook upgrade: bake_seconds cluster delete_all_volumes delete_volumes force interrupt region resume seconds
program: quorate quorum-layout
reason code: backup-failed cancel cancelled code data-unknown degraded drain engine-downgrade holds-data invalid-request
  launch-failed needs-interrupt no-capacity node-unhealthy nodes-outdated old-agent old-client old-leader protected
  rebalance rebalancing replicas-unhealthy stuck task-failed timed-out unbalanced undrain update-paused
scaling label: cpu down-window max memory metric min rate schedule value
stack output: backup cluster databases destroy efs ingress operatorPolicy recoveryPolicy roles securityGroups
x-quorate key: cluster confirm_older database deploy drop_mounts files init profiles project region rules shares
  stack storage up x-quorate
