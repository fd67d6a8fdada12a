apiVersion: v1
kind: ConfigMap
metadata: {{- include "smr.metadata" . | nindent 2 }}
data:
  node.conf: {{ include "smr.hocon" . | quote }}
  # The scaling job runs before Helm updates this, and so reads the current number of pods, also in a rollback.
  replicas: "{{ .Values.replicas }}"
