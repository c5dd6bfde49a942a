# The CPU time per call of each stage, and the thread that would limit a larger machine.
extends: throughput
systems: silkkv-threads
stages: true
shards: 16
inflight: 256
keys: 10000
value: 100
seconds: 10
rounds: 3
