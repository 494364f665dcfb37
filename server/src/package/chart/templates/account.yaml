# The container label-role may change this release's pods and its marker, and nothing else.
apiVersion: v1
kind: ServiceAccount
{{ include "mainstay.metadata" (list . "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "mainstay.metadata" (list . "") }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [patch], resourceNames: [{{ include "mainstay.pods" (list . "") }}]}
  - {apiGroups: [""], resources: [configmaps], verbs: [patch], resourceNames: [{{ .Release.Name }}-marker]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "mainstay.metadata" (list . "") }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ .Release.Namespace | quote }}}
