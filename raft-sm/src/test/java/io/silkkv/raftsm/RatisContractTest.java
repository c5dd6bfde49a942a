package io.silkkv.raftsm;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class RatisContractTest extends ConsensusContract {
  private final Set<String> stalledDisks = ConcurrentHashMap.newKeySet();
  private ReplicaCluster cluster;

  @BeforeEach
  void prepare(@TempDir Path directory) throws IOException {
    cluster = new ReplicaCluster(NODES, directory, SETTINGS, EngineOptions.DEFAULTS, List.of());
  }

  @AfterEach
  void end() {
    stalledDisks.clear();
    cluster.close();
  }

  @Override
  void launch(String name, List<String> members, RaftSettings settings) throws IOException {
    cluster.settings(settings);
    cluster.afterLogSync(this::awaitDisk);
    cluster.disk(files ->
        new ForwardingFileSystem(files) {
          @Override
          public WritableFile create(Path file, IoClass why) throws IOException {
            awaitDisk(name);
            return super.create(file, why);
          }
        });
    cluster.start(name);
    cluster.open(name, GROUP, members);
  }

  @Override
  void kill(String name) {
    cluster.stop(name);
  }

  /** Holds up the log's thread, and the record of a vote. */
  @Override
  void stallDisk(String name, boolean stalled) {
    if (stalled) {
      stalledDisks.add(name);
    } else {
      stalledDisks.remove(name);
    }
  }

  private void awaitDisk(String name) {
    while (stalledDisks.contains(name)) {
      LockSupport.parkNanos(10_000_000);
    }
  }

  @Override
  ReplicaServer server(String name) {
    return cluster.server(name);
  }

  @Override
  List<PeerSpec> peers(List<String> names) {
    return cluster.groupSpec(GROUP, names).peers();
  }

  @Override
  void await(BooleanSupplier condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(20)).until(condition::getAsBoolean);
  }
}
