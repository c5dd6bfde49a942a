package io.silkkv.raftsm;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.testkit.Needs;
import io.silkkv.engine.testkit.Tool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas on one small file system, on which no block is free for a while. */
@Tag("system")
@Needs(Tool.ROOT)
class FullDiskTest {
  private static final long SHARD = 2;

  @TempDir Path directory;

  private SmallDisk disk;

  @BeforeEach
  void mount() throws IOException {
    disk = new SmallDisk(directory, 96);
  }

  @AfterEach
  void unmount() throws IOException {
    disk.close();
  }

  private static byte[] text(int number) {
    return ("value " + number).repeat(20).getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Takes every block that is free, until it is closed: a file that is replaced by an empty one
   * frees a block, which the next attempt would get.
   */
  private static final class Filler implements AutoCloseable {
    private final Path file;
    private final FileStore store;
    private final CompletableFuture<Void> end;
    private final CountDownLatch full = new CountDownLatch(1);
    private volatile boolean closed;

    Filler(Path directory) throws IOException {
      this.file = directory.resolve("filler");
      this.store = Files.getFileStore(directory);
      this.end = CompletableFuture.runAsync(this::run);
    }

    private void run() {
      while (!closed) {
        take();
      }
    }

    private void take() {
      byte[] block = new byte[4_096];
      try (OutputStream out = Files.newOutputStream(file, CREATE, APPEND)) {
        while (!closed) {
          if (store.getUnallocatedSpace() > 0) {
            out.write(block);
          } else {
            full.countDown();
            LockSupport.parkNanos(100_000);
          }
        }
      } catch (IOException taken) {
        // Somebody else was faster.
        full.countDown();
      }
    }

    @Override
    public void close() throws IOException {
      closed = true;
      end.join();
      Files.deleteIfExists(file);
    }
  }

  @Test
  void aReplicaOnAFullDiskDoesNotLeadAndComesBackWhenThereIsSpace() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(SHARD))
            .startAll()) {
      for (int i = 0; i < 50; i++) {
        cluster.put(SHARD, "key" + i, text(i));
      }
      cluster.awaitAllApplied(SHARD);
      String leader = cluster.awaitLeader(SHARD);
      // To lead, another one would have to write its vote for itself.
      String victim = cluster.others(leader).get(0);
      Path vote =
          directory.resolve(victim + "/raft/" + new UUID(0x51, SHARD) + "/current/raft-meta");
      try (Filler filler = new Filler(directory)) {
        assertThat(filler.full.await(60, TimeUnit.SECONDS)).isTrue();
        long term = cluster.replica(victim, SHARD).group().term();
        CompletableFuture<Void> _ =
            cluster.replica(leader, SHARD).group().transferLeadership(victim);
        Awaitility.await()
            .pollInterval(Duration.ofMillis(5))
            .until(() -> cluster.replica(victim, SHARD).group().term() > term);
        assertThat(cluster.replica(victim, SHARD).group().leads()).isFalse();
        assertThat(vote).isNotEmptyFile();
        cluster.stop(victim);
      }

      // There is free space again.
      cluster.start(victim);
      cluster.put(SHARD, "after", text(1_000));
      cluster.awaitAllApplied(SHARD);

      for (String name : cluster.names()) {
        for (int i = 0; i < 50; i++) {
          assertThat(cluster.get(name, SHARD, "key" + i)).isEqualTo(text(i));
        }
        assertThat(cluster.get(name, SHARD, "after")).isEqualTo(text(1_000));
        assertThat(cluster.replica(name, SHARD).group().members().voters())
            .containsExactlyInAnyOrderElementsOf(cluster.names());
      }
      assertThat(vote).isNotEmptyFile();
      assertThat(cluster.fatals()).isEmpty();
    }
  }
}
