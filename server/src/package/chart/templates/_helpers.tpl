{{- define "mainstay.selector" -}}
app.kubernetes.io/name: mainstay
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The metadata of an object, from a list of the root context and the suffix of the object's name. */}}
{{- define "mainstay.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ print $root.Release.Name (last .) | quote }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "mainstay.selector" $root | nindent 4 }}
    app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end }}

{{/* The names of all pods with commas between them, from a list of the root context and a suffix. */}}
{{- define "mainstay.pods" -}}
{{- $root := first . -}}
{{- range $index := until (int $root.Values.replicas) }}{{ if $index }},{{ end }}{{ $root.Release.Name }}-{{ $index }}{{ last $ }}{{ end }}
{{- end }}
