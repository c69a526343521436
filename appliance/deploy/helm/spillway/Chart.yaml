apiVersion: v2
name: spillway
description: S3 object store that moves cold data to the cloud
type: application
# A release sets version and appVersion when it packages the chart.
version: 0.0.0
