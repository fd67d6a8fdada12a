{{- include "smr.validate" . -}}
{{- $isServer := empty .Values.application.image -}}
{{- $scheme := include "smr.scheme" . | upper -}}
{{- $pods := dict "matchLabels" (include "smr.selector" . | fromYaml) | toJson -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "smr.metadata" . | nindent 2 }}
  annotations:
    akka-smr/replicas: "{{ .Values.replicas }}"
spec:
  serviceName: {{ include "smr.baseName" . }}-pods
  replicas: {{ .Values.replicas }}
  # No pod is ready until a majority runs, so none may wait for another.
  podManagementPolicy: Parallel
  selector: {{ $pods }}
  template:
    metadata:
      labels: {{ merge (include "smr.selector" . | fromYaml) .Values.podLabels | toJson }}
      annotations: {{ merge (dict "akka-smr/settings" (include "smr.hocon" . | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      {{- include "smr.podSettings" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: {{ $pods }} }
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: {{ $pods }} } }
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.zones.label }}
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones.whenUnsatisfiable }}
          labelSelector: {{ $pods }}
      containers:
        - name: node
          image: {{ .Values.application.image | default .Values.toolImage | quote }}
          args: {{ concat (ternary (list "serve") list $isServer) .Values.args | toJson }}
          env: {{- include "smr.env" . | trim | nindent 12 }}
          ports:
            - { name: akka, containerPort: {{ .Values.ports.akka }} }
            - { name: http, containerPort: {{ .Values.ports.http }} }
            {{- if include "smr.etcdPort" . }}
            - { name: etcd, containerPort: {{ .Values.ports.etcd }} }
            {{- end }}
            {{- with int .Values.ports.kafka }}
            - { name: kafka, containerPort: {{ . }} }
            {{- end }}
          startupProbe:
            httpGet: { path: /healthz/live, port: http, scheme: {{ $scheme }} }
            timeoutSeconds: 5
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: { path: /healthz/live, port: http, scheme: {{ $scheme }} }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /healthz/ready, port: http, scheme: {{ $scheme }} }
            timeoutSeconds: 5
            periodSeconds: 5
          # Lets the Service stop routing here. A pod does not drain itself: it cannot tell a restart from its removal.
          lifecycle:
            preStop: { sleep: { seconds: 5 } }
          resources: {{ toJson .Values.resources }}
          securityContext: {{ toJson .Values.securityContext }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/smr/settings, readOnly: true }
            {{- if .Values.tlsSecret }}
            - { name: tls, mountPath: /etc/smr/tls, readOnly: true }
            {{- end }}
            {{- range $port, $_ := include "smr.clientSecrets" . | fromYaml }}
            - { name: {{ $port }}-clients, mountPath: /etc/smr/{{ $port }}-clients, readOnly: true }
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: settings, secret: { secretName: {{ include "smr.baseName" . }}-settings } }
        {{- with .Values.tlsSecret }}
        - { name: tls, secret: { secretName: {{ quote . }} } }
        {{- end }}
        {{- /* A Secret from cert-manager also has the authority's private key, which the pods must not get. */}}
        {{- range $port, $secret := include "smr.clientSecrets" . | fromYaml }}
        - { name: {{ $port }}-clients, secret: { secretName: {{ quote $secret }}, items: [{ key: ca.crt, path: ca.crt }] } }
        {{- end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        # Kubernetes refuses to change a claim template. That protects "members": a new list would not change the stored membership.
        annotations:
          akka-smr/members: "{{ .Values.members }}"
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
