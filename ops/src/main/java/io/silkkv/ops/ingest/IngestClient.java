package io.silkkv.ops.ingest;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.engine.tools.NativeLibraries;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.admin.ClusterMap;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.OpsException;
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
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code silkkv.v1.Ingest} of the nodes of a cluster. {@link Ingester}s share one, because
 * each would read the whole shard map. Thread-safe.
 */
public final class IngestClient implements IngestCalls {
  private static final Logger LOG = LoggerFactory.getLogger(IngestClient.class);
  private static final long CALL_SECONDS = 10;
  private static final long MAP_MILLIS = 250;

  private final AdminClient admin;
  private final Limits limits;

  /** For uploads and probes. Idle ones end by themselves. */
  private final ExecutorService threads = daemons();

  private final Map<NodeInfo, Channel> channels = new ConcurrentHashMap<>();

  /** Of silent nodes: whether the last probe has timed out too. */
  private final Map<NodeInfo, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();

  /** Written under this object's lock. */
  private volatile ClusterMap known;

  @GuardedBy("this")
  private Deadline fresh = Deadline.after(0, TimeUnit.MILLISECONDS);

  /**
   * @param admin is not closed
   * @throws OpsException when the cluster cannot ingest, or the caller may not
   */
  public IngestClient(AdminClient admin) {
    // Before the cluster is changed for tables that could not be built.
    NativeLibraries.load();
    this.admin = admin;
    this.known = admin.map();
    this.limits = askForLimits();
  }

  static ExecutorService daemons() {
    return Executors.newCachedThreadPool(task -> {
      Thread thread = new Thread(task, "ingest");
      thread.setDaemon(true);
      return thread;
    });
  }

  /** A table with a larger key or value is refused. */
  public Limits limits() {
    return limits;
  }

  private Limits askForLimits() {
    StatusRuntimeException failure = Status.UNAVAILABLE.asRuntimeException();
    for (NodeInfo node : shards().nodes()) {
      try {
        GetIngestLimitsResponse said =
            stub(node).getLimits(GetIngestLimitsRequest.getDefaultInstance());
        return new Limits(said.getKeyBytes(), said.getValueBytes(), said.getBatchBytes());
      } catch (StatusRuntimeException e) {
        AuthFailures.check(e);
        failure = e;
      }
    }
    throw FailedCalls.explain(failure);
  }

  /** The newest map so far, without a call. */
  private ShardMap shards() {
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

  private String send(NodeInfo node, UUID id, Piece.Table table)
      throws IOException, InterruptedException {
    if (isSilent(node)) {
      throw Status.UNAVAILABLE.withDescription("it is still silent").asRuntimeException();
    }
    try {
      return new TableUpload(
              id,
              table,
              request ->
                  IngestGrpc.newFutureStub(channel(node))
                      .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                      .upload(request))
          .run();
    } catch (StatusRuntimeException e) {
      // While a node is down, nobody can tell which endpoint is its own.
      channels.remove(node);
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        probes.putIfAbsent(node, CompletableFuture.completedFuture(true));
      }
      throw e;
    }
  }

  /** A node that has let a call run out gets probes, not tables: each would wait for it again. */
  private boolean isSilent(NodeInfo node) {
    return probes.computeIfPresent(
            node,
            (same, probe) -> {
              if (!probe.isDone()) {
                return probe;
              }
              return probe.join()
                  ? CompletableFuture.supplyAsync(() -> letsCallRunOut(node), threads)
                  : null;
            })
        != null;
  }

  private boolean letsCallRunOut(NodeInfo node) {
    try {
      var _ = stub(node).getLimits(GetIngestLimitsRequest.getDefaultInstance());
      return false;
    } catch (StatusRuntimeException e) {
      channels.remove(node);
      return e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
    }
  }

  @Override
  public CommitTableResponse commit(NodeInfo leader, CommitTableRequest request) {
    return stub(leader).commit(request);
  }

  @Override
  public void discard(NodeInfo node, UUID id, Piece.Table table) {
    try {
      var _ =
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
    return IngestGrpc.newBlockingStub(channel(node))
        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  /** Finding it may take calls, for which other nodes must not wait. */
  private Channel channel(NodeInfo node) {
    Channel found = channels.get(node);
    if (found == null) {
      found = admin.channel(node);
      channels.put(node, found);
    }
    return found;
  }
}
