package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.raftsm.shard.Stores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica restarts with a cold cache, and applies a log. Every other key has a blob value. */
class ApplyReadAheadTest {
  private static final long SHARD = 2;
  private static final int KEYS = 200;
  private static final int THREADS = 2;

  /** The writes that read. */
  enum Kind {
    ABSENT,
    PRESENT,
    VERSION,
    VALUE,
    REPLACE,
    TOUCH,
    INCREMENT,
    EXPIRE,
    PREPARE,
    COMMIT
  }

  @ParameterizedTest
  @EnumSource
  void applyReadsNoFile(Kind kind) throws IOException {
    List<LogEntry> log =
        IntStream.range(0, KEYS / 5).mapToObj(i -> entry(List.of(command(kind, 5 * i)))).toList();
    try (var plain = new Replica(log, ApplyReadAhead.Readers.NONE);
        var ahead = new Replica(log, readers(Runnable::run))) {
      assertThat(ahead.applyAll()).isEqualTo(plain.applyAll());

      assertThat(ahead.readsOfApply).isZero();
      assertThat(ahead.reads.get()).isPositive().isLessThanOrEqualTo(plain.readsOfApply);
    }
  }

  @Test
  void readsOfLaterEntriesAreUnderWayTogetherUpToALimit() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    List<LogEntry> log =
        IntStream.range(0, KEYS).mapToObj(i -> entry(List.of(command(Kind.PRESENT, i)))).toList();
    try (var replica = new Replica(log, readers(tasks::add))) {
      assertThat(replica.apply(1)).hasSize(1);

      assertThat(tasks).hasSize(8 * THREADS);
    }
  }

  @Test
  void blindWritesAndCachedKeysWakeNoThreadAndReadNoLog() throws IOException {
    List<Runnable> tasks = new ArrayList<>();
    Command put = Command.of(new WriteBatch().put(key(0), value(0)));
    List<LogEntry> log =
        List.of(
            entry(List.of(put, updating(new Update.PutFor(key(1), value(1), 1_000)))),
            entry(List.of(command(Kind.PRESENT, 0), command(Kind.TOUCH, 1))),
            entry(List.of(put)));
    try (var replica = new Replica(log, readers(tasks::add))) {
      assertThat(replica.applyAll()).hasSize(5);

      assertThat(tasks).isEmpty();
      assertThat(replica.logReads).isZero();
      assertThat(replica.reads).hasValue(0);
    }
  }

  @Test
  void uncachedKeysAreNoticedAfterManyCachedOnes() throws IOException {
    LogEntry hot = entry(Collections.nCopies(2_000, command(Kind.PRESENT, 999)));
    LogEntry cold = entry(IntStream.range(0, KEYS).mapToObj(i -> command(Kind.TOUCH, i)).toList());
    try (var replica = new Replica(List.of(hot, cold), readers(Runnable::run))) {
      assertThat(replica.applyAll()).hasSize(2_000 + KEYS);

      assertThat(replica.readsOfApply).isLessThan(replica.reads.get() / 5);
    }
  }

  @Test
  void anEntryWhoseReadsEvictEachOtherIsReadAheadAgain() throws IOException {
    LogEntry large =
        entry(IntStream.range(0, KEYS / 8).mapToObj(i -> command(Kind.ABSENT, 4 * i)).toList());
    try (var replica = new Replica(List.of(large), readers(Runnable::run), 512 << 10)) {
      // Blocks that are used often fill the cache, and leave a tenth of it to new ones.
      for (int i = KEYS / 2; i < 2 * KEYS; i++) {
        assertThat(replica.stores.find(SHARD).engine().metadata(key(i))).isNotNull();
      }

      assertThat(replica.applyAll()).hasSize(KEYS / 8);
      assertThat(replica.readsOfApply).as("of 25 blocks").isLessThan(5);
    }
  }

  @Test
  void noResultDependsOnWhenOrWhetherThePoolReads() throws IOException {
    Random random = new Random(1);
    List<LogEntry> log = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      log.add(
          entry(
              random
                  .ints(1 + random.nextInt(6), 0, KEYS)
                  .mapToObj(
                      key -> command(Kind.values()[random.nextInt(Kind.values().length)], key))
                  .toList()));
    }
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    Executor full =
        task -> {
          throw new RejectedExecutionException();
        };
    try (var plain = new Replica(log, ApplyReadAhead.Readers.NONE)) {
      List<CommandResult> expected = plain.applyAll();
      for (Executor pool : List.<Executor>of(threads, Runnable::run, never -> {}, full)) {
        try (var replica = new Replica(log, readers(pool))) {
          assertThat(replica.applyAll()).isEqualTo(expected);
          assertThat(replica.values()).isEqualTo(plain.values());
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static Command command(Kind kind, int i) {
    return switch (kind) {
      case ABSENT -> putIf(new Condition.Absent(key(i)));
      case PRESENT -> putIf(new Condition.Present(key(i)));
      case VERSION -> putIf(new Condition.VersionEquals(key(i), i + 1));
      case VALUE -> putIf(new Condition.ValueEquals(key(i), value(i)));
      case REPLACE -> updating(new Update.Replace(key(i), Slice.utf8("1")));
      case TOUCH -> updating(new Update.Touch(key(i), 1_000));
      case INCREMENT -> updating(Update.increment(key(i - i % 2), 1, 0));
      case EXPIRE -> updating(new Update.Expire(key(i)));
      case PREPARE ->
          command(Kind.TOUCH, i)
              .as(
                  new TransactionStep.Prepare(
                      attempt(i),
                      List.of(new PartSpan(key(i), key(i)), new PartSpan(key(999), key(999))),
                      0,
                      0,
                      List.of(),
                      TransactionStep.Prepare.Mode.BUDGETED));
      case COMMIT ->
          Command.of(new WriteBatch())
              .as(new TransactionStep.Commit(attempt(KEYS + i), key(KEYS + i), List.of()));
    };
  }

  private static TransactionAttempt attempt(int i) {
    return new TransactionAttempt(1, i + 1, 0);
  }

  private static Command putIf(Condition condition) {
    return new Command(
        null, List.of(condition), new WriteBatch().put(condition.key(), Slice.utf8("7")));
  }

  private static Command updating(Update update) {
    return Command.updating(null, List.of(), List.of(update));
  }

  private static LogEntry entry(List<Command> commands) {
    return new LogEntry.Commands(
        0, 0, commands.stream().map(each -> new RoutedCommand(SHARD, each)).toList());
  }

  private static ApplyReadAhead.Readers readers(Executor pool) {
    return new ApplyReadAhead.Readers(pool, THREADS);
  }

  private static Slice key(int i) {
    return Slice.utf8("k" + (1_000 + i));
  }

  private static Slice value(int i) {
    byte[] bytes = new byte[i % 2 == 0 ? 3_000 : 12_000];
    new Random(i).nextBytes(bytes);
    return Slice.wrap(bytes);
  }

  private static final class Replica extends ForwardingFileSystem implements AutoCloseable {
    final AtomicInteger reads = new AtomicInteger();
    int readsOfApply;
    int logReads;
    private final List<LogEntry> log;
    private final long cacheBytes;
    private final EngineResources resources;
    private final ShardStores stores;
    private final GroupState group;
    private final ApplyReadAhead readAhead;

    /** The log begins at index 1. */
    Replica(List<LogEntry> log, ApplyReadAhead.Readers readers) throws IOException {
      this(log, readers, 16 << 20);
    }

    Replica(List<LogEntry> log, ApplyReadAhead.Readers readers, long cacheBytes)
        throws IOException {
      super(new MemFileSystem());
      this.cacheBytes = cacheBytes;
      this.log = log;
      fill();
      resources = newResources();
      stores = new ShardStores(Stores.setup(this, Stores.lsm(resources)));
      group = Stores.solo(this, stores, SHARD);
      readAhead =
          new ApplyReadAhead(
              group.stores(),
              index -> {
                logReads++;
                return new LogTail.Entry(1, log.get((int) index - 1));
              },
              readers);
      // Or the background might load the index for one replica, and a lookup for the other.
      var _ = stores.find(SHARD).engine().stored(key(2 * KEYS - 1));
      reads.set(0);
    }

    private EngineResources newResources() {
      return EngineResources.create(this, 16L << 20, cacheBytes, () -> 0, 1);
    }

    /** The keys from {@link #KEYS} on have a prepared touch. */
    private void fill() throws IOException {
      List<Command> commands = new ArrayList<>();
      for (int i = 0; i < 2 * KEYS; i++) {
        commands.add(Command.of(new WriteBatch().put(key(i), value(i))));
        if (i >= KEYS) {
          commands.add(command(Kind.PREPARE, i));
        }
      }
      try (EngineResources first = newResources();
          var filled = new ShardStores(Stores.setup(this, Stores.lsm(first)));
          GroupState state = Stores.solo(this, filled, SHARD)) {
        var _ = state.apply(entry(commands), new Position(1, 0), 0, false);
        filled.find(SHARD).flushes().flush().join();
      }
    }

    List<CommandResult> apply(int index) throws IOException {
      readAhead.before(log.get(index - 1), index, group.shardSet(), log::size);
      int before = reads.get();
      List<CommandResult> results =
          group.apply(log.get(index - 1), new Position(1, index), 0, true);
      readsOfApply += reads.get() - before;
      return results;
    }

    List<CommandResult> applyAll() throws IOException {
      List<CommandResult> results = new ArrayList<>();
      for (int index = 1; index <= log.size(); index++) {
        results.addAll(apply(index));
      }
      return results;
    }

    List<VersionedValue> values() {
      return IntStream.range(0, 2 * KEYS)
          .mapToObj(i -> stores.find(SHARD).engine().stored(key(i)))
          .toList();
    }

    @Override
    public ReadableFile openUncached(Path path) throws IOException {
      ReadableFile file = super.openUncached(path);
      return new ReadableFile() {
        @Override
        public long size() {
          return file.size();
        }

        @Override
        public void read(long position, ByteBuffer target, IoClass why) throws IOException {
          reads.addAndGet(why == IoClass.WARM ? 0 : 1);
          file.read(position, target, why);
        }

        @Override
        public void close() throws IOException {
          file.close();
        }
      };
    }

    @Override
    public void close() {
      group.close();
      stores.close();
      resources.close();
    }
  }
}
