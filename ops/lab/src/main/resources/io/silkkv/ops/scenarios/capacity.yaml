# The highest rate with a worst window of at most 100 ms, and goodput at up to ten times that.
kind: capacity
minutes: 4
systems: silkkv
op: put
keys: 10000
value: 1KiB
overload-cpu: 50
seconds: 5
warm-up-seconds: 16
trial: {keys: 100, seconds: 1, warm-up-seconds: 0}
