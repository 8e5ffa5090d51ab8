# SPDX-License-Identifier: GPL-2.0-or-later
# Alerts on the metrics of relevo, for rule_files of prometheus.yml. Each node answers for the whole
# cluster, so that a service counts as down only if no node sees it run.
groups:
  - name: relevo
    rules:
      - alert: ServiceDown
        expr: >-
          max by (service) (relevo_service_up) == 0 and max by (service) (relevo_service_wanted) == 1
          unless on (service) relevo_service_waits_for_host == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} runs nowhere"
      - alert: HostDownWithItsVMs
        expr: >-
          max by (node) (relevo_service_waits_for_host) == 1
          and on (node) relevo_node_state{state=~"off|lost"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is down, and so are its VMs without failover"
      - alert: NoBackendUp
        expr: >-
          max by (service, node) (relevo_balancer_backends{state=~"up|unchecked"}) == 0
          and max by (service, node) (relevo_balancer_backends{state="down"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The load balancer of {{ $labels.service }} on {{ $labels.node }} has no backend that is up"
      - alert: ServiceWouldNotSurvive
        expr: >-
          min by (service, site) (relevo_service_survives_site_loss) == 0
          unless on (site) relevo_site_loss_needs_person == 1
          unless on (service) relevo_service_waits_for_host
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} would not start if {{ $labels.site }} failed now; relevo status shows why"
      - alert: ServiceWouldNotSurviveItsHost
        expr: >-
          min by (service, node) (relevo_service_survives_host_failure) == 0
          unless on (service) relevo_service_waits_for_host
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} would not start if {{ $labels.node }} failed now; relevo status shows why"
      - alert: SiteLossNeedsPerson
        expr: max by (site) (relevo_site_loss_needs_person) == 1
        for: 10m
        labels: {severity: info}
        annotations:
          summary: "If site {{ $labels.site }} is lost, failover is manual; relevo join --watchdog changes that"
      - alert: ClusterWithoutFencing
        expr: min(relevo_cluster_fencing_enabled) == 0 unless count(count by (node) (relevo_node_state)) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Fencing is off"
      - alert: ClusterDown # the other metrics are missing then
        expr: max(relevo_cluster_up) == 0 or absent(relevo_cluster_up)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Pacemaker answers on no node"
      - alert: ClusterWithoutQuorum
        expr: max(relevo_cluster_quorate) == 0
        labels: {severity: critical}
        annotations:
          summary: "No part of the cluster has quorum"
      - alert: ReplicasDiffer
        expr: min by (mirror) (relevo_mirror_verify_equal) == 0
        labels: {severity: warning}
        annotations:
          summary: "The replicas of {{ $labels.mirror }} have failed their verification; relevo status has details"
      - alert: BackupOverdue # needs a limit from relevo backup --max-age
        expr: max by (service) (relevo_service_backup_overdue) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} has no recent backup; relevo status has details"
      - alert: MirrorCopyBad
        expr: max by (mirror, node) (relevo_mirror_copy_good) == 0 unless on (mirror) relevo_mirror_resync_ratio
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The replica of {{ $labels.mirror }} on {{ $labels.node }} is not ready for a failover, and is not being synchronised"
