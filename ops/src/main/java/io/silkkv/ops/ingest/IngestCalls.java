package io.silkkv.ops.ingest;

import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse;
import java.util.UUID;
import java.util.concurrent.Future;

/** The calls of an ingest, each tried once. Failures are gRPC's. Thread-safe. */
interface IngestCalls {
  /** The cluster as of about now. Its version never falls. */
  ClusterMap map();

  /** Completes with the node's peer id when it has staged the table. */
  Future<String> upload(NodeInfo node, UUID id, Piece.Table table);

  CommitTableResponse commit(NodeInfo leader, CommitTableRequest request);

  /** Never fails: a node also drops unused tables by itself. */
  void discard(NodeInfo node, UUID id, Piece.Table table);
}
