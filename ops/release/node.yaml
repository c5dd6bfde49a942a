# A SilkKV node. As it stands, this is a cluster of one on loopback:
#
#   silkkv node --config node.yaml
#
# docs/reference/settings.md lists all settings. Those commented out here show their defaults.
# A variable such as SILKKV_NODE_ID overrides this file, and --set overrides both.
# Sizes take units like 64MiB or 1GB, times like 500ms or 10s.

cluster:
  # The founders, the same list on each. Three survive the loss of one.
  # Clients use address, replicas raft-address, probes and Prometheus http-address.
  nodes:
    - id: n1
      address: 127.0.0.1:7400
      raft-address: 127.0.0.1:7401
      http-address: 127.0.0.1:7402

  # The listed nodes found a cluster if all of them are empty. Otherwise an empty node joins it.
  bootstrap: true

  # True for a node that is added to the list later.
  # join: false

  # Shards of a new cluster.
  # shards: 1

  # With "2:/", splits avoid parting keys that are equal up to their second "/", such as user/17/profile
  # and user/17/cart, so that their transactions stay cheap. See docs/operate/placement.md.
  # keep-together: unset

  # Copies of each shard, once there are nodes for them.
  # replicas: 3

placement:
  # split-bytes: 512MiB

  # A node that is silent for this long is replaced.
  # dead-after-millis: 10m

node:
  # Which entry of cluster.nodes this is.
  id: n1

  # Relative to the working directory, which is /var/lib/silkkv under systemd.
  data-dir: data

  # Needed for addresses that other machines reach, unless TLS is set up (docs/operate/tls.md).
  # Anybody can then read and write, so use a trusted network.
  # allow-non-loopback: false

  # Writes are refused when less disk space is free.
  # disk-reserve-bytes: auto

  # Time to move leaders away and flush at a clean stop.
  # shutdown-millis: 10s

# These follow the machine's memory and CPUs, and the log shows the result.
# On a shared machine, give the node its share with SILKKV_MEMORY_MIB.
engine:
  # block-cache-bytes: auto
  # memtable-budget-bytes: auto
requests:
  # disk-read-workers: auto

io:
  # Sustained bandwidth of the volume, e.g. 200MB/s. Set it for cloud volumes that burst.
  # device-rate: measured

raft:
  # Raise both on a network with high latency.
  # election-timeout-min-millis: 1s
  # election-timeout-max-millis: 2s
