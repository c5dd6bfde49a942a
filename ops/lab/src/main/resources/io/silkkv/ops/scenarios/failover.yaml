# The slowest call when a leader is lost, and the tail when nothing happens.
kind: failover
minutes: 65
systems: [silkkv, rheakv, etcd]
events: [transfer, cut-client, freeze, cut-off, stalled-disk, stop, kill]
groups: [1, 5]
repeats: 10
rate: 200
keys: 2000
value: 1KiB
seconds: 2
rest-seconds: 0.5
warm-up-seconds: 90
rewarm-seconds: 3
calm-rates: [200, 2000]
calm-seconds: 20
# Or leaders would leave the member that fails so often. The load warms the nodes.
nodes: {placement.automatic: false, node.slow-millis: 0, node.warm-up-millis: 0}
trial: {events: [transfer, kill], groups: 1, repeats: 1, keys: 100, warm-up-seconds: 0, rewarm-seconds: 0,
  calm-rates: 200, calm-seconds: 1}
