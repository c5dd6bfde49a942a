# An embedded node; NodeDirectory adds its cluster. It measures and schedules no disk.
node:
  id: n1
  disk-reserve-bytes: 64MiB
  disk-slow-millis: 0ms
engine:
  direct-io: false
io:
  policy: none
  probe-millis: 0ms
requests:
  # A cold JVM makes first calls slow.
  slow-millis: 0ms
