# The image's own configuration: a cluster of one node. The entry point makes its certificates, and
# only then lets it listen beyond loopback. For anything else, mount another file at
# /etc/silkkv/node.yaml. docs/operate/containers.md has examples.
cluster:
  bootstrap: true
  # Clients stay with the address at which they reached the node, so any published port works.
  nodes:
    - {id: single, address: "127.0.0.1:7400", raft-address: "127.0.0.1:7401", http-address: "127.0.0.1:7402"}
node:
  # A member of a real cluster whose file is not mounted has another SILKKV_NODE_ID, and is refused.
  id: single
