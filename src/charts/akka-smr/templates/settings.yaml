# The settings may contain passwords.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "smr.baseName" . }}-settings
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "smr.selector" . | nindent 4 }}
data:
  node.conf: {{ include "smr.hocon" . | b64enc | quote }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "smr.metadata" . | nindent 2 }}
data:
  # The scaling job runs before Helm updates this, and so reads the current number of pods, also in a rollback.
  replicas: "{{ .Values.replicas }}"
