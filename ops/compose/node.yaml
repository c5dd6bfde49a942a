# The configuration of all three nodes; compose.yaml says which of them a container is.
cluster:
  id: 0c1d2e3f-5111-4b1b-8000-000000000001
  # An empty volume founds a replica: right for a first start, and for this example's throw-away data.
  # A cluster that matters sets it to false once it is up: a lost disk must not come back empty.
  bootstrap: true
  shards: 4
  # Automatic splits never separate keys that are equal up to their second "/".
  keep-together: "2:/"
  nodes:
    - {id: n1, address: "n1:7400", raft-address: "n1:7401", http-address: "n1:7402"}
    - {id: n2, address: "n2:7400", raft-address: "n2:7401", http-address: "n2:7402"}
    - {id: n3, address: "n3:7400", raft-address: "n3:7401", http-address: "n3:7402"}
node:
  # Containers are reached over their own network only; compose.yaml publishes ports on loopback.
  allow-non-loopback: true
