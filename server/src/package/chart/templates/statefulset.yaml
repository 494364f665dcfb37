{{- $name := .Release.Name }}
{{- $secret := .Values.existingSecret | default $name }}
{{- $archive := .Values.archive }}
{{- if and $archive.url $archive.claim }}{{ fail "set archive.url or archive.claim, not both" }}{{ end }}
{{- $archiveUrl := $archive.claim | empty | ternary $archive.url "file:///archive" }}
{{- /* After `helm upgrade --reuse-values` from an earlier chart, there is no value standbyOf. */}}
{{- $standby := .Values.standbyOf | default dict }}
{{- if and $standby.peers $standby.archive }}{{ fail "set standbyOf.peers or standbyOf.archive, not both" }}{{ end }}
{{- if and $standby.archive (not $archiveUrl) }}{{ fail "standbyOf.archive needs archive.url or archive.claim" }}{{ end }}
{{- $primary := $standby.archive | empty | ternary (join "," $standby.peers) $archiveUrl }}
{{- if and $primary $archive.restore }}{{ fail "set standbyOf or archive.restore, not both" }}{{ end }}
{{- if and $primary (not .Values.existingSecret) }}{{ fail "standbyOf needs existingSecret, with a copy of the primary's secret" }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "mainstay.metadata" (list . "") }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # No node is ready before a majority runs, so the pods must start together. Upgrades still go one by one.
  podManagementPolicy: Parallel
  # Without an explicit partition, a pod that is deleted during a stuck upgrade returns with its old spec.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "mainstay.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "mainstay.selector" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          {{- $peers := dict "matchLabels" (include "mainstay.selector" . | fromYaml) }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {{ toJson $peers }}}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm: {topologyKey: {{ . }}, labelSelector: {{ toJson $peers }}}
            {{- end }}
      containers:
        - name: node
          image: {{ .Values.image | quote }}
          args:
            - postgres
            {{- if $archiveUrl }}
            - {{ print "--ha.archive=" $archiveUrl | quote }}
            {{- end }}
            {{- range $key, $value := .Values.parameters }}
            - {{ print "--" $key "=" (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
            {{- end }}
          env:
            - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - name: MAINSTAY_PEERS
              value: {{ include "mainstay.pods" (list . (printf ".%s-nodes.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain)) }}
            - {name: MAINSTAY_SECRET, valueFrom: {secretKeyRef: {name: {{ $secret }}, key: cluster-secret}}}
            {{- with $primary }}
            - {name: MAINSTAY_STANDBY_OF, value: {{ quote . }}}
            {{- end }}
            - {name: MAINSTAY_MARKER, value: /marker/created}
            - {name: MAINSTAY_RESTORE, value: {{ $archive.restore | quote }}}
            - {name: MAINSTAY_RESTORE_OPTIONS, value: {{ $archive.restoreOptions | quote }}}
            - name: MAINSTAY_SETTINGS
              value: |
                security.tls.sql_optional = {{ not .Values.requireTls }}
                {{- if $archive.keySecret }}
                archive.key_file = /archive-key/key
                {{- end }}
                {{- .Values.settings | nindent 16 }}
            - {name: POSTGRES_USER, value: {{ .Values.user | quote }}}
            - {name: POSTGRES_DB, value: {{ .Values.database | quote }}}
            - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $secret }}, key: password}}}
          {{- with $archive.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ . }}}
          {{- end }}
          ports:
            - {name: sql, containerPort: 5432}
            - {name: grpc, containerPort: 7401}
            - {name: raft, containerPort: 7402}
            - {name: https, containerPort: 7403}
            - {name: discovery, containerPort: 7404}
          # An empty node waits for its peers, runs the first scripts or restores an archive: it gets a day.
          startupProbe:
            httpGet: {path: /liveness, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 43200
          # A restart cannot bring back a majority, so this check needs none.
          livenessProbe:
            httpGet: {path: /liveness, port: https, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /readiness, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 3
          resources: {{ toJson .Values.resources }}
          securityContext: &unprivileged
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: tmp, mountPath: /tmp}
            - {name: marker, mountPath: /marker}
            - {name: scripts, mountPath: /docker-entrypoint-initdb.d}
            {{- if $archive.claim }}
            - {name: archive, mountPath: /archive}
            {{- end }}
            {{- if $archive.keySecret }}
            - {name: archive-key, mountPath: /archive-key}
            {{- end }}
        - name: label-role
          image: {{ .Values.image | quote }}
          command: [/opt/mainstay/bin/container/label-role]
          args: [{{ $name }}-marker, {{ include "mainstay.pods" (list . "") }}]
          env:
            - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          resources:
            requests: {cpu: 20m, memory: 32Mi}
            limits: {memory: 64Mi}
          securityContext: *unprivileged
          volumeMounts:
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: marker, configMap: {name: {{ $name }}-marker, optional: true}}
        - {name: scripts, configMap: {name: {{ $name }}-scripts}}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
        {{- with $archive.claim }}
        - {name: archive, persistentVolumeClaim: {claimName: {{ . }}}}
        {{- end }}
        {{- with $archive.keySecret }}
        - {name: archive-key, secret: {secretName: {{ . }}}}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
