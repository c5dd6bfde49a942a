# Peaks of 16 KiB values on limited disks.
kind: peaks
minutes: 12
systems: [silkkv, etcd, etcd-uncompacted]
rate: 500
value: 16KiB
batch: 1
prefill: 480MB
shards: 1
profile: none
device-limit: 40MB/s
device-size: 0
memory: 0
memtable: 32MiB
busy-threads: 0
both-orders: false
peak-seconds: 25
idle-seconds: 5
tail-limit: 100ms
rounds: 3
warm-up-seconds: 60
trial: {prefill: 8MB, rate: 100, peak-seconds: 2, idle-seconds: 1, rounds: 1, warm-up-seconds: 2}
