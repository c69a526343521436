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

{{/* A value as text, from (list NAME VALUE). Helm reads each number of a file as a float, so 1.10 has become 1.1. */}}
{{- define "spillway.text" -}}
{{- if kindIs "float64" (last .) -}}
{{- fail (printf "%s was read as a number, which may differ from what you wrote; put it in quotes" (first .)) -}}
{{- end -}}
{{- last . | toString -}}
{{- end -}}

{{/* A map as JSON whose values are all text, from (list NAME MAP). */}}
{{- define "spillway.texts" -}}
{{- $texts := dict -}}
{{- range $key, $value := last . -}}
{{- $_ := set $texts $key (include "spillway.text" (list (printf "%s.%s" (first $) $key) $value)) -}}
{{- end -}}
{{- toJson $texts -}}
{{- end -}}

{{/* Fails for a number with more digits than a float holds, such as a client ID, anywhere in (list NAME VALUE). */}}
{{- define "spillway.requireExact" -}}
{{- if or (kindIs "map" (last .)) (kindIs "slice" (last .)) -}}
{{- range $key, $value := last . -}}
{{- include "spillway.requireExact" (list (printf "%s.%v" (first $) $key) $value) -}}
{{- end -}}
{{- else if and (kindIs "float64" (last .)) (ge (last .) 9007199254740992.0) -}}
{{- include "spillway.text" . -}}
{{- end -}}
{{- end -}}

{{- define "spillway.image" -}}
{{- $repository := required "set image.repository to the repository to which you pushed the image" .Values.image.repository -}}
{{- $tag := include "spillway.text" (list "image.tag" (kindIs "invalid" .Values.image.tag | ternary "" .Values.image.tag)) | default .Chart.AppVersion -}}
{{- printf "%s:%s" $repository (required "set image.tag, or install the packaged chart" $tag) | quote -}}
{{- end -}}
