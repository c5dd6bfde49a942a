# The slice of RheaKV and etcd, which need larger volumes.
extends: slice
minutes: 130
systems: [rheakv, etcd]
device-size: 4GB
plot: ""
