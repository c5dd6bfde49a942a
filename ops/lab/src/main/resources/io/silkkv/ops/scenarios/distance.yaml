# What the round trip between nodes costs.
extends: throughput
systems: [silkkv, etcd]
rtt: [0, 1ms, 10ms]
inflight: [1, 256]
rounds: 3
