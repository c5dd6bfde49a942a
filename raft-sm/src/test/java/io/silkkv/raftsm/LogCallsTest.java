package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.options.RaftSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real Ratis, whose timers have the names that the announcements rely on. */
class LogCallsTest {
  /** That of no other test: Ratis has one set of timers for the whole process. */
  private static final long SHARD = 0x10CA;

  private final Set<String> announced = ConcurrentHashMap.newKeySet();
  private final AtomicInteger underWay = new AtomicInteger();

  @Test
  void whatRatisDoesToItsLogIsAnnouncedAndEnded(@TempDir Path directory) throws Exception {
    RaftSettings settings = HostCluster.fast();
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, settings, EngineOptions.DEFAULTS, List.of(SHARD))) {
      cluster.disk(files ->
          new ForwardingFileSystem(files) {
            @Override
            public Runnable announce(String operation, Path file) {
              announced.add(operation + " of " + file.getFileName());
              underWay.incrementAndGet();
              return underWay::decrementAndGet;
            }
          });
      cluster.startAll();
      cluster.put(SHARD, "key", new byte[1]);
      // A new term has a new segment.
      String leader = cluster.awaitLeader(SHARD);
      cluster.stop(leader);
      cluster.put(SHARD, "key", new byte[2]);

      assertThat(announced)
          .contains(
              "creation of log_inprogress_N",
              "write or fsync of log_inprogress_N",
              "close or rename of log_inprogress_N");
      await().until(() -> underWay.get() == 0);
    }
  }
}
