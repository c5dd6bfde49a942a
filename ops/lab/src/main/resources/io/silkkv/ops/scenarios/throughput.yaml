# Puts and gets per second, with 1 and 64 calls in flight.
kind: throughput
minutes: 20
systems: [silkkv, silkkv-none, silkkv-lease, silkkv-tls, silkkv-resp, rheakv, etcd, redis]
variants.lease.cluster.lease-reads: true
op: [put, get]
inflight: [1, 64]
rate: 0
keys: 2000
value: 1KiB
shards: 1
profile: none
rtt: []
stages: false
seconds: 2
rounds: 5
warm-up-seconds: 45
trial: {keys: 100, seconds: 1, rounds: 1, warm-up-seconds: 0}
