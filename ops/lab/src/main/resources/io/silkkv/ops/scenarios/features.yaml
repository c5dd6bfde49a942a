# Each feature through each interface, beside etcd and Redis.
kind: features
minutes: 11
systems: [silkkv, etcd, redis]
features: [get, put, batch, scan, transaction, view, counter, ttl, watch, lock, hash-get, hash-set, script, load,
  ingest, backup, restore]
sizes: [1, 10]
seconds: 0.8
rounds: 3
seed: 1
trial: {sizes: 0.02, rounds: 1, seconds: 0}
