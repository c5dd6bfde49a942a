package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.IoCounters.Direction;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.apply.SessionOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.Stores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExpirySweepTest {
  private static final int KEYS = 1_500;
  private static final long LITTLE_MEMORY = 20L * DueKeys.ENTRY_BYTES;

  @RegisterExtension final Seeded seeded = new Seeded();

  private final IoCounters reads = new IoCounters();
  private final FileSystem files = new CountingFiles();
  private final EngineResources resources =
      EngineResources.create(files, 32L << 20, 1L << 20, System::nanoTime, 3);
  private final ReplicaStore store = open("/leader");

  /** Moves by 10 microseconds at each look, so that steps end by time too. */
  private long nanos;

  @AfterEach
  void close() {
    store.close();
    resources.close();
  }

  @Test
  void deletesEachKeyOnceItIsDueAlthoughFewFitIntoMemory() {
    RandomGenerator random = seeded.random();
    ExpirySweep sweep = sweep(LITTLE_MEMORY);
    long[] expiresAt = new long[KEYS];
    for (int now = 0; now <= 600; now += 50) {
      for (int i = 0; now <= 200 && i < KEYS; i++) {
        if (now == 0 || random.nextInt(10) == 0) {
          long ttl = 1L + random.nextInt(300);
          expiresAt[i] = now + ttl;
          apply(store, now, List.of(new Update.PutFor(key(i), Slice.EMPTY, ttl)));
        }
      }
      if (now % 150 == 0) {
        store.flushes().flush().join();
      }
      drain(sweep, now);
      for (int i = 0; i < KEYS; i++) {
        assertThat(store.engine().stored(key(i)) == null).isEqualTo(expiresAt[i] < now);
      }
    }
    assertThat(sweep.isIdle()).isTrue();
  }

  @Test
  void neitherTheSweepNorItsDeletesReadLargeValues() {
    apply(store, 0, puts(0, 500, 8 << 10));
    store.flushes().flush().join();

    assertThat(drain(sweep(LITTLE_MEMORY), 10)).isEqualTo(500);

    assertThat(reads.bytes(IoClass.EXPIRY, Direction.READ)).isBetween(1L, 500L * 100);
    assertThat(reads.bytes(IoClass.CLIENT_READ, Direction.READ)).isZero();
  }

  @Test
  void aBacklogIsReadInOrderAndAppliedWithoutReads() {
    apply(store, 0, puts(0, 4_000, 2 << 10));
    store.flushes().flush().join();

    assertThat(drain(sweep(LITTLE_MEMORY), 10)).isEqualTo(4_000);

    assertThat(reads.operations(IoClass.EXPIRY, Direction.READ)).isLessThan(4_000 / 40);
    assertThat(reads.bytes(IoClass.EXPIRY, Direction.READ)).isLessThan(10 << 20);
    assertThat(reads.bytes(IoClass.CLIENT_READ, Direction.READ)).isZero();
  }

  @Test
  void aScanHelpsLookupsThatAreBehind() {
    ExpirySweep sweep = sweep(Long.MAX_VALUE);
    drain(sweep, 0);
    apply(store, 0, puts(0, 4_000, 2 << 10));
    store.flushes().flush().join();

    assertThat(drain(sweep, 5_000)).isEqualTo(4_000);

    assertThat(reads.operations(IoClass.EXPIRY, Direction.READ)).isLessThan(4_000 / 4);
    assertThat(sweep.isIdle()).isTrue();
  }

  @Test
  void hintsChangeNoOutcomeWhateverComesBetweenTheReadAndTheDelete() {
    RandomGenerator random = seeded.random();
    ExpirySweep sweep = sweep(LITTLE_MEMORY / 4);
    try (ReplicaStore plain = open("/plain")) {
      for (int now = 1; now < 300; now++) {
        List<Update> deletes = sweep.step(now);
        List<Update> between = changes(random);
        apply(store, now, between);
        apply(plain, now, between);
        if (random.nextInt(8) == 0) {
          store.flushes().flush().join();
        }
        List<Update> inSameEntry = changes(random);
        List<Update> bare =
            deletes.stream().<Update>map(each -> new Update.Expire(each.key())).toList();
        apply(store, command(now, inSameEntry), command(now, deletes), command(now, deletes));
        apply(plain, command(now, inSameEntry), command(now, bare));

        assertThat(store.applied()).isEqualTo(plain.applied());
        for (Update delete : deletes) {
          assertThat(store.engine().stored(delete.key()))
              .isEqualTo(plain.engine().stored(delete.key()));
        }
      }
    }
  }

  @Test
  void aWriterThatIsFasterThanTheSweepIsSlowedDownButRenewalsAreNot() {
    ExpirySweep sweep = sweep(LITTLE_MEMORY);
    int batch = 2 * ExpirySweep.LATE_STEP_KEYS;
    int written = 0;
    int deleted = 0;
    double allowedKeys = 0;
    for (int now = 0; now < 300; now += 10) {
      Command flood = command(now, puts(written, batch, 0));
      // With one byte for a key, the rate is one of keys.
      long rate = sweep.allowedRate(flood, batch);
      if (rate == Long.MAX_VALUE || allowedKeys >= batch) {
        allowedKeys = rate == Long.MAX_VALUE ? 0 : allowedKeys - batch;
        apply(store, flood);
        written += batch;
      }
      assertThat(
              List.of(
                  command(now, List.of(new Update.Touch(key(0), 1))),
                  Command.updating(null, List.of(new Condition.Present(key(0))), puts(0, 1, 0)),
                  Command.of(new WriteBatch().put(key(0), Slice.EMPTY))))
          .allMatch(command -> sweep.allowedRate(command, 1) == Long.MAX_VALUE);
      long began = nanoTime();
      deleted += step(sweep, now);
      allowedKeys += rate == Long.MAX_VALUE ? 0 : rate * ((nanoTime() - began) / 1e9);
      assertThat((long) written - deleted).isLessThan(ExpiryDebt.LIMIT_KEYS + 3L * batch);
    }
    assertThat((long) written).isGreaterThan(ExpiryDebt.LIMIT_KEYS + deleted / 2);

    assertThat(drain(sweep, 300)).isEqualTo(written - deleted);
    assertThat(sweep.allowedRate(command(300, puts(0, 1, 0)), 1)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theRateFallsWhileTheDebtGrows() {
    ExpiryDebt debt = new ExpiryDebt();
    Command tenKeys = command(0, puts(0, 10, 0));

    debt.written((int) ExpiryDebt.LIMIT_KEYS);
    assertThat(debt.allowedRate(tenKeys, 1_000, 400)).isEqualTo(30_000);

    debt.written((int) ExpiryDebt.LIMIT_KEYS);
    assertThat(debt.allowedRate(tenKeys, 1_000, 400)).isEqualTo(15_000);
  }

  private ReplicaStore open(String directory) {
    return Stores.open(
        Stores.setup(files, Path.of(directory), Stores.lsm(resources), SessionOptions.DEFAULT));
  }

  private ExpirySweep sweep(long memoryBytes) {
    var shared = new ExpirySweep.Shared(() -> memoryBytes, new ExpiryDebt(), this::nanoTime);
    ExpirySweep sweep = new ExpirySweep(store.engine(), shared);
    store.expiry().sweepBy(sweep);
    return sweep;
  }

  /** A read takes 200 microseconds. */
  private long nanoTime() {
    nanos += 10_000;
    return nanos + 200_000 * reads.operations(IoClass.EXPIRY, Direction.READ);
  }

  /** Returns how many deletes it took. */
  private int drain(ExpirySweep sweep, long now) {
    int deleted = 0;
    while (sweep.hasWork(now)) {
      deleted += step(sweep, now);
    }
    return deleted;
  }

  private int step(ExpirySweep sweep, long now) {
    List<Update> deletes = sweep.step(now);
    apply(store, now, deletes);
    sweep.applied();
    return deletes.size();
  }

  /** Of keys that live for a millisecond. */
  private List<Update> puts(int first, int count, int valueBytes) {
    RandomGenerator random = seeded.random();
    List<Update> puts = new ArrayList<>();
    for (int i = first; i < first + count; i++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      puts.add(new Update.PutFor(key(i), Slice.wrap(value), 1));
    }
    return puts;
  }

  private static List<Update> changes(RandomGenerator random) {
    List<Update> changes = new ArrayList<>();
    for (int at : random.ints(4, 0, 30).toArray()) {
      changes.add(
          switch (random.nextInt(8)) {
            case 0 -> new Update.Plain(new WriteBatch.Delete(key(at)));
            case 1 -> new Update.Plain(new WriteBatch.DeleteRange(key(at), key(at + 2)));
            case 2 -> new Update.Replace(key(at), Slice.EMPTY);
            default -> new Update.PutFor(key(at), Slice.EMPTY, random.nextLong(1, 4));
          });
    }
    return changes;
  }

  private static Slice key(int i) {
    return Slice.utf8("k" + (1_000_000 + i));
  }

  private static Command command(long now, List<Update> updates) {
    return Command.updating(null, List.of(), updates).at(new TimeStamp(1, 0, now));
  }

  private static void apply(ReplicaStore to, long now, List<Update> updates) {
    apply(to, command(now, updates));
  }

  private static void apply(ReplicaStore to, Command... commands) {
    assertThat(
            to.steps()
                .apply(
                    new ShardEntry(0, 0, List.of(commands)),
                    Stores.step(1, to.applied().index() + 1)))
        .isNotNull();
  }

  private final class CountingFiles extends ForwardingFileSystem {
    CountingFiles() {
      super(new MemFileSystem());
    }

    @Override
    public ReadableFile openUncached(Path file) throws IOException {
      return new ForwardingReadableFile(super.openUncached(file)) {
        @Override
        public void read(long offset, ByteBuffer target, IoClass why) throws IOException {
          reads.add(why, Direction.READ, target.remaining());
          super.read(offset, target, why);
        }
      };
    }
  }
}
