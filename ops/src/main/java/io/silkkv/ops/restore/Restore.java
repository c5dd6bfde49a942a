package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.router.KeyText;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The steps that bring a backup into a cluster. Each may be repeated. */
public final class Restore {
  private static final int PAGE_BYTES = 1 << 20;
  private static final Duration POLL = Duration.ofMillis(20);

  private final Backup backup;
  private final BackupReader reader;
  private final AdminClient admin;
  private final Supplier<KvClient> connect;
  private final Ingester.Options options;
  private final AtomicLong keys = new AtomicLong();

  /** The options carry the floor for versions. */
  public Restore(
      Backup backup,
      BackupReader reader,
      AdminClient admin,
      Supplier<KvClient> connect,
      Ingester.Options options) {
    this.connect = connect;
    this.backup = backup;
    this.reader = reader;
    this.admin = admin;
    this.options = options;
  }

  /** Refuses an older cluster or a missing right, before anything is asked or changed. */
  public void checkCanIngest() throws IOException {
    new Ingester(admin, options).close();
  }

  /**
   * Refuses a cluster with data of its own. What a killed restore left is known by its content, so
   * no marker is kept, and any machine can run it again.
   *
   * @return whether the cluster is empty
   */
  public boolean checkUnused(KvClient client) throws IOException, InterruptedException {
    ByteString end;
    try (KvScan backward = client.scan(ScanOptions.all().reversed().keysOnly().limit(1))) {
      if (!backward.hasNext()) {
        return true;
      }
      byte[] last = backward.next().key();
      end = ByteString.copyFrom(Arrays.copyOf(last, last.length + 1));
    }
    try (KvScan scan = client.scan(ScanOptions.all().pageBytes(PAGE_BYTES))) {
      Leftovers leftovers = new Leftovers(scan, backup.sequence());
      reader.read(leftovers.first(), end, leftovers);
      leftovers.finish();
    }
    return false;
  }

  /** Splits the cluster where the backup's shards began, while that moves no data. */
  public void split(LongSupplier nanoClock) throws InterruptedException {
    for (Backup.Shard shard : backup.shards()) {
      splitAt(shard.start(), nanoClock);
    }
  }

  private void splitAt(ByteString key, LongSupplier nanoClock) throws InterruptedException {
    long deadline = nanoClock.getAsLong() + admin.deadline().toNanos();
    String obstacle = "a change of the shard is pending; see 'silkkv shard list'";
    while (nanoClock.getAsLong() - deadline < 0) {
      ShardMap map = admin.map().shards();
      Shard shard = map.find(key);
      if (shard.start().equals(key) || map.shards().size() >= ShardMap.MAX_SHARDS) {
        return;
      }
      try {
        if (map.atRest(shard.shardId())) {
          long unused = admin.splitShard(shard.shardId(), key);
        }
      } catch (OpsException e) {
        if (e.exitCode() == ExitCode.DENIED) {
          throw e;
        }
        // The cluster may have begun a handover since the map was read.
        obstacle = e.getMessage();
      }
      LockSupport.parkNanos(POLL.toNanos());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    throw new OpsException(
        ExitCode.UNAVAILABLE, "cannot split at " + KeyText.show(key) + ": " + obstacle);
  }

  /** Fills an empty cluster. Its tables carry no range tombstone, which saves a compaction. */
  public Ingester.Totals fill() throws IOException, InterruptedException {
    // Shards that get no table need the floor too.
    try (Ingester floor =
        new Ingester(admin, options.replacing(ByteString.EMPTY, ByteString.EMPTY))) {
      var unused = floor.finish();
    }
    return ingest(ByteString.EMPTY, ByteString.EMPTY, options);
  }

  /** Makes a range equal to the backup's, table by table. An empty end means none. */
  public Ingester.Totals replace(ByteString start, ByteString end)
      throws IOException, InterruptedException {
    return ingest(start, end, options.replacing(start, end));
  }

  private Ingester.Totals ingest(ByteString start, ByteString end, Ingester.Options how)
      throws IOException, InterruptedException {
    ExpiringKeys expiring = new ExpiringKeys();
    try (Ingester ingester = new Ingester(admin, how)) {
      reader.read(
          start,
          end,
          (key, value) -> {
            ingester.add(key, value);
            keys.incrementAndGet();
          },
          (key, value, left) -> expiring.note(key, value));
      return expiring.restore(reader, connect, keys, ingester.finish());
    }
  }

  /** Keys passed to the ingest so far. Thread-safe. */
  public long keys() {
    return keys.get();
  }
}
