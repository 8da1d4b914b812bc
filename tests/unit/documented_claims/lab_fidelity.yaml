# Each simulated behavior that docs/maintainers/lab-fidelity.md lists, and the tests that show it.
request validation against botocore's models and documented limits:
  - test_validation.py::test_the_simulated_cloud_rejects_a_request_that_violates_the_aws_service_model
stale reads for 2 s after a write:
  - test_consistency.py::test_with_simulated_eventual_consistency_reads_alternate_between_old_and_new
new instances that EC2 does not know for 2 s:
  - test_consistency.py::test_with_simulated_eventual_consistency_a_new_instance_is_not_found_at_first
pages of at most one item:
  - test_consistency.py::test_simulated_pagination_starts_with_an_empty_page_and_has_one_item_per_page
lifecycle hooks:
  - test_lifecycle_hooks.py::test_lifecycle_hook_scenarios_reach_the_states_that_aws_documents
retained instances:
  - test_lifecycle_hooks.py::test_an_auto_scaling_group_with_a_retained_instance_cannot_be_force_deleted
heartbeat limits:
  - test_lifecycle_hooks.py::test_heartbeats_extend_a_lifecycle_action_to_at_most_100_timeouts
scale-in from the fullest zone:
  - test_instance_selection.py::test_scale_in_terminates_from_the_zones_with_most_instances_first
Spot notices:
  - test_spot.py::test_during_a_spot_notice_only_the_spot_requests_status_shows_the_interruption
unavailable zones:
  - test_capacity.py::test_launches_in_an_unavailable_zone_fail_with_a_reason_until_it_recovers
grants for customer managed keys:
  - test_instances.py::test_launches_with_a_customer_kms_key_fail_without_an_auto_scaling_grant
warm pools:
  - test_warm_pools.py::test_a_warm_pool_instance_runs_the_launch_hook_twice_and_stops_in_between
launch template settings:
  - test_instances.py::test_a_simulated_instance_has_every_setting_of_its_launch_template
full subnets:
  - test_instances.py::test_a_full_subnet_refuses_launches_until_addresses_are_free_again
spread placement groups:
  - test_placement_groups.py::test_a_placement_group_limits_instances_per_zone_and_cannot_be_deleted_in_use
network resources that are in use:
  - test_deletes_refused.py::test_a_vpc_with_any_dependent_resource_cannot_be_deleted
mount targets:
  - test_file_system.py::test_the_efs_setting_creates_an_encrypted_file_system_and_follows_zone_changes
instance types per zone:
  - test_preflight.py::test_preflight_refuses_a_zone_without_the_instance_types_and_lists_alternatives
volume states:
  - test_ebs.py::test_a_simulated_ebs_volume_goes_through_each_state_from_creation_to_deletion
client tokens:
  - test_ebs.py::test_retrying_ebs_create_volume_with_its_client_token_creates_no_second_volume
attachment rules:
  - test_ebs.py::test_an_ebs_attachment_needs_the_same_zone_a_free_device_name_and_a_free_slot
resize limits:
  - test_ebs.py::test_ebs_refuses_to_shrink_a_volume_overlap_resizes_or_resize_five_times_a_day
unusable keys:
  - test_ebs.py::test_a_disabled_kms_key_fails_ebs_attachments_at_once_and_new_volumes_later
zone outages:
  - test_ebs.py::test_a_zone_outage_fails_calls_on_its_ebs_volumes_but_not_restores_elsewhere
the loss of unflushed writes:
  - test_disks.py::test_a_lab_ebs_volume_keeps_only_synced_writes_and_lab_down_removes_its_devices
Data Lifecycle Manager:
  - test_lifecycle_policies.py::test_data_lifecycle_manager_uses_its_role_to_take_and_expire_ebs_snapshots
policy evaluation, checked against a second evaluator:
  - test_evaluation.py::test_the_labs_iam_evaluator_agrees_with_an_independent_one_on_any_policy
the permissions in the Service Authorization Reference:
  - test_required_permissions.py::test_each_aws_call_needs_exactly_its_documented_permissions
permissions boundaries:
  - test_limits.py::test_a_permissions_boundary_grants_nothing_and_limits_the_role
VPC endpoint policies:
  - test_limits.py::test_a_call_through_a_vpc_endpoint_must_be_allowed_by_its_policy
joining and leaving under Quorate's own policies:
  - test_permissions.py::test_nodes_join_and_leave_without_denials_under_the_default_permissions
trust policies:
  - test_role_sessions.py::test_assume_role_needs_a_trust_policy_for_the_caller_or_its_account
the limit on chained sessions:
  - test_role_sessions.py::test_a_chained_session_lasts_at_most_an_hour_whatever_the_role_allows
session permissions and bucket policies:
  - test_role_sessions.py::test_a_session_has_the_permissions_of_its_role_and_of_bucket_policies
credential expiry:
  - test_credentials.py::test_expired_instance_credentials_are_refused_and_new_ones_are_issued
ECR token permissions:
  - test_image_pushes.py::test_a_push_needs_a_repository_and_a_permission_for_each_step
  - test_container_registry.py::test_an_ecr_token_has_its_requesters_permissions_at_the_time_of_the_pull
IMDSv2:
  - test_metadata.py::test_imdsv1_requests_are_rejected
the metadata hop limit:
  - test_metadata.py::test_a_container_gets_no_imdsv2_token_with_a_hop_limit_of_one
engine configuration:
  - test_registries.py::test_every_engine_is_configured_before_its_first_start
load samples from real cgroups:
  - test_samples.py::test_sampled_cpu_memory_and_custom_metric_match_the_engine_statistics
IAM authorization of logins:
  - test_sessions.py::test_the_operator_iam_policy_allows_only_ssh_to_this_clusters_nodes
sshd with Instance Connect keys:
  - test_access.py::test_ssh_accepts_only_the_instance_connect_key_and_only_for_admin
throttling:
  - test_faults.py::test_simulated_throttling_uses_the_error_code_of_each_aws_service
metadata failures:
  - test_metadata.py::test_an_injected_metadata_fault_fails_its_path_the_given_number_of_times
clock skew:
  - test_credentials.py::test_the_simulated_cloud_refuses_a_signature_more_than_five_minutes_off
the isolation of the lab's control API from hosts:
  - test_cloud.py::test_extra_sockets_of_the_simulated_cloud_serve_aws_but_not_its_control_api
registration and draining around lifecycle hooks:
  - test_load_balancers.py::test_a_target_registers_after_launch_hooks_and_drains_before_termination
preserved client addresses and PROXY protocol v2:
  - test_forwarding.py::test_a_target_sees_the_client_ip_only_if_preserved_or_sent_by_proxy_protocol
TLS listeners:
  - test_forwarding.py::test_a_tls_listener_serves_the_acm_certificate_and_forwards_plain_text
ALPN policies:
  - test_forwarding.py::test_only_a_listener_with_an_alpn_policy_negotiates_a_protocol
  - test_forwarding.py::test_a_changed_alpn_policy_applies_to_new_connections_and_keeps_open_ones
cross-zone balancing:
  - test_forwarding.py::test_a_load_balancer_node_forwards_within_its_zone_unless_cross_zone_is_on
failing open:
  - test_forwarding.py::test_a_load_balancer_zone_without_a_healthy_target_leaves_dns_and_fails_open
security groups:
  - test_forwarding.py::test_security_groups_filter_traffic_to_the_load_balancer_and_to_its_targets
hairpin connections that hang:
  - test_forwarding.py::test_hairpin_connections_hang_if_the_client_address_is_preserved
virtual IPs on encrypted overlays:
  - test_mesh.py::test_a_virtual_ip_balances_requests_over_an_encrypted_overlay
"`verify` with the routing mesh":
  - test_mesh.py::test_cluster_verify_passes_with_the_mesh_virtual_ips_and_encryption
shared NFS 4.1 storage:
  - test_storage.py::test_a_task_keeps_its_efs_file_after_a_drain_moves_it_to_another_zone
durable volumes as hot-plugged NVMe devices:
  - test_volumes.py::test_a_durable_volume_on_a_vm_attaches_survives_a_reboot_grows_and_detaches
