# Recorded by tests/compat/interface.py. Do not edit.
config: egress egress=endpoints egress=per-zone egress=single image layout managerInstanceType managers managersSchedulable
  overlayCidr survive survive=2-zones survive=node survive=none survive=zone survive=zone+node tags vpcCidr workerImage
  workers workers.desired workers.instanceTypes workers.labels workers.max workers.min workers.name workers.spot
  zones
flags:
  quorate.cli.image:build_parser: {? '' : '', ami: --directory --packer --vars --without-ssm-agent, base: --directory
      --fresh-base --packer --vars, disk: --accelerator --directory --fresh-base --packer --vars --without-ssm-agent
      =kvm =tcg, pin: --region --vars =all =base =ssm-agent, prune: --days --json --newest --prefix --region --yes,
    publish: --directory --json --prefix, roll-back: --json --prefix --region}
  quorate.cli.lab:build_parser: {? '' : --directory, deploy: --config --destroy --directory --preview --refresh,
    down: --directory, drill: --directory --json --only =all =hosts =zones, env: --directory, exec: --directory,
    host: --directory --seconds =clock =kill =start =stop, hosts: --directory --json, start: --directory, status: --directory
      --json, up: --config --directory --patience, zone: --directory --partition =down =up}
  quorate.cli.planner.check:parser: {? '' : --egress --html --instance-type --json --node-loss --node-mtbf --node-mttr
      --node-outage --prices --rtt --strict --survive --svg --zone --zone-loss --zone-mtbf --zone-mttr --zone-outage
      --zones =endpoints =per-zone =single}
  quorate.cli.planner.completion:parser: {? '' : =bash =fish =zsh}
  quorate.cli.planner.gate:parser: {? '' : --docker-host --json --layout --leaves --members --node --reachable --reachable-layout
      --survive --target --zone =down =up}
  quorate.cli.planner.live:parser: {? '' : --docker-host --json --layout --stack --survive --zone --zone-lost}
  quorate.cli.planner.move:parser: {? '' : --docker-host --html --json --max-managers --out --replace --replace-all
      --spare-zone --step --survive --verify --zone}
  quorate.cli.planner.plan:parser: {? '' : --by --egress --html --instance-type --json --managers --node-loss --node-mtbf
      --node-mttr --node-outage --prices --rtt --strict --survive --svg --top --zone --zone-loss --zone-mtbf --zone-mttr
      --zone-outage --zones =availability =cost =endpoints =per-zone =single}
json: {'quorate.agent.steward.report:24': leads node swarm, 'quorate.agent.steward.report:28': about cluster_id
    done epoch leads managers node notes reachable spread text tone troubles, 'quorate.cli.image:141': image images
    name removed stays, 'quorate.cli.image:182': parameters, 'quorate.cli.lab_drill:30': holds outages, 'quorate.cli.planner.figures:57': amount
    currency durability egress instance_type leader_zone loss_probability monthly_cost prices_of region whole zone_lost,
  'quorate.components.documents:19': cluster group launch_hook overlay_cidr pool region role slot table termination_hook
    token_key token_parameter, 'quorate.components.documents:49': cluster group labels launch_hook layout managers_schedulable
    name overlay_cidr pools region slots survive termination_hook token_key token_parameter zone zones, 'quorate.components.policies:156': Statement
    Version, 'quorate.lab.cloud.control:49': calls denials instances nonce, 'quorate.lab.cloud.denials:47': call
    count first last principal, 'quorate.lab.cloud.faults:112': faults id, 'quorate.lab.drill.rehearse:48': as_predicted,
  'quorate.lab.engine.state:86': nonce project stack, 'quorate.lab.outages:125': cut dark held, 'quorate.lab.status:85': cluster_id
    healthy leader managers node reachability spread state tolerates workers zone, 'quorate.layout.checks:44': advice
    failing_zones goal layout managers meets_goal outages quorum tolerates unavailability zones, 'quorate.layout.durability:32': copies
    last_copy_zones nodes zones, 'quorate.layout.membership:29': allowed reason slack, 'quorate.layout.move_files:31': from
    goal kind max_managers replace spare_zone steps to unsafe_catch_ups unsafe_steps zones, 'quorate.layout.plans:23': layouts,
  'quorate.layout.standing:42': fatal kind name slack, 'quorate.layout.standing:54': found planned zone, 'quorate.layout.standing:83': differences
    failures goal has_quorum layout managers meets_goal quorum reachable tolerates unlabelled unreachable zones
    zones_lost, 'quorate.layout.survival:23': nodes zone_plus_nodes zones, 'quorate.layout.survival:34': survived
    total zones_lost, 'quorate.operations.image.build:156': name, 'quorate.placement.scheduler:29': nodes placed
    reason reasons service waiting wanted}
layout_json: {'check 2,2,1 --survive zone': advice durability durability.copies durability.last_copy_zones durability.nodes
    durability.zones failing_zones goal layout managers meets_goal monthly_cost monthly_cost.amount monthly_cost.currency
    monthly_cost.egress monthly_cost.instance_type monthly_cost.prices_of monthly_cost.region outages outages.survived
    outages.total outages.zones_lost quorum schema tolerates tolerates.nodes tolerates.zone_plus_nodes tolerates.zones
    unavailability zones, 'check 3,2 --survive zone': advice durability durability.copies durability.last_copy_zones
    durability.nodes durability.zones failing_zones goal layout managers meets_goal monthly_cost monthly_cost.amount
    monthly_cost.currency monthly_cost.egress monthly_cost.instance_type monthly_cost.prices_of monthly_cost.region
    outages outages.survived outages.total outages.zones_lost quorum schema tolerates tolerates.nodes tolerates.zone_plus_nodes
    tolerates.zones unavailability zones, 'gate --layout 2,2,1 --leaves c --target up': allowed keeps_goal reason
    schema slack, 'move 2,2,1 2,2,1 --replace-all': advice from goal kind max_managers replace schema spare_zone
    steps steps.action steps.catch_up_safe steps.config_layout steps.in_slot steps.layout steps.meets_goal steps.slot
    steps.step steps.tolerates steps.tolerates.nodes steps.tolerates.zone_plus_nodes steps.tolerates.zones steps.zone
    steps.zone_name to unsafe_catch_ups unsafe_steps zones, plan --managers 3-5 --zones 3: advice layouts layouts.advice
    layouts.durability layouts.durability.copies layouts.durability.last_copy_zones layouts.durability.nodes layouts.durability.zones
    layouts.failing_zones layouts.goal layouts.layout layouts.managers layouts.meets_goal layouts.monthly_cost layouts.monthly_cost.amount
    layouts.monthly_cost.currency layouts.monthly_cost.egress layouts.monthly_cost.instance_type layouts.monthly_cost.prices_of
    layouts.monthly_cost.region layouts.outages layouts.outages.survived layouts.outages.total layouts.outages.zones_lost
    layouts.quorum layouts.tolerates layouts.tolerates.nodes layouts.tolerates.zone_plus_nodes layouts.tolerates.zones
    layouts.unavailability layouts.zones schema ties}
modules:
  quorate: {}
  quorate.agent: {}
  quorate.agent.ending: {let_go: orders identity metadata}
  quorate.agent.join: {}
  quorate.agent.join.__main__: {main: ''}
  quorate.agent.join.boot: {Boot: orders identity engine aws hook journal store issued= let_go= deadline= wall=
      clock=, Boot.become_member: '', Boot.clock: null, Boot.finish: '', Boot.issued: path=, Boot.let_go: '', Boot.step: claim,
    Boot.wall: null}
  quorate.agent.join.certificate: {Issued: cluster_id role, read_certificate: path=}
  quorate.agent.join.claim: {Fate: null, Fate.GONE: null, Fate.HERE: null, Fate.UNKNOWN: null, Step: null, Step.ASK: null,
    Step.FOUND: null, Step.JOIN: null, Step.TAKE_OVER: null, Step.WAIT: null, Watch: nonce= since=, Watch.seen: claim
      now, new_claim: me wall, next_step: claim me wall seen fate=}
  quorate.agent.join.founding: {Founding: orders identity engine aws store journal wall=, Founding.found: claim,
    Founding.wall: null}
  quorate.agent.join.hook: {LaunchHook: aws name group instance journal clock=, LaunchHook.abandon: reason, LaunchHook.beat: '',
    LaunchHook.clock: null, LaunchHook.complete: deadline}
  quorate.agent.join.joining: {Joining: orders identity engine aws journal issued=, Joining.attempt: claim, Joining.issued: path=,
    Joining.verify: claim, OutOfReach: null}
  quorate.agent.journal: {Journal: name quiet= _said=, Journal.forget: topic, Journal.say: text, Journal.say_once: topic
      text}
  quorate.agent.metadata: {Identity: instance address, Metadata: endpoint= timeout=, Metadata.get: path, Metadata.identity: deadline,
    Metadata.is_to_end: '', Metadata.wait_for: path deadline}
  quorate.agent.steward: {}
  quorate.agent.steward.__main__: {main: ''}
  quorate.agent.steward.actions: {CompleteHook: group instance, Decision: actions= notes= memory= look_again=, Demote: node,
    Draft: now before after= actions= notes= look_again=, Draft.again: seconds, Draft.decided: '', Draft.do: '*args',
    Draft.keep: what since, Draft.membership_taken: null, Draft.note: about tone text, Draft.remember: what keys,
    Drain: node, Heartbeat: group instance, Label: node labels availability=, MarkUnhealthy: instance, Memory: steady=
      gone= silent= stuck= leaving= beats= marked=, Note: about tone text, Promote: node, PublishAddresses: addresses,
    PublishToken: '', Remove: node, Tone: null, Tone.REFUSES: null, Tone.UNKNOWN: null, Tone.WAITS: null}
  quorate.agent.steward.apply: {Applier: orders engine aws observer journal leadership clock= done=, Applier.apply: snapshot
      decision, Applier.clock: null, Leadership: engine table journal epoch=, Leadership.prove: node_id}
  quorate.agent.steward.chores: {facts: standing place, label: standing draft, publish: snapshot draft}
  quorate.agent.steward.decide: {decide: snapshot memory}
  quorate.agent.steward.departed: {dead_members: standing, demote_dead: standing draft, notice: standing draft,
    remove_ghosts: standing draft}
  quorate.agent.steward.follow: {Follower: orders identity metadata docker report journal clock= _leaderless_since=,
    Follower.clock: null, Follower.look: '', Follower.run: stopped, Seen: node_id leads trouble=}
  quorate.agent.steward.hanging: {replace_hung: standing draft * allowed}
  quorate.agent.steward.leaving: {dissolve: standing draft, dissolving: standing, leaving_instances: standing, see_off: standing
      draft * membership}
  quorate.agent.steward.loop: {Leader: orders identity * docker metadata report journal, Leader.lead: node_id events
      stopped, UnderWay: arriving=, UnderWay.expect: promoted, UnderWay.look: nodes}
  quorate.agent.steward.members: {Count: members reachable, count: standing, may_go: standing node * zone_rule,
    settle: standing draft, zone_view: standing zone}
  quorate.agent.steward.observe: {Kept: value= at=, Observer: orders identity engine aws clock= troubles= _zone_ids=
      _plan= _claim= _token= _homes= _former=, Observer.clock: null, Observer.forget_claim: '', Observer.look: node_id,
    Observer.token_was_published: token}
  quorate.agent.steward.promotion: {promote: standing draft * allowed}
  quorate.agent.steward.report: {Report: directory _last=, Report.follows: node_id leader, Report.leads: snapshot
      decision done troubles epoch}
  quorate.agent.steward.standing: {Place: group listed ec2 slot pool planned, Place.address: null, Place.id: null,
    Place.running: null, Place.stays: null, Standing: snapshot plan groups, Standing.answering: null, Standing.at: null,
    Standing.gone: node, Standing.instances: null, Standing.labelled: null, Standing.members: null, Standing.nodes_of: place,
    Standing.only_ready: place, Standing.place_of: null, Standing.places: null, Standing.slot_holders: null, Standing.superseded: node,
    Standing.zone_of: node, labelled_homes: nodes}
  quorate.agent.surroundings: {Surroundings: docker metadata run certificate, surroundings: environment=}
  quorate.agent.userdata: {UserData: cluster role region table token_parameter token_key group slot pool launch_hook
      termination_hook overlay_cidr, UserData.manages: null, group_in: body, read_user_data: body}
  quorate.cli: {}
  quorate.cli.image: {Parser: prog= usage= description= epilog= parents= formatter_class= prefix_chars= fromfile_prefix_chars=
      argument_default= conflict_handler= add_help= allow_abbrev= exit_on_error=, Parser.error: message, ami: arguments,
    base: arguments, build_parser: '', disk: arguments, main: '', pin: arguments, prune: arguments, publish: arguments,
    roll_back: arguments, run: words}
  quorate.cli.lab: {Parser: prog= usage= description= epilog= parents= formatter_class= prefix_chars= fromfile_prefix_chars=
      argument_default= conflict_handler= add_help= allow_abbrev= exit_on_error=, Parser.error: message, build_parser: '',
    deploy: lab arguments, down: lab _, env: lab _, execute: lab arguments, hosts: lab arguments, main: '', overrides: words,
    preview: lab config, print_json: document, run: words, start: lab _, status: lab arguments, up: lab arguments}
  quorate.cli.lab_drill: {drill: lab arguments, print_table: outcomes, take: verb}
  quorate.cli.lab_outages: {host: lab arguments, take_host: verb, take_zone: verb, zone: lab arguments}
  quorate.cli.planner: {}
  quorate.cli.planner.arguments: {Usage: null, Words: verb about examples, Words.add_argument: '*args **kwargs',
    Words.add_goal: '', Words.add_json: '', Words.add_pictures: '', Words.add_zones: '', Words.error: message, Words.read: words,
    chance: text, counted: what low= high=, counts: text, goal: text, hours: text, layout: text, nearest: word known,
    refuse_even: managers strict, said: convert, shortened: text, zones: words needed=}
  quorate.cli.planner.check: {parser: '', reason: found, run: given, shown: found reckoned}
  quorate.cli.planner.completion: {parser: '', run: given}
  quorate.cli.planner.drawing: {draw: found}
  quorate.cli.planner.engines: {Planned: spread goal, by_zone: zones found, engine: docker_host, fates: asked zone,
    is_lab: docker_host, members: asked, planned: stack, steady_members: asked}
  quorate.cli.planner.figures: {Figures: cost terms lifetime latencies loss, Figures.to_json: layout zones, Terms: bill
      prices rates round_trips losses, add_options: parser, rates: asked, reckon: found given, settle_outages: asked,
    terms: asked zones given, years: hours}
  quorate.cli.planner.files: {write_whole: path content}
  quorate.cli.planner.gate: {parser: '', run: given}
  quorate.cli.planner.live: {answer: standing, parser: '', run: given, shown: standing fates=}
  quorate.cli.planner.move: {parser: '', run: given, shown: plan advice}
  quorate.cli.planner.packages: {enable: needed what_for}
  quorate.cli.planner.page: {Page: zones goal node_outage bill prices, render: page layouts plan=}
  quorate.cli.planner.pictures: {write: asked reckoned}
  quorate.cli.planner.plan: {parser: '', run: given, shown: reckoned advice}
  quorate.cli.planner.tables: {read_prices: name, read_round_trips: name zones}
  quorate.cli.planner.words: {a_year: probability, as_json: document, count: number what, entry: title said, paint: words
      colour, table: rows right=, tolerated: held, verdict: found, wrapped: line indent= width=}
  quorate.cli.planner.workload: {read_node: raw, read_service: raw, read_tasks: raw}
  quorate.cli.progress: {Step: name began ended= failed= detail=, Step.seconds: now, Steps: stream=, Steps.begin: step,
    Steps.done: '', Steps.note: line, Steps.seconds: null, Steps.tell: detail}
  quorate.cli.quorum_layout: {complain: message, main: '', refuse: message, run: words}
  quorate.cli.tree: {may_fail: status, show: status stream=}
  quorate.components: {Cluster: name settings region opts=, refused: error, settled: ''}
  quorate.components.cluster: {Cluster: name settings region opts=}
  quorate.components.documents: {as_item: item_id document, plan: naming settings region slots token_key, user_data: naming
      settings region group * role slot= pool= token_key=}
  quorate.components.endpoints: {InterfaceEndpoints: name * network security_group region naming opts=}
  quorate.components.firewall: {Firewall: name * settings network naming opts=, Traffic: name protocol port to why}
  quorate.components.groups: {Ground: settings region naming network firewall identity standing, Ground.user_data: group
      role **kwargs, Size: min max desired, launch_template: parent logical ground * group role tags user_data instance_type=,
    node_group: parent logical ground * group size zones tags launch_template= mixed_instances_policy= capacity_rebalance=
      ignored=}
  quorate.components.identity: {Identity: name * region worker_groups naming opts=}
  quorate.components.managers: {Managers: name ground slots opts=}
  quorate.components.naming: {Naming: cluster own_tags=, Naming.pool_group: pool, Naming.role: role, Naming.slot_group: slot,
    Naming.table: null, Naming.tags: name **kwargs, Naming.token_parameter: null, child: parent, named_child: parent}
  quorate.components.network: {Network: name * settings region naming opts=, kept: has asked}
  quorate.components.policies: {Arns: naming region, Arns.account_root: null, Arns.auto_scaling_role: null, Arns.group: name,
    Arns.table: null, Arns.token_parameter: null, key_policy: arns, manager_policy: arns token_key, trust_ec2: '',
    worker_policy: arns token_key worker_groups}
  quorate.components.rendezvous: {Rendezvous: name * settings region slots token_key naming opts=}
  quorate.components.stack: {refused: error, settled: ''}
  quorate.components.workers: {Workers: name ground opts=}
  quorate.errors: {Failed: null, QuorateError: null, Refused: given bound reason next_step, Unknown: null, UsageError: null}
  quorate.lab: {}
  quorate.lab.cloud: {Cloud: port= region= timing= judge=, Cloud.calls: '', Cloud.close_zone: zone_id, Cloud.closed_zones: '',
    Cloud.credentials: instance_id, Cloud.endpoint: null, Cloud.expire_credentials: instance_id, Cloud.instance: instance_id,
    Cloud.instances: '', Cloud.open_zone: zone_id, Cloud.port: null, Cloud.serve: listener, Cloud.start: listeners=,
    Cloud.stop: '', Cloud.version: null, Cloud.wait_for_change: since timeout=, Cloud.wake: '', Credentials: access_key_id
      secret_access_key token expiration last_updated role_name, Fault: kind action= principal= containing= code=
      message= status= seconds= times= probability=, Fault.answer: call, Fault.matches: principal call, InstanceView: id
      launch_index state image_id instance_type lifecycle launch_time region account zone_name zone_id vpc_id subnet_id
      subnet_cidr private_ip mac security_groups user_data profile_arn role_name metadata group= lifecycle_state=
      health= tags=, InstanceView.running: null, InstanceView.target_lifecycle_state: null, InstanceView.to_json: '',
    MetadataOptions: enabled= tokens= hop_limit= tags=, Principal: access_key_id instance_id= role_name=, Principal.is_instance: null,
    Principal.name: null, Timing: health_check= vanish= launch_backoff= launch_backoff_limit= credentials= clock=,
    Timing.clock: null}
  quorate.lab.cloud.calls: {Answer: status body content_type headers=, Call: service action region access_key_id
      protocol session_token= parameters= body=, Call.name: null, Call.reads: null, ambiguous: call environ, denied: call
      message, empty: call, error: call code message status=, parse: environ body, seconds_off: environ now, signed_at_another_time: call
      off, throttled: call, unusable_credentials: call code}
  quorate.lab.cloud.cloud: {Cloud: port= region= timing= judge=, Cloud.calls: '', Cloud.close_zone: zone_id, Cloud.closed_zones: '',
    Cloud.credentials: instance_id, Cloud.endpoint: null, Cloud.expire_credentials: instance_id, Cloud.instance: instance_id,
    Cloud.instances: '', Cloud.open_zone: zone_id, Cloud.port: null, Cloud.serve: listener, Cloud.start: listeners=,
    Cloud.stop: '', Cloud.version: null, Cloud.wait_for_change: since timeout=, Cloud.wake: ''}
  quorate.lab.cloud.control: {Control: cloud, Controlled: '*args **kwargs', Controlled.calls: '', Controlled.close_zone: zone_id,
    Controlled.closed_zones: '', Controlled.denials: null, Controlled.faults: null, Controlled.instances: '', Controlled.nonce: null,
    Controlled.open_zone: zone_id}
  quorate.lab.cloud.denials: {Denial: action resource kind reason message, Denials: '', Denials.all: '', Denials.clear: '',
    Denials.news: '', Denials.record: principal call denial, Seen: principal call denial count first last, Seen.to_json: ''}
  quorate.lab.cloud.ec2: {Backend: region_name account_id, Backend.associate_iam_instance_profile: '*args **kwargs',
    Backend.create_network_interface: subnet private_ip_address *args **kwargs, Backend.create_subnet: vpc_id cidr_block
      ipv6_cidr_block= availability_zone= availability_zone_id= ipv6_native= tags=, Backend.create_vpc_endpoint: vpc_id
      service_name endpoint_type *args **kwargs, Backend.delete_nat_gateway: nat_gateway_id, Backend.delete_network_interface: eni_id,
    Backend.delete_security_group: name= group_id=, Backend.delete_subnet: subnet_id, Backend.delete_vpc: vpc_id,
    Backend.delete_vpc_endpoints: vpce_ids=, Backend.describe_tags: filters=, Backend.detach_internet_gateway: internet_gateway_id
      vpc_id, Backend.forget_instance: instance_id, Backend.release_address: address= allocation_id=, Backend.run_instances: image_id
      count *args **kwargs, Home: zone_name zone_id vpc_id subnet_id subnet_cidr, Instance: ec2_backend *args **kwargs,
    Instance.private_dns_name: null, Instance.private_ip: null, Instance.private_ip_address: null, Instance.public_ip: null,
    Instance.public_ip_address: null, Instance.subnet_id: null, Instance.terminate: '', install: closed_zones}
  quorate.lab.cloud.ec2.backend: {Backend: region_name account_id, Backend.associate_iam_instance_profile: '*args
      **kwargs', Backend.create_network_interface: subnet private_ip_address *args **kwargs, Backend.create_subnet: vpc_id
      cidr_block ipv6_cidr_block= availability_zone= availability_zone_id= ipv6_native= tags=, Backend.create_vpc_endpoint: vpc_id
      service_name endpoint_type *args **kwargs, Backend.delete_nat_gateway: nat_gateway_id, Backend.delete_network_interface: eni_id,
    Backend.delete_security_group: name= group_id=, Backend.delete_subnet: subnet_id, Backend.delete_vpc: vpc_id,
    Backend.delete_vpc_endpoints: vpce_ids=, Backend.describe_tags: filters=, Backend.detach_internet_gateway: internet_gateway_id
      vpc_id, Backend.forget_instance: instance_id, Backend.release_address: address= allocation_id=, Backend.run_instances: image_id
      count *args **kwargs}
  quorate.lab.cloud.ec2.dependencies: {refuse_detach: backend vpc_id, refuse_release: backend allocation_id, refuse_security_group: backend
      group_id, refuse_subnet: backend subnet_id, refuse_vpc: backend vpc_id}
  quorate.lab.cloud.ec2.firewall: {Rule: ec2_backend ip_protocol group_id from_port to_port ip_range source_group=
      prefix_list_id= **kwargs, Rule.description: null}
  quorate.lab.cloud.ec2.instances: {Home: zone_name zone_id vpc_id subnet_id subnet_cidr, Instance: ec2_backend
      *args **kwargs, Instance.private_dns_name: null, Instance.private_ip: null, Instance.private_ip_address: null,
    Instance.public_ip: null, Instance.public_ip_address: null, Instance.subnet_id: null, Instance.terminate: ''}
  quorate.lab.cloud.ec2.requests: {Response: '', Response.create_launch_template_version: '', Response.terminate_instances: '',
    Urls: ''}
  quorate.lab.cloud.ec2.subnets: {Subnet: ec2_backend subnet_id vpc_id cidr_block ipv6_cidr_block availability_zone
      default_for_az map_public_ip_on_launch ipv6_native=, Subnet.get_available_subnet_ip: instance, Subnet.get_filter_value: filter_name
      method_name=}
  quorate.lab.cloud.faults: {Fault: kind action= principal= containing= code= message= status= seconds= times= probability=,
    Fault.answer: call, Fault.matches: principal call, Faults: seed=, Faults.add: fault, Faults.clear: '', Faults.remove: number,
    Faults.strike: principal call, Faults.to_json: '', parse: document}
  quorate.lab.cloud.front: {Front: '* moto lock faults ledger judge denials control changed', Front.counts: '',
    Front.for_hosts: environ start_response, Front.for_operator: environ start_response}
  quorate.lab.cloud.judge: {Iam: stored=}
  quorate.lab.cloud.judge.ask: {Ask: action resource context= known=, Ask.tells: key, Ask.values: key, context: pairs}
  quorate.lab.cloud.judge.conditions: {Condition: operator key values, Condition.holds: ask, Held: outcome why=,
    Outcome: null, Outcome.NO: null, Outcome.UNKNOWN: null, Outcome.YES: null, hold: conditions ask, read: block}
  quorate.lab.cloud.judge.decide: {Identity: role_arn session_arn account, Identity.account_root: null, Kind: null,
    Kind.ALLOWED: null, Kind.EXPLICIT: null, Kind.IMPLICIT: null, Kind.UNJUDGED: null, Verdict: kind near=, Verdict.allowed: null,
    decide: statements ask, decide_key: key_policy own ask who}
  quorate.lab.cloud.judge.iam: {Iam: stored=}
  quorate.lab.cloud.judge.needs: {asks: call stored known, named_as_called: call}
  quorate.lab.cloud.judge.needs.autoscaling: {asks: question}
  quorate.lab.cloud.judge.needs.dynamodb: {asks: question}
  quorate.lab.cloud.judge.needs.ec2: {asks: question}
  quorate.lab.cloud.judge.needs.kms: {asks: question, use: question action key_id encryption via=}
  quorate.lab.cloud.judge.needs.question: {Question: call stored everywhere, Question.arn: service resource, Question.ask: action
      resource pairs= known=, Question.text: name, Question.texts: name}
  quorate.lab.cloud.judge.needs.ssm: {asks: question}
  quorate.lab.cloud.judge.patterns: {action_matches: pattern action, arn_like: pattern arn, like: pattern text,
    resource_matches: pattern resource}
  quorate.lab.cloud.judge.statements: {Statement: name effect actions but_actions resources but_resources conditions
      principal= odd=, Statement.denies: null, Statement.fits: ask, Statement.names_action: action, read: text}
  quorate.lab.cloud.judge.stored: {Key: arn policy, Parameter: name secure key_id, Role: arn documents bounded,
    Stored: '', Stored.group_arn: region name, Stored.group_of: region instance_id, Stored.hash_key: region table,
    Stored.key: region key_id, Stored.parameter: region name, Stored.parameters_below: region path, Stored.role: name}
  quorate.lab.cloud.metadata: {MetadataService: listener source instance_id clock= faults=, MetadataService.accepts: token,
    MetadataService.close: '', MetadataService.fault: method path, MetadataService.issue_token: ttl, MetadataService.read: path,
    MetadataService.start: '', MetadataService.view: '', Source: '*args **kwargs', Source.credentials: instance_id,
    Source.instance: instance_id}
  quorate.lab.cloud.observe: {Observer: '', Observer.instances: ''}
  quorate.lab.cloud.principals: {Credentials: access_key_id secret_access_key token expiration last_updated role_name,
    Ledger: '', Ledger.current: instance_id role_name, Ledger.expire: instance_id, Ledger.principal: access_key_id,
    Ledger.record: instance_id credentials, Ledger.refuses: call, Principal: access_key_id instance_id= role_name=,
    Principal.is_instance: null, Principal.name: null, allow: _principal _call}
  quorate.lab.cloud.quick_start: {without_images: ''}
  quorate.lab.cloud.scaling: {install: timing}
  quorate.lab.cloud.scaling.activities: {Activity: group description cause, Activity.ended: null, Activity.ends: status
      message=, Activity.proceeds: '', Activity.waits: ''}
  quorate.lab.cloud.scaling.backend: {Backend: region_name account_id, Backend.activities: group_name ids, Backend.attach_instances: group_name
      instance_ids, Backend.closed_zones: '', Backend.complete_lifecycle_action: group hook result token instance_id,
    Backend.delete_auto_scaling_group: group_name force=, Backend.delete_launch_configuration: launch_configuration_name,
    Backend.delete_lifecycle_hook: as_name name, Backend.detach_instances: group_name instance_ids should_decrement,
    Backend.group: name, Backend.groups: '', Backend.hooks_of: group transition, Backend.member: instance_id, Backend.notify_terminate_instances: instance_ids,
    Backend.now: '', Backend.put_hook: group parameters, Backend.record_heartbeat: group hook token instance_id,
    Backend.set_desired_capacity: group_name desired_capacity, Backend.set_instance_health: instance_id health_status
      respect_grace=, Backend.terminate_in_group: instance_id decrement}
  quorate.lab.cloud.scaling.choice: {Candidate: instance_id zone launched version protected=, Place: subnet_id zone
      zone_id, Purchase: instance_type= spot= template=, place: places zones_in_use closed, purchase: policy on_demand
      spot, victims: candidates count policies}
  quorate.lab.cloud.scaling.group: {Group: '*args **kwargs', Group.adopt: instance now, Group.begin_termination: member
      now why, Group.complete: member action result now, Group.end_all: '', Group.members: null, Group.places: '',
    Group.reconcile: now, Group.set_desired_capacity: new_capacity, Group.suspended: process, Group.template_id: null,
    Group.template_names: '', Member: group instance version state, Member.counts: null, Member.launch_template: null,
    Member.terminating: null}
  quorate.lab.cloud.scaling.hooks: {Hook: group parameters before=, LifecycleAction: hook began deadline token=,
    LifecycleAction.begin: hook now, LifecycleAction.heartbeat: now}
  quorate.lab.cloud.scaling.launch: {LaunchFailed: null, launch: group place purchase, version_of: group purchase}
  quorate.lab.cloud.scaling.loop: {Loop: lock timing publish, Loop.start: '', Loop.stop: '', Loop.wake: ''}
  quorate.lab.cloud.scaling.requests: {Response: '', Response.autoscaling_backend: null, Response.complete_lifecycle_action: '',
    Response.create_auto_scaling_group: '', Response.delete_auto_scaling_group: '', Response.describe_scaling_activities: '',
    Response.put_lifecycle_hook: '', Response.record_lifecycle_action_heartbeat: '', Response.set_instance_health: '',
    Response.terminate_instance_in_auto_scaling_group: '', Response.update_auto_scaling_group: '', Urls: ''}
  quorate.lab.cloud.server: {Server: listener app, Server.shutdown_request: request, Server.start: '', Server.stop: ''}
  quorate.lab.cloud.ssm: {Backend: region_name account_id, Backend.put_parameter: name description value parameter_type
      allowed_pattern keyid *args **kwargs, InvalidKeyId: key_id, install: ''}
  quorate.lab.cloud.timing: {Timing: health_check= vanish= launch_backoff= launch_backoff_limit= credentials= clock=,
    Timing.clock: null}
  quorate.lab.cloud.views: {InstanceView: id launch_index state image_id instance_type lifecycle launch_time region
      account zone_name zone_id vpc_id subnet_id subnet_cidr private_ip mac security_groups user_data profile_arn
      role_name metadata group= lifecycle_state= health= tags=, InstanceView.running: null, InstanceView.target_lifecycle_state: null,
    InstanceView.to_json: '', MetadataOptions: enabled= tokens= hop_limit= tags=}
  quorate.lab.cloud.world: {assume_role: role_name instance_id region seconds, clear: '', create: timing closed_zones,
    ec2_in_use: '', members: '', preload: application lock, role_of: profile_arn}
  quorate.lab.control: {ControlServer: directory routes, ControlServer.start: '', ControlServer.stop: '', ask: directory
      method path document= timeout=, short_path: directory}
  quorate.lab.daemon: {Daemon: names port, Daemon.start: '', detach: '', main: ''}
  quorate.lab.drill: {}
  quorate.lab.drill.predict: {Loss: name zones host keeps_quorum, Loss.takes: host, host_losses: spread hosts, zone_losses: spread}
  quorate.lab.drill.rehearse: {Outcome: lost predicted seen seconds_to_leader seconds_to_full_count failed_requests
      requests, Outcome.as_predicted: null, Outcome.to_json: '', Rehearsal: lab replicas progress, Rehearsal.of: loss,
    Rehearsal.settle: '', drill: lab only progress}
  quorate.lab.drill.service: {client: docker_host, count: docker_host lost_nodes, remove: docker_host seconds=,
    requests: hosts since until, running: docker_host image replicas}
  quorate.lab.engine: {Action: null, Action.ADOPT: null, Action.CREATE: null, Action.DELETE: null, Action.NOTE: null,
    Action.READ: null, Action.REPLACE: null, Action.SAME: null, Action.UPDATE: null, Change: action urn type custom
      properties=, Change.name: null, Event: action stage urn type custom seconds= error=, Event.name: null, Project: directory
      name program declared, Project.configuration: stack overrides=, Project.read: directory, Run: project_directory
      stack config= * state_path endpoint nonce on_event=, Run.destroy: '', Run.outputs: null, Run.preview: '',
    Run.refresh: '', Run.up: '', Stage: null, Stage.BEGUN: null, Stage.DONE: null, Stage.FAILED: null}
  quorate.lab.engine.deployment: {Deployment: ledger hands providers report, Deployment.delete: resources, Deployment.register: wanted,
    Deployment.sweep: ''}
  quorate.lab.engine.events: {Action: null, Action.ADOPT: null, Action.CREATE: null, Action.DELETE: null, Action.NOTE: null,
    Action.READ: null, Action.REPLACE: null, Action.SAME: null, Action.UPDATE: null, Change: action urn type custom
      properties=, Change.name: null, Event: action stage urn type custom seconds= error=, Event.name: null, Stage: null,
    Stage.BEGUN: null, Stage.DONE: null, Stage.FAILED: null, unheard: event}
  quorate.lab.engine.hands: {Acting: ledger providers, Acting.claim: intent, Acting.create: wanted inputs, Acting.delete: resource,
    Acting.finish: resource, Acting.update: wanted old inputs, Foreseeing: ledger providers, Foreseeing.claim: intent,
    Foreseeing.create: wanted inputs, Foreseeing.delete: resource, Foreseeing.finish: resource, Foreseeing.update: wanted
      old inputs, Hands: '*args **kwargs', Hands.claim: intent, Hands.create: wanted inputs, Hands.delete: resource,
    Hands.finish: resource, Hands.update: wanted old inputs, thing_of: resource}
  quorate.lab.engine.ledger: {Ledger: state path, Ledger.current: urn, Ledger.dismiss: intent, Ledger.doom: resource,
    Ledger.forget: resource, Ledger.holds: type_ id_, Ledger.intend: intent, Ledger.intent: urn, Ledger.note_outputs: outputs,
    Ledger.put: resource, Ledger.save: '', Ledger.settle: intent resource, Ledger.state: null}
  quorate.lab.engine.lock: {locked: state}
  quorate.lab.engine.monitor: {Log: report, Log.Log: request, Monitor: project stack deployment providers report,
    Monitor.Invoke: request, Monitor.ReadResource: request, Monitor.RegisterResource: request, Monitor.RegisterResourceOutputs: request,
    Monitor.make_urn: parent type_ name}
  quorate.lab.engine.order: {delete_all: resources delete halted, dependents: resources urn}
  quorate.lab.engine.paths: {ignoring: new old paths, parse: path, touches: paths changed}
  quorate.lab.engine.program: {Program: path project stack config, Program.run: monitor log * preview}
  quorate.lab.engine.project: {Project: directory name program declared, Project.configuration: stack overrides=,
    Project.read: directory}
  quorate.lab.engine.providers: {Providers: default nonce ledger, Providers.call_off: '', Providers.make: urn type_
      inputs, Providers.of: reference}
  quorate.lab.engine.report: {Report: listener, Report.did: action what properties=, Report.failed: what error,
    Report.halted: null, Report.interruptible: call_off, Report.note: text, Report.raise_failure: '', Report.working: action
      what properties= * counted=}
  quorate.lab.engine.run: {Run: project_directory stack config= * state_path endpoint nonce on_event=, Run.destroy: '',
    Run.outputs: null, Run.preview: '', Run.refresh: '', Run.up: ''}
  quorate.lab.engine.state: {Intent: token resource, Intent.text: null, Resource: urn type custom= id= parent= inputs=
      outputs= dependencies= property_dependencies= provider= protect= retain= delete_seconds= unfinished= doomed=,
    Resource.name: null, Resource.needs: null, Resource.text: null, State: project stack nonce= resources= intents=
      outputs=, State.text: '', load: path project stack}
  quorate.lab.engine.wanted: {Wanted: urn type name custom parent inputs secrets dependencies property_dependencies
      provider protect retain delete_before_replace ignore_changes replace_on_changes seconds=, Wanted.of: request
      urn, Wanted.resource: inputs id_= outputs=}
  quorate.lab.firewall: {}
  quorate.lab.firewall.denied: {Denial: text count last, Denial.recent: null, Denial.to_json: '', Journal: '', Journal.add: text,
    Journal.all: '', explain: packet ports services wall}
  quorate.lab.firewall.packets: {Packet: where source target protocol port, listen: group, read: message}
  quorate.lab.firewall.render: {Port: key name address cable bridge zone groups, Services: aws registry, render: ports
      firewall cut services}
  quorate.lab.firewall.rules: {Firewall: groups= endpoints=, Firewall.of: ids, Firewall.reaches_aws: ids, Group: id
      name ingress= egress=, Rule: protocol ports cidr= group= prefix_list=, Rule.lets: protocol port, read: ''}
  quorate.lab.firewall.wall: {Grouped: '*args **kwargs', Grouped.security_groups: null, Wall: fabric services *
      say, Wall.denials: '', Wall.follow: instances cut, Wall.raise_up: ''}
  quorate.lab.folder: {claim: directory, erase: directory, exclusive: directory what, is_lab: directory}
  quorate.lab.hosts: {}
  quorate.lab.hosts.command: {attempt: argv * stdin= timeout=, run: argv * stdin= timeout=}
  quorate.lab.hosts.engine: {Engine: host * command= patience= say=, Engine.run: 'off', Engine.shut_down: '', engine_settings: cgroup
      storage_driver, storage_driver: folder}
  quorate.lab.hosts.fabric: {Fabric: names, Fabric.create: '', Fabric.cut: plugs, Fabric.exists: '', Fabric.listen: address
      port, Fabric.plug_in: plug, Fabric.unplug: plug, Plug: instance_id subnet_id subnet address mac, Plug.bridge: null,
    Plug.cable: null, Plug.gateway: null, Plug.links: subnet_id instance_id, Plug.router: null}
  quorate.lab.hosts.host: {Host: names fabric spec, Host.cut: '', Host.is_on: null, Host.kill: '', Host.netns: null,
    Host.pid: null, Host.power_off: '', Host.power_on: '', Host.remove: '', Host.signal: process number, Host.socket: null,
    Host.start: argv log environment=, Host.stop: process number=, Host.write_etc: files, HostSpec: plug role zone_id,
    HostSpec.instance_id: null, HostSpec.name: null, first_process: folder hidden, keep_logs: names instance_id=,
    unit_environment: names hostname}
  quorate.lab.hosts.inventory: {HostState: name role zone address docker_host instance_id state reason= pid= engine=,
    HostState.to_json: '', Instance: '*args **kwargs', Instance.id: null, Instance.mac: null, Instance.private_ip: null,
    Instance.state: null, Instance.subnet_cidr: null, Instance.subnet_id: null, Instance.user_data: null, Instance.zone_id: null,
    Inventory: names fabric * metadata environment storage_driver say, Inventory.change: outages gently=, Inventory.follow: instances,
    Inventory.set_clock: instance_id seconds, Inventory.states: '', Machine: host new_boot, Machine.set_clock: seconds,
    Machine.settle: '', Machine.state: '', Outages: dark= cut= held=, Power: null, Power.GONE: null, Power.OFF: null,
    Power.ON: null, power_of: state}
  quorate.lab.hosts.machine: {check_machine: '', check_root: '', search_path: ''}
  quorate.lab.hosts.names: {Names: directory, Names.cgroup: instance_id, Names.fabric: null, Names.hosts: null,
    Names.lab_id: null, Names.logs: null, Names.netns: instance_id, Names.of: directory, Names.prefix: null, hostname: address,
    short: instance_id}
  quorate.lab.hosts.namespaces: {children: pid, enter: pid argv directory=, inside: netns work, listen: netns address
      port backlog=, mount_points: '', open_netns: netns}
  quorate.lab.hosts.registry: {Registry: names fabric say=, Registry.start: '', Registry.stop: '', busybox_rootfs: busybox=,
    push_test_image: docker_host name}
  quorate.lab.hosts.sweep: {Remains: processes namespaces mounts cgroups, find: names, sweep: names patience=}
  quorate.lab.hosts.units: {Boot: host * metadata environment manages say, Boot.power_off: '', Boot.set_clock: seconds,
    Boot.shut_down: '', Boot.start: '', Boot.state: null, MetadataService: '*args **kwargs', MetadataService.close: '',
    MetadataService.start: '', agent_environment: aws_endpoint, failure_in: path, role_in: user_data}
  quorate.lab.lab: {Lab: directory=, Lab.asked: '', Lab.aws: null, Lab.command: verb, Lab.deploy: config= progress=,
    Lab.destroy: progress=, Lab.down: '', Lab.endpoint: null, Lab.environment: '', Lab.exec: word argv timeout=,
    Lab.exec_argv: word argv, Lab.host: word, Lab.hosts: '', Lab.identity: null, Lab.image: name=, Lab.is_dead: '',
    Lab.is_running: '', Lab.preview: config=, Lab.refresh: config=, Lab.start: progress=, Lab.status: '', Lab.switches: null,
    Lab.up: config= progress= patience=, Lab.wait_healthy: seconds= progress=}
  quorate.lab.launch: {Starting: identity= reader= log=, Starting.wait: '', launch: names port}
  quorate.lab.outages: {Switches: cloud inventory filter_again, Switches.present: null, Switches.routes: '', Switches.to_json: ''}
  quorate.lab.process: {Identity: lab_id pid started boot port nonce, Identity.alive: null, Identity.own: lab_id
      port nonce, Identity.read: directory, Identity.to_json: '', Identity.write: directory, boot_id: '', start_ticks: pid}
  quorate.lab.progress: {Progress: '*args **kwargs', Progress.begin: step, Progress.done: '', Progress.note: line,
    Progress.tell: detail, Silent: '', Silent.begin: step, Silent.done: '', Silent.note: line, Silent.tell: detail,
    step: progress name}
  quorate.lab.provider: {}
  quorate.lab.provider.aws: {Aws: endpoints region, Aws.account: null, Aws.arn: service resource * regional=, Aws.call: service
      operation **kwargs, Aws.client: service, Aws.lookup: service operation absent **kwargs, Aws.partition: null,
    AwsRefused: call code message, AwsSilent: null}
  quorate.lab.provider.configuration: {Configuration: region endpoints, Configuration.everywhere: endpoint region,
    Configuration.parse: given, ask_nonce: endpoint, verify: configuration nonce}
  quorate.lab.provider.durations: {seconds: text}
  quorate.lab.provider.functions: {invoke: aws token arguments}
  quorate.lab.provider.observed: {inputs_found: properties seen, inputs_seen: properties known seen}
  quorate.lab.provider.plugin: {Plugin: nonce, Plugin.Attach: request context, Plugin.Cancel: request context, Plugin.Check: request
      context, Plugin.CheckConfig: request context, Plugin.Configure: request context, Plugin.Create: request context,
    Plugin.Delete: request context, Plugin.Diff: request context, Plugin.DiffConfig: request context, Plugin.GetMapping: request
      context, Plugin.GetMappings: request context, Plugin.GetPluginInfo: request context, Plugin.GetSchema: request
      context, Plugin.Handshake: request context, Plugin.Invoke: request context, Plugin.Read: request context,
    Plugin.Update: request context, main: ''}
  quorate.lab.provider.provider: {Checked: inputs failures, Diff: changed= replaces= delete_before_replace=, PartlyMade: thing
      cause, Provider: aws, Provider.call_off: '', Provider.check: token name old new seed=, Provider.configure: configuration
      nonce, Provider.create: token inputs intent= seconds=, Provider.delete: token id_ inputs seconds=, Provider.diff: token
      old new, Provider.find: token inputs intent, Provider.finish: token id_ inputs seconds=, Provider.foreseen: token
      new old, Provider.invoke: token arguments, Provider.read: token id_ inputs, Provider.row: token, Provider.storable: token
      inputs, Provider.update: token id_ old new seconds=, Provider.write_only: token, Thing: id inputs outputs}
  quorate.lab.provider.row: {Change: old new names, Made: id outputs= settled=, Row: '', Row.check: inputs, Row.delete: aws
      id_ inputs wait, Row.find: aws inputs intent, Row.forces_new: old new changed, Row.fresh: new changed, Row.make: aws
      inputs intent, Row.read: aws id_ inputs, Row.settle: aws id_ inputs told wait, Row.update: aws id_ change
      wait, Wait: seconds called_off=, Wait.until: done what, in_use: what holder next_step, pick: properties **kwargs}
  quorate.lab.provider.rows: {ROWS: null}
  quorate.lab.provider.rows.autoscaling: {Group: '', Group.check: inputs, Group.delete: aws id_ inputs wait, Group.find: aws
      inputs intent, Group.fresh: new changed, Group.make: aws inputs intent, Group.read: aws id_ inputs, Group.settle: aws
      id_ inputs told wait, Group.update: aws id_ change wait}
  quorate.lab.provider.rows.dynamodb: {Table: '', Table.check: inputs, Table.delete: aws id_ inputs wait, Table.find: aws
      inputs intent, Table.make: aws inputs intent, Table.read: aws id_ inputs, Table.settle: aws id_ inputs told
      wait, Table.update: aws id_ change wait, TableItem: '', TableItem.check: inputs, TableItem.delete: aws id_
      inputs wait, TableItem.find: aws inputs intent, TableItem.make: aws inputs intent, TableItem.read: aws id_
      inputs, TableItem.update: aws id_ change wait}
  quorate.lab.provider.rows.ec2: {Ec2Row: '', Ec2Row.arn: aws owner id_, Ec2Row.marked: aws intent, Ec2Row.seen: aws
      id_, Ec2Row.tagged: inputs intent=, Ec2Row.where: aws **kwargs, retag: aws id_ old new, tag_list: tags, tag_map: tags}
  quorate.lab.provider.rows.ec2_endpoints: {VpcEndpoint: '', VpcEndpoint.delete: aws id_ inputs wait, VpcEndpoint.find: aws
      inputs intent, VpcEndpoint.forces_new: old new changed, VpcEndpoint.make: aws inputs intent, VpcEndpoint.read: aws
      id_ inputs, VpcEndpoint.settle: aws id_ inputs told wait, VpcEndpoint.update: aws id_ change wait}
  quorate.lab.provider.rows.ec2_firewall: {EgressRule: '', IngressRule: '', SecurityGroup: '', SecurityGroup.delete: aws
      id_ inputs wait, SecurityGroup.find: aws inputs intent, SecurityGroup.make: aws inputs intent, SecurityGroup.read: aws
      id_ inputs, SecurityGroup.settle: aws id_ inputs told wait, SecurityGroup.update: aws id_ change wait}
  quorate.lab.provider.rows.ec2_gateways: {Eip: '', Eip.delete: aws id_ inputs wait, Eip.find: aws inputs intent,
    Eip.make: aws inputs intent, Eip.read: aws id_ inputs, Eip.update: aws id_ change wait, InternetGateway: '',
    InternetGateway.delete: aws id_ inputs wait, InternetGateway.find: aws inputs intent, InternetGateway.make: aws
      inputs intent, InternetGateway.read: aws id_ inputs, InternetGateway.settle: aws id_ inputs told wait, InternetGateway.update: aws
      id_ change wait, NatGateway: '', NatGateway.delete: aws id_ inputs wait, NatGateway.find: aws inputs intent,
    NatGateway.make: aws inputs intent, NatGateway.read: aws id_ inputs, NatGateway.seen: aws id_, NatGateway.settle: aws
      id_ inputs told wait, NatGateway.update: aws id_ change wait}
  quorate.lab.provider.rows.ec2_network: {Subnet: '', Subnet.delete: aws id_ inputs wait, Subnet.find: aws inputs
      intent, Subnet.make: aws inputs intent, Subnet.read: aws id_ inputs, Subnet.settle: aws id_ inputs told wait,
    Subnet.update: aws id_ change wait, Vpc: '', Vpc.delete: aws id_ inputs wait, Vpc.find: aws inputs intent, Vpc.make: aws
      inputs intent, Vpc.read: aws id_ inputs, Vpc.settle: aws id_ inputs told wait, Vpc.update: aws id_ change
      wait, interfaces: aws name value}
  quorate.lab.provider.rows.ec2_routes: {Route: '', Route.check: inputs, Route.delete: aws id_ inputs wait, Route.find: aws
      inputs intent, Route.make: aws inputs intent, Route.read: aws id_ inputs, Route.update: aws id_ change wait,
    RouteTable: '', RouteTable.delete: aws id_ inputs wait, RouteTable.find: aws inputs intent, RouteTable.make: aws
      inputs intent, RouteTable.read: aws id_ inputs, RouteTable.update: aws id_ change wait, RouteTableAssociation: '',
    RouteTableAssociation.delete: aws id_ inputs wait, RouteTableAssociation.find: aws inputs intent, RouteTableAssociation.make: aws
      inputs intent, RouteTableAssociation.read: aws id_ inputs, RouteTableAssociation.update: aws id_ change wait,
    table: aws id_}
  quorate.lab.provider.rows.ec2_templates: {LaunchTemplate: '', LaunchTemplate.check: inputs, LaunchTemplate.delete: aws
      id_ inputs wait, LaunchTemplate.find: aws inputs intent, LaunchTemplate.fresh: new changed, LaunchTemplate.make: aws
      inputs intent, LaunchTemplate.read: aws id_ inputs, LaunchTemplate.update: aws id_ change wait}
  quorate.lab.provider.rows.iam: {InstanceProfile: '', InstanceProfile.delete: aws id_ inputs wait, InstanceProfile.find: aws
      inputs intent, InstanceProfile.make: aws inputs intent, InstanceProfile.read: aws id_ inputs, InstanceProfile.settle: aws
      id_ inputs told wait, InstanceProfile.update: aws id_ change wait, Role: '', Role.delete: aws id_ inputs wait,
    Role.find: aws inputs intent, Role.make: aws inputs intent, Role.read: aws id_ inputs, Role.update: aws id_
      change wait, RolePolicy: '', RolePolicy.delete: aws id_ inputs wait, RolePolicy.find: aws inputs intent, RolePolicy.make: aws
      inputs intent, RolePolicy.read: aws id_ inputs, RolePolicy.update: aws id_ change wait, document: policy,
    retag: aws thing key old new}
  quorate.lab.provider.rows.kms: {Alias: '', Alias.check: inputs, Alias.delete: aws id_ inputs wait, Alias.find: aws
      inputs intent, Alias.fresh: new changed, Alias.make: aws inputs intent, Alias.read: aws id_ inputs, Alias.update: aws
      id_ change wait, Grant: '', Grant.delete: aws id_ inputs wait, Grant.find: aws inputs intent, Grant.make: aws
      inputs intent, Grant.read: aws id_ inputs, Grant.update: aws id_ change wait, Key: '', Key.check: inputs,
    Key.delete: aws id_ inputs wait, Key.find: aws inputs intent, Key.make: aws inputs intent, Key.read: aws id_
      inputs, Key.settle: aws id_ inputs told wait, Key.update: aws id_ change wait}
  quorate.lab.provider.rows.ssm: {Parameter: '', Parameter.check: inputs, Parameter.delete: aws id_ inputs wait,
    Parameter.find: aws inputs intent, Parameter.fresh: new changed, Parameter.make: aws inputs intent, Parameter.read: aws
      id_ inputs, Parameter.update: aws id_ change wait}
  quorate.lab.provider.schema: {Failure: property reason, Kind: null, Kind.BLOCK: null, Kind.BLOCKS: null, Kind.BLOCK_SET: null,
    Kind.FLAG: null, Kind.FLAG_TEXT: null, Kind.JSON: null, Kind.TEXT: null, Kind.TEXTS: null, Kind.TEXT_MAP: null,
    Kind.TEXT_SET: null, Kind.WHOLE: null, Property: kind required= replaces= default= computed= write_only= fields=,
    changed: properties old new, clean: properties given, same: wanted old new}
  quorate.lab.provider.values: {holds_unknown: value}
  quorate.lab.provider.wire: {Decoder: '', Decoder.struct: struct, decode: struct, encode: values}
  quorate.lab.status: {Observer: hosts_folder, Observer.look: hosts asked told=, Status: asked hosts nodes cluster_ids
      trouble, Status.cluster_id: null, Status.healthy: null, Status.leader: null, Status.managers: null, Status.milestones: null,
    Status.spread: null, Status.to_json: '', Status.tolerates: null, Status.workers: null, denial_lines: denials,
    missing: asked nodes clusters, outage_lines: outages hosts command, powerless: asked hosts, read_cluster_id: folder,
    several: clusters, spare: members reachable, zone_of: node}
  quorate.lab.switchboard: {Switchboard: lab, Switchboard.host_clock: word seconds, Switchboard.host_kill: word,
    Switchboard.host_start: word, Switchboard.host_stop: word, Switchboard.zone_cut: zone, Switchboard.zone_down: zone,
    Switchboard.zone_up: zone, Switchboard.zones: ''}
  quorate.lab.truth: {Asked: plan workers, Asked.of: document, Aws: endpoint region=, Aws.client: service, read_documents: ''}
  quorate.lab.vms: {}
  quorate.lab.vms.console: {Console: path, Console.attempt: command timeout=, Console.close: '', Console.run: command
      timeout=}
  quorate.lab.vms.fleet: {Fleet: names cloud image_for metadata_for=, Fleet.reboot: vm **kwargs, Fleet.save_logs: folder,
    Fleet.vms: '', Vm: view plug machine metadata traffic}
  quorate.lab.vms.machine: {Boot: disk kernel initrd files= clock= memory_mib= processors= accelerator= niceness=
      root=, Machine: folder boot enter tap mac, Machine.is_on: null, Machine.log: null, Machine.power_off: '',
    Machine.power_on: ''}
  quorate.lab.vms.network: {VmFabric: names, VmFabric.create: '', VmFabric.inside_argv: argv, VmFabric.plug_in_vm: plug,
    VmFabric.remove: '', VmFabric.unplug_vm: plug, folder_of: names instance_id}
  quorate.lab.vms.ramdisk: {with_files: initrd target files}
  quorate.lab.vms.traffic: {Flow: peer protocol port=, Traffic: netns plug, Traffic.close: '', Traffic.flows: '',
    Traffic.missed: null, flow_of: frame own, strangers: flows neighbours}
  quorate.layout: {Check: layout zones quorum tolerates outages failing unavailability goal meets_goal advice, Check.managers: null,
    Check.to_json: '', Goal: null, Goal.NODE: null, Goal.NONE: null, Goal.TWO_ZONES: null, Goal.ZONE: null, Goal.ZONE_AND_NODE: null,
    LayoutError: null, MAX_MANAGERS: null, MAX_ZONES: null, NODE_OUTAGE: null, Outage: zones_lost survived total,
    Outage.to_json: '', Plan: layouts, Plan.to_json: '', Slot: name zone index, Spread: null, Tolerance: nodes zones
      zone_plus_nodes, Tolerance.to_json: '', Verdict: allowed slack reason keeps_goal=, Verdict.to_json: '', ZONE_OUTAGE: null,
    Zone: name outage=, ZoneView: members reachable zone goal, admit: members reachable view=, alternatives: managers
      zones goal, as_goal: value, as_spread: values, as_zones: zones outage=, best_spread: managers zones goal,
    catch_up_safe: before goal, check: spread zones= goal= node_outage=, even_spread: managers zones, failing_sets: spread,
    gate: members reachable target view=, holds: members reachable goal, meets: spread goal, outages: spread, plan: managers
      zones goal= node_outage= * top= fewest_first=, quorum: managers, slots: zones spread, survives: spread zones_lost=
      nodes_lost=, tolerance: spread, tolerated_nodes: managers, unavailability: spread zone_outages= node_outage=}
  quorate.layout.advice: {advise: spread goal}
  quorate.layout.bounds: {as_spread: values, managers: value, names: zone_names count, probability: value what,
    text: spread, whole: value what low high, zones: value}
  quorate.layout.checks: {Check: layout zones quorum tolerates outages failing unavailability goal meets_goal advice,
    Check.managers: null, Check.to_json: '', check: spread zones= goal= node_outage=}
  quorate.layout.cost: {Bill: instance_type= disk_gib= egress= endpoints=, Prices: date region currency hours instances
      disk_gib nat_gateway interface_endpoint, cheapest: goal bill= prices=, monthly: spread bill= prices=}
  quorate.layout.durability: {Durability: copies nodes zones last_copy_zones, Durability.to_json: '', durability: spread,
    loss_probability: spread zone_losses node_loss}
  quorate.layout.errors: {LayoutError: null}
  quorate.layout.goals: {Goal: null, Goal.NODE: null, Goal.NONE: null, Goal.TWO_ZONES: null, Goal.ZONE: null, Goal.ZONE_AND_NODE: null,
    as_goal: value, catch_up_safe: before goal, meets: spread goal, worst_loss: spread goal}
  quorate.layout.latency: {LeaderLatency: zone whole without, as_matrix: rows zones, commit_latency: spread round_trips,
    worst: latencies}
  quorate.layout.lifetime: {Rates: node_mtbf node_mttr zone_mtbf zone_mttr, Rates.node_outage: null, Rates.zone_outage: null,
    mean_time_to_quorum_loss: spread rates}
  quorate.layout.majority: {quorum: managers, survives: spread zones_lost= nodes_lost=, tolerated_nodes: managers}
  quorate.layout.membership: {Verdict: allowed slack reason keeps_goal=, Verdict.to_json: '', ZoneView: members
      reachable zone goal, admit: members reachable view=, gate: members reachable target view=, holds: members
      reachable goal}
  quorate.layout.move_advice: {advise_move: move}
  quorate.layout.move_files: {MovePlan: move zones, MovePlan.slot: step, MovePlan.to_json: '', Verified: allowed
      reason done= step=, read_move: document, verify: plan members reachable at=}
  quorate.layout.moves: {Move: start end goal max_managers spare_zone replaced steps, Move.config_layouts: '', Move.unsafe_catch_ups: null,
    Move.unsafe_steps: null, Step: action zone slot layout tolerates meets_goal catch_up_safe in_slot=, plan_move: start
      end goal= * max_managers= spare_zone= replaced=}
  quorate.layout.places: {Slot: name zone index, slots: zones spread}
  quorate.layout.plans: {Plan: layouts, Plan.to_json: '', plan: managers zones goal= node_outage= * top= fewest_first=}
  quorate.layout.probability: {unavailability: spread zone_outages= node_outage=, with_zone: chances count outage
      node_outage, zone_chances: count outage node_outage}
  quorate.layout.ranking: {best_layouts: counts outages goal node_outage * top fewest_first=, rank: spread unavailability}
  quorate.layout.spreads: {alternatives: managers zones goal, best_spread: managers zones goal, even_spread: managers
      zones, partitions: managers zones}
  quorate.layout.standing: {Difference: zone planned found, Difference.to_json: '', Failure: kind name slack, Failure.to_json: '',
    Member: name zone reachable leader=, Standing: zones members reachable lost has_quorum tolerates goal meets_goal
      failures differences unlabelled unreachable, Standing.fatal: null, Standing.to_json: '', stand: members goal=
      planned= zones_lost=}
  quorate.layout.survival: {Outage: zones_lost survived total, Outage.to_json: '', Tolerance: nodes zones zone_plus_nodes,
    Tolerance.to_json: '', failing_sets: spread, outages: spread, tolerance: spread}
  quorate.layout.zones: {Zone: name outage=, as_zones: zones outage=}
  quorate.operations: {}
  quorate.operations.image: {}
  quorate.operations.image.aws: {Image: id name role created state snapshots shared_with= tags=, Published: current
      version previous, Region: name ec2 ssm, Region.end_instances: build, Region.images: '', Region.images_in_use: '',
    Region.newest_name: owner pattern, Region.of: name endpoint=, Region.publish: parameter image was, Region.published: parameter,
    Region.remove: image, Region.remove_helpers: groups keys, Region.remove_named: names, Region.require_imds_v2: image,
    asking: what}
  quorate.operations.image.base: {Base: folder, Base.image: null, Base.initrd: null, Base.kernel: null, Base.key: null,
    Base.recipe: null, base_disk: places say * fresh=}
  quorate.operations.image.build: {Workshop: places packer say pip=, build_ami: shop role * without_ssm_agent=,
    build_disk: shop role * accelerator= fresh_base= without_ssm_agent=, revision: ''}
  quorate.operations.image.bundle: {Bundle: archive digest, make_bundle: folder pip repository=}
  quorate.operations.image.contents: {bill_of_materials: root name version, debian_packages: root, mounted: image
      work, python_distributions: root, take_kernel: root folder, unpacked: lists, write_json: path document}
  quorate.operations.image.leftovers: {remove_leftovers: regions name build log say}
  quorate.operations.image.packer: {Packer: program= ansible_playbook= images= vars_folder= log= environment=, Packer.build: target
      work variables say, Packer.log_in: work, Packer.version: '', read_list: name concern folder=, read_variables: concern
      folder=}
  quorate.operations.image.pin: {pin_base: region vars_folder pattern=, pin_ssm_agent: vars_folder, write_variables: concern
      vars_folder values}
  quorate.operations.image.places: {Disk: folder, Disk.bill_of_materials: null, Disk.image: null, Disk.initrd: null,
    Disk.kernel: null, Disk.manifest: null, Places: top=, Places.base: null, Places.disk: role, Places.one_build: '',
    Places.require_room: needed=, Places.work: null, digest: path}
  quorate.operations.image.programs: {output_of: argv * env=, run_logged: argv log * cwd= env= say= progress=}
  quorate.operations.image.publish: {parameter_of: prefix role, prune: region roles rule * prefix= really=, publish: manifests
      regions prefix=, read_manifest: path, roll_back: roles region prefix=}
  quorate.operations.image.retention: {Judged: image stays, Rule: newest= days=, judge: images rule * in_use published
      now}
  quorate.operations.image.ssm_agent: {download: url, fetch_ssm_agent: pin folder}
  quorate.placement: {Node: id hostname= address= role= zone= ready= active= cpus= memory= os= arch= labels= engine_labels=,
    Outcome: service wanted placed reasons=, Outcome.fits: null, Outcome.to_json: '', Service: id name replicas
      cpus= memory= constraints= spread= platforms= host_ports= max_per_node=, Task: service node, without_zone: nodes
      services tasks zone}
  quorate.placement.filters: {attribute: node key, refusal: node service load, satisfies: node constraint}
  quorate.placement.model: {Node: id hostname= address= role= zone= ready= active= cpus= memory= os= arch= labels=
      engine_labels=, Service: id name replicas cpus= memory= constraints= spread= platforms= host_ports= max_per_node=,
    Task: service node}
  quorate.placement.scheduler: {Outcome: service wanted placed reasons=, Outcome.fits: null, Outcome.to_json: '',
    without_zone: nodes services tasks zone}
  quorate.settings: {Egress: null, Egress.ENDPOINTS: null, Egress.PER_ZONE: null, Egress.SINGLE: null, Pool: '*
      name min max desired= instanceTypes spot= labels=', Pool.first_desired: null, Problem: key value bound reason,
    Problem.line: namespace, Region: name partition account zones, Settings: '* managers= survive= zones layout=
      managersSchedulable= vpcCidr= overlayCidr= egress= image workerImage= managerInstanceType= workers= tags=',
    Settings.image_for: role, Settings.spread: null, SettingsRefused: namespace problems, check_zones: settings
      region namespace, parse: config * project stack, private_subnet: vpc zone_id, public_subnet: vpc zone_id}
  quorate.settings.model: {Bound: accepts reason, Egress: null, Egress.ENDPOINTS: null, Egress.PER_ZONE: null, Egress.SINGLE: null,
    Pool: '* name min max desired= instanceTypes spot= labels=', Pool.first_desired: null, Settings: '* managers=
      survive= zones layout= managersSchedulable= vpcCidr= overlayCidr= egress= image workerImage= managerInstanceType=
      workers= tags=', Settings.image_for: role, Settings.spread: null, zone_number: zone_id}
  quorate.settings.networks: {network_problems: settings, private_subnet: vpc zone_id, public_subnet: vpc zone_id}
  quorate.settings.parsing: {parse: config * project stack}
  quorate.settings.problems: {Problem: key value bound reason, Problem.line: namespace, SettingsRefused: namespace
      problems}
  quorate.settings.region: {Region: name partition account zones, check_zones: settings region namespace}
  quorate.settings.rules: {problems: settings}
  quorate.swarm: {}
  quorate.swarm.aws: {Absent: null, Aws: region metadata=, Aws.complete: hook group instance result, Aws.get_item: table
      key, Aws.get_parameter: name, Aws.groups: names, Aws.groups_tagged: cluster, Aws.heartbeat: hook group instance,
    Aws.instances: asker ids, Aws.instances_at: asker own_address addresses, Aws.mark_unhealthy: instance, Aws.put_item: table
      item condition names= values=, Aws.put_parameter: name value key, Aws.zone_ids: '', ConditionFailed: null,
    Denied: null, read_group: raw, read_instance: raw}
  quorate.swarm.engine: {Engine: docker_host timeout=, Engine.init: address overlay_cidr timeout=, Engine.join: address
      managers token timeout=, Engine.leave: timeout=, Engine.membership: '', Engine.nodes: '', Engine.prove_leadership: node_id,
    Engine.remove_node: node_id, Engine.swarm: '', Engine.tasks_alive: node_id, Engine.update_node: node * role=
      availability= labels=, EngineRefused: asked status said, Membership: state node_id= manages= cluster_id= error=,
    Membership.active: null, read_node: raw}
  quorate.swarm.local: {NodeEvents: docker_host, NodeEvents.close: '', NodeEvents.wait: seconds, answers: docker_host,
    ask: docker_host path timeout=, listening: addresses seconds, socket_path: docker_host}
  quorate.swarm.patience: {Backoff: first= most= factor= sleep= draw=, Backoff.draw: a b, Backoff.pauses: '', Backoff.rounds: deadline=,
    Backoff.sleep: null, Deadline: seconds clock=, Deadline.clock: null, Deadline.left: null, Deadline.passed: null}
  quorate.swarm.rendezvous: {ClaimStore: '*args **kwargs', ClaimStore.create_claim: claim, ClaimStore.read_claim: '',
    ClaimStore.read_plan: '', ClaimStore.replace_claim: nonce claim, Rendezvous: aws table, Rendezvous.create_claim: claim,
    Rendezvous.hold_epoch: holder number, Rendezvous.publish_addresses: claim, Rendezvous.read_claim: '', Rendezvous.read_plan: '',
    Rendezvous.replace_claim: nonce claim, Rendezvous.take_epoch: holder}
  quorate.swarm.services: {Workload: docker_host timeout=, Workload.raw_nodes: '', Workload.raw_services: '', Workload.raw_tasks: ''}
  quorate.swarm.snapshot: {Claim: state owner= nonce= expiry= cluster_id= addresses=, Claim.ready: null, Group: name
      desired instances= deleting=, Group.closing: null, GroupInstance: id lifecycle healthy= zone=, GroupInstance.ending: null,
    GroupInstance.here: null, GroupInstance.waits_to_end: null, Instance: id state address zone, Instance.ended: null,
    Node: id address role= state= availability= labels= reachability= leader= version= name= hostname=, Node.changing: null,
    Node.down: null, Node.instance: null, Node.member: null, Node.reachable: null, Node.ready: null, Plan: cluster
      survive zones slots pools launch_hook termination_hook token_parameter token_key managers_schedulable=, Plan.group_of: slot
      pool, Plan.home_of: group, PlannedPool: name group labels=, PlannedSlot: name zone group, Snapshot: now node_id
      instance_id cluster_id nodes plan= groups= zones= at_address= tasks= claim= claim_known= token_fresh=, Snapshot.me: null,
    read_plan: document}
