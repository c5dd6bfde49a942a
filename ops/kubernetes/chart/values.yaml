# The defaults install what ../base does. Objects have fixed names, so a namespace holds one cluster.
# An upgrade restarts no node: run ../roll after it.

image:
  repository: silkkv
  # Empty: the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets for the registry.
  pullSecrets: []

cluster:
  # A UUID. Empty: the first start generates it.
  id: ""
  # Whether the first three pods found a cluster if all their volumes are empty. Either way, a pod
  # on an empty volume joins the cluster that it finds.
  bootstrap: true
  shards: 4

# More of node.yaml, e.g. {requests: {slow-millis: 250}}. See docs/reference/settings.md.
settings: {}

# The first three pods found the cluster, and further ones join it. Auto keeps the pods that there
# are, and is 3 at first. A lower number is refused for pods that were not drained: see
# docs/operate/kubernetes.md#remove-a-pod.
replicas: auto

# Objects outside the namespace: a policy that refuses to drop undrained pods also in a rollback or
# with kubectl, and before Kubernetes 1.35 the permission of pods to read the zone of their machine.
# False is for those who may not create them.
clusterWide: true

# The launcher gives Java what fits into the memory limit. No limit of processors: being held back
# for a part of each period is what makes tails long.
resources:
  requests: {cpu: "1", memory: 1280Mi}
  limits: {memory: 1280Mi}
# The processors for which a node sizes its threads and Raft groups. Raise it with the request.
cpus: 2

# Each pod needs its own machine. False is for tests: two nodes on one machine are lost together,
# and with them the majority.
separateMachines: true
nodeSelector: {}
tolerations: []
# Of the nodes and the gateways, so that they preempt lesser pods.
priorityClassName: ""
# Of the nodes' pods, and of the Service silkkv.
podAnnotations: {}
serviceAnnotations: {}

# The claims of each pod. Kubernetes refuses to change them in a StatefulSet that exists.
# An empty storageClass is the cluster's default. See docs/operate/disks.md.
volumes:
  data: {size: 20Gi, storageClass: ""}
  # A volume for the Raft logs, so that compactions do not delay their fsync.
  log: {enabled: false, size: 10Gi, storageClass: ""}
  # Further volumes for SST files.
  extra: {count: 0, size: 20Gi, storageClass: ""}

# TLS and access control.
tls:
  # False lets in whoever reaches the pods. Auto is true, except for a cluster that runs without TLS.
  enabled: auto
  # To turn TLS on in a running cluster, enable it, and roll out allow, then prefer, then require.
  # Access control begins with require.
  mode: require
  # True: cert-manager issues and renews the certificates. False: a Job makes the Secrets silkkv-node
  # and silkkv-root, unless you provide them, each with tls.crt, tls.key, and the ca.crt that signed
  # them; ../tls/certificates.yaml shows what they need. Auto is true only where cert-manager has
  # issued them already.
  certManager: auto

# Serves Redis clients at silkkv-resp:6379. They need TLS and a token as their password, if the
# cluster requires those. See docs/develop/redis.md.
gateway:
  enabled: false
  replicas: 2
  # Further options of "silkkv resp", e.g. [--prefix=cache/].
  args: []
  # The heap and the Lua processes are fitted into the limit: 1Gi runs one script at a time, 2240Mi four.
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  podAnnotations: {}
  serviceAnnotations: {}

# Lets the Prometheus Operator scrape the nodes as job silkkv, and the gateways as silkkv-resp.
serviceMonitor:
  enabled: false
  # Those by which your Prometheus selects it.
  labels: {}
  # A Secret with the file "token", of a user with the role monitor.
  tokenSecret: silkkv-prometheus

backup:
  # A Secret with AWS_REGION and the credentials.
  credentialsSecret: silkkv-bulk
  # A Secret with the tls.crt and tls.key of the user who takes backups.
  clientSecret: silkkv-root

  # Encrypted restore points, each minute. See docs/operate/backup.md.
  follower:
    enabled: false
    # Required, e.g. s3://my-bucket/prod-points.
    destination: ""
    # How far back a restore can go.
    keep: 30d
    # A Secret with the file backup.key, from "silkkv backup key create backup.key". Keep a copy
    # outside this cluster.
    keySecret: silkkv-backup-key
    resources:
      requests: {cpu: 500m, memory: 1Gi}
      limits: {memory: 1Gi}

  # A backup each night. See docs/operate/backup.md.
  nightly:
    enabled: false
    # Required, e.g. s3://my-bucket/prod.
    destination: ""
    # An age, or a number of backups.
    keep: 30d
    # In UTC.
    schedule: "17 2 * * *"
    resources:
      requests: {cpu: "1", memory: 1Gi}
      limits: {memory: 1Gi}
