# The storage engine beside RocksDB, in peaks on a limited disk.
kind: engine
minutes: 6
systems: [silkkv, rocksdb-auto, rocksdb]
rate: 16000
put-share: 0.5
value: 1KiB
compression: none
compressed-share: 1
prefill: 2GB
memtable: 32MiB
cache: 256MiB
device: ram
device-limit: 200MB/s
peak-seconds: 50
idle-seconds: 10
seconds: 60
rounds: 1
warm-up-seconds: 15
settle-seconds: 600
plot: engine-tails.svg
trial: {rate: 2000, prefill: 8MB, seconds: 2, warm-up-seconds: 0}
