{{/* The container's variables. One in the value "env" replaces the chart's, because server-side apply refuses a duplicate. */}}
{{- define "smr.env" -}}
{{- $given := dict }}
{{- $repeated := include "smr.installedDuplicates" . | splitList " " }}
{{- range .Values.env }}
{{- if not (has .name $repeated) }}
{{- $_ := set $given .name . }}
{{- end }}
{{- end }}
{{- /* Kubernetes expands $(NAME) only after NAME, so these keep their places, and the other given variables come last. */}}
{{- $first := dict }}
{{- range include "smr.podEnv" . | fromYamlArray }}
{{- $_ := set $first .name (hasKey $given .name) }}
- {{ get $given .name | default . | toJson }}
{{- end }}
{{- $replaced := dict }}
{{- range include (empty .Values.application.image | ternary "smr.serverEnv" "smr.applicationEnv") . | fromYamlArray }}
{{- if hasKey $given .name }}
{{- $_ := set $replaced .name .value }}
{{- else }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- range .Values.env }}
{{- if and .value (get $replaced .name) }}
{{- /* A variable may extend the one that it replaces, as in "$(SMR_JOURNALS),orders". */}}
- {{ set (deepCopy .) "value" (toString .value | replace (printf "$(%s)" .name) (get $replaced .name)) | toJson }}
{{- else if not (get $first .name) }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The variables that the installed StatefulSet has twice. They stay, because Helm 3's patch to remove one entry would remove both. */}}
{{- define "smr.installedDuplicates" -}}
{{- $seen := dict }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "smr.baseName" .) }}
{{- range dig "spec" "template" "spec" "containers" (list dict) $installed | first | dig "env" list }}
{{- if hasKey $seen .name }}{{ .name }} {{ end }}
{{- $_ := set $seen .name true }}
{{- end }}
{{- end }}

{{- define "smr.podEnv" -}}
- { name: HOME, value: /tmp }
- { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
- { name: POD_ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['{{ .Values.zones.label }}']" } } }
- { name: POD_ZONE_LABEL, value: {{ quote .Values.zones.label }} }
{{- end }}

{{/* The variables of an application: those that "dotnet new smr" reads. */}}
{{- define "smr.applicationEnv" -}}
{{- $host := .Values.ipv6 | empty | ternary "0.0.0.0" "[::]" }}
{{- /* Kestrel uses a renewed certificate only for endpoints in its own section, and not for those in ASPNETCORE_URLS. */ -}}
- { name: Kestrel__Endpoints__Web__Url, value: "{{ include "smr.scheme" . }}://{{ $host }}:{{ .Values.ports.http }}" }
- { name: Members, value: {{ include "smr.members" . | quote }} }
- { name: Node__Host, value: {{ trimAll "[]" $host | quote }} }
- { name: Node__PublicHost, value: "$(POD_NAME).{{ include "smr.podDomain" . }}" }
- { name: Node__Port, value: "{{ .Values.ports.akka }}" }
- { name: Node__Zone, value: $(POD_ZONE) }
- { name: Node__DataFolder, value: /data/node }
- { name: Node__Settings, value: /etc/smr/settings/node.conf }
- { name: Smr__Token, valueFrom: { secretKeyRef: {{ include "smr.token" . }} } }
{{- if .Values.tlsSecret }}
- { name: Kestrel__Endpoints__Web__Certificate__Path, value: /etc/smr/tls/tls.crt }
- { name: Kestrel__Endpoints__Web__Certificate__KeyPath, value: /etc/smr/tls/tls.key }
{{- else if ne (toString .Values.application.allowUnauthenticated) "true" }}
{{- fail "tlsSecret is not set, so the Akka.Remote port would authenticate no peer. Set it, or set application.allowUnauthenticated." }}
{{- end }}
{{- if .Values.monitoring.serviceMonitor }}
- { name: Smr__Prometheus, value: "true" }
{{- end }}
{{- end }}

{{/* The variables of "smr serve". A pod whose address is not in the member list is a proxy. */}}
{{- define "smr.serverEnv" -}}
- { name: SMR_MEMBERS, value: {{ include "smr.members" . | quote }} }
- { name: SMR_HOST, value: "$(POD_NAME).{{ include "smr.podDomain" . }}" }
- { name: SMR_BIND, value: {{ .Values.ipv6 | empty | ternary "0.0.0.0" "::" | quote }} }
- { name: SMR_PEER_PORT, value: "{{ .Values.ports.akka }}" }
- { name: SMR_HTTP_PORT, value: "{{ .Values.ports.http }}" }
- { name: SMR_ETCD_PORT, value: {{ include "smr.etcdPort" . | default "off" | quote }} }
{{- with int .Values.ports.kafka }}
- { name: SMR_KAFKA_PORT, value: "{{ . }}" }
{{- end }}
- { name: SMR_ZONE, value: $(POD_ZONE) }
- { name: SMR_DATA, value: /data/node }
- { name: SMR_CONFIG, value: /etc/smr/settings/node.conf }
- { name: SMR_JOURNALS, value: {{ join "," .Values.server.journals | quote }} }
- { name: SMR_TOKEN, valueFrom: { secretKeyRef: {{ include "smr.token" . }} } }
{{- if .Values.monitoring.serviceMonitor }}
- { name: SMR_READ_ONLY_TOKEN, valueFrom: { secretKeyRef: {{ include "smr.readOnlyToken" . }} } }
{{- end }}
{{- if .Values.tlsSecret }}
- { name: SMR_TLS, value: /etc/smr/tls }
{{- else if eq (toString .Values.server.allowUnauthenticated) "true" }}
- { name: SMR_ALLOW_UNAUTHENTICATED, value: "true" }
{{- else }}
{{- fail "tlsSecret is not set, so any pod could read and change the server's data. Set it, or set server.allowUnauthenticated." }}
{{- end }}
{{- end }}
