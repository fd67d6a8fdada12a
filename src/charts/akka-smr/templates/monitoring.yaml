{{- if .Values.monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "smr.baseName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  selector:
    matchLabels: {{- include "smr.selector" . | nindent 6 }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: 15s
      scheme: {{ include "smr.scheme" . }}
      {{- if empty .Values.application.image }}
      authorization: { credentials: {{ include "smr.readOnlyToken" . }} }
      {{- end }}
      {{- with .Values.tlsSecret }}
      tlsConfig:
        serverName: {{ include "smr.serviceHost" $ }}
        ca: { secret: { name: {{ quote . }}, key: ca.crt } }
      {{- end }}
{{- end }}
{{- if .Values.monitoring.alerts }}
{{- $file := .Files.Get "prometheus-alerts.yml" | fromYaml }}
{{- $groups := required "The chart's prometheus-alerts.yml has no rules. Copy it from docs/operations/monitoring." $file.groups }}
{{- /* Releases may have groups of the same name, and the leader in one must not hide that another has none. */}}
{{- range $groups }}
{{- range .rules }}
{{- $_ := regexReplaceAll "\\b(by|on) \\(" .expr "${1} (namespace, job, " | set . "expr" }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "smr.baseName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
