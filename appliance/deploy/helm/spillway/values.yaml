image:
  # Required: the repository to which you pushed the image.
  repository: ""
  # Defaults to the version of a packaged chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# 1 for a single node, 3 or more for a cluster. Decommission a node before you lower it.
replicas: 1

rootKey:
  # Required: a Secret with the keys access-key and secret-key. A changed key replaces the old one when the pods restart.
  existingSecret: ""

cluster:
  # Required for a cluster: a Secret with the key cluster-secret, of at least 32 random characters.
  existingSecret: ""
  # The DNS domain of the Kubernetes cluster. It cannot change after the first start.
  domain: cluster.local

# Buckets to create at the first start.
buckets: []

# The content of spillway.yaml (docs/reference/configuration.md). The chart sets data, the addresses and the peers.
configuration: {}

# A configuration folder (docs/guides/config.md), which the container "config" of the first pod applies.
config:
  # The text of each file by its path, such as appliance.yaml and buckets/photos.yaml.
  files: {}
  # Also remove the policies, prices, webhooks, alerts and optional settings that the files lack.
  prune: false
  # A Secret whose keys are the variables that the files name, such as the "recovery-key" of a target.
  existingSecret: ""
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 512Mi}

tls:
  # A Secret of the type kubernetes.io/tls, for the S3 and admin ports. Without it, S3 uses plain HTTP, and each pod
  # generates a certificate for its admin port.
  existingSecret: ""

persistence:
  size: 100Gi
  # The file system must support extended attributes. Empty selects the default class.
  storageClass: ""

service:
  # Of the S3 service. The admin service is always ClusterIP.
  type: ClusterIP
  annotations: {}

resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 2Gi}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 9320
  runAsGroup: 9320
  fsGroup: 9320
  # Otherwise every start walks all chunk files and makes the key files group-readable.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Empty requires a separate Kubernetes node for each pod, so that one host cannot take the quorum with it.
affinity: {}
nodeSelector: {}
tolerations: []
podAnnotations: {}
# AKS workload identity needs azure.workload.identity/use: "true".
podLabels: {}
serviceAccountName: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
