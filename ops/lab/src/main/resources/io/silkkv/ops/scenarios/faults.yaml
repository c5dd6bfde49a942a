# What slow nodes and cut links do to a steady load.
extends: eventful
minutes: 9
events: [ slow-disk, slow-disk-follower, slow-cpu, slow-cpu-follower,  cut-link]
keys: 2000
seconds: 10
repeats: 1
reruns: 0
trial: {events: slow-disk, rate: 50, keys: 100}
