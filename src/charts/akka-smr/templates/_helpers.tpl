{{- define "smr.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The name, namespace and labels of the release's main object of each kind. */}}
{{- define "smr.metadata" -}}
name: {{ include "smr.baseName" . | quote }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "smr.selector" . | nindent 2 }}
{{- end }}

{{- define "smr.scheme" -}}
{{ if .Values.tlsSecret }}https{{ else }}http{{ end }}
{{- end }}

{{/* The member list. It does not depend on "replicas", so scaling restarts no pod, and new pods cannot bootstrap a second group. */}}
{{- define "smr.members" -}}
{{- $prefix := "" }}
{{- if .Values.application.image }}
{{- $prefix = printf "akka.%s://%s@" (empty .Values.tlsSecret | ternary "tcp" "ssl.tcp") .Values.application.actorSystem }}
{{- end }}
{{- range $ordinal := until (int .Values.members) }}
{{- $pod := printf "%s-%d" (include "smr.baseName" $) $ordinal }}
{{- if $ordinal }},{{ end }}{{ $pod }}={{ $prefix }}{{ $pod }}.{{ include "smr.podDomain" $ }}:{{ $.Values.ports.akka }}
{{- end }}
{{- end }}

{{/* The port of the server's etcd API, or nothing if there is none. */}}
{{- define "smr.etcdPort" -}}
{{ if not .Values.application.image }}{{ with int .Values.ports.etcd }}{{ . }}{{ end }}{{ end }}
{{- end }}

{{- define "smr.token" -}}
{ name: {{ .Values.tokenSecret | quote }}, key: token }
{{- end }}

{{/* The token with which Prometheus scrapes the server. It can neither read data nor change anything. */}}
{{- define "smr.readOnlyToken" -}}
{ name: {{ .Values.tokenSecret | quote }}, key: read-only-token }
{{- end }}

{{/* The Secrets with the authorities of the server's clients, by port. */}}
{{- define "smr.clientSecrets" -}}
{{- with (.Values.server | default dict).etcdClientsSecret }}
etcd: {{ quote . }}
{{- end }}
{{- with (.Values.server | default dict).kafkaClientsSecret }}
kafka: {{ quote . }}
{{- end }}
{{- end }}

{{- define "smr.hocon" -}}
{{- range $port, $_ := include "smr.clientSecrets" . | fromYaml -}}
akka.smr.{{ eq $port "etcd" | ternary "coordination" "topics" }}.{{ $port }}.tls.client-authorities = "/etc/smr/{{ $port }}-clients/ca.crt"
{{ end }}
{{- if and .Values.tlsSecret .Values.application.image -}}
akka.remote.dot-netty.tcp {
  transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
  sockets.trusted-authorities = "/etc/smr/tls/ca.crt"
  enable-ssl = true
  ssl.require-mutual-authentication = true
  ssl.certificate.path = "/etc/smr/tls"
}
{{ end }}
{{- .Values.hocon | default "akka.smr {}" }}
{{- end }}

{{/* The settings that the nodes' pods share with the pod of the scaling job. */}}
{{- define "smr.podSettings" -}}
# A Service called "smr" would otherwise define variables such as SMR_PORT.
enableServiceLinks: false
{{- if .Values.openShift }}
securityContext: {{ omit (.Values.podSecurityContext | default dict) "runAsUser" "fsGroup" | toJson }}
{{- else }}
securityContext: {{ toJson .Values.podSecurityContext }}
{{- end }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}
