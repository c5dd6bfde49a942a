package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.ingest.IngestClient;
import io.silkkv.ops.ingest.Ingester;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps that bring a backup or a restore point into a cluster, for one run. Any run may be
 * repeated. Each step works on several shards at once; any thread may ask for the counts.
 */
public final class Restore {
  private static final long EXPIRED = -1;

  private final BackupReader reader;
  private final IngestClient cluster;
  private final KvClient client;
  private final Ingester.Options options;
  private final Supplier<Duration> age;
  private final RestoreWorkers workers;
  private final Limits limits;
  private final List<ResumeCheck> leftovers;
  private final LongAdder keys = new LongAdder();
  private final LongAdder expired = new LongAdder();
  private final AtomicReference<Ingester.Totals> restored =
      new AtomicReference<>(Ingester.Totals.NONE);

  /**
   * How the keys of a live range differ from the backup's.
   *
   * @param common in both
   * @param missing only in the backup
   * @param newer only in the cluster
   */
  public record Difference(long common, long missing, long newer) {}

  /**
   * Refuses a missing permission, before anything is asked or changed.
   *
   * @param options carry the floor for versions
   * @param age how much of each TTL has passed since the backup; asked for each key, since a
   *     restore may take hours
   */
  public Restore(
      BackupReader reader,
      AdminClient admin,
      KvClient client,
      Ingester.Options options,
      Supplier<Duration> age,
      RestoreWorkers workers)
      throws IOException {
    this.reader = reader;
    this.cluster = new IngestClient(admin);
    this.client = client;
    this.options = options;
    this.age = age;
    this.workers = workers;
    this.leftovers =
        reader.parts().stream()
            .map(part -> new ResumeCheck(part, millis -> leftNow(millis) == EXPIRED))
            .toList();
    try (Ingester probe = new Ingester(cluster, options)) {
      this.limits = probe.limits();
    }
  }

  /**
   * Refuses a cluster with data of its own. What a killed restore left is known by its content, so
   * no marker is kept, and any machine can run it again.
   *
   * @return whether the cluster has no key at all
   */
  public boolean checkUnused() throws IOException, InterruptedException {
    reader.prepare();
    workers.run(
        leftovers,
        part -> {
          part.check(client, reader);
          add(part.restored());
          keys.add(part.restored().records());
          expired.add(part.expired());
        });
    return isUnused();
  }

  private boolean isUnused() {
    return leftovers.stream().allMatch(ResumeCheck::isNothing);
  }

  /**
   * Gives the shards of a range the floor for versions, and changes no key. Call it before any
   * write: puts carry no floor, and some shards get no table.
   */
  public void raiseVersions(KeyRange range) throws IOException, InterruptedException {
    try (Ingester floor = new Ingester(cluster, options)) {
      floor.raiseVersions(range);
    }
  }

  /** Fills each shard from where {@link #checkUnused} has found its first key missing. */
  public void fill() throws IOException, InterruptedException {
    workers.run(
        leftovers.stream().map(ResumeCheck::rest).filter(rest -> !rest.isEmpty()).toList(),
        this::fillPart);
  }

  /** Its tables carry no range tombstone, which saves a compaction and lets puts go beside them. */
  private void fillPart(KeyRange part) throws IOException, InterruptedException {
    if (!isUnused()) {
      clear(part);
    }
    BatchWriter batches = new BatchWriter(client.async(), false);
    try (Ingester ingester = new Ingester(cluster, options)) {
      reader.read(
          part,
          living((key, value, millisLeft) -> {
            if (millisLeft == KeySink.PERMANENT) {
              ingester.add(key, value);
            } else {
              batches.add(key, value, millisLeft);
            }
          }));
      add(batches.finish().plus(ingester.finish()));
    }
  }

  /** Deletes what an earlier run has written behind its first missing key. */
  private void clear(KeyRange rest) throws IOException, InterruptedException {
    try (Ingester nothing = new Ingester(cluster, options.replacing(rest.start(), rest.end()))) {
      var _ = nothing.finish();
    }
  }

  /**
   * Reads all that is to be restored, and so checks every object that it needs. Changes nothing.
   */
  public Difference compare(PrefixRewrite names) throws IOException, InterruptedException {
    reader.prepare();
    LongAdder common = new LongAdder();
    LongAdder missing = new LongAdder();
    LongAdder newer = new LongAdder();
    workers.run(
        reader.parts(),
        part -> {
          try (var live =
              new LiveKeys(
                  client, LiveKeys.in(names.apply(part)).keysOnly(), other -> newer.increment())) {
            reader.read(
                part,
                names.before((key, value, millisLeft) -> {
                  if (leftNow(millisLeft) != EXPIRED) {
                    checkSize(key, value);
                    (live.find(key) == null ? missing : common).increment();
                  }
                }));
            live.finish();
          }
        });
    return new Difference(common.sum(), missing.sum(), newer.sum());
  }

  private void checkSize(Slice key, Slice value) {
    if (key.length() > limits.keyBytes() || value.length() > limits.valueBytes()) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "key "
              + KeyText.show(ByteString.copyFrom(key.toByteBuffer()))
              + " or its value would exceed the cluster's size limits, so nothing was changed");
    }
  }

  /** Makes a live range equal to the backup's, table by table. */
  public void replace(PrefixRewrite names) throws IOException, InterruptedException {
    workers.run(reader.parts(), part -> replacePart(part, names));
  }

  /** Keys with a TTL are read again, and put once the tables have cleared their ranges. */
  private void replacePart(KeyRange part, PrefixRewrite names)
      throws IOException, InterruptedException {
    KeyRange target = names.apply(part);
    AtomicReference<@Nullable KeyRange> expiring = new AtomicReference<>();
    try (Ingester ingester =
        new Ingester(cluster, options.replacing(target.start(), target.end()))) {
      KeySink tables = names.before(living((key, value, permanent) -> ingester.add(key, value)));
      reader.read(
          part,
          (key, value, millisLeft) -> {
            if (millisLeft == KeySink.PERMANENT) {
              tables.accept(key, value, millisLeft);
            } else {
              ByteString last = ByteString.copyFrom(key.toByteBuffer());
              KeyRange known = expiring.get();
              expiring.set(new KeyRange(known == null ? last : known.start(), KeyOrder.next(last)));
            }
          });
      add(ingester.finish());
    }
    KeyRange again = expiring.get();
    if (again != null) {
      BatchWriter batches = new BatchWriter(client.async(), false);
      KeySink puts = names.before(living(batches::add));
      reader.read(
          again,
          (key, value, millisLeft) -> {
            if (millisLeft != KeySink.PERMANENT) {
              puts.accept(key, value, millisLeft);
            }
          });
      add(batches.finish());
    }
  }

  /** Puts the keys that a live range lacks. A key that a client writes meanwhile stays too. */
  public void addMissing(PrefixRewrite names) throws IOException, InterruptedException {
    workers.run(
        reader.parts(),
        part -> {
          BatchWriter batches = new BatchWriter(client.async(), true);
          KeySink puts = living(batches::add);
          try (var live =
              new LiveKeys(client, LiveKeys.in(names.apply(part)).keysOnly(), other -> {})) {
            reader.read(
                part,
                names.before((key, value, millisLeft) -> {
                  if (live.find(key) == null) {
                    puts.accept(key, value, millisLeft);
                  }
                }));
          }
          add(batches.finish());
        });
  }

  /** Counts keys, and passes on those that still live, with the time that they have left now. */
  private KeySink living(KeySink sink) {
    return (key, value, millisLeft) -> {
      long left = leftNow(millisLeft);
      if (left == EXPIRED) {
        expired.increment();
      } else {
        sink.accept(key, value, left);
        keys.increment();
      }
    };
  }

  private long leftNow(long millisLeft) {
    if (millisLeft == KeySink.PERMANENT) {
      return millisLeft;
    }
    long left = millisLeft - age.get().toMillis();
    return left > 0 ? left : EXPIRED;
  }

  private void add(Ingester.Totals more) {
    restored.accumulateAndGet(more, Ingester.Totals::plus);
  }

  /** What the cluster has acknowledged, also to an earlier run. */
  public Ingester.Totals restored() {
    return Objects.requireNonNull(restored.get());
  }

  /** Keys that are restored or on their way. */
  public long keys() {
    return keys.sum();
  }

  /** Keys that were left out, because they have expired since the backup. */
  public long expired() {
    return expired.sum();
  }
}
