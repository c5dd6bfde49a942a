# Gets with and without the leader's lease.
extends: throughput
minutes: 4
systems: [silkkv, silkkv-lease, rheakv, etcd]
variants.lease.cluster.lease-reads: true
nodes.node.warm-up-millis: 0
op: get
rounds: 4
warm-up-seconds: 25
