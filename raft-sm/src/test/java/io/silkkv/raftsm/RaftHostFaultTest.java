package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.ratis.RaftHost;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three Raft hosts that stop, restart and fail. */
@Tag("system")
class RaftHostFaultTest {
  /** Ratis' hook at the start of a follower's append. */
  private static final String ON_APPEND = "RaftServerImpl.appendEntries";

  @TempDir Path directory;

  private void awaitApplied(HostCluster cluster, String name, long count) {
    Awaitility.await()
        .untilAsserted(() -> assertThat(cluster.machine(name).applied()).isEqualTo(count));
  }

  @Test
  void aGroupThatEndedBeforeItsFirstConfigurationStartsAgain() throws Exception {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast())) {
      // Alone it cannot elect a leader, so its first configuration never reaches the disk.
      cluster.start("n1");
      cluster.stop("n1");
      assertThat(directory.resolve("n1/raft/" + cluster.spec().groupId() + "/current/raft-meta"))
          .exists();
      cluster.startAll();
      assertThat(cluster.write(cluster.awaitLeader(), "a").isSuccess()).isTrue();
      awaitApplied(cluster, "n1", 1);
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void groupsComeBackWithTheirLogAlsoWhenItsTailIsTorn() throws Exception {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = cluster.awaitLeader();
      for (int i = 0; i < 20; i++) {
        assertThat(cluster.write(leader, "w" + i).isSuccess()).isTrue();
      }
      for (String name : cluster.names()) {
        awaitApplied(cluster, name, 20);
      }
      cluster.stopAll();
      tear(directory.resolve("n2/raft/" + cluster.spec().groupId() + "/current"));
      cluster.startAll();
      String next = cluster.awaitLeader();
      assertThat(cluster.write(next, "more").isSuccess()).isTrue();
      for (String name : cluster.names()) {
        awaitApplied(cluster, name, 21);
      }
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  /** Damages the last entry of the newest segment. */
  private static void tear(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      List<Path> segments =
          files.filter(f -> f.getFileName().toString().startsWith("log_")).sorted().toList();
      Path newest = segments.getLast();
      byte[] bytes = Files.readAllBytes(newest);
      int end = bytes.length;
      while (end > 0 && bytes[end - 1] == 0) {
        end--;
      }
      assertThat(end).isGreaterThan(100);
      try (RandomAccessFile file = new RandomAccessFile(newest.toFile(), "rw")) {
        file.seek(end - 12);
        file.write(new byte[12]);
      }
    }
  }

  @Test
  void failedAppendsGoOnWithoutASnapshotAndAClosedGroupIsFatal() throws Exception {
    List<Throwable> causes =
        List.of(new IllegalStateException("injected"), new InterruptedIOException("injected"));
    AtomicInteger failures = new AtomicInteger();
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = cluster.awaitLeader();
      String victim = cluster.others(leader).get(0);
      String other = cluster.others(leader).get(1);
      assertThat(cluster.write(leader, "a").isSuccess()).isTrue();
      awaitApplied(cluster, victim, 1);
      CodeInjectionForTesting.put(
          ON_APPEND,
          (localId, remoteId, args) -> {
            if (args[1] instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() > 0
                && append.getServerRequest().getReplyId().toStringUtf8().equals(victim)
                && failures.get() < causes.size()) {
              raise(causes.get(failures.getAndIncrement()));
            }
            return false;
          });
      assertThat(cluster.write(leader, "b").isSuccess()).isTrue();
      Awaitility.await().until(() -> failures.get() == causes.size());
      awaitApplied(cluster, victim, 2);
      assertThat(cluster.machine(victim).snapshotRequests()).isZero();
      // With the other follower gone, the read gate must count this one again.
      cluster.stop(other);
      assertThat(cluster.write(leader, "c").isSuccess()).isTrue();
      awaitApplied(cluster, victim, 3);
      Awaitility.await()
          .during(Duration.ofSeconds(2))
          .until(() -> cluster.gate(leader).hasMajority());

      assertThat(cluster.fatals()).isEmpty();
      cluster.division(leader).close();
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(cluster.fatals())
                  .anySatisfy(f -> assertThat(f).startsWith(leader).contains("group 2")));
    } finally {
      CodeInjectionForTesting.put(ON_APPEND, (localId, remoteId, args) -> false);
    }
  }

  @SuppressWarnings("unchecked") // The hook declares no checked exception.
  private static <T extends Throwable> void raise(Throwable cause) throws T {
    throw (T) cause;
  }

  @Test
  void aNodeWhoseVoteWasDestroyedByAFullDiskComesBackWithIt() throws Exception {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = cluster.awaitLeader();
      assertThat(cluster.write(leader, "a").isSuccess()).isTrue();
      for (String name : cluster.names()) {
        awaitApplied(cluster, name, 1);
      }
      long term = cluster.division(leader).getInfo().getCurrentTerm();
      cluster.stopAll();
      for (String name : cluster.names()) {
        // What the library does when it cannot write: it closes the new file all the same.
        Path group = directory.resolve(name + "/raft/" + cluster.spec().groupId());
        File meta = group.resolve("current/raft-meta").toFile();
        new AtomicFileOutputStream(meta).close();
        assertThat(meta).isEmpty();
      }

      cluster.startAll();

      for (String name : cluster.names()) {
        assertThat(cluster.division(name).getInfo().getCurrentTerm()).isGreaterThanOrEqualTo(term);
      }
      assertThat(cluster.write(cluster.awaitLeader(), "b").isSuccess()).isTrue();
      for (String name : cluster.names()) {
        awaitApplied(cluster, name, 2);
      }
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  @Test
  void electionsThatCouldNotWriteTheirVoteBeginAgainWhenThereIsSpace() throws Exception {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast()).startAll()) {
      String leader = cluster.awaitLeader();
      assertThat(cluster.write(leader, "a").isSuccess()).isTrue();
      List<String> left = cluster.others(leader);
      for (String name : left) {
        // The library cannot open its new file while a directory has the name of it.
        Files.createDirectories(draft(cluster, name).resolve("full"));
      }
      cluster.stop(leader);
      // Each has stood for election again and again, in vain.
      Map<String, Long> failures = new HashMap<>();
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(left)
                  .allSatisfy(name ->
                      assertThat(
                              cluster.division(name).getInfo().getCurrentTerm()
                                  - failures.computeIfAbsent(
                                      name, n -> cluster.division(n).getInfo().getCurrentTerm()))
                          .isGreaterThan(1)));
      for (String name : left) {
        Files.delete(draft(cluster, name).resolve("full"));
        Files.delete(draft(cluster, name));
      }

      assertThat(cluster.write(cluster.awaitLeader(), "b").isSuccess()).isTrue();
      assertThat(cluster.fatals()).isEmpty();
    }
  }

  /** Nobody is suspected, so only timers begin elections, and these fail on their own threads. */
  @Tag("soak")
  @Test
  void electionsThatTheTimerHasBegunInVainBeginAgainToo() throws Exception {
    RaftSettings quick =
        TestSettings.withElectionTimeouts(
            RaftSettings.defaults(), Duration.ofMillis(500), Duration.ofMillis(750));
    try (HostCluster cluster = new HostCluster(directory, quick).startAll()) {
      String leader = cluster.awaitLeader();
      assertThat(cluster.write(leader, "a").isSuccess()).isTrue();
      for (String name : cluster.names()) {
        awaitApplied(cluster, name, 1);
        Files.createDirectories(draft(cluster, name).resolve("full"));
      }
      long term = cluster.division(leader).getInfo().getCurrentTerm();

      var _ = cluster.transfer(leader, null);

      // One failure of each would take three terms.
      Awaitility.await()
          .until(() ->
              cluster.names().stream()
                  .anyMatch(name -> cluster.division(name).getInfo().getCurrentTerm() > term + 3));
      for (String name : cluster.names()) {
        Files.delete(draft(cluster, name).resolve("full"));
        Files.delete(draft(cluster, name));
      }
      assertThat(cluster.write(cluster.awaitLeader(), "b").isSuccess()).isTrue();
    }
  }

  private Path draft(HostCluster cluster, String name) {
    return directory.resolve(name + "/raft/" + cluster.spec().groupId() + "/current/raft-meta.tmp");
  }

  @Test
  void aPeriodicTaskThatFailsDoesNotStopTheWatcherAndAnErrorIsFatal() throws Exception {
    try (HostCluster cluster = new HostCluster(directory, HostCluster.fast())) {
      RaftHost host = cluster.start("n1");
      AtomicInteger runs = new AtomicInteger();
      host.everyTick(
          "failing",
          () -> {
            throw new IllegalStateException("of the test");
          });
      host.everyTick("counting", runs::incrementAndGet);
      Awaitility.await().until(() -> runs.get() > 2);
      assertThat(cluster.fatals()).isEmpty();

      host.everyTick(
          "failing",
          () -> {
            throw new StackOverflowError("of the test");
          });
      Awaitility.await().until(() -> !cluster.fatals().isEmpty());
      int before = runs.get();
      Awaitility.await().until(() -> runs.get() > before);
    }
  }
}
