# The peaks on saturated CPUs, with and without the scheduler, in both orders.
extends: peaks
minutes: 10
systems: [silkkv, silkkv-none]
both-orders: true
busy-threads: 1
peak-seconds: 15
warm-up-seconds: 30
