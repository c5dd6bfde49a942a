# The image's own configuration: a cluster of one node, without TLS. For anything else, mount another
# file at /etc/silkkv/node.yaml. docs/containers.md has examples.
cluster:
  id: 0c1d2e3f-5111-4b1b-8000-000000000005
  # Without peers, an empty volume can only mean a new cluster.
  bootstrap: true
  keep-together: "2:/"
  # Clients stay with the address at which they reached the node, so any published port works.
  nodes:
    - {id: single, address: "127.0.0.1:7400", raft-address: "127.0.0.1:7401", http-address: "127.0.0.1:7402"}
node:
  # A member of a real cluster whose file is not mounted has another SILKKV_NODE_ID, and is refused.
  id: single
  # Anybody who reaches the container may read and write.
  allow-non-loopback: true
