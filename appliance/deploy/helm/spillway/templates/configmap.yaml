{{- include "spillway.requireExact" (list "configuration" .Values.configuration) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "spillway.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spillway.labels" . | nindent 4 }}
data:
  spillway.yaml: {{ toJson .Values.configuration | quote }}
  {{- with .Values.config.files }}
  {{- $_ := required "config.files needs appliance.yaml; begin with: spillway config export" (index . "appliance.yaml") }}
  apply.sh: {{ $.Files.Get "files/apply.sh" | quote }}
  # One key for all files, so that a new file restarts no pod.
  folder: |
    {{- range $path, $text := . }}
    {{- if or (not (regexMatch "^([\\w-]+/)*\\w[\\w.-]*$" $path)) (hasPrefix "secrets/" $path) }}
    {{- fail (printf "config.files cannot hold %s; use paths such as buckets/photos.yaml, and config.existingSecret for secrets" $path) }}
    {{- end }}
    {{ $path }} {{ b64enc $text }}
    {{- end }}
  {{- end }}
