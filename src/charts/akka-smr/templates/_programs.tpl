{{/* The variables of an application: those that "dotnet new smr" reads. */}}
{{- define "smr.applicationEnv" -}}
{{- /* Kestrel uses a renewed certificate only for endpoints in its own section, and not for those in ASPNETCORE_URLS. */ -}}
- { name: Kestrel__Endpoints__Web__Url, value: "{{ include "smr.scheme" . }}://0.0.0.0:{{ .Values.ports.http }}" }
- { name: Members, value: {{ include "smr.members" . | quote }} }
- { name: Node__Host, value: 0.0.0.0 }
- { name: Node__PublicHost, value: "$(POD_NAME).{{ include "smr.podDomain" . }}" }
- { name: Node__Port, value: "{{ .Values.ports.akka }}" }
- { name: Node__Zone, value: $(POD_ZONE) }
- { name: Node__DataFolder, value: /data/node }
- { name: Node__Settings, value: /etc/smr/settings/node.conf }
- { name: Smr__Token, valueFrom: { secretKeyRef: {{ include "smr.token" . }} } }
{{- if .Values.tlsSecret }}
- { name: Kestrel__Endpoints__Web__Certificate__Path, value: /etc/smr/tls/tls.crt }
- { name: Kestrel__Endpoints__Web__Certificate__KeyPath, value: /etc/smr/tls/tls.key }
{{- end }}
{{- if .Values.monitoring.serviceMonitor }}
- { name: Smr__Prometheus, value: "true" }
{{- end }}
{{- end }}

{{/* The variables of "smr serve". A pod whose address is not in the member list is a proxy. */}}
{{- define "smr.serverEnv" -}}
- { name: SMR_MEMBERS, value: {{ include "smr.members" . | quote }} }
- { name: SMR_HOST, value: "$(POD_NAME).{{ include "smr.podDomain" . }}" }
- { name: SMR_BIND, value: 0.0.0.0 }
- { name: SMR_PEER_PORT, value: "{{ .Values.ports.akka }}" }
- { name: SMR_HTTP_PORT, value: "{{ .Values.ports.http }}" }
- { name: SMR_ETCD_PORT, value: "{{ .Values.ports.etcd }}" }
{{- with int .Values.ports.kafka }}
- { name: SMR_KAFKA_PORT, value: "{{ . }}" }
{{- end }}
- { name: SMR_ZONE, value: $(POD_ZONE) }
- { name: SMR_DATA, value: /data/node }
- { name: SMR_CONFIG, value: /etc/smr/settings/node.conf }
- { name: SMR_JOURNALS, value: {{ join "," .Values.server.journals | quote }} }
- { name: SMR_TOKEN, valueFrom: { secretKeyRef: {{ include "smr.token" . }} } }
{{- if .Values.tlsSecret }}
- { name: SMR_TLS, value: /etc/smr/tls }
{{- else if eq (toString .Values.server.allowUnauthenticated) "true" }}
- { name: SMR_ALLOW_UNAUTHENTICATED, value: "true" }
{{- else }}
{{- fail "tlsSecret is not set, so any pod could read and change the server's data. Set it, or set server.allowUnauthenticated." }}
{{- end }}
{{- end }}
