# The embedded node; NodeDirectory adds its cluster. It measures and schedules no disk, and waits
# for no election longer than it must.
node:
  id: n1
  disk-reserve-bytes: 64MiB
  disk-slow-millis: 0ms
engine:
  direct-io: false
io:
  policy: none
  probe-millis: 0ms
raft:
  election-timeout-min-millis: 500ms
  election-timeout-max-millis: 750ms
requests:
  # A cold JVM makes first calls slow.
  slow-millis: 0ms
