apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "smr.metadata" . | nindent 2 }}
spec:
  # Any two pods may be the majority of a shard, however many pods there are.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "smr.selector" . | nindent 6 }}
