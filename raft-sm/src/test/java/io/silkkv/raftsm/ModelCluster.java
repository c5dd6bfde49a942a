package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.Ports;
import io.silkkv.raftsm.sim.World;
import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Replica servers on the model of Raft, in one simulated world. */
final class ModelCluster {
  final World world;
  private final Ports ports = new Ports();
  private final Map<String, Disk> disks = new HashMap<>();
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, ReplicaServer> servers = new HashMap<>();

  ModelCluster(long seed) {
    this.world = new World(seed, line -> {});
  }

  /** Starts a node on the disk that it had, without opening a group. */
  ReplicaServer launch(String name, RaftSettings settings) throws IOException {
    Host host = new Host(world, name, 1);
    Disk disk =
        disks.compute(name, (same, old) -> old == null ? Disk.blank(name) : old.afterKill());
    var options =
        new ReplicaServerOptions(
            name,
            Path.of("/data"),
            name,
            1,
            settings,
            ReplicaOptions.DEFAULT,
            TransferOptions.DEFAULT,
            1,
            NodeTls.OFF,
            Path.of("/data"));
    SimulatedServer machine = new SimulatedServer(host, disk, () -> {});
    ReplicaServer server =
        machine.startReplicas(
            options,
            machine.startEngines(disk.files(), 1 << 20),
            new EngineSettings(EngineOptions.DEFAULTS),
            (what, cause) -> world.found(what + ": " + cause),
            peer -> ports.connect(host, peer),
            () -> Long.MAX_VALUE,
            () -> Long.MAX_VALUE);
    ports.listen(host, List.of(server.transferService()), caller -> Context.ROOT);
    hosts.put(name, host);
    servers.put(name, server);
    return server;
  }

  Host host(String name) {
    return hosts.get(name);
  }

  ReplicaServer server(String name) {
    return servers.get(name);
  }

  static List<PeerSpec> peers(List<String> names) {
    return names.stream().map(name -> new PeerSpec(name, name + ":1")).toList();
  }

  /** Returns the time that it took. Fails if that is a minute. */
  Duration await(BooleanSupplier condition) {
    long began = world.now();
    assertThat(world.runUntil(condition, Duration.ofMinutes(1)))
        .as("%s", world.findings())
        .isTrue();
    return world.since(began);
  }
}
