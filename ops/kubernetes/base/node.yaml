cluster:
  # The founders found a cluster if all their volumes are empty. Otherwise an empty pod joins it.
  bootstrap: true
  shards: 4
  # The founders; later pods need no entry.
  # Names that resolve in all namespaces: clients connect to the leader of a shard directly.
  nodes:
    - id: silkkv-0
      address: silkkv-0.silkkv-nodes.silkkv.svc:7400
      raft-address: silkkv-0.silkkv-nodes.silkkv.svc:7401
      http-address: silkkv-0.silkkv-nodes.silkkv.svc:7402
    - id: silkkv-1
      address: silkkv-1.silkkv-nodes.silkkv.svc:7400
      raft-address: silkkv-1.silkkv-nodes.silkkv.svc:7401
      http-address: silkkv-1.silkkv-nodes.silkkv.svc:7402
    - id: silkkv-2
      address: silkkv-2.silkkv-nodes.silkkv.svc:7400
      raft-address: silkkv-2.silkkv-nodes.silkkv.svc:7401
      http-address: silkkv-2.silkkv-nodes.silkkv.svc:7402
