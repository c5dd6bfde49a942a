package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.member.GroupSpec;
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
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

class ModelContractTest extends ConsensusContract {
  @RegisterExtension final Seeded seeded = new Seeded();

  private final Ports ports = new Ports();
  private final Map<String, Disk> disks = new HashMap<>();
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, ReplicaServer> servers = new HashMap<>();
  private World world;

  @BeforeEach
  void prepare() {
    world = new World(seeded.seed(), line -> {});
  }

  @Override
  void launch(String name, List<String> members, RaftSettings settings) throws IOException {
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
    var _ = server.open(new GroupSpec(new UUID(1, GROUP), peers(members)));
    hosts.put(name, host);
    servers.put(name, server);
  }

  @Override
  void kill(String name) {
    hosts.get(name).kill();
  }

  @Override
  void stallDisk(String name, boolean stalled) {
    hosts.get(name).stallLogs(stalled ? Duration.ofDays(1) : Duration.ZERO);
  }

  @Override
  ReplicaServer server(String name) {
    return servers.get(name);
  }

  @Override
  List<PeerSpec> peers(List<String> names) {
    return names.stream().map(name -> new PeerSpec(name, name + ":1")).toList();
  }

  @Override
  void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(1)))
        .as("%s", world.findings())
        .isTrue();
  }
}
