package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.raftlog.RaftLog;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One member applies later than the others. */
@Tag("system")
class SlowApplyTest {
  private HostCluster cluster;
  private String leader;
  private String follower;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    cluster = new HostCluster(directory, HostCluster.fast()).startAll();
    leader = cluster.awaitLeader();
    follower = cluster.others(leader).get(0);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aFollowerTakesOnlyABoundedBacklog() throws IOException {
    int mebibytes = 36;
    TallyMachine machine = cluster.machine(follower);
    synchronized (machine) {
      for (int i = 0; i < mebibytes; i++) {
        cluster.write(cluster.awaitLeader(), "x".repeat(1 << 20));
      }
      assertThat(log(follower).getNextIndex()).isLessThan(mebibytes - 4);
    }
    await(() -> log(follower).getNextIndex() == log(leader).getNextIndex());
  }

  /** A read at the follower would show a write that a later read at the leader does not. */
  @Test
  void aFollowerAppliesNothingBeforeItsLeader() throws Exception {
    cluster.stop(cluster.others(leader).get(1));
    long index = log(leader).getNextIndex();
    synchronized (cluster.machine(leader)) {
      // Each request tells of the commit of the entries before it.
      for (int i = 0; i < 3; i++) {
        long written = index + i;
        new Thread(new FutureTask<>(() -> cluster.write(leader, "x"))).start();
        await(() -> log(leader).getLastCommittedIndex() >= written);
      }
      assertThat(log(follower).getLastCommittedIndex()).isLessThan(index);
      cluster.gate(leader).tellCommitted();
    }
    await(() -> cluster.machine(follower).applied() == 3);
  }

  @Test
  void aFollowerIsSentAnEntryWhoseCommitItIsOwed() throws IOException {
    cluster.stop(follower);
    cluster.write(leader, "x");
    cluster.gate(leader).tellCommitted();
    cluster.start(follower);

    await(() -> cluster.machine(follower).applied() == 1);
  }

  private RaftLog log(String name) {
    return cluster.division(name).getRaftLog();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).until(condition);
  }
}
