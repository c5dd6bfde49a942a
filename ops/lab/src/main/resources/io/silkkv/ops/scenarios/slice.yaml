# The highest burst and the highest steady rate of a slice of a real node.
kind: slice
minutes: 170
systems: [silkkv, silkkv-none]
rate: 150
climb: 1.25
tries: 3
value: 1KiB
batch: 32
prefill: 768MB
shards: 3
profile: cloud
device-limit: 12800KiB/s
device-iops: 300
device-size: 2304MB
memory: 1GiB
memtable: 15MiB
peak-seconds: 30
idle-seconds: 30
tail-limit: 250ms
rounds: 3
max-rounds: 45
warm-up-seconds: 60
plot: slice.svg
trial: {prefill: 8MB, climb: 10, tries: 1, peak-seconds: 2, idle-seconds: 1, rounds: 1, max-rounds: 1, warm-up-seconds: 2}
