# Prometheus alert rules for Akka.Smr. Add this file to rule_files in prometheus.yml. ../monitoring.md describes the metrics.
#
# The rules combine the nodes of a group by its name. If one Prometheus scrapes several deployments with the same group names, add the
# label that tells them apart to each "by" and "on" clause. Alerts about shards are reported once for the region: the first rule derives
# the label "name" from a group's owner, so that the shard orders.7 counts as orders.
groups:
  - name: akka-smr
    rules:
      - record: smr_group:name
        expr: >-
          label_replace(group by (smr_group, smr_owner) (smr_replica_role{smr_owner!=""}), "name", "$1", "smr_owner", "(.+)")

      # The replicas of a standby site and of a halted site (role 7) are not members, and have no leader.
      - record: smr_node:member_role
        expr: >-
          smr_replica_role unless on (smr_group, smr_node) smr_standby_lag_entries unless on (smr_node) (smr_site_role == 7)

      # A member that is cut off sees a worse state than the leader does, so the best view counts.
      - record: smr_group:health
        expr: min by (smr_group) (smr_group_health and on (smr_group, smr_node) smr_node:member_role)

      - alert: SmrNoLeader
        expr: count by (name) (smr_group:name and on (smr_group) (max by (smr_group) (smr_node:member_role) < 4))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} group(s) of {{ $labels.name }} have no leader and accept no commands."
          description: Start the members that are down. See NoLeader in the troubleshooting guide.

      - alert: SmrGroupUnavailable
        expr: count by (name) (smr_group:name and on (smr_group) (smr_group:health == 2))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} group(s) of {{ $labels.name }} cannot write."
          description: Too many members are down, faulty or cut off, or the leader's handler is stuck. smr status names them.

      - alert: SmrGroupDegraded
        expr: count by (name) (smr_group:name and on (smr_group) (smr_group:health == 1))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} group(s) of {{ $labels.name }} are degraded, and may tolerate fewer failures."
          description: A member is down, faulty, cut off from its leader or behind, or has a warning. smr status names it.

      # Fault 5 is NotAMember, which is normal while a replica is added or removed.
      - alert: SmrReplicaFault
        expr: count by (smr_node) (smr_replica_fault != 0 != 5) unless on (smr_node) (smr_site_role == 7)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} replica(s) on {{ $labels.smr_node }} have a fault."
          description: The node's log and the dashboard name the fault. See the replica faults in the troubleshooting guide.

      - alert: SmrReplicaWarning
        expr: count by (smr_node, smr_reason) (smr_replica_warning)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} replica(s) on {{ $labels.smr_node }} have a problem of the kind {{ $labels.smr_reason }}."
          description: A snapshot has failed, content is lost in serialization, or a timer or effect cannot run. smr status has the details.

      - alert: SmrDiskFillingUp
        expr: >-
          count by (smr_node) (smr_disk_free_bytes / smr_disk_size_bytes < 0.1
          or (smr_disk_free_bytes / smr_disk_size_bytes < 0.4 and predict_linear(smr_disk_free_bytes[6h], 86400) < 0))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.smr_node }} is over 90 % full, or will be full within a day."
          description: Enlarge the volume, or limit the retention of events.

      - alert: SmrStorageNeedsOperator
        expr: count by (smr_node, smr_reason) (smr_storage_problem{smr_reason=~"disk_low|disk_full|memory_full|corrupt"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} replica(s) on {{ $labels.smr_node }} report {{ $labels.smr_reason }}."
          description: See the runbook "A disk is full, slow or corrupt". For memory_full, smr status names the remedy.

      - alert: SmrStorageDegraded
        expr: count by (smr_node, smr_reason) (smr_storage_problem{smr_reason!~"disk_low|disk_full|memory_full|corrupt"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} replica(s) on {{ $labels.smr_node }} report {{ $labels.smr_reason }}."
          description: A disk is slow or failing, memory is low, a repair takes long, or no scrub completes. See smr status and smr scrub.

      - alert: SmrCorruptionFound
        expr: count by (smr_node) (smr_storage_corruptions > 0 unless smr_storage_corruptions == smr_storage_corruptions offset 1h)
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} replica(s) on {{ $labels.smr_node }} have found corrupt data in the last hour."
          description: smr status shows whether it is repaired. Check the disk.

      - alert: SmrFrequentElections
        expr: count by (name) (smr_group:name and on (smr_group) (max by (smr_group) (increase(smr_leader_changes_total[15m])) > 8))
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} group(s) of {{ $labels.name }} changed their leader more than 8 times in 15 minutes."
          description: The network, the storage or a process stalls.

      - alert: SmrSlowJournal
        expr: histogram_quantile(0.99, sum by (smr_node, le) (rate(smr_journal_duration_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "1% of the journal writes on {{ $labels.smr_node }} take {{ $value | humanizeDuration }} or more."
          description: A leader steps down if a write takes longer than journal-stall-timeout, 1 s by default.

      - alert: SmrStateMachineBehind
        expr: >-
          count by (smr_node) (smr_replica_applied_index < smr_replica_commit_index offset 1m
          and on (smr_group, smr_node) smr_node:member_role)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} state machine(s) on {{ $labels.smr_node }} have not applied what was committed a minute ago."
          description: The handlers are too slow for the load, or one of them is stuck.

      - alert: SmrRequestsUnanswered
        expr: >-
          sum by (smr_node) (rate(smr_requests_total{smr_outcome=~"rejected|unknown"}[5m]))
          / sum by (smr_node) (rate(smr_requests_total[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests through {{ $labels.smr_node }} are rejected or have an unknown outcome."
          description: The label smr_reason names the rejections. See the troubleshooting guide.

      - alert: SmrRegionNeverSettles
        expr: max by (smr_region) (smr_region_moves + smr_region_handovers) > 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.smr_region }} has been moving replicas or slices for two hours."
          description: The dashboard shows the moves in progress. Check that their nodes are up.

      - alert: SmrRebalancingPaused
        expr: max by (smr_region) (smr_region_paused) == 1
        for: 12h
        labels: { severity: warning }
        annotations:
          summary: "Rebalancing of {{ $labels.smr_region }} has been paused for 12 hours."
          description: The region does not replace lost nodes until rebalancing is resumed.

      - alert: SmrPartialTransactions
        expr: max by (smr_region) (smr_region_partial_transactions) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.smr_region }} has lost a part of a transaction in a restore or a recovery."
          description: The node's log names the shards. Correct the aggregates, and call ResumeWithPartialTransactions.

      - alert: SmrSuspended
        expr: max by (name) (smr_group:name and on (smr_group) (max by (smr_group) (smr_replica_suspended) == 1))
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The timers and effects of {{ $labels.name }} have been suspended for an hour."
          description: A restore or recovery has suspended them. Run smr resume.

      - alert: SmrProjectionLagging
        expr: max by (smr_group, smr_projection) (smr_projection_lag_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The projection {{ $labels.smr_projection }} of {{ $labels.smr_group }} is {{ $value | humanizeDuration }} behind."
          description: Its consumer is stuck, paused or too slow. For a projection or subscriber, run "smr projection list".

      - alert: SmrBackupOverdue
        expr: min by (smr_group, smr_kind) (smr_backup_age_seconds) > 2 * max by (smr_group, smr_kind) (smr_backup_interval_seconds)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The newest good backup of {{ $labels.smr_group }} is {{ $value | humanizeDuration }} old."
          description: The nodes' logs and smr status name the cause. An age of decades means that no node can read the directory.

      - alert: SmrBackupFailing
        expr: max by (smr_group, smr_kind) (smr_backup_failing) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The scheduled backups of {{ $labels.smr_group }} fail, or their directory is unreadable."
          description: The nodes' logs and smr status name the cause.

      - alert: SmrArchiveLagging
        expr: min by (smr_group, smr_kind) (smr_archive_lag_seconds) > 3 * max by (smr_group, smr_kind) (smr_archive_interval_seconds) + 30
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The archive of {{ $labels.smr_group }} lags by {{ $value | humanizeDuration }}."
          description: Later commands cannot be restored. The nodes' logs and smr status name the cause.

      - alert: SmrStandbyLagging
        expr: count by (name) (smr_group:name and on (smr_group) (max by (smr_group) (smr_standby_lag_seconds) > 30))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} group(s) of {{ $labels.name }} have a standby replica that lags by more than 30 s."
          description: A promotion may lose that much. smr site status shows the cause.

      - alert: SmrSiteChangeIncomplete
        expr: count(smr_site_role >= 4 <= 6)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} node(s) are in a promotion or switch-over that has not completed, so no site takes commands."
          description: Repeat smr site promote or smr site switch-over.

      - alert: SmrSiteHalted
        expr: count(smr_site_role == 7)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} node(s) belong to a halted site, so the primary has no standby."
          description: The other site was promoted. Run smr site rejoin.

      - alert: SmrCertificateExpiring
        expr: min by (instance, listener) (akka_certificate_remaining_seconds) < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: Renew it, or its authority. If the alert stays, restart the node, which reads a single PKCS 12 file only once.
