{{- if not .Values.existingSecret }}
{{- $known := (lookup "v1" "Secret" .Release.Namespace .Release.Name).data | default dict }}
apiVersion: v1
kind: Secret
{{ include "mainstay.metadata" (list . "") }}
  annotations:
    # The volumes outlive the release, and their data still needs this password.
    helm.sh/resource-policy: keep
data:
  {{- range list "password" "cluster-secret" }}
  {{ . }}: {{ get $known . | default (randAlphaNum 40 | b64enc) }}
  {{- end }}
{{- end }}
