package io.silkkv.ops.it;

import static io.silkkv.ops.it.Invocation.silkkv;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvElection;
import io.silkkv.client.KvLease;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks, elections, ephemeral keys and conditions on a real node, also from the command line. */
@Tag("soak")
class LocksIT {
  @TempDir private static Path dir;
  private static TestCluster cluster;
  private static KvClient client;

  @BeforeAll
  static void start() throws Exception {
    cluster = RestoreIT.cluster(dir.resolve("cluster"), 1, 3);
    client = cluster.client();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aDeadLeaderIsReplacedAndItsKeysGo() throws Exception {
    BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
    KvElection election = client.election(LockOptions.key("leader").watching());
    CompletableFuture<Void> observing = election.observe(seen::add);
    assertThat(seen.take()).isEmpty();
    KvLock first;
    CompletableFuture<KvLock> second;
    try (KvClient dying =
        KvClient.builder()
            .endpoints(cluster.local().spec().endpoints())
            .deadline(TestCluster.START_LIMIT)
            .build()) {
      first =
          dying.election(LockOptions.key("leader").ttl(Duration.ofSeconds(1))).campaign("a").join();
      dying.lease(Duration.ofSeconds(1)).put("members/a", "up");
      second = election.campaign("b");
    }

    try (KvLock lock = second.join()) {
      assertThat(lock.token()).isGreaterThan(first.token());
      assertThat(client.commit(KvBatch.create().ifHeld(first).put("0", "a")).applied()).isFalse();
      assertThat(client.commit(KvBatch.create().ifHeld(lock).put("0", "b")).applied()).isTrue();
    }

    List<String> leaders = new ArrayList<>();
    while (!leaders.contains("b")) {
      seen.take().ifPresent(leaders::add);
    }
    assertThat(leaders).startsWith("a");
    assertThat(seen.take()).isEmpty();
    observing.cancel(false);
    TestCluster.within(TestCluster.START_LIMIT).until(() -> client.get("members/a").isEmpty());
  }

  @Test
  void aLeaseDeletesItsRenewedKeysButNotThatOfItsSuccessor() {
    Duration ttl = Duration.ofSeconds(15);
    try (KvLease next = client.lease(Duration.ofHours(1))) {
      try (KvLease old = client.lease(ttl)) {
        List.of("hosts/a", "hosts/b", "hosts/c").forEach(key -> old.put(key, "up"));
        long put = client.get("hosts/c").orElseThrow().version();
        TestCluster.within(TestCluster.START_LIMIT)
            .until(() -> client.get("hosts/c").orElseThrow().version() > put);
        next.put("hosts/b", "up");
      }

      assertThat(client.batchGet("hosts/a", "hosts/b", "hosts/c"))
          .map(Optional::isPresent)
          .containsExactly(false, true, false);
    }
  }

  @Test
  void aCommandGetsItsTokenAndGivesItsExitCode() throws Exception {
    Path seen = dir.resolve("seen");
    long earlier;
    try (KvLock lock = client.lock(LockOptions.key("job").holder("the test"))) {
      earlier = lock.token();
      silkkv("lock", "job", "--wait", "0.1", cluster, "--", "true")
          .ends(75, "job is held by the test");
    }

    silkkv(
            "lock",
            "job",
            cluster,
            "--",
            "sh",
            "-c",
            "echo $SILKKV_LOCK_TOKEN $SILKKV_LOCK_OWNER >$0\nexit 9",
            seen)
        .ends(9, "");

    String[] variables = Files.readString(seen).strip().split(" ", -1);
    assertThat(Long.parseLong(variables[0])).isGreaterThan(earlier);
    assertThat(client.get("job")).isEmpty();
    Invocation.run(
            Map.of("SILKKV_LOCK_OWNER", variables[1]),
            "kv",
            "put",
            "--if-held",
            "1",
            "late",
            cluster)
        .ends(1, "the lock should still be held");
    silkkv("lock", "job", cluster, "--", dir.resolve("none")).ends(127, "Cannot run program");
    assertThat(client.get("job")).isEmpty();
    silkkv("lock", "job", "true", cluster).ends(2, "write -- before the command");
    silkkv("lock", "job", "--ttl", "5", cluster, "--", "true").ends(2, "from 1s to 1d");
    silkkv("kv", "del", "--if-held", "1", cluster)
        .ends(2, "only in a command that 'silkkv lock' runs");
  }

  @Test
  void aLostLockStopsAStubbornCommandWithItsChildren() throws Exception {
    Path pid = dir.resolve("stubborn");
    var run =
        CompletableFuture.supplyAsync(() ->
            silkkv(
                "lock",
                "lost",
                "--ttl",
                "3s",
                cluster,
                "--",
                "sh",
                "-c",
                "trap '' TERM; sleep 600 & echo $! >$0; wait",
                pid));
    long child = awaitPid(pid);

    client.delete("lost");

    run.join().ends(76, "the lock was lost");
    awaitEnd(child);
  }

  @Test
  void aSignalStopsTheCommandAndFreesTheLock() throws Exception {
    Path pid = dir.resolve("signalled");
    Process process =
        TestCluster.launcher()
            .command(
                Invocation.words(
                    "lock",
                    "signal",
                    "--ttl",
                    "1h",
                    "--deadline",
                    "60",
                    cluster,
                    "--",
                    "sh",
                    "-c",
                    "echo $$ >$0; exec sleep 600",
                    pid))
            .start();
    try {
      long child = awaitPid(pid);

      process.destroy();

      assertThat(process.waitFor()).isEqualTo(128 + 15);
      awaitEnd(child);
      assertThat(client.get("signal")).isEmpty();
    } finally {
      process.destroy();
    }
  }

  @Test
  void putAndDelTakeConditions() {
    silkkv("kv", "put", "--if-present", "seat", "ada", cluster).ends(1, "there is no such key");
    silkkv("kv", "put", "--if-absent", "--ttl", "1h", "seat", "ada", cluster).ends(0, "version");
    long version = client.get("seat").orElseThrow().version();
    silkkv("kv", "put", "--if-absent", "seat", "bob", cluster).ends(1, "found version " + version);
    silkkv("kv", "put", "--if-version", version, "seat", "-x", cluster).ends(0, "version");
    silkkv("kv", "del", "--if-version", version, "seat", cluster).ends(1, "should have version");
    silkkv("kv", "del", "--if-value", "-x", "--prefix", "seat", cluster).ends(2, "needs a KEY");
    silkkv("kv", "del", "--if-value", "-x", "seat", cluster).ends(0, "");
    assertThat(client.get("seat")).isEmpty();
  }

  @Test
  void aTransactionFromTheCommandLineSpansShards() {
    txn("if-absent 2 put 2 -v put-for y put 1h incr z -3").ends(0, "z\t-3\n");
    txn("del y if-value 2 -v if-absent z").ends(1, "z should be absent");
    txn("del y incr 2 1").ends(2, "number");
    txn("get 2 get y get z").ends(0, "2\t-v\ny\tput\nz\t-3\n");
    txn("put 3 old del-range 2 z put x new").ends(0, "");
    txn("get 2 get 3 get x get y get z").ends(1, "x\tnew\nz\t-3\n");
    txn("del-prefix x if-present y").ends(1, "y should be present");
    txn("del-prefix  put x 1").ends(2, "the TEXT of del-prefix is empty");
    txn("get none get z").ends(1, "not found: none");
    txn("get 2 del y").ends(2, "beside no other kind");
    txn("del y put 2").ends(2, "put, lacks its VALUE");
    txn("put 2 two words").ends(2, "'words' is no step");
    txn("put 2 -h").ends(2, "Nothing was stored");
  }

  private static Invocation txn(String steps) {
    return silkkv(
        Stream.concat(Stream.of("kv", "txn", cluster), Stream.of(steps.split(" "))).toArray());
  }

  private static long awaitPid(Path file) throws IOException {
    TestCluster.within(TestCluster.START_LIMIT).until(() -> Files.readString(file).endsWith("\n"));
    return Long.parseLong(Files.readString(file).strip());
  }

  /** A zombie, which nobody may reap in a container, has no command any more. */
  private static void awaitEnd(long pid) {
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> ProcessHandle.of(pid).flatMap(process -> process.info().command()).isEmpty());
  }
}
