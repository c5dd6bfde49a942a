# The configuration of all three nodes; compose.yaml says which of them a container is, and adds TLS.
cluster:
  # The three found a cluster if all their volumes are empty. Otherwise an empty one joins it.
  bootstrap: true
  shards: 4
  nodes:
    - {id: n1, address: "n1:7400", raft-address: "n1:7401", http-address: "n1:7402"}
    - {id: n2, address: "n2:7400", raft-address: "n2:7401", http-address: "n2:7402"}
    - {id: n3, address: "n3:7400", raft-address: "n3:7401", http-address: "n3:7402"}
