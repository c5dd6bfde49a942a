# How many elections busy CPUs, an overload, packet loss, distance and a flapping node cause.
kind: elections
minutes: 30
systems: [silkkv]
strains: [busy-cpus, overload, loss, distance, flapping]
seconds: 5m
groups: 3
rate: 200
keys: 20000
value: 1KiB
warm-up-seconds: 10
busy-threads-per-cpu: 4
loss: 0.03
rtt: 50ms
trial: {strains: flapping, seconds: 5, keys: 1000, warm-up-seconds: 0}
