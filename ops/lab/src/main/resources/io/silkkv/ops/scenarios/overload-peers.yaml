# The overload of RheaKV and etcd, which need larger volumes.
extends: overload
systems: [rheakv, etcd]
device-size: 5GB
plot: overload-peers.svg
