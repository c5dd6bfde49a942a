package io.silkkv.node.boot;

import com.google.protobuf.ByteString;
import io.silkkv.engine.io.DirectIo;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.request.RequestOptions;
import io.silkkv.node.platform.config.ClientLimits;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.node.serve.pin.ViewOptions;
import io.silkkv.node.serve.rpc.call.RequestPathOptions;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.history.HistoryOptions;
import io.silkkv.raftsm.log.KeptLog;
import io.silkkv.raftsm.options.ProposalOptions;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.GroupCount;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import io.silkkv.router.SplitPoints;
import io.silkkv.router.tls.CredentialFileException;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.TlsMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Translates the configuration into the options of the node's parts. */
public final class NodeOptions {
  private NodeOptions() {}

  /** The map of the cluster that the configuration describes. */
  public static ShardMap initialMap(NodeConfig config) {
    List<ByteString> splits =
        config.get(Setting.CLUSTER_SPLIT_AT).isEmpty()
            ? SplitPoints.evenly(config.get(Setting.CLUSTER_SHARDS))
            : SplitPoints.parse(config.get(Setting.CLUSTER_SPLIT_AT));
    List<NodeInfo> nodes =
        config.get(Setting.CLUSTER_NODES).stream()
            .map(member ->
                new NodeInfo(
                    member.id(),
                    member.address().toString(),
                    member.raft().toString(),
                    member.http().toString()))
            .collect(Collectors.toCollection(ArrayList::new));
    // Founders must derive the same groups, in whatever order they list each other.
    // A node that joins may have the members of the meta group first.
    if (!config.get(Setting.CLUSTER_JOIN)) {
      nodes.sort(Comparator.comparing(NodeInfo::nodeId));
    }
    int groups =
        GroupCount.wanted(
            config.get(Setting.CLUSTER_GROUPS), nodes, node -> config.capacity().processors());
    return ShardMap.initial(config.get(Setting.CLUSTER_ID), nodes, splits, groups);
  }

  static DirectIo directIo(NodeConfig config) {
    // Each volume has its part, so that a slow one cannot take the buffers of the others.
    long part = config.get(Setting.ENGINE_DIRECT_IO_BUFFER_BYTES) / config.dataDirectories().size();
    return new DirectIo(
        config.get(Setting.ENGINE_DIRECT_IO), Math.max(part, DirectIo.MIN_BUFFER_BYTES));
  }

  /** Whether an empty data directory may be used, and as whose. */
  static DataDirectory.Claim claim(NodeConfig config) {
    if (config.get(Setting.CLUSTER_JOIN)) {
      return DataDirectory.Claim.JOIN;
    }
    return config.get(Setting.CLUSTER_BOOTSTRAP)
        ? DataDirectory.Claim.FOUND
        : DataDirectory.Claim.REFUSE;
  }

  /** A node as the shard map should know it. */
  public static NodeInfo info(NodeConfig.Member self, String peerId) {
    return new NodeInfo(
        self.id(),
        self.address().toString(),
        self.raft().toString(),
        self.http().toString(),
        peerId,
        false);
  }

  public static ClientLimits clients(NodeConfig config) {
    return new ClientLimits(
        config.get(Setting.CLIENTS_MAX_CONNECTIONS),
        config.get(Setting.CLIENTS_CALL_BYTES),
        config.get(Setting.CLIENTS_RECEIVE_BYTES));
  }

  public static RequestPathOptions rpc(NodeConfig config) {
    return RequestPathOptions.of(
        new Limits(
            config.get(Setting.LIMITS_KEY_BYTES),
            config.get(Setting.LIMITS_VALUE_BYTES),
            config.get(Setting.LIMITS_BATCH_BYTES)),
        requests(config),
        new ViewOptions(
            Duration.ofMillis(config.get(Setting.VIEWS_LEASE_MILLIS)),
            config.get(Setting.VIEWS_MAX),
            config.get(Setting.VIEWS_HELD_BYTES)),
        Duration.ofMillis(config.get(Setting.REQUESTS_SLOW_MILLIS)));
  }

  private static RequestOptions requests(NodeConfig config) {
    return new RequestOptions(
        config.get(Setting.REQUESTS_SEPARATION),
        config.get(Setting.REQUESTS_LONG_BYTES),
        config.get(Setting.REQUESTS_LONG_WRITE_WORKERS),
        config.get(Setting.REQUESTS_LONG_READ_WORKERS),
        config.get(Setting.REQUESTS_DISK_READ_WORKERS),
        config.get(Setting.REQUESTS_QUEUE_REQUESTS),
        config.get(Setting.REQUESTS_QUEUE_BYTES),
        config.get(Setting.REQUESTS_SCAN_BYTES),
        Duration.ofNanos(1_000L * config.get(Setting.REQUESTS_SCAN_MICROS)));
  }

  private static ReplicaOptions replicas(
      NodeConfig config, NodeVolumes volumes, ShardMapHolder maps) {
    ProposalOptions defaults = ProposalOptions.DEFAULT;
    return new ReplicaOptions(
        SessionOptions.DEFAULT,
        new ProposalOptions(
            config.get(Setting.RAFT_PIPELINE_ENTRIES),
            config.get(Setting.RAFT_LARGE_ENTRIES),
            config.get(Setting.REQUESTS_SEPARATION)
                ? config.get(Setting.REQUESTS_LONG_BYTES)
                : Integer.MAX_VALUE,
            defaults.entryBytes(),
            defaults.commandBytes(),
            defaults.queuedCommands(),
            config.get(Setting.RAFT_PENDING_BYTES),
            config.get(Setting.RAFT_RETURN_WAIT_MICROS),
            defaults.retryMillis()),
        config.get(Setting.RAFT_SESSION_BYTES),
        volumes.sizes().unflushedLogBytes(volumes.logs().root()),
        new HistoryOptions(
            Duration.ofMillis(config.get(Setting.WATCH_HISTORY_MILLIS)),
            config.get(Setting.WATCH_HISTORY_BYTES)),
        config.get(Setting.REQUESTS_DISK_READ_WORKERS),
        maps.confirmed() && FeatureLevel.isCurrent(maps.map()));
  }

  /**
   * Reads the certificates.
   *
   * @throws StartException when they cannot be used
   */
  static NodeTls tls(NodeConfig config) {
    if (config.get(Setting.TLS_MODE) == TlsMode.OFF) {
      return NodeTls.OFF;
    }
    try {
      return NodeTls.load(
          config.get(Setting.TLS_MODE),
          new NodeTls.Files(
              config.get(Setting.TLS_CERT).orElseThrow(),
              config.get(Setting.TLS_KEY).orElseThrow(),
              config.get(Setting.TLS_CA).orElseThrow(),
              config.get(Setting.TLS_CLIENT_CA).orElse(null)),
          config.get(Setting.TLS_CLIENT_AUTH),
          List.of(config.self().address().host(), config.self().raft().host()));
    } catch (CredentialFileException e) {
      throw new StartException(StartException.BAD_INPUT, "cannot set up TLS: " + e.getMessage(), e);
    }
  }

  public static RaftSettings raft(NodeConfig config) {
    RaftSettings defaults = RaftSettings.defaults();
    return new RaftSettings(
        Duration.ofMillis(config.get(Setting.RAFT_ELECTION_TIMEOUT_MIN_MILLIS)),
        Duration.ofMillis(config.get(Setting.RAFT_ELECTION_TIMEOUT_MAX_MILLIS)),
        defaults.leaseRatio(),
        defaults.readTimeout(),
        defaults.entryBytes(),
        defaults.segmentBytes(),
        config.get(Setting.RAFT_KEEP_LOG_ENTRIES),
        new KeptLog(
            Duration.ofMillis(config.get(Setting.RAFT_KEEP_LOG_MILLIS)),
            config.get(Setting.RAFT_KEEP_LOG_BYTES)));
  }

  public static ReplicaServerOptions server(
      NodeConfig config, NodeVolumes volumes, ShardMapHolder maps, NodeTls tls) {
    return new ReplicaServerOptions(
        volumes.data().identity().peerId(),
        config.get(Setting.NODE_DATA_DIR),
        config.listen().raft().host(),
        config.listen().raft().port(),
        raft(config),
        replicas(config, volumes, maps),
        TransferOptions.DEFAULT.withRates(
            config.get(Setting.RAFT_TRANSFER_RATE), config.get(Setting.RAFT_TRANSFER_URGENT_RATE)),
        initialMap(config).groups().size(),
        tls,
        volumes.logs().root());
  }
}
