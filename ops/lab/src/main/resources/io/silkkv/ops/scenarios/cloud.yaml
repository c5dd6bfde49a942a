# A steady rate of puts and gets on cloud volumes, with TLS and more data than cache.
extends: throughput
systems: silkkv
profile: cloud
op: mixed
inflight: 64
rate: 200
keys: 65536
shards: 6
seconds: 10
rounds: 3
