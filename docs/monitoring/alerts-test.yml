# Cases for alerts.yml: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: nothing is wrong
    interval: 1m
    input_series:
      - { series: 'up{job="spillway",instance="a"}', values: '1x600' }
      - { series: 'spillway_directory_up{instance="a"}', values: '1x600' }
      - { series: 'spillway_directory_free_bytes{instance="a"}', values: '50e9x600' }
      - { series: 'spillway_volume_score{instance="a",volume="v"}', values: '97x600' }
      - { series: 'spillway_alarms{instance="a",about="target"}', values: '0x600' }
      - { series: 'spillway_target_unproven_objects{instance="a",target="cold",cause="missing"}', values: '0x600' }
      - { series: 'spillway_target_unowned_objects{instance="a",target="cold"}', values: '0x600' }
      - { series: 'spillway_backup_age_seconds{instance="a",target="cold"}', values: '90000x600' }
      - { series: 'spillway_certificate_left_seconds{instance="a",port="s3"}', values: '2592000x600' }
      - { series: 'spillway_s3_requests_total{instance="a",operation="GetObject",status="200"}', values: '0+600x600' }
      - { series: 'spillway_tier_waiting_objects{instance="a",target="cold"}', values: '5x600' }
      - { series: 'spillway_tier_moved_objects_total{instance="a",target="cold"}', values: '0+1x600' }
    alert_rule_test:
      - { eval_time: 10h, alertname: SpillwayDown }
      - { eval_time: 10h, alertname: SpillwayDirectoryDown }
      - { eval_time: 10h, alertname: SpillwayDirectoryDiskFull }
      - { eval_time: 10h, alertname: SpillwayVolumeOut }
      - { eval_time: 10h, alertname: SpillwayAlarm }
      - { eval_time: 10h, alertname: SpillwayObjectsLost }
      - { eval_time: 10h, alertname: SpillwayObjectsUnowned }
      - { eval_time: 10h, alertname: SpillwayRequestsFail }
      - { eval_time: 10h, alertname: SpillwayMovesStandStill }
      - { eval_time: 10h, alertname: SpillwayBackupOld }
      - { eval_time: 10h, alertname: SpillwayCertificateEnds }
  - name: much is wrong
    interval: 1m
    input_series:
      - { series: 'up{job="spillway",instance="a"}', values: '0x600' }
      - { series: 'spillway_directory_free_bytes{instance="a"}', values: '1e9x600' }
      - { series: 'spillway_alarms{instance="a",about="target"}', values: '2x600' }
      - { series: 'spillway_target_unproven_objects{instance="a",target="cold",cause="missing"}', values: '2x600' }
      - { series: 'spillway_target_unowned_objects{instance="a",target="cold"}', values: '3x100 0x20 3x100' }
      - { series: 'spillway_backup_age_seconds{instance="a",target="cold"}', values: '259200x600' }
      - { series: 'spillway_certificate_left_seconds{instance="a",port="s3"}', values: '864000x600' }
      - { series: 'spillway_s3_requests_total{instance="a",operation="GetObject",status="200"}', values: '0+600x900' }
      - { series: 'spillway_s3_requests_total{instance="a",operation="GetObject",status="503"}', values: '0+600x900' }
      - { series: 'spillway_tier_waiting_objects{instance="a",target="cold"}', values: '5x900' }
      - { series: 'spillway_tier_moved_objects_total{instance="a",target="cold"}', values: '7x900' }
      - { series: 'spillway_target_calls_total{instance="a",target="cold",operation="put"}', values: '0+10x900' }
      - { series: 'spillway_target_failed_calls_total{instance="a",target="cold",operation="put"}', values: '0+5x900' }
    alert_rule_test:
      - eval_time: 5m
        alertname: SpillwayDown
        exp_alerts:
          - exp_labels: { severity: page, job: spillway, instance: a }
            exp_annotations: { summary: Spillway on a does not answer }
      - eval_time: 10m
        alertname: SpillwayDirectoryDiskFull
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations: { summary: The metadata disk of a has 953.7MiB left }
      - eval_time: 10m
        alertname: SpillwayAlarm
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, about: target }
            exp_annotations: { summary: 2 alarms about a target are active on a; spillway status shows them }
      - eval_time: 10m
        alertname: SpillwayObjectsLost
        exp_alerts:
          - exp_labels: { severity: page, instance: a, target: cold }
            exp_annotations: { summary: 2 objects in target cold are missing or altered; spillway object lost lists the affected objects }
      - eval_time: 110m
        alertname: SpillwayObjectsUnowned
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, target: cold }
            exp_annotations: { summary: '3 objects in target cold are orphaned (written by Spillway, but unreferenced)' }
      - eval_time: 2h
        alertname: SpillwayBackupOld
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, target: cold }
            exp_annotations: { summary: The last metadata backup of a in target cold is 3d 0h 0m 0s old }
      - eval_time: 2h
        alertname: SpillwayCertificateEnds
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, port: s3 }
            exp_annotations: { summary: The TLS certificate of the s3 port of a expires in 10d 0h 0m 0s }
      - eval_time: 20m
        alertname: SpillwayRequestsFail
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations: { summary: 50% of the S3 requests to a fail }
      - eval_time: 13h
        alertname: SpillwayMovesStandStill
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, target: cold }
            exp_annotations: { summary: '5 objects wait for target cold, and none was moved for six hours' }
      - eval_time: 40m
        alertname: SpillwayTargetFails
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a, target: cold }
            exp_annotations: { summary: 50% of the requests to target cold fail }
  - name: one recovery point stands still
    interval: 1m
    input_series:
      - { series: 'spillway_protection_recovery_point_age_seconds{instance="a",bucket="photos"}', values: '0+60x60' }
      - { series: 'spillway_protection_recovery_point_age_seconds{instance="a",bucket="logs"}', values: '70x60' }
    alert_rule_test:
      - eval_time: 30m
        alertname: SpillwayRecoveryPointOld
        exp_alerts:
          - exp_labels: { severity: page, instance: a, bucket: photos }
            exp_annotations: { summary: Losing a would lose more than 15 minutes of writes to bucket photos }
