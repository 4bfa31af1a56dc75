# The manual is docs/operations/kubernetes.md.

# Required: the image that you built from deploy/Dockerfile, with its tag or digest.
image: ''
imagePullPolicy: IfNotPresent
# Names of Secrets.
imagePullSecrets: []

# 1, 3, 5 or 7. Raise it at any time. To lower it, first remove the members, then pass membersRemovedDownTo with
# --set, for that upgrade only: in a values file it would disable the check for good.
replicas: 3
membersRemovedDownTo: 0

# Raft groups g1, g2, …, each a StatefulSet of `replicas` pods. Raise it at any time. To lower it, first drain the last
# groups, then pass groupsRemovedDownTo with --set, for that upgrade only.
groups: 1
groupsRemovedDownTo: 0

# Whether pods whose volumes are all empty may begin a new cluster: always, never, or auto, which means until their
# group has had a ready pod.
bootstrap: auto

autoHeal:
  # A pod with an empty or damaged volume replaces its old member, and a diverged node rebuilds its state.
  enabled: true
  # How long a voter is dead before a spare takes its place, such as 10m. Empty: the node's default.
  replaceDeadAfter: ''

# How long a deleted pod waits until the cluster can do without it: your time to bring back a pod that fails during an
# update. The grace period is 30 s longer.
safeStopSeconds: 3600

# Where the nodes and read replicas run, such as eu-west and eu-west-1a. Empty: none. For a zone per pod, see the manual.
region: ''
zone: ''

# Read replicas, as a Deployment that an autoscaler drives, behind the Service NAME-reads. They do not vote.
readReplicas:
  enabled: false
  minReplicas: 1
  # At most 24: a cluster takes 32, and an update adds a quarter.
  maxReplicas: 8
  # Which reads a replica must serve to stay in the Service. eventual keeps it there without a quorum.
  readiness: strong
  # Of the CPU request. The autoscaler needs the metrics server.
  targetCpuPercent: 70
  # A node uses little more than one core, so a higher request would never be reached.
  resources:
    requests:
      cpu: '1'
      memory: 1Gi
    limits:
      memory: 2Gi

# The pods run no node and only hold their volumes, for a restore or a recovery.
maintenance: false

# Each pod's volume. Kubernetes does not let an upgrade change these. A read replica may use `size` of its machine's disk.
storage:
  size: 10Gi
  # Empty: the default class.
  className: ''

auth:
  # A Secret with the keys cluster-secret, admin-token, metrics-token and token, and old-token during a rotation.
  # Empty: generated once.
  existingSecret: ''

tls:
  # A Secret with the keys tls.crt, tls.key and ca.crt. Empty: generated, with a CA of its own.
  existingSecret: ''
  # More DNS names for the generated certificate, such as that of a load balancer.
  extraNames: []
  # How long it lasts, but no longer than its CA. Apple's systems need 820 or less, and so an upgrade each year.
  # Unset: 3650 for a new release, and as before for an existing one.
  days: null

# Continuous backup. An install or upgrade switches it on if there is a target.
backup:
  # s3://BUCKET/PREFIX, or a directory under /backups.
  target: ''
  # These three keep the cluster's setting while they are empty. At first that is 24h, 7d and no encryption.
  every: ''
  keep: ''
  # Public age keys.
  encryptTo: []
  # For S3: a Secret whose keys become the nodes' AWS_* variables.
  credentialsSecret: ''
  # For a directory: a ReadWriteMany claim, which is mounted at /backups.
  claimName: ''

# These need the Prometheus Operator.
metrics:
  serviceMonitor: false
  interval: 15s
  # The text of a rule file: --set-file metrics.rules=deploy/prometheus/alerts.yaml
  rules: ''
  # Labels by which your Prometheus selects both.
  labels: {}

networkPolicy:
  enabled: true
  # Who may reach the client ports, as NetworkPolicy peers. Default: the pods of this namespace.
  # Prometheus scrapes a client port, so list it too.
  clients:
    - podSelector: {}

service:
  type: ClusterIP
  annotations: {}

# required: no two pods share a machine. preferred: they may, which is only for trials.
antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ''
# An existing account, for access to S3 by workload identity.
serviceAccountName: ''
podAnnotations: {}
podLabels: {}

# There is no CPU limit, because a throttled leader misses heartbeats.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Otherwise each start would open the node's private files to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# Part of every member's address, so it cannot change after the install.
clusterDomain: cluster.local
# Listen on IPv6 too.
ipv6: false
# Origins whose pages may call the HTTP port, such as https://app.example.com.
corsOrigins: []
# More variables for the nodes and read replicas, such as {name: KVORUM_LOG_LEVEL, value: debug}.
env: []
