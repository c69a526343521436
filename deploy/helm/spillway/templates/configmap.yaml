apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "spillway.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spillway.labels" . | nindent 4 }}
data:
  spillway.yaml: {{ toJson .Values.configuration | quote }}
