# A slice whose data fits into memory.
extends: slice
minutes: 90
systems: [silkkv, etcd]
prefill: 64MB
shards: 1
plot: ""
