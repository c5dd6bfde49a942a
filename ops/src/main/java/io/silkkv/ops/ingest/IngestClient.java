package io.silkkv.ops.ingest;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.Refusals;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.Feature;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.CommitTableRequest;
import io.silkkv.v1.CommitTableResponse;
import io.silkkv.v1.DiscardTableRequest;
import io.silkkv.v1.GetIngestLimitsRequest;
import io.silkkv.v1.GetIngestLimitsResponse;
import io.silkkv.v1.IngestGrpc;
import io.silkkv.v1.UploadTableRequest;
import io.silkkv.v1.UploadTableResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls {@code silkkv.v1.Ingest} of the nodes of a cluster. Thread-safe. */
final class IngestClient implements IngestCalls {
  private static final Logger LOG = LoggerFactory.getLogger(IngestClient.class);
  private static final int CHUNK_BYTES = 256 << 10;
  private static final long CALL_SECONDS = 10;
  private static final long MAP_MILLIS = 250;

  /** A new or upgraded cluster raises its feature level within this time. */
  private static final long LEVEL_SECONDS = 10;

  /** A node that answers but takes no byte for so long counts as down. */
  private static final long STALL_MINUTES = 10;

  private final AdminClient admin;
  private final ExecutorService threads;
  private final Map<NodeInfo, Channel> channels = new ConcurrentHashMap<>();

  /** Written under this object's lock. */
  private volatile ClusterMap known;

  @GuardedBy("this")
  private Deadline fresh = Deadline.after(0, TimeUnit.MILLISECONDS);

  IngestClient(AdminClient admin, ExecutorService threads) {
    this.admin = admin;
    this.threads = threads;
    this.known = admin.map();
  }

  /**
   * Checks that this caller can ingest here, and gives the sizes that a put may have.
   *
   * @throws OpsException when not
   */
  Limits prepare() {
    Deadline limit = Deadline.after(LEVEL_SECONDS, TimeUnit.SECONDS);
    while (!shards().allows(Feature.INGEST)) {
      if (limit.isExpired()) {
        throw new OpsException(
            ExitCode.BAD_INPUT,
            "ingest needs feature level "
                + Feature.INGEST.level()
                + ", but the cluster has "
                + shards().featureLevel()
                + "; upgrade and start all nodes first");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MAP_MILLIS));
      var unused = map();
    }
    StatusRuntimeException failure = Status.UNAVAILABLE.asRuntimeException();
    for (NodeInfo node : shards().nodes()) {
      try {
        GetIngestLimitsResponse limits =
            stub(node).getLimits(GetIngestLimitsRequest.getDefaultInstance());
        return new Limits(limits.getKeyBytes(), limits.getValueBytes(), limits.getBatchBytes());
      } catch (StatusRuntimeException e) {
        Refusals.check(e);
        failure = e;
      }
    }
    throw AdminClient.explain(failure);
  }

  /** The newest map so far, without a call. */
  ShardMap shards() {
    return known.shards();
  }

  @Override
  public synchronized ClusterMap map() {
    if (fresh.isExpired()) {
      try {
        ClusterMap found = admin.map();
        if (found.shards().version() >= shards().version()) {
          known = found;
        }
      } catch (OpsException e) {
        LOG.debug("no new map; the next call will say why", e);
      }
      fresh = Deadline.after(MAP_MILLIS, TimeUnit.MILLISECONDS);
    }
    return known;
  }

  @Override
  public Future<String> upload(NodeInfo node, UUID id, Piece.Table table) {
    return threads.submit(() -> send(node, id, table));
  }

  private String send(NodeInfo node, UUID id, Piece.Table table) throws IOException {
    UploadTableRequest.Builder request =
        UploadTableRequest.newBuilder().setId(UuidBytes.of(id)).setTable(table.summary());
    // Reused: gRPC has sent it when the answer comes.
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    try (FileChannel file = FileChannel.open(table.file())) {
      Deadline stalled = Deadline.after(STALL_MINUTES, TimeUnit.MINUTES);
      while (!stalled.isExpired()) {
        file.read(chunk.clear(), request.getOffset());
        UploadTableResponse state =
            stub(node)
                .upload(request.setChunk(UnsafeByteOperations.unsafeWrap(chunk.flip())).build());
        if (state.getStaged()) {
          return state.getPeerId();
        }
        if (state.getReceivedBytes() > request.getOffset()) {
          stalled = Deadline.after(STALL_MINUTES, TimeUnit.MINUTES);
        }
        request.setOffset(state.getReceivedBytes());
      }
      throw Status.DEADLINE_EXCEEDED.withDescription("the upload has stalled").asRuntimeException();
    } catch (StatusRuntimeException e) {
      // While a node is down, nobody can tell which endpoint is its own.
      channels.remove(node);
      throw e;
    }
  }

  @Override
  public CommitTableResponse commit(NodeInfo leader, CommitTableRequest request) {
    return stub(leader).commit(request);
  }

  @Override
  public void discard(NodeInfo node, UUID id, Piece.Table table) {
    try {
      var unused =
          stub(node)
              .discard(
                  DiscardTableRequest.newBuilder()
                      .setId(UuidBytes.of(id))
                      .setTable(table.summary())
                      .build());
    } catch (StatusRuntimeException e) {
      LOG.debug("{} keeps table {} for now", node.nodeId(), id, e);
    }
  }

  private IngestGrpc.IngestBlockingStub stub(NodeInfo node) {
    return IngestGrpc.newBlockingStub(channels.computeIfAbsent(node, admin::channel))
        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }
}
