# The image of the smr tool, built from src/Akka.Smr.Cli/Dockerfile. Required: it runs the server, and the job that drains pods.
toolImage: ""

# The name of the StatefulSet and the other objects. Default: the release's name. Set it if a parent chart has this chart twice, or has
# objects of the same name. The volumes are named after it, so it cannot change.
baseName: ""

server:
  # The names of the replicated journals.
  journals: [journal]
  # Lets the server run without tlsSecret. Every client that reaches it can then read and change its data.
  allowUnauthenticated: false
  # Existing Secrets whose key "ca.crt" has the authority of etcd's clients, and that of Kafka's. It must not be tlsSecret's, whose
  # certificates open the peer port, and with it all data. With tlsSecret, each open port needs its Secret, or users in "hocon".
  etcdClientsSecret: ""
  kafkaClientsSecret: ""

# With an image here, the pods run your application instead of the server. It must read the settings that "dotnet new smr" reads.
application:
  image: ""
  actorSystem: bank
  # Lets the application run without tlsSecret. Every pod that reaches its Akka.Remote port can then read and change its data.
  allowUnauthenticated: false

imagePullSecrets: []

# An existing Secret whose key "token" has at least 16 characters. It protects the dashboard and the tool's API. Required.
tokenSecret: ""

# The number of pods; at least "members". Change it only with Helm, which drains a pod before it is removed.
replicas: 3

# The number of pods in the member list, 1 to 7. It cannot change. Further pods host shards of regions, and are proxies of other groups.
members: 3

# HOCON settings for all pods. They are stored in a Secret. A change restarts the pods one at a time.
# To be able to roll an upgrade back, add this before you change the image: akka.smr-upgrade.hold-feature-level = "2.0.0"
hocon: ""

# Further arguments, variables and volumes of the container. A variable replaces the chart's variable of the same name.
args: []
env: []
volumes: []
volumeMounts: []

ports:
  akka: 4051
  http: 8080
  etcd: 2379  # only for the server; 0 turns it off
  # With a port, such as 9092, the server hosts topics. An application must call WithKafkaListener itself. Clients connect to the pods'
  # own names. In an existing release, the topics start when the rolling update has reached all members.
  kafka: 0

clusterDomain: cluster.local

# Listens on IPv6 addresses as well. Turn it on if the pods' primary addresses are IPv6.
ipv6: false

storage:
  # To raise it later, follow "Enlarge the volumes" in docs/operations/deployment.md.
  size: 10Gi
  # Default: the cluster's default class. It cannot change.
  className: ""

# An existing Secret with tls.crt, tls.key and ca.crt, as from cert-manager. It turns on HTTPS, and mutual TLS between the pods. The
# certificate must allow server and client authentication, and name SERVICE.NAMESPACE.svc and *.NAME-pods.NAMESPACE.svc.cluster.local.
# SERVICE and NAME are the release's name or baseName. For a dependency, see "Use the chart as a dependency" in the manual.
# Only peers from the root authorities in ca.crt are accepted. Put intermediate authorities into tls.crt.
# Pods with and without TLS cannot reach each other, so scale to zero before you switch.
tlsSecret: ""

# Admits only the release's own pods to the Akka.Remote port, on which a peer can do anything.
networkPolicy:
  enabled: true
  # Further peers, such as the applications that use the server's journals: [{ podSelector: { matchLabels: { app: shop } } }]
  peers: []

scaling:
  # The time limit of the drain. Give Helm a longer --timeout.
  timeoutSeconds: 1500
  # Refuses "kubectl scale" and autoscalers, which would not drain. It is a ValidatingAdmissionPolicy, so it needs cluster-wide rights.
  guard: true
  # For the job's pod. A service mesh's sidecar that keeps running would block every upgrade, so turn it off here.
  podLabels: {}
  podAnnotations: {}

# required: each pod needs a machine of its own. preferred: pods may share one, as on a development cluster.
antiAffinity: required

zones:
  # Pods are spread over the values of this label of the machines. A pod's zone is its own label of that name.
  label: topology.kubernetes.io/zone
  whenUnsatisfiable: ScheduleAnyway

# These need the Prometheus Operator.
monitoring:
  # Scrapes /metrics. For the server, tokenSecret then needs a second key, "read-only-token", with another token. An application from
  # "dotnet new smr" serves that path without a token.
  serviceMonitor: false
  # The rules cover all releases that a Prometheus scrapes, so turn them on in only one.
  alerts: false
  labels: {}

# A CPU limit would pause heartbeats. Add a memory limit that fits your state, or the memory budget counts on the whole machine.
resources:
  requests: { cpu: 500m, memory: 1Gi }

terminationGracePeriodSeconds: 60
serviceAccountName: ""
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []

# Leaves runAsUser and fsGroup out of podSecurityContext. OpenShift assigns them, and its default policy refuses others.
openShift: false

# 1654 is the user "app" of the .NET images.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1654
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
