{{/* Short enough for the suffixes that Kubernetes adds to the name of a StatefulSet. */}}
{{- define "spillway.name" -}}
{{- ternary .Release.Name (printf "%s-spillway" .Release.Name) (contains "spillway" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{- define "spillway.selector" -}}
app.kubernetes.io/name: spillway
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "spillway.labels" -}}
{{ include "spillway.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* What follows a pod's name in its cluster address. */}}
{{- define "spillway.peerSuffix" -}}
.{{ include "spillway.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}:9322
{{- end -}}

{{- define "spillway.peers" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ include "spillway.name" $ }}-{{ $i }}{{ include "spillway.peerSuffix" $ }}
{{- end -}}
{{- end -}}
