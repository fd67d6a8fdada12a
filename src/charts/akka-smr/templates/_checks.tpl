{{/* The checks that values.schema.json cannot make, or could not explain. */}}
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
{{- range $port, $_ := include "smr.clientSecrets" . | fromYaml }}
{{- if or $.Values.application.image (not $.Values.tlsSecret) }}
{{- fail (printf "server.%sClientsSecret is only for the server with TLS. Set tlsSecret and no application.image, or remove it." $port) }}
{{- end }}
{{- end }}
{{- $name := printf "%s-%v.%s:%v" (include "smr.baseName" .) .Values.replicas (include "smr.podDomain" .) .Values.ports.akka }}
{{- if gt (len $name) 128 }}
{{- fail (printf "The node name %s has more than 128 characters. Choose a shorter release name or baseName." $name) }}
{{- end }}
{{- include "smr.checkClients" . }}
{{- include "smr.checkName" . }}
{{- include "smr.checkSize" . }}
{{- end }}

{{/* The server refuses a port without credentials too, but only after an upgrade has stopped a pod. It checks any own settings. */}}
{{- define "smr.checkClients" -}}
{{- $own := toJson (list .Values.hocon .Values.env .Values.args) }}
{{- if and .Values.tlsSecret (not .Values.application.image) (not (regexMatch "users|client-authorities|SMR_CONFIG|--config" $own)) }}
{{- $secrets := include "smr.clientSecrets" . | fromYaml }}
{{- range $port := list "etcd" "kafka" }}
{{- if and (int (get $.Values.ports $port)) (not (hasKey $secrets $port)) }}
{{- fail (cat
  (printf "server.%sClientsSecret is not set, and the authority in tlsSecret is only for peers." $port)
  (printf "Name a Secret with the authority of that port's clients, give the port users in hocon, or set ports.%s=0." $port)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Refuses a name that another alias of this chart has, and a new name for an installation that has the release's. */}}
{{- define "smr.checkName" -}}
{{- $name := include "smr.baseName" . }}
{{- /* All charts of a release share the map .Release. */}}
{{- $key := printf "akka-smr/%s" $name }}
{{- with get .Release $key }}
{{- $problem := printf "The dependencies %s and %s would both name their objects %s." . $.Chart.Name $name }}
{{- fail (printf "%s Set baseName for the one that is not installed yet." $problem) }}
{{- end }}
{{- $_ := set .Release $key .Chart.Name }}
{{- if ne $name .Release.Name }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if deepEqual (dig "spec" "selector" "matchLabels" dict $installed) (include "smr.selector" . | fromYaml) }}
{{- fail (printf "baseName is %s, but the installed pods and their volumes are named after %s. Remove baseName." $name .Release.Name) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Kubernetes would refuse another size too, but without the remedy, and after Helm has changed the other objects. */}}
{{- define "smr.checkSize" -}}
{{- $name := include "smr.baseName" . }}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "volumeClaimTemplates" list }}
{{- $size := .spec.resources.requests.storage }}
{{- if and (eq .metadata.name "data") (ne (include "smr.bytes" $size) (include "smr.bytes" $.Values.storage.size)) }}
{{- fail (cat
  (printf "storage.size is %v, but the StatefulSet %s has %v, and Kubernetes cannot change that." $.Values.storage.size $name $size)
  (printf "Volumes can only grow: enlarge the claims data-%s-N," $name)
  (printf "run \"kubectl delete statefulset %s -n %s --cascade=orphan\", and repeat this upgrade." $name $.Release.Namespace)
  "See \"Enlarge the volumes\" in docs/operations/deployment.md.") }}
{{- end }}
{{- end }}
{{- end }}

{{/* The bytes of a quantity. Kubernetes stores 1024Mi as 1Gi. */}}
{{- define "smr.bytes" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 }}
{{- $units = merge $units (dict "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60) }}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- mulf (toString . | trimSuffix $unit) (get $units $unit | default 1) | ceil }}
{{- end }}
