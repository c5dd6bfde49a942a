# Goodput of the slice at 0.5, 1, 2 and 1.5 times a rate that puts 2.9 MB/s.
kind: overload
minutes: 70
systems: [silkkv, silkkv-none]
rate: 178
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
peak-seconds: 60
rounds: 3
max-rounds: 20
warm-up-seconds: 60
plot: overload.svg
trial: {prefill: 8MB, peak-seconds: 2, rounds: 1, max-rounds: 1, warm-up-seconds: 2}
