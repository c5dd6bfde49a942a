package io.silkkv.node.observe.metrics;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.EngineResources.Usage;
import io.silkkv.engine.api.IoStatistics.Requests;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.volume.VolumeStatistics;
import io.silkkv.node.cluster.leader.Verdicts;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.node.net.request.RequestStatistics;
import io.silkkv.node.net.transport.ClientConnections;
import io.silkkv.node.platform.disk.DiskStatistics;
import io.silkkv.node.platform.disk.WatchedVolume;
import io.silkkv.node.platform.latency.LatencyHistogram.Counts;
import io.silkkv.node.platform.latency.SlowLog;
import io.silkkv.node.platform.latency.Stage;
import io.silkkv.node.serve.pin.ViewStatistics;
import io.silkkv.node.serve.ready.NodeState;
import io.silkkv.node.serve.rpc.BackgroundCalls;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.count.CallWaits;
import io.silkkv.node.serve.transaction.Transactions;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.read.FollowerReadStatistics;
import io.silkkv.v1.HealthStatus;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The metrics of a node's parts, apart from those of its samples, engines and replicas. */
public record NodeMeters(NodeMetrics metrics) {
  public void add(EngineResources resources, IoCounters files) {
    MetricFamilies<Usage> all = metrics.of(resources::usage);
    all.gauge("memtables_bytes", Usage::memtableBytes);
    all.gauge("memtables_budget_bytes", Usage::memtableBudgetBytes);
    all.counter("memtables_waits", Usage::memtableWaits);
    all.gauge("tables_memory_bytes", Usage::tableMemoryBytes);
    all.gauge("block_cache_bytes", Usage::cacheBytes);
    all.gauge("block_cache_meta_bytes", Usage::cacheMetaBytes);
    all.gauge("block_cache_in_use", now -> resources.cacheBlocksInUse());
    all.counter("block_cache_outside", Usage::cacheOutside);
    all.counter("block_cache_hits", Usage::cacheHits);
    all.counter("block_cache_misses", Usage::cacheMisses);
    all.gauge("range_tombstones_bytes", now -> resources.rangeTombstoneBytes());
    all.gauge("range_tombstones_budget_bytes", now -> resources.rangeTombstoneBudgetBytes());
    for (IoClass why : IoClass.values()) {
      all.with("class", why).counter("io_syncs", now -> files.syncs(why));
      for (IoCounters.Direction way : IoCounters.Direction.values()) {
        MetricFamilies<Usage> one = all.with("class", why).with("direction", way);
        one.counter("io_operations", now -> files.operations(why, way));
      }
    }
    MetricFamilies<Requests> io =
        metrics.by("class", () -> Maps.uniqueIndex(resources.io().requests(), Requests::why));
    io.counter("io_requests", Requests::requests);
    io.counter("io_waits", Requests::waits);
    io.counter("io_waited_seconds", now -> now.waitedNanos() / 1e9);
    io.gauge("io_waiting", Requests::waiting);
  }

  public void add(ReplicaServer server) {
    var all = metrics.of(server::replication);
    all.counter("expired_keys", now -> server.expiredKeys());
    all.counter("replication_log_bytes", now -> server.loggedBytes());
    all.counter("replication_append_sent_bytes", now -> now.appendBytesSent());
    all.counter("replication_received_bytes", now -> now.raftBytesReceived());
    all.counter("replication_checkpoint_sent_bytes", now -> now.checkpointBytesSent());
    all.counter("replication_checkpoint_received_bytes", now -> now.checkpointBytesReceived());
  }

  /** The node as a whole, and the disks that its directories are on. */
  public void add(NodeState state, Set<Path> directories) {
    MetricFamilies<HealthStatus> all = metrics.of(state::verdict);
    all.flag("node_ready", now -> state.ready());
    for (String reason : Verdicts.REASONS) {
      all.with("reason", reason).flag("node_slow", now -> now.getSlow().equals(reason));
    }
    all.gauge("node_cut_links", HealthStatus::getCutOffFromCount);
    MetricFamilies<DiskStatistics> disk = metrics.of(state::disk);
    disk.flag("disk_full", DiskStatistics::full);
    disk.flag("disk_slow", DiskStatistics::slow);
    disk.gauge("disk_reserve_bytes", DiskStatistics::reserveBytes);
    disk.gauge("disk_probe_seconds", now -> now.probeNanos() / 1e9);
    directories.forEach(each -> new DiskSpaceMetrics(each.toFile()).bindTo(metrics.registry()));
    addVolumes(Maps.uniqueIndex(state.volumes(), WatchedVolume::path));
  }

  /** Of a node that has several. */
  private void addVolumes(Map<Path, WatchedVolume> volumes) {
    MetricFamilies<DiskStatistics> disk =
        metrics.by("volume", () -> snapshots(volumes, each -> each.watch().statistics()));
    disk.gauge("volume_size_bytes", DiskStatistics::totalBytes);
    disk.gauge("volume_free_bytes", DiskStatistics::freeBytes);
    MetricFamilies<VolumeStatistics> all =
        metrics.by("volume", () -> snapshots(volumes, each -> each.tables().statistics()));
    for (VolumeStatistics.State state : VolumeStatistics.State.values()) {
      all.with("state", state).flag("volume_state", now -> now.state() == state);
    }
    all.gauge("volume_tables", VolumeStatistics::tables);
    all.gauge("volume_table_bytes", VolumeStatistics::tableBytes);
    all.gauge("volume_copy_bytes", VolumeStatistics::copyBytes);
    all.gauge("volume_device_rate", VolumeStatistics::deviceRate);
    all.gauge("volume_busy", VolumeStatistics::busy);
    all.counter("volume_read_bytes", VolumeStatistics::readBytes);
    all.counter("volume_written_bytes", VolumeStatistics::writtenBytes);
  }

  private static <K, V, T> Map<K, T> snapshots(Map<K, V> parts, Function<V, T> statistics) {
    return new LinkedHashMap<>(Maps.transformValues(parts, statistics::apply));
  }

  public void add(DataPlane data) {
    MetricFamilies<DataPlane> all = metrics.of(() -> data);
    all.counter("calls_forwarded", DataPlane::forwarded);
    all.gauge("calls_in_flight", DataPlane::callsInFlight);
    all.counter("reads_any_replica", DataPlane::anyReplicaReads);
    all.counter("reads_stale", DataPlane::staleReads);
    MetricFamilies<FollowerReadStatistics> reads = metrics.of(data::readFigures);
    reads.counter("reads_index_rounds", FollowerReadStatistics::rounds);
    reads.counter("reads_index_waits", FollowerReadStatistics::shared);
    reads.counter("reads_index_refused", FollowerReadStatistics::refused);
    MetricFamilies<ViewStatistics> views = metrics.of(data::views);
    views.gauge("views_open", ViewStatistics::open);
    views.gauge("views_held_bytes", ViewStatistics::heldBytes);
    views.counter("views_pinned", ViewStatistics::pinned);
    views.counter("views_refused", ViewStatistics::refused);
    views.counter("views_leases_ended", ViewStatistics::leasesEnded);
    views.counter("views_bytes_ended", ViewStatistics::bytesEnded);
    addWaits(data.counters().waits());
    addRequests(
        metrics.by("class", () -> Maps.uniqueIndex(data.requests(), RequestStatistics::kind)));
    addBackground(metrics.of(data::background));
    addTransactions(metrics.of(data::transactions));
  }

  private void addWaits(CallWaits waits) {
    MetricFamilies<Map<Stage, Counts>> stages =
        metrics.by("class", () -> Maps.toMap(EnumSet.allOf(CallKind.class), waits::times));
    for (Stage stage : Stage.ALL) {
      stages.with("stage", stage).histogram("call_wait_seconds", now -> now.get(stage));
    }
    MetricFamilies<SlowLog> all = metrics.of(waits::slowLog);
    all.counter("calls_slow", SlowLog::calls);
    all.counter("calls_slow_dropped", SlowLog::dropped);
  }

  private static void addRequests(MetricFamilies<RequestStatistics> all) {
    all.gauge("requests_waiting", RequestStatistics::waiting);
    all.gauge("requests_waiting_bytes", RequestStatistics::waitingBytes);
    all.gauge("requests_running", RequestStatistics::running);
    all.counter("requests_served", RequestStatistics::served);
    all.counter("requests_waits", now -> now.waits().count());
    all.counter("requests_waited_seconds", now -> now.waits().totalNanos() / 1e9);
    all.gauge("requests_longest_wait_seconds", now -> now.waits().longestNanos() / 1e9);
    all.counter("requests_requeued", RequestStatistics::requeued);
    all.counter("requests_stolen", RequestStatistics::stolen);
    all.counter("requests_refused", RequestStatistics::refused);
  }

  private static void addBackground(MetricFamilies<BackgroundCalls> all) {
    all.counter("background_calls", now -> now.foreground().backgroundCalls());
    all.gauge("background_held", BackgroundCalls::heldCalls);
    all.counter("background_wait_seconds", BackgroundCalls::heldSeconds);
    all.gauge("background_pressure", now -> now.foreground().pressure());
  }

  private static void addTransactions(MetricFamilies<Transactions> all) {
    all.counter("transactions_committed", now -> now.counts().commits().sum());
    all.counter("transactions_conflicts", now -> now.counts().conflicts().sum());
    all.counter("transactions_finished", now -> now.counts().finished().sum());
    all.gauge("transactions_locked_keys", Transactions::lockedKeys);
    all.gauge("transactions_oldest_lock_seconds", now -> now.report().oldest().toSeconds());
  }

  public void add(ClientConnections connections) {
    MetricFamilies<ClientConnections> all = metrics.of(() -> connections);
    all.gauge("connections_open", ClientConnections::open);
    all.gauge("connections_limit", now -> now.limits().connections());
    all.counter("connections_refused", ClientConnections::refused);
    all.counter("connections_evicted", ClientConnections::evicted);
    var pools = ImmutableMap.of("call", connections.calls(), "receive", connections.receive());
    MetricFamilies<MemoryPool> pool = metrics.by("pool", () -> pools);
    pool.gauge("client_memory_used_bytes", MemoryPool::used);
    pool.gauge("client_memory_limit_bytes", MemoryPool::limit);
    pool.counter("client_memory_refused", MemoryPool::refused);
  }
}
