# What overwrites cost the disk, beside RocksDB's leveled and universal compaction.
extends: engine
systems: [silkkv-none, rocksdb, rocksdb-universal]
rate: 5000
put-share: 1
compression: zstd
compressed-share: 0.5
prefill: 100MB
memtable: 1MiB
device-limit: 0
idle-seconds: 0
seconds: 45
warm-up-seconds: 0
settle-seconds: 5
plot: ""
