package io.silkkv.node.api;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.IoFigures;
import io.silkkv.engine.api.IopsFigures;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.control.NodeState;
import io.silkkv.node.health.Verdicts;
import io.silkkv.node.request.RequestClass;
import io.silkkv.node.request.RequestFigures;
import io.silkkv.node.rpc.DataPlane;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.v1.Reason;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Which figures of the node's parts are shown as metrics. */
public final class Meters {
  private static final double NANOS_PER_SECOND = 1e9;

  private Meters() {}

  public static void add(NodeMetrics metrics, EngineResources resources) {
    metrics.gauge(
        "silkkv.memtables.bytes",
        "Memory in use by memtables",
        () -> resources.usage().memtableBytes());
    metrics.gauge(
        "silkkv.memtables.budget.bytes",
        "Memory that memtables should not exceed",
        () -> resources.usage().memtableBudgetBytes());
    metrics.counter(
        "silkkv.memtables.waits",
        "Writes that waited for memory",
        () -> resources.usage().memtableWaits());
    metrics.gauge(
        "silkkv.tables.memory.bytes",
        "Heap that open SST files take outside of the block cache",
        () -> resources.usage().tableMemoryBytes());
    metrics.gauge(
        "silkkv.range.tombstones.bytes",
        "Heap that the range tombstones of memtables and SST files take",
        resources::rangeTombstoneBytes);
    metrics.gauge(
        "silkkv.range.tombstones.budget.bytes",
        "Heap of range tombstones at which range deletes are refused",
        resources::rangeTombstoneBudgetBytes);
    metrics.gauge(
        "silkkv.block.cache.bytes", "Size of cached blocks", () -> resources.usage().cacheBytes());
    metrics.gauge(
        "silkkv.block.cache.meta.bytes",
        "Part of the cached blocks that are indexes and filters",
        () -> resources.usage().cacheMetaBytes());
    metrics.gauge(
        "silkkv.block.cache.in.use",
        "Cached blocks that readers hold now",
        resources::cacheBlocksInUse);
    metrics.counter(
        "silkkv.block.cache.outside",
        "Blocks read past the cache because it had no room for them",
        () -> resources.usage().cacheOutside());
    metrics.counter("silkkv.block.cache.hits", "Blocks found", () -> resources.usage().cacheHits());
    metrics.counter(
        "silkkv.block.cache.misses", "Blocks read", () -> resources.usage().cacheMisses());
  }

  /** What moved on the volume, by class. */
  public static void add(NodeMetrics metrics, IoCounters io, ReplicaServer server) {
    for (IoClass why : IoClass.values()) {
      String name = why.name().toLowerCase(Locale.ROOT);
      for (IoCounters.Direction direction : IoCounters.Direction.values()) {
        String way = direction.name().toLowerCase(Locale.ROOT);
        FunctionCounter.builder(
                "silkkv.io.bytes", io, each -> Traffic.bytes(each, server, why, direction))
            .description("Bytes moved by files, the log and replication")
            .tags("class", name, "direction", way)
            .register(metrics.registry());
        FunctionCounter.builder("silkkv.io.operations", io, each -> each.operations(why, direction))
            .description("Reads and writes at the file layer")
            .tags("class", name, "direction", way)
            .register(metrics.registry());
      }
      FunctionCounter.builder("silkkv.io.syncs", io, each -> each.syncs(why))
          .description("Syncs of files")
          .tags("class", name)
          .register(metrics.registry());
    }
  }

  /** What the I/O scheduler does; rates are bytes per second. */
  public static void addIo(NodeMetrics metrics, EngineResources resources) {
    rate(metrics, resources, "device", "Bandwidth of the volume (T)", IoFigures::deviceRate);
    rate(metrics, resources, "trusted", "What of T is used", IoFigures::trustedRate);
    metrics.counter(
        "silkkv.io.collisions",
        "How often requests were found to wait in the volume",
        () -> resources.io().collisions());
    rate(
        metrics, resources, "client", "Used by clients and replication (C)", IoFigures::clientRate);
    rate(metrics, resources, "replication", "Part of C", IoFigures::replicationRate);
    rate(metrics, resources, "internal", "Left for internal work (I)", IoFigures::internalRate);
    rate(metrics, resources, "flush.floor", "Part of I kept for flushes", IoFigures::flushFloor);
    rate(metrics, resources, "l0.floor", "Part of I kept for level 0", IoFigures::l0Floor);
    addIops(metrics, resources::iops);
    metrics.gauge(
        "silkkv.io.deep.paused",
        "1 while deeper compactions wait for clients",
        () -> resources.io().deepPaused() ? 1 : 0);
    metrics.counter(
        "silkkv.io.deep.pauses",
        "How often deeper compactions had to wait for clients",
        () -> resources.io().pauses());
    Gauge.builder("silkkv.io.deep.cores", () -> resources.io().deepCores())
        .description("CPUs that compactions, transfers and scrubs may keep busy")
        .register(metrics.registry());
    for (IoFigures.Requests requests : resources.io().requests()) {
      addRequests(metrics, resources, requests.why());
    }
  }

  private static void addIops(NodeMetrics metrics, Supplier<IopsFigures> now) {
    metrics.gauge(
        "silkkv.io.device.iops",
        "IOPS of the volume (T); 0 if unknown",
        () -> now.get().deviceIops());
    metrics.gauge(
        "silkkv.io.client.iops",
        "IOPS of client reads, logs and fsyncs (C)",
        () -> now.get().clientIops());
    metrics.gauge(
        "silkkv.io.internal.iops",
        "IOPS left for internal work (I)",
        () -> now.get().internalIops());
    metrics.gauge(
        "silkkv.io.log.sync.budget",
        "Fsyncs per second that all Raft logs may make",
        () -> now.get().logSyncs());
    metrics.counter(
        "silkkv.io.counted.requests",
        "Requests to the volume, by the scheduler's count",
        () -> now.get().countedRequests());
    metrics.counter(
        "silkkv.io.counted.bytes",
        "Bytes of those requests, with the file system's metadata",
        () -> now.get().countedBytes());
  }

  private static void rate(
      NodeMetrics metrics,
      EngineResources resources,
      String name,
      String description,
      ToLongFunction<IoFigures> figure) {
    metrics.gauge(
        "silkkv.io." + name + ".rate", description, () -> figure.applyAsLong(resources.io()));
  }

  private static void addRequests(NodeMetrics metrics, EngineResources resources, IoClass why) {
    String name = why.name().toLowerCase(Locale.ROOT);
    FunctionCounter.builder("silkkv.io.requests", resources, each -> requests(each, why).requests())
        .description("Requests of internal work for bandwidth")
        .tag("class", name)
        .register(metrics.registry());
    FunctionCounter.builder("silkkv.io.waits", resources, each -> requests(each, why).waits())
        .description("Such requests that had to wait")
        .tag("class", name)
        .register(metrics.registry());
    FunctionCounter.builder(
            "silkkv.io.waited.seconds",
            resources,
            each -> requests(each, why).waitedNanos() / NANOS_PER_SECOND)
        .description("How long they waited together")
        .tag("class", name)
        .register(metrics.registry());
    Gauge.builder("silkkv.io.waiting", resources, each -> requests(each, why).waiting())
        .description("Requests that wait now")
        .tag("class", name)
        .register(metrics.registry());
  }

  private static IoFigures.Requests requests(EngineResources resources, IoClass why) {
    return resources.io().requests().stream()
        .filter(requests -> requests.why() == why)
        .findFirst()
        .orElseThrow();
  }

  private static void addRequests(NodeMetrics metrics, DataPlane services, RequestClass kind) {
    gauge(metrics, services, kind, "waiting", "Requests in queues", RequestFigures::waiting);
    gauge(metrics, services, kind, "waiting.bytes", "What they hold", RequestFigures::waitingBytes);
    gauge(
        metrics, services, kind, "running", "Requests that a worker has", RequestFigures::running);
    gauge(
        metrics,
        services,
        kind,
        "longest.wait.seconds",
        "Longest wait that ended within the last ten to twenty seconds",
        figures -> figures.waits().longestNanos() / NANOS_PER_SECOND);
    counter(metrics, services, kind, "served", "Requests executed", RequestFigures::served);
    counter(
        metrics, services, kind, "waits", "Waits that ended", figures -> figures.waits().count());
    counter(
        metrics,
        services,
        kind,
        "waited.seconds",
        "How long they were together",
        figures -> figures.waits().totalNanos() / NANOS_PER_SECOND);
    counter(
        metrics,
        services,
        kind,
        "requeued",
        "Requests queued again: as this class after another, or for the next part of a scan",
        RequestFigures::requeued);
    counter(
        metrics,
        services,
        kind,
        "stolen",
        "Requests that a worker of a costlier class took",
        RequestFigures::stolen);
    counter(
        metrics,
        services,
        kind,
        "refused",
        "Requests refused because the queue was full",
        RequestFigures::refused);
  }

  private static void gauge(
      NodeMetrics metrics,
      DataPlane services,
      RequestClass kind,
      String name,
      String description,
      ToDoubleFunction<RequestFigures> figure) {
    Gauge.builder(
            "silkkv.requests." + name, services, each -> figure.applyAsDouble(requests(each, kind)))
        .description(description)
        .tag("class", kind.label())
        .register(metrics.registry());
  }

  private static void counter(
      NodeMetrics metrics,
      DataPlane services,
      RequestClass kind,
      String name,
      String description,
      ToDoubleFunction<RequestFigures> figure) {
    FunctionCounter.builder(
            "silkkv.requests." + name, services, each -> figure.applyAsDouble(requests(each, kind)))
        .description(description)
        .tag("class", kind.label())
        .register(metrics.registry());
  }

  private static RequestFigures requests(DataPlane services, RequestClass kind) {
    return services.requests().stream()
        .filter(figures -> figures.kind() == kind)
        .findFirst()
        .orElseThrow();
  }

  public static void add(NodeMetrics metrics, ReplicaServer server) {
    metrics.counter(
        "silkkv.expired.keys",
        "Expired keys that this node deleted as leader",
        server::expiredKeys);
    metrics.counter(
        "silkkv.replication.log.bytes",
        "Bytes of entries written to the logs of this node",
        server::loggedBytes);
    metrics.counter(
        "silkkv.replication.append.sent.bytes",
        "Log entries and heartbeats sent to followers",
        () -> server.replication().appendBytesSent());
    metrics.counter(
        "silkkv.replication.received.bytes",
        "Raft requests received from other nodes",
        () -> server.replication().raftBytesReceived());
    metrics.counter(
        "silkkv.replication.checkpoint.sent.bytes",
        "Checkpoints sent to other nodes",
        () -> server.replication().checkpointBytesSent());
    metrics.counter(
        "silkkv.replication.checkpoint.received.bytes",
        "Checkpoints received from other nodes",
        () -> server.replication().checkpointBytesReceived());
  }

  /** The node as a whole, and the disks that its directories are on. */
  public static void add(NodeMetrics metrics, NodeState state, List<Path> directories) {
    metrics.gauge(
        "silkkv.node.ready",
        "1 when the node can serve, as /readyz says",
        () -> state.ready() ? 1 : 0);
    for (String reason : Verdicts.REASONS) {
      Gauge.builder("silkkv.node.slow", () -> state.verdict().getSlow().equals(reason) ? 1 : 0)
          .description("1 while the node is marked as slower than the others")
          .tag("reason", reason)
          .register(metrics.registry());
    }
    metrics.gauge(
        "silkkv.node.cut.links",
        "Nodes that this one cannot reach, although others can",
        () -> state.verdict().getCutOffFromCount());
    metrics.gauge(
        "silkkv.disk.full",
        "1 when the volume has no room for new data: writes but deletes are refused",
        () -> state.disk().full() ? 1 : 0);
    metrics.gauge(
        "silkkv.disk.slow",
        "1 when the volume is too slow for leaders",
        () -> state.disk().slow() ? 1 : 0);
    metrics.gauge(
        "silkkv.disk.reserve.bytes",
        "What writes must leave free on the volume",
        () -> state.disk().reserveBytes());
    Gauge.builder(
            "silkkv.disk.probe.seconds", state, each -> each.disk().probeNanos() / NANOS_PER_SECOND)
        .description("How long the last small write with its sync and a read took")
        .register(metrics.registry());
    directories.stream()
        .distinct()
        .forEach(each -> new DiskSpaceMetrics(each.toFile()).bindTo(metrics.registry()));
  }

  private static void addViews(NodeMetrics metrics, DataPlane services) {
    metrics.gauge(
        "silkkv.views.open", "Views that are pinned for scans", () -> services.views().open());
    metrics.gauge(
        "silkkv.views.held.bytes",
        "Log bytes written to shards with pinned views since the oldest of each",
        () -> services.views().heldBytes());
    metrics.counter(
        "silkkv.views.pinned", "Views that were pinned", () -> services.views().pinned());
    metrics.counter(
        "silkkv.views.refused",
        "Scans that were refused because too many views were pinned",
        () -> services.views().refused());
    metrics.counter(
        "silkkv.views.leases.ended",
        "Views that ended because nobody read them",
        () -> services.views().leasesEnded());
    metrics.counter(
        "silkkv.views.bytes.ended",
        "Views that ended because too much was written meanwhile",
        () -> services.views().bytesEnded());
  }

  public static void add(NodeMetrics metrics, DataPlane services) {
    CallMeters.add(metrics, services.counters());
    CallMeters.add(metrics, services.overload());
    CallMeters.add(metrics, services.background());
    CallMeters.add(metrics, services.transactions());
    metrics.counter(
        "silkkv.calls.served", "Calls that were answered", () -> services.counters().served());
    metrics.counter(
        "silkkv.calls.forwarded", "Calls forwarded to another node", services::forwarded);
    metrics.gauge(
        "silkkv.calls.in.flight",
        "Calls that wait for a log entry, a file or another node",
        services::callsInFlight);
    metrics.counter(
        "silkkv.reads.any.replica",
        "Linearizable reads of this node's replicas that did not go to the leader",
        services::anyReplicaReads);
    metrics.counter(
        "silkkv.reads.stale",
        "Reads of this node's replicas that allowed an age",
        services::staleReads);
    metrics.counter(
        "silkkv.reads.index.rounds",
        "Questions to leaders how far the log goes",
        () -> services.readFigures().rounds());
    metrics.counter(
        "silkkv.reads.index.waits",
        "Reads that waited for such a question",
        () -> services.readFigures().shared());
    metrics.counter(
        "silkkv.reads.index.refused",
        "Reads that were refused because this node's replica was not fresh enough",
        () -> services.readFigures().refused());
    addViews(metrics, services);
    for (RequestClass kind : RequestClass.values()) {
      addRequests(metrics, services, kind);
    }
    for (Reason reason : Reason.values()) {
      if (reason != Reason.UNRECOGNIZED && reason != Reason.REASON_UNSPECIFIED) {
        FunctionCounter.builder(
                "silkkv.calls.failed", services, each -> each.counters().failed(reason))
            .description("Calls that failed, by reason")
            .tag("reason", reason.name().toLowerCase(Locale.ROOT))
            .register(metrics.registry());
      }
    }
  }
}
