apiVersion: v1
kind: Service
metadata:
  name: {{ include "spillway.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spillway.labels" . | nindent 4 }}
  annotations: {{ include "spillway.texts" (list "service.annotations" .Values.service.annotations) }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "spillway.selector" . | nindent 4 }}
  ports:
    - {name: s3, port: 9320, targetPort: s3}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "spillway.name" . }}-admin
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spillway.labels" . | nindent 4 }}
spec:
  # The dashboard must stay reachable when no pod is ready, to show why.
  publishNotReadyAddresses: true
  selector: {{- include "spillway.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: 9321, targetPort: admin}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "spillway.name" . }}-peers
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spillway.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Pods become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector: {{- include "spillway.selector" . | nindent 4 }}
  ports:
    - {name: cluster, port: 9322}
    - {name: raft, port: 9323}
