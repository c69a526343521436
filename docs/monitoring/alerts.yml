# Alert rules for Prometheus. docs/reference/alarms.md gives the cause and remedy of each.
groups:
  - name: spillway
    rules:
      - alert: SpillwayDown
        expr: up{job="spillway"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: Spillway on {{ $labels.instance }} does not answer
      - alert: SpillwayDirectoryDown
        expr: spillway_directory_up == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: The metadata store of {{ $labels.instance }} does not answer, so no object can be read or written
      - alert: SpillwayGroupWithoutQuorum
        expr: spillway_groups_tolerance < 0 and spillway_groups > 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: A metadata group has no quorum as seen from {{ $labels.instance }}; run spillway cluster groups
      - alert: SpillwayDirectoryDiskFull
        expr: spillway_directory_free_bytes < 2e9
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The metadata disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left
      - alert: SpillwayVolumeOut
        expr: spillway_volume_score == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: Volume {{ $labels.volume }} of {{ $labels.instance }} accepts no new objects
      - alert: SpillwayVolumeFillsUp
        expr: spillway_volume_free_bytes / spillway_volume_capacity_bytes < 0.1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: Volume {{ $labels.volume }} of {{ $labels.instance }} is {{ $value | humanizePercentage }} free
      - alert: SpillwayAlarm
        expr: spillway_alarms > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} alarms about a {{ $labels.about }} are active on {{ $labels.instance }}; spillway status shows them'
      - alert: SpillwayObjectsLost
        expr: sum by (instance, target) (spillway_target_unproven_objects) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} objects in target {{ $labels.target }} are missing or altered; spillway object lost lists the affected objects'
      - alert: SpillwayObjectsUnowned
        # Each listing counts from 0 again, which must not end the alert.
        expr: max_over_time(spillway_target_unowned_objects[1h]) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} objects in target {{ $labels.target }} are orphaned (written by Spillway, but unreferenced)'
      - alert: SpillwayRequestsFail
        expr: >
          sum by (instance) (rate(spillway_s3_requests_total{status=~"5.."}[5m]))
          / sum by (instance) (rate(spillway_s3_requests_total[5m])) > 0.01
        for: 10m
        labels: { severity: page }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the S3 requests to {{ $labels.instance }} fail'
      - alert: SpillwayWritesSlow
        expr: >
          histogram_quantile(0.95, sum by (instance, le) (rate(spillway_s3_request_seconds_bucket{operation="PutObject"}[10m]))) > 5
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: The p95 PUT latency on {{ $labels.instance }} is above 5 seconds
      - alert: SpillwayMovesStandStill
        expr: >
          sum by (instance, target) (spillway_tier_waiting_objects{target!="here"}) > 0
          unless on (instance, target) sum by (instance, target) (increase(spillway_tier_moved_objects_total[6h])) > 0
        for: 6h
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} objects wait for target {{ $labels.target }}, and none was moved for six hours'
      - alert: SpillwayTargetFails
        expr: >
          sum by (instance, target) (rate(spillway_target_failed_calls_total[15m]))
          / sum by (instance, target) (rate(spillway_target_calls_total[15m])) > 0.2
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to target {{ $labels.target }} fail'
      - alert: SpillwayBackupOld
        expr: spillway_backup_age_seconds > 2 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: The last metadata backup of {{ $labels.instance }} in target {{ $labels.target }} is {{ $value | humanizeDuration }} old
      - alert: SpillwayRecoveryPointOld
        # Raise the limit if a policy's "every" is longer than five minutes.
        expr: spillway_protection_recovery_point_age_seconds > 900
        for: 10m
        labels: { severity: page }
        annotations:
          summary: Losing {{ $labels.instance }} would lose more than 15 minutes of writes to bucket {{ $labels.bucket }}
      - alert: SpillwayCertificateEnds
        expr: spillway_certificate_left_seconds < 14 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: The TLS certificate of the {{ $labels.port }} port of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
      - alert: SpillwayFilesRunOut
        expr: spillway_process_files_open_files / spillway_process_files_max_files > 0.8
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: Spillway on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its open-file limit
      - alert: SpillwayLogLinesDropped
        expr: increase(spillway_log_dropped_lines_total[15m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: The log {{ $labels.log }} of {{ $labels.instance }} lost {{ $value | humanize }} lines, its disk is too slow
