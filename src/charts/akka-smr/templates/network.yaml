apiVersion: v1
kind: Service
metadata:
  name: {{ include "smr.serviceName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "smr.selector" . | nindent 4 }}
spec:
  selector: {{- include "smr.selector" . | nindent 4 }}
  ports:
    # A service mesh would take the name for the protocol. Ingresses refer to the name, so it is the same with TLS.
    - { name: http, port: {{ .Values.ports.http }}, targetPort: http{{ if .Values.tlsSecret }}, appProtocol: https{{ end }} }
    {{- if include "smr.etcdPort" . }}
    - { name: etcd, port: {{ .Values.ports.etcd }}, targetPort: etcd }
    {{- end }}
    {{- with int .Values.ports.kafka }}
    - { name: kafka, port: {{ . }}, targetPort: kafka }
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "smr.baseName" . }}-pods
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "smr.selector" . | nindent 4 }}
spec:
  clusterIP: None
  # Members must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "smr.selector" . | nindent 4 }}
  ports:
    - { name: akka, port: {{ .Values.ports.akka }}, targetPort: akka }
    - { name: metrics, port: {{ .Values.ports.http }}, targetPort: http{{ if .Values.tlsSecret }}, appProtocol: https{{ end }} }
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "smr.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "smr.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "smr.selector" . | nindent 14 }}
        {{- range .Values.networkPolicy.peers }}
        - {{ toJson . }}
        {{- end }}
    - ports:
        - port: {{ .Values.ports.http }}
        {{- if include "smr.etcdPort" . }}
        - port: {{ .Values.ports.etcd }}
        {{- end }}
        {{- with int .Values.ports.kafka }}
        - port: {{ . }}
        {{- end }}
{{- end }}
