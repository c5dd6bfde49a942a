package io.silkkv.ops.local;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import io.silkkv.router.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills a leader under a steady load, and shows that nothing acknowledged is missing. */
@Command(
    name = "demo",
    description =
        "Starts a cluster in a temporary directory, writes at a steady rate, kills the leader with"
            + " -9 half-way, and then checks that every acknowledged write is there.",
    mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
  private static final int FIRST_PORT = 7500;
  private static final long FIRST_DATA_SHARD = 2;
  private static final Duration CALL_LIMIT = Duration.ofSeconds(30);

  private final Console console;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Units.WholeSeconds.class,
      defaultValue = "12",
      description = "How long to write (default ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Keep data and logs there (default: a temporary directory, deleted on success).")
  private @Nullable Path dir;

  public DemoCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (seconds < 6) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "--seconds is " + seconds + ", but at least 6 are needed");
    }
    if (dir != null && Files.exists(dir)) {
      throw new OpsException(ExitCode.BAD_INPUT, dir + " exists; name a new directory");
    }
    Path root = dir == null ? Files.createTempDirectory("silkkv-demo-") : dir;
    boolean complete;
    try (LocalCluster cluster =
        LocalCluster.open(
            root,
            ClusterRequest.exactly(3, FreePorts.from(FIRST_PORT, 30), 1),
            Launcher.ofThisProcess(),
            console.nanoClock())) {
      Thread hook = new Thread(() -> killAll(cluster), "kill-nodes");
      Runtime.getRuntime().addShutdownHook(hook);
      say("starting three nodes in %s", root);
      cluster.start(List.of(), UpCommand.START_LIMIT);
      complete = run(cluster);
      cluster.stop();
      Runtime.getRuntime().removeShutdownHook(hook);
    }
    // After a failure, the nodes' logs are all that can explain it.
    if (complete && dir == null) {
      LocalCluster.deleteTree(root);
    }
    return complete ? ExitCode.OK : ExitCode.NOT_FOUND;
  }

  private boolean run(LocalCluster cluster) throws IOException, InterruptedException {
    try (AdminClient admin = new AdminClient(cluster.spec().endpoints(), Duration.ofSeconds(2));
        KvClient client =
            KvClient.builder().endpoints(cluster.spec().endpoints()).deadline(CALL_LIMIT).build()) {
      DemoWrites writes = new DemoWrites(client.async()::put, console.nanoClock());
      say("warming up, and measuring what this machine can carry");
      int rate = writes.findRate();
      String victim = admin.leader(FIRST_DATA_SHARD).orElse("n1");
      say(
          "writing for %d s, %,d puts of %d bytes a second; the leader is %s",
          seconds, rate, DemoWrites.VALUE_BYTES, victim);
      CompletableFuture<DemoWrites.Outcome> load =
          CompletableFuture.supplyAsync(() -> writes.run(rate, LockSupport::parkNanos));
      try {
        killAndStart(cluster.node(victim), writes);
      } finally {
        writes.stop();
      }
      DemoWrites.Outcome puts = load.join();
      if (puts.firstFailure() != null) {
        int failed = puts.issued() - puts.acknowledged().cardinality();
        say(
            "%s failed; the first: %s",
            Plural.grouped(failed, "put"), puts.firstFailure().getMessage());
      }
      awaitCaughtUp(cluster, admin, victim);
      return verify(client, puts.acknowledged(), puts.issued());
    }
  }

  /** What happens to the leader while the load runs, second by second. */
  private void killAndStart(NodeProcess leader, DemoWrites writes)
      throws IOException, InterruptedException {
    int killAt = seconds / 2;
    int restartAt = killAt + Math.max(2, seconds / 4);
    DemoTable table = new DemoTable(console.out());
    long began = console.nanoClock().getAsLong();
    for (int second = 1; second <= seconds; second++) {
      pauseUntil(began + TimeUnit.SECONDS.toNanos(second));
      if (second == killAt) {
        table.second(writes.takeLatencies(), leader.id() + " killed with -9");
        leader.kill();
      } else if (second == restartAt) {
        table.second(writes.takeLatencies(), leader.id() + " started again");
        leader.start(List.of());
      } else {
        table.second(writes.takeLatencies(), "");
      }
    }
  }

  private void awaitCaughtUp(LocalCluster cluster, AdminClient admin, String victim)
      throws IOException, InterruptedException {
    cluster.node(victim).awaitReady(UpCommand.START_LIMIT);
    say("%s is back and has caught up", victim);
    say("the leader is now %s", admin.leader(FIRST_DATA_SHARD).orElse("unknown"));
  }

  private boolean verify(KvClient client, BitSet acknowledged, long issued) {
    BitSet found = new BitSet();
    long wrong = 0;
    try (KvScan scan = client.scan(ScanOptions.prefix(DemoWrites.PREFIX).pageBytes(1 << 20))) {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        int number = DemoWrites.number(entry.keyText());
        if (number < 0 || number >= issued) {
          throw new OpsException(
              ExitCode.FAULT, "the cluster holds a key that was never put: " + entry.keyText());
        }
        found.set(number);
        if (!Arrays.equals(entry.value(), DemoWrites.value(number))) {
          wrong++;
        }
      }
    }
    BitSet missing = (BitSet) acknowledged.clone();
    missing.andNot(found);
    console
        .out()
        .print(
            String.format(
                Locale.ROOT,
                "%s issued, %,d acknowledged, %,d found, %,d acknowledged but missing, %,d with a"
                    + " wrong value%n",
                Plural.grouped(issued, "put"),
                acknowledged.cardinality(),
                found.cardinality(),
                missing.cardinality(),
                wrong));
    boolean complete = missing.isEmpty() && wrong == 0 && !acknowledged.isEmpty();
    console
        .out()
        .println(
            complete
                ? "OK: every acknowledged write is there"
                : "FAILED: acknowledged writes are missing, wrong, or there were none");
    return complete;
  }

  private void pauseUntil(long nanos) throws InterruptedException {
    // Nobody counts it down: this is a pause that an interrupt ends.
    boolean _ =
        new CountDownLatch(1).await(nanos - console.nanoClock().getAsLong(), TimeUnit.NANOSECONDS);
  }

  private static void killAll(LocalCluster cluster) {
    for (NodeProcess node : cluster.nodes()) {
      if (node.isAlive()) {
        try {
          node.kill();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  private void say(String format, @Nullable Object... arguments) {
    console.err().println(String.format(Locale.ROOT, format, arguments));
  }
}
