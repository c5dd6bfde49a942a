package io.silkkv.ops.chaos.backup;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.Pruning;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.SideCheck;
import io.silkkv.ops.chaos.cluster.ChaosCluster;
import io.silkkv.ops.chaos.txn.Bank;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.restore.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Takes incremental backups one after the other, and reads each as a restore does. At the end, the
 * last one from the time of faults is restored into a new cluster. Faults may make a backup fail,
 * but never wrong.
 *
 * <p>One thread calls its methods. The backups have a thread of their own until {@link #finish}.
 */
public final class BackupCheck implements SideCheck {
  /** Name of what is checked, in findings. */
  public static final String NAME = "backups";

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration CALL_DEADLINE = Duration.ofSeconds(4);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration RESTORE_LIMIT = Duration.ofMinutes(3);
  private static final int FIRST_PORT = 24_600;

  private final ChaosCluster cluster;
  private final Path directory;
  private final Launcher launcher;
  private final Bank bank;
  private final LongSupplier nanoClock;
  private final BackupCatalog catalog;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "chaos-backup"));
  private final CountDownLatch faultsOver = new CountDownLatch(1);
  private final List<StridedWriter> writers = new CopyOnWriteArrayList<>();
  private final List<Incident> incidents = new CopyOnWriteArrayList<>();
  private final Histogram heldMillis = new SynchronizedHistogram(2);
  private final AtomicInteger failed = new AtomicInteger();

  // Confined to the calling thread.
  private @Nullable KvClient client;
  private Future<Optional<Taken>> backups = CompletableFuture.completedFuture(Optional.empty());
  private boolean restored;

  /** A backup, and the last step of each writer and the transfers that it must have. */
  private record Taken(
      Backup backup, long began, Map<StridedWrites, Long> acknowledged, Bank.Audit audit) {}

  /**
   * @param directory exists; gets the backups and the restored cluster
   * @param bank is audited in each backup
   */
  public BackupCheck(
      ChaosCluster cluster, Path directory, Launcher launcher, Bank bank, LongSupplier nanoClock) {
    this.bank = bank;
    this.cluster = cluster;
    this.directory = directory;
    this.launcher = launcher;
    this.nanoClock = nanoClock;
    this.catalog = BackupCatalog.at(directory.resolve(NAME));
  }

  /** Begins to write and to take backups. The cluster must run. */
  @Override
  public void start() {
    client =
        cluster
            .clientBuilder()
            .deadline(CALL_DEADLINE)
            .attemptTimeout(Duration.ofSeconds(1))
            .build();
    writers.add(new StridedWriter(client, new StridedWrites(11), Duration.ZERO));
    writers.add(new StridedWriter(client, new StridedWrites(19), Duration.ZERO));
    // Its values live long enough to be in the tables that backups share.
    writers.add(new StridedWriter(client, new StridedWrites(7), PAUSE));
    writers.forEach(threads::execute);
    backups = threads.submit(this::takeUntilFaultsEnd);
  }

  private Optional<Taken> takeUntilFaultsEnd() throws IOException, InterruptedException {
    Optional<Taken> last = Optional.empty();
    while (incidents.isEmpty() && !faultsOver.await(PAUSE.toNanos(), TimeUnit.NANOSECONDS)) {
      List<String> older = catalog.ids();
      try {
        last = Optional.of(takeAndRead());
        var _ = new Pruning(catalog, older).run();
      } catch (OpsException e) {
        failed.incrementAndGet();
      }
    }
    return last;
  }

  private Taken takeAndRead() throws IOException, InterruptedException {
    long began = nanoClock.getAsLong();
    Map<StridedWrites, Long> acknowledged =
        writers.stream()
            .collect(Collectors.toMap(StridedWriter::turns, StridedWriter::acknowledged));
    Bank.Audit audit = bank.audit();
    BackupRun.Result result;
    try (AdminClient admin =
        new AdminClient(cluster.endpoints(), CALL_DEADLINE, cluster.adminCredentials())) {
      var options = new BackupRun.Options(TIMEOUT, Long.MAX_VALUE);
      result =
          new BackupRun(admin, options, nanoClock, InstantSource.system(), note -> {})
              .into(catalog);
    }
    heldMillis.recordValue(result.held().toMillis());
    Taken taken = new Taken(result.backup(), began, acknowledged, audit);
    Map<String, String> content = new HashMap<>();
    try {
      new BackupReader(catalog, taken.backup(), directory)
          .read(
              ByteString.EMPTY,
              ByteString.EMPTY,
              (key, value) -> keep(content, key.toUtf8(), value.toUtf8()));
      judge(taken, content, "");
    } catch (OpsException e) {
      found(taken, "cannot be read: " + e.getMessage());
    }
    return taken;
  }

  private static void keep(Map<String, String> content, String key, String value) {
    if (StridedWrites.owns(key) || Bank.KEYS.contains(key)) {
      content.put(key, value);
    }
  }

  private void judge(Taken taken, Map<String, String> content, String where) {
    Map<String, Long> steps = new HashMap<>();
    content.forEach((key, value) -> steps.put(key, Long.valueOf(value)));
    taken
        .acknowledged()
        .forEach(
            (turns, step) -> turns.fault(steps, step).ifPresent(why -> found(taken, why + where)));
    taken.audit().fault(content).ifPresent(why -> found(taken, why + where));
  }

  private void found(Taken taken, String why) {
    incidents.add(
        new Incident(taken.began(), Finding.of(NAME, "backup " + taken.backup().id() + " " + why)));
  }

  /** No further backup begins until {@link #finish}. */
  @Override
  public void endFaults() {
    faultsOver.countDown();
  }

  /** Takes a backup that must succeed, stops the writers, and restores. All nodes must run. */
  @Override
  public void finish() throws IOException, InterruptedException {
    endFaults();
    try {
      Optional<Taken> underFaults = backups.get();
      Taken afterwards = takeAndRead();
      threads.shutdownNow();
      restore(underFaults.orElse(afterwards));
    } catch (OpsException | KvException | ExecutionException e) {
      incidents.add(Incident.atTheEnd(Finding.of(NAME, "without faults: " + e.getMessage())));
    } finally {
      threads.shutdownNow();
    }
  }

  private void restore(Taken taken) throws IOException, InterruptedException {
    ClusterRequest wish = ClusterRequest.exactly(1, FreePorts.from(FIRST_PORT, 10), 1);
    Path log = directory.resolve("restore.log");
    try (LocalCluster fresh =
        LocalCluster.open(directory.resolve("restored"), wish, launcher, nanoClock)) {
      fresh.start(List.of(), RESTORE_LIMIT);
      List<String> endpoints = fresh.spec().endpoints();
      List<String> command =
          List.of(
              "restore",
              directory.resolve(NAME).toString(),
              "--backup=" + taken.backup().id(),
              "--without-access-control",
              "--endpoint=" + endpoints.get(0));
      Process restore =
          launcher.command(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        if (!restore.waitFor(RESTORE_LIMIT.toSeconds(), TimeUnit.SECONDS)
            || restore.exitValue() != ExitCode.OK) {
          found(taken, "cannot be restored: " + Files.readString(log));
          return;
        }
      } finally {
        restore.destroyForcibly();
      }
      Map<String, String> content = new HashMap<>();
      try (KvClient reader = KvClient.builder().endpoints(endpoints).deadline(TIMEOUT).build();
          KvScan scan = reader.scan(ScanOptions.all())) {
        scan.forEachRemaining(entry -> keep(content, entry.keyText(), entry.valueText()));
      }
      judge(taken, content, ", after its restore");
      restored = true;
    }
  }

  @Override
  public List<Incident> incidents() {
    return List.copyOf(incidents);
  }

  @Override
  public String summary() {
    return String.format(
        Locale.ROOT,
        "Backups: %,d checked against %,d writes, %,d failed, %d restored; a cut took %d ms (median), %d ms at most.",
        heldMillis.getTotalCount(),
        writers.stream().mapToLong(writer -> writer.acknowledged() + 1).sum(),
        failed.get(),
        restored ? 1 : 0,
        heldMillis.getValueAtPercentile(50),
        heldMillis.getMaxValue());
  }

  @Override
  public void close() {
    endFaults();
    threads.shutdownNow();
    if (client != null) {
      client.close();
    }
    try {
      // The caller may delete the directory next.
      threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    catalog.close();
  }
}
