{{- define "smr.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The name, namespace and labels of the release's main object of each kind. */}}
{{- define "smr.metadata" -}}
name: {{ .Release.Name | quote }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "smr.selector" . | nindent 2 }}
{{- end }}

{{- define "smr.scheme" -}}
{{ if .Values.tlsSecret }}https{{ else }}http{{ end }}
{{- end }}

{{- define "smr.serviceHost" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "smr.podDomain" -}}
{{ .Release.Name }}-pods.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The member list. It does not depend on "replicas", so scaling restarts no pod, and new pods cannot bootstrap a second group. */}}
{{- define "smr.members" -}}
{{- $prefix := "" }}
{{- if .Values.application.image }}
{{- $prefix = printf "akka.%s://%s@" (empty .Values.tlsSecret | ternary "tcp" "ssl.tcp") .Values.application.actorSystem }}
{{- end }}
{{- range $ordinal := until (int .Values.members) }}
{{- $pod := printf "%s-%d" $.Release.Name $ordinal }}
{{- if $ordinal }},{{ end }}{{ $pod }}={{ $prefix }}{{ $pod }}.{{ include "smr.podDomain" $ }}:{{ $.Values.ports.akka }}
{{- end }}
{{- end }}

{{- define "smr.token" -}}
{ name: {{ .Values.tokenSecret | quote }}, key: token }
{{- end }}

{{- define "smr.hocon" -}}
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
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "smr.validate" -}}
{{- $_ := required "toolImage is not set. Build src/Akka.Smr.Cli/Dockerfile, and name the image." .Values.toolImage }}
{{- $_ = required "tokenSecret is not set. Create a Secret with the key \"token\", and name it." .Values.tokenSecret }}
{{- if not (regexMatch "^[1-7]$" (toString .Values.members)) }}
{{- fail (printf "members is %v, but must be from 1 to 7." .Values.members) }}
{{- end }}
{{- if lt (int .Values.replicas) (int .Values.members) }}
{{- fail (printf "replicas is %v, but must be at least members, %v: those pods are voters." .Values.replicas .Values.members) }}
{{- end }}
{{- if not (has .Values.antiAffinity (list "required" "preferred")) }}
{{- fail (printf "antiAffinity is %v, but must be required or preferred." .Values.antiAffinity) }}
{{- end }}
{{- $name := printf "%s-%v.%s:%v" .Release.Name .Values.replicas (include "smr.podDomain" .) .Values.ports.akka }}
{{- if gt (len $name) 128 }}
{{- fail (printf "The node name %s has more than 128 characters. Choose a shorter release name." $name) }}
{{- end }}
{{- end }}
