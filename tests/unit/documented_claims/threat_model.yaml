# The first words of each guarantee in docs/reference/security.md, and the tests or scenarios that show it.
Unless `access` is `none`, `operatorPolicy` also gives:
  - test_sessions.py::test_the_operator_iam_policy_allows_only_ssh_to_this_clusters_nodes
The [`github` roles]:
  - test_github.py::test_only_the_branch_gets_the_role_and_the_provider_outlives_the_stack
Each node has its own key, certificate:
  - test_hosts.py::test_each_lab_host_has_private_paths_and_cannot_see_the_disk_of_another
Workers have the worker token and their:
  - test_compromised.py::test_a_worker_disk_holds_no_manager_secrets
"`operatorPolicy` allows drains, manager rolls and pool":
  - test_operators.py::test_the_operator_iam_policy_cannot_read_the_claim_or_resize_a_manager_group
Backups contain every secret and the CA:
  - test_backups.py::test_operators_list_backups_but_only_the_recovery_policy_reads_them
Workers cannot read backups, and managers cannot:
  - test_backups.py::test_managers_cannot_delete_or_overwrite_backups_and_workers_cannot_read_them
Nodes can only append to logs, and:
  - test_logs.py::test_nodes_may_only_append_logs_and_workers_not_to_the_manager_log_group
An operator's SSH key grants nothing without:
  - test_access.py::test_ssh_accepts_only_the_instance_connect_key_and_only_for_admin
With `ecr`, managers and nodes with ECR:
  - test_granted_actions.py::test_with_ecr_only_managers_get_pull_permissions_and_the_plan_names_the_registry
Parameter Store has the worker token:
  - test_trust.py::test_the_manager_join_token_is_not_stored_in_parameter_store
Node roles cannot decrypt variables:
  - test_github.py::test_with_an_existing_provider_the_role_reads_variables_and_nodes_cannot
The table, Pulumi state, user data, tags:
  - test_trust.py::test_no_join_token_is_in_pulumi_state_the_table_user_data_tags_or_logs
  - test_trust.py::test_no_process_command_line_contains_a_join_token
A health probe's output stays on its:
  - test_service_health.py::test_deploy_and_status_show_failed_health_check_output_that_is_not_in_dynamodb
The role can read the claim, worker:
  - test_compromised.py::test_worker_credentials_are_denied_every_aws_call_that_could_control_a_manager
It cannot affect other pools or clusters:
  - test_permissions.py::test_workers_may_complete_only_their_pools_hooks_and_managers_their_clusters
  - test_pool_isolation.py::test_a_compromised_worker_cannot_complete_the_lifecycle_hook_of_another_group
"`workerPolicies` apply to one pool, within `permissionsBoundary`":
  - test_permissions.py::test_extra_iam_policies_apply_only_to_their_role_and_within_its_boundary
Stolen credentials work anywhere for up to:
  - test_permissions.py::test_with_endpoints_node_credentials_are_denied_outside_the_vpc
Data can be exfiltrated over HTTPS. `egress::
  - test_perimeter.py::test_every_vpc_endpoint_policy_allows_only_this_account
The token can join more workers from:
  - test_compromised.py::test_worker_credentials_allow_the_calls_that_a_worker_needs
Such nodes can receive tasks, but are:
  - test_decide_cases.py::test_the_steward_makes_the_expected_decision_at_each_poll_of_a_scenario_file
  - stranger.json
  - two-nodes-at-one-address.json
The local engine cannot promote the node:
  - test_compromised.py::test_a_worker_engine_rejects_swarm_management_commands
Managers reject control requests with a worker:
  - test_compromised.py::test_managers_reject_control_api_calls_made_with_a_worker_certificate
Forged user data or hostnames do not:
  - test_trust.py::test_a_worker_whose_user_data_claims_to_be_a_manager_is_never_promoted
"Only Swarm's ports are reachable: 2377 on":
  - test_firewall.py::test_a_worker_reaches_only_the_ports_that_the_security_groups_allow
Other nodes' metrics are unreachable:
  - test_security_groups.py::test_only_managers_can_reach_the_sampler_port_of_nodes
Forged metrics affect only services on that:
  - test_collecting.py::test_load_samples_that_a_node_reports_for_tasks_of_another_node_are_ignored
  - test_collecting.py::test_no_load_sample_scales_a_service_beyond_its_min_and_max_replicas
Packets with spoofed addresses are dropped:
  - test_firewall.py::test_packets_with_a_spoofed_source_address_are_dropped
"Containers cannot forge [PROXY headers](../clusters/networking.md#client-addresses). With the":
  - test_web.py::test_a_proxy_protocol_header_forged_by_a_task_is_rejected
  - test_mesh_stack.py::test_a_firewall_rule_stops_a_task_from_forging_a_proxy_protocol_header
Containers cannot reach their node's IAM credentials:
  - test_metadata.py::test_a_container_gets_no_imdsv2_token_with_a_hop_limit_of_one
  - test_samples.py::test_a_container_cannot_read_load_samples_from_its_nodes_sampler
The role can write the token, claim:
  - test_compromised.py::test_manager_credentials_are_denied_aws_calls_beyond_managing_swarm_membership
It can terminate workers and scale pools:
  - test_autoscale_permissions.py::test_a_manager_may_resize_every_pool_and_pulumi_up_keeps_the_size
It cannot modify clusters with similar names:
  - test_permissions.py::test_workers_may_complete_only_their_pools_hooks_and_managers_their_clusters
"With `egress: endpoints`, its credentials work only":
  - test_pool_isolation.py::test_node_credentials_are_denied_outside_the_vpc
Its KMS access covers the worker token:
  - test_roles.py::test_manager_and_worker_iam_roles_allow_needed_aws_calls_and_deny_risky_ones
Only EC2 can assume node roles:
  - test_roles.py::test_only_ec2_may_assume_the_node_roles
An unmodified steward changes nothing in AWS:
  - test_permissions.py::test_an_instance_is_not_terminated_while_iam_denies_the_leaders_epoch_write
A node leaves a swarm whose ID:
  - test_swarm.py::test_a_node_that_joins_the_wrong_cluster_leaves_it_and_prints_why
The Pulumi program reveals names, addresses and:
  - test_program.py::test_no_resource_input_contains_a_join_token
Nodes are unreachable from outside the cluster:
  - test_security_groups.py::test_no_security_group_ingress_rule_allows_a_source_outside_the_cluster
"With `egress: public`, only security groups":
  - test_public_egress.py::test_public_nodes_need_no_nat_gateway_and_admit_only_security_groups
  - test_external_clients.py::test_a_public_node_opens_no_port_not_even_one_that_a_service_publishes
"`ingress` opens only listener ports, to the":
  - test_load_balancer.py::test_only_listener_ports_are_open_and_nodes_accept_only_load_balancer_traffic
"`metricsFrom` exposes current metrics and service names":
  - test_sampling.py::test_a_sampler_client_that_is_not_a_manager_can_read_only_the_latest_samples
SSH is available only through Session Manager:
  - test_contents.py::test_sshd_listens_only_on_loopback_and_rejects_root_and_passwords
Packages are verified by hash or signature:
  - test_contents.py::test_the_agents_installed_packages_match_its_lock_file
Packages never update automatically:
  - test_contents.py::test_the_image_has_no_automatic_package_updates
Only root can modify the agent:
  - test_contents.py::test_the_agent_in_the_image_can_be_imported_and_its_files_are_not_writable
Images contain no secrets, keys, shell history:
  - test_contents.py::test_the_image_contains_no_private_keys_or_aws_access_keys
  - test_contents.py::test_the_build_leaves_no_keys_shell_history_or_logs_in_the_image
The SBOM lists every package:
  - test_contents.py::test_the_images_bill_of_materials_is_valid_and_lists_every_package
A worker cannot call EC2, or read:
  - test_volume_permissions.py::test_iam_lets_a_worker_read_only_its_own_volume_grants_and_report_its_own_mounts
A manager cannot delete a volume or:
  - test_volume_permissions.py::test_iam_lets_managers_manage_only_their_clusters_ebs_volumes_and_delete_none
"`recoveryPolicy` can delete the cluster's volumes, and":
  - test_volume_permissions.py::test_a_new_stack_can_adopt_and_attach_a_durable_volume_of_a_destroyed_stack
The snapshot role, which only Data Lifecycle:
  - test_volume_permissions.py::test_the_ebs_snapshot_role_creates_and_expires_snapshots_within_its_iam_boundary
Only a task that selects a [role](../clusters/service-roles.md):
  - test_role_endpoint.py::test_a_task_on_the_host_network_or_without_a_role_has_no_listener
Only managers can assume the roles:
  - test_service_roles.py::test_only_managers_can_assume_service_roles_and_only_from_the_vpc
A node gets only the roles of:
  - test_role_credentials.py::test_managers_issue_a_role_only_to_the_node_that_runs_the_task
A task that was told to stop:
  - test_role_grants.py::test_a_foreign_or_stopped_task_or_an_unlabelled_node_gets_no_role
Nodes and managers authenticate each other with:
  - test_role_issuer_server.py::test_the_issuer_ignores_a_client_without_a_certificate_of_this_swarm
  - test_role_issuer_server.py::test_a_node_trusts_an_issuer_only_once_it_has_a_manager_certificate
A manager serves each node at most:
  - test_role_issuer_server.py::test_a_node_that_exceeds_its_rate_limit_does_not_affect_another
Credentials stay in memory and on the:
  - test_role_credentials.py::test_credentials_of_tasks_reach_no_disk_log_or_table
Tasks' requests are parsed without privileges or:
  - test_role_endpoint.py::test_the_process_that_reads_requests_of_tasks_has_no_privileges_or_network
Only its owner can read an export:
  - test_commands.py::test_an_export_is_private_and_unusable_until_it_is_whole
The URL of `--from-server` is not printed:
  - test_commands.py::test_a_server_import_hides_its_url_and_loads_again_after_a_manual_start
  - test_sources.py::test_an_invalid_url_is_not_quoted
An archive cannot write outside its volume:
  - test_store.py::test_a_bad_archive_is_refused_with_its_cause_and_leaves_nothing
  - test_store.py::test_an_absolute_name_stays_inside_the_volume
The lab enforces IAM policies and security:
  - test_permissions.py::test_a_missing_iam_permission_blocks_a_new_worker_and_the_lab_names_it
  - test_firewall.py::test_a_removed_security_group_rule_blocks_a_worker_and_is_reported_until_fixed
  - test_denials.py::test_the_lab_refuses_an_aws_request_with_an_ambiguous_action
