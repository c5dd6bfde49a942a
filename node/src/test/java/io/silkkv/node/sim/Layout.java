package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.silkkv.engine.EngineOptions;
import io.silkkv.node.config.ClusterSettings;
import io.silkkv.node.control.ControlPlane;
import io.silkkv.node.health.HealthMonitor;
import io.silkkv.node.health.Sensors;
import io.silkkv.node.request.RequestOptions;
import io.silkkv.node.rpc.RequestPathOptions;
import io.silkkv.node.view.ViewOptions;
import io.silkkv.raftsm.ProposalOptions;
import io.silkkv.raftsm.RaftSettings;
import io.silkkv.raftsm.ReplicaOptions;
import io.silkkv.raftsm.ReplicaServerOptions;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.sim.World;
import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.router.Limits;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ShardMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster as its seed has configured it. Memtables and logs are tiny, so that a minute has
 * flushes, compactions, purges and checkpoints.
 *
 * @param first the map of the founders' configuration
 * @param nodes the founders, and those that join
 */
record Layout(
    ShardMap first,
    int groups,
    List<String> nodes,
    EngineOptions engine,
    long unflushedLogBytes,
    long preservedEntries,
    ClusterSettings settings) {
  /** Values from this size on go to blob files. */
  static final int BLOB_BYTES = 256;

  static Layout of(World world, int nodeCount, OptionalInt wantedGroups) {
    RandomGenerator random = world.random();
    List<String> nodes = IntStream.rangeClosed(1, nodeCount).mapToObj(i -> "n" + i).toList();
    List<NodeInfo> founders =
        nodes.stream()
            .limit(random.nextInt(3, nodeCount + 1))
            .map(name -> info(name, name))
            .toList();
    List<ByteString> splits =
        Stream.of("g", "m", "t").limit(random.nextInt(1, 4)).map(ByteString::copyFromUtf8).toList();
    EngineOptions engine =
        EngineOptions.DEFAULTS.toBuilder()
            .memtableBytes(world.any(List.of(4 << 10, 1 << 20)))
            .targetFileBytes(8 << 10)
            .levelBaseBytes(16 << 10)
            .blobMinBytes(BLOB_BYTES)
            .scrubPeriodSeconds(60)
            .build();
    Map<String, String> placement =
        Map.of(
            "placement.automatic", Boolean.toString(random.nextInt(4) > 0),
            "placement.dead-after-millis", "20s",
            "placement.window-millis", "10s",
            "placement.rest-millis", "2m",
            "placement.merge-after-millis", "2m");
    UUID id = new UUID(1, 2);
    int groups = wantedGroups.orElse(random.nextInt(4));
    // The first release gave each shard its own group. Today's nodes gather them.
    ShardMap first =
        groups == 0
            ? ShardMap.initial(id, founders, splits)
            : ShardMap.initial(id, founders, splits, groups);
    return new Layout(
        first,
        Math.max(1, groups),
        nodes,
        engine,
        world.any(List.of(4 << 10, 32 << 10)),
        world.any(List.of(0, 16, 128)),
        new ClusterSettings(placement));
  }

  static NodeInfo info(String name, String peerId) {
    return new NodeInfo(name, name + ":1", name + ":2", name + ":3", peerId, false);
  }

  ReplicaServerOptions server(String peerId) {
    return new ReplicaServerOptions(
        peerId,
        Path.of("/data"),
        "",
        2,
        RaftSettings.defaults().withPreservedEntries(preservedEntries),
        new ReplicaOptions(
            SessionOptions.DEFAULT, ProposalOptions.DEFAULT, 128L << 20, unflushedLogBytes),
        TransferOptions.DEFAULT,
        1);
  }

  ControlPlane.Settings control(String name, String peerId) {
    return new ControlPlane.Settings(
        info(name, peerId),
        "",
        settings,
        groups,
        true,
        16,
        2,
        new HealthMonitor.Options(20, new Sensors.Cpu(() -> -1, () -> -1)),
        RequestPathOptions.of(
            Limits.DEFAULT, RequestOptions.DEFAULT, ViewOptions.DEFAULT, Duration.ZERO));
  }
}
