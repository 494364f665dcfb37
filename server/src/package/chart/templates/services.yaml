# Gives each pod its name. The nodes must find each other before any of them is ready.
apiVersion: v1
kind: Service
{{ include "mainstay.metadata" (list . "-nodes") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "mainstay.selector" . | nindent 4 }}
  ports:
    - {name: sql, port: 5432}
    - {name: grpc, port: 7401}
    - {name: https, port: 7403}
{{- /* A single node serves the reads, whether it leads or is a standby. */}}
{{- $reader := gt (int .Values.replicas) 1 | ternary "follower" "" }}
{{- range $suffix, $role := dict "-write" "leader" "-read" $reader }}
---
apiVersion: v1
kind: Service
{{ include "mainstay.metadata" (list $ $suffix) }}
spec:
  selector:
    {{- include "mainstay.selector" $ | nindent 4 }}
    {{- with $role }}
    mainstay/role: {{ . }}
    {{- end }}
  ports:
    - {name: sql, port: 5432}
{{- end }}
