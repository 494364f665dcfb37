apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "mainstay.metadata" (list . "") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "mainstay.selector" . | nindent 6 }}
