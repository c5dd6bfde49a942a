# What maintenance and greedy clients do to a steady load.
kind: eventful
minutes: 22
systems: [silkkv, etcd]
events: [transfer, split, merge, handover, join, drain, restart, checkpoint, backup, ingest, backlog, expiry,
  range-delete, neighbour, background]
rate: 200
keys: 40000
value: 1KiB
bulk: 128MiB
seconds: 5
repeats: 3
reruns: 2
rounds: 1
warm-up-seconds: 30
trial: {events: [transfer], repeats: 1, reruns: 0, keys: 1000, seconds: 1, warm-up-seconds: 2}
