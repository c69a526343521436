{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (eq $replicas 2) }}
{{- fail "replicas must be 1, or 3 or more: two nodes lose their quorum when either stops" }}
{{- end }}
{{- $rootKey := required "set rootKey.existingSecret to a Secret with the keys access-key and secret-key" .Values.rootKey.existingSecret }}
{{- range ternary .Values.buckets list (kindIs "slice" .Values.buckets) }}
{{- $_ := include "spillway.text" (list "a name in buckets" .) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "spillway.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "spillway.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "spillway.name" . }}-peers
  replicas: {{ $replicas }}
  # No pod of a cluster becomes ready alone.
  podManagementPolicy: Parallel
  # The other nodes learn a restarted pod's new address before the next pod stops.
  minReadySeconds: 60
  selector:
    matchLabels: {{- include "spillway.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- range $name, $value := merge (include "spillway.labels" . | fromYaml) (include "spillway.texts" (list "podLabels" .Values.podLabels) | fromJson) }}
        {{ $name }}: {{ $value | quote }}
        {{- end }}
      annotations: {{ merge (dict "checksum/configuration" (toJson .Values.configuration | sha256sum)) (include "spillway.texts" (list "podAnnotations" .Values.podAnnotations) | fromJson) | toJson }}
    spec:
      serviceAccountName: {{ .Values.serviceAccountName | quote }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 100
      securityContext: {{ toJson .Values.podSecurityContext }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ include "spillway.texts" (list "nodeSelector" .Values.nodeSelector) }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "spillway.selector" . | nindent 18 }}
        {{- end }}
      containers:
        - name: spillway
          image: {{ include "spillway.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [serve, --config, /etc/spillway/spillway.yaml]
          env:
            - name: SPILLWAY_ROOT_ACCESS_KEY
              valueFrom:
                secretKeyRef: {name: {{ quote $rootKey }}, key: access-key}
            - name: SPILLWAY_ROOT_SECRET_KEY
              valueFrom:
                secretKeyRef: {name: {{ quote $rootKey }}, key: secret-key}
            - name: SPILLWAY_BUCKETS
              value: {{ join "," .Values.buckets | quote }}
            {{- if gt $replicas 1 }}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: SPILLWAY_CLUSTER_ADDRESS
              value: "$(POD_NAME){{ include "spillway.peerSuffix" . }}"
            - name: SPILLWAY_CLUSTER_PEERS
              value: {{ include "spillway.peers" . | quote }}
            - name: SPILLWAY_CLUSTER_SECRET_FILE
              value: /run/secrets/cluster/cluster-secret
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            {{- range list "S3" "ADMIN" }}
            - name: SPILLWAY_{{ . }}_TLS_CERTIFICATE
              value: /run/secrets/tls/tls.crt
            - name: SPILLWAY_{{ . }}_TLS_KEY
              value: /run/secrets/tls/tls.key
            {{- end }}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: s3, containerPort: 9320}
            - {name: admin, containerPort: 9321}
            - {name: cluster, containerPort: 9322}
            - {name: raft, containerPort: 9323}
          # The admin port opens after the node has found its peers and copied the metadata: allow an hour.
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
          # Kubernetes removes the endpoint while it stops the pod, so connections still arrive for some seconds.
          lifecycle:
            preStop:
              exec: {command: [sleep, "10"]}
          resources: {{ toJson .Values.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/spillway}
            - {name: tmp, mountPath: /tmp}
            - {name: configuration, mountPath: /etc/spillway, readOnly: true}
            {{- if gt $replicas 1 }}
            - {name: cluster-secret, mountPath: /run/secrets/cluster, readOnly: true}
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
        {{- if .Values.config.files }}
        # Beside the node, because the admin token is in its data directory.
        - name: config
          image: {{ include "spillway.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /etc/spillway/apply.sh, /etc/spillway/folder{{ if .Values.config.prune }}, --prune{{ end }}]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          {{- with .Values.config.existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          resources: {{ toJson .Values.config.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/spillway, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: configuration, mountPath: /etc/spillway, readOnly: true}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
            {{- end }}
        {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: configuration
          configMap: {name: {{ include "spillway.name" . }}}
        {{- if gt $replicas 1 }}
        - name: cluster-secret
          secret:
            secretName: {{ required "set cluster.existingSecret to a Secret with the key cluster-secret" .Values.cluster.existingSecret | quote }}
            items: [{key: cluster-secret, path: cluster-secret}]
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ toJson .Values.persistence.size }}
