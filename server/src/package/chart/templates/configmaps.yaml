# The leader adds the key `created`. From then on, empty nodes create no new cluster.
apiVersion: v1
kind: ConfigMap
{{ include "mainstay.metadata" (list . "-marker") }}
---
apiVersion: v1
kind: ConfigMap
{{ include "mainstay.metadata" (list . "-scripts") }}
data: {{ toJson .Values.initScripts }}
