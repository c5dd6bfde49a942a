package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.LogPosition;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.RandomCommands;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.Stores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three replicas with real engines apply one log, each at its own pace, while they flush, crash and
 * lose what was not synced, replay, install checkpoints of each other, and replace damaged engines
 * by older or newer copies. Clients repeat commands, also late and out of order. At equal index all
 * replicas are equal, and equal to a model. The seed decides everything but the time that
 * background threads of the engines take.
 */
class ReplicaSimulationTest {
  private static final Path SHARD = Path.of("/data/shards/7");
  private static final int STEPS = Integer.getInteger("silkkv.simulation.steps", 1_500);
  private static final int CLIENTS = 6;

  /** A client has at most so many commands without an answer. */
  private static final int WINDOW = 8;

  /** So tight that clients and outcomes are forgotten all the time, for each of the reasons. */
  private static final SessionOptions FORGETFUL =
      new SessionOptions(Duration.ofMinutes(8), CLIENTS - 2, 5, 14);

  /** Bounds of memory that leaders write into their entries; 0 for none. */
  private static final long[] MEMORY = {0, 0, 900, 1_400, 2_500};

  @RegisterExtension final Seeded seeded = new Seeded();

  private final List<Logged> log = new ArrayList<>();
  private final List<Map<Slice, VersionedValue>> states = new ArrayList<>();
  private CommandModel model = new CommandModel();
  private SessionOptions sessions = SessionOptions.DEFAULT;
  private final Map<Integer, List<Command>> sent = new HashMap<>();
  private long term = 1;
  private long leaderMillis = 1_000;

  /** An entry of the log; no commands for Raft's own. */
  private record Logged(long term, ShardEntry commands, List<CommandResult> answers) {}

  /** A command that is new, or one that its client sent before and got no answer to. */
  private Command next(Random random) {
    int client = random.nextInt(CLIENTS);
    List<Command> before = sent.computeIfAbsent(client, none -> new ArrayList<>());
    int waiting = Math.min(WINDOW, before.size());
    if (waiting > 0 && random.nextInt(3) == 0) {
      return before.get(before.size() - 1 - random.nextInt(waiting));
    }
    Command plain = RandomCommands.timed(random, log.size());
    long sequence = before.size() + 1L;
    Command stamped =
        new Command(
            new SessionStamp(new UUID(9, client), sequence, Math.max(0, sequence - WINDOW)),
            plain.conditions(),
            plain.mutations(),
            null,
            plain.updates(),
            plain.time(),
            0);
    before.add(stamped);
    return random.nextInt(10) == 0 ? plain : stamped;
  }

  private void append(Random random) {
    if (random.nextInt(40) == 0) {
      // A new leader begins with an entry of its own.
      term++;
      log.add(new Logged(term, null, null));
    } else {
      List<Command> commands = new ArrayList<>();
      for (int i = random.nextInt(6); i >= 0; i--) {
        commands.add(next(random));
      }
      boolean forget = sessions.equals(FORGETFUL);
      leaderMillis += forget && random.nextInt(4) == 0 ? random.nextInt(90_000) : 1;
      long memory = forget ? MEMORY[random.nextInt(MEMORY.length)] : 0;
      ShardEntry entry = Entries.decode(Entries.encode(leaderMillis, memory, commands));
      log.add(new Logged(term, entry, model.apply(entry, term)));
    }
    states.add(new TreeMap<>(model.data()));
  }

  /** One replica and its disk. */
  private final class Replica {
    private MemFileSystem files = new MemFileSystem();
    private EngineResources resources;
    private ReplicaStore store;

    Replica() throws IOException {
      open();
    }

    private void open() throws IOException {
      resources =
          EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, seeded.seed());
      store = Stores.open(Stores.setup(files, SHARD.getParent(), Stores.lsm(resources), sessions));
    }

    void close() {
      store.close();
      resources.close();
    }

    int index() {
      return (int) store.applied().index();
    }

    void applyNext() {
      int index = index() + 1;
      Logged entry = log.get(index);
      if (entry.commands() == null) {
        store.steps().skip(Stores.step(entry.term(), index));
      } else {
        assertThat(store.steps().apply(entry.commands(), Stores.step(entry.term(), index)))
            .as("answers of entry %d", index)
            .isEqualTo(entry.answers());
      }
    }

    void crash(Random random) throws IOException {
      MemFileSystem survivor =
          random.nextBoolean() ? files.crashCloneLosingAll() : files.crashClone(seeded.random());
      close();
      files = survivor;
      open();
    }

    /** Copies a checkpoint of another replica here; durable, as the transfer makes it. */
    private LogPosition receive(Replica from, Path into) throws IOException {
      LogPosition flushed = from.store.flushes().flush().join();
      Path pinned = SHARD.resolve("checkpoints-" + from.files.list(SHARD).size());
      LogPosition position = from.store.engine().checkpoint(pinned);
      assertThat(position).isEqualTo(flushed);
      files.createDirectories(into);
      for (String name : from.files.list(pinned)) {
        try (ReadableFile in = from.files.open(pinned.resolve(name));
            WritableFile out = files.create(into.resolve(name), IoClass.TRANSFER)) {
          ByteBuffer bytes = ByteBuffer.allocate((int) in.size());
          in.read(0, bytes, IoClass.TRANSFER);
          out.write(bytes.flip());
          out.sync();
        }
        from.files.delete(pinned.resolve(name));
      }
      from.files.delete(pinned);
      files.syncDirectory(into);
      return position;
    }

    /** What Raft does with a replica that is too far behind. */
    void install(Replica from) throws Exception {
      if (from.index() > index()) {
        store.checkpoints().receive(from.index(), (into, minIndex) -> receive(from, into));
        assertThat(store.flushed()).isEqualTo(from.store.applied());
      }
    }

    /** What a repair does; the copy may be older or newer than this replica. */
    void replace(Replica from) throws Exception {
      int before = index();
      store.health().damaged(new CorruptionException("000001.sst", 0, "played"));
      store.checkpoints().receive(before, (into, minIndex) -> receive(from, into));
      assertThat(store.health().damage()).isNull();
      assertThat(index()).isEqualTo(from.index());
      while (index() < before) {
        applyNext();
      }
      // Entries up to there come again from Raft, and are passed over.
      for (int index = Math.max(0, before); index <= index(); index++) {
        Logged entry = log.get(index);
        if (entry.commands() != null) {
          assertThat(store.steps().apply(entry.commands(), Stores.step(entry.term(), index)))
              .isNull();
        }
      }
    }

    Map<Slice, VersionedValue> content() {
      Map<Slice, VersionedValue> content = new TreeMap<>();
      try (ReadView view = store.engine().view();
          Cursor cursor = view.cursor(null, null)) {
        for (cursor.first(); cursor.valid(); cursor.next()) {
          content.put(
              cursor.key().copy(),
              new VersionedValue(cursor.value().copy(), cursor.version(), cursor.expiresAt()));
        }
      }
      return content;
    }

    byte[] sessions() throws Exception {
      LogPosition _ = store.flushes().flush().get();
      return store.engine().attachment();
    }
  }

  @Test
  void replicasAreEqualAtEqualIndexAndEqualTheModelWhateverHappensToThem() throws Exception {
    simulate();
  }

  @Test
  void replicasForgetTheSameClientsAndOutcomesWhateverHappensToThem() throws Exception {
    sessions = FORGETFUL;
    model = new CommandModel(new SessionTable(FORGETFUL));
    simulate();
    assertThat(log.stream().filter(entry -> entry.answers() != null))
        .as("reasons to refuse that came up")
        .anyMatch(entry -> entry.answers().contains(new CommandResult.SessionExpired()))
        .anyMatch(entry -> entry.answers().contains(new CommandResult.TooManyClients()));
  }

  private void simulate() throws Exception {
    Random random = new Random(seeded.seed());
    List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());
    try {
      for (int step = 0; step < STEPS; step++) {
        append(random);
        Replica one = replicas.get(random.nextInt(3));
        Replica other = replicas.get(random.nextInt(3));
        int apply = random.nextInt(8);
        while (apply-- > 0 && one.index() + 1 < log.size()) {
          one.applyNext();
        }
        switch (random.nextInt(60)) {
          case 0, 1, 2, 3 -> {
            CompletableFuture<LogPosition> _ = one.store.flushes().flush();
          }
          case 4, 5 -> one.crash(random);
          case 6 -> {
            if (one != other && other.index() >= 0) {
              one.install(other);
            }
          }
          case 7 -> {
            if (one != other && other.index() >= 0) {
              one.replace(other);
            }
          }
          default -> {
            // Time passes.
          }
        }
        if (one.index() >= 0) {
          assertThat(one.content()).as("step %d", step).isEqualTo(states.get(one.index()));
        }
      }
      for (Replica replica : replicas) {
        while (replica.index() + 1 < log.size()) {
          replica.applyNext();
        }
        assertThat(replica.content()).isEqualTo(model.data());
        assertThat(replica.sessions()).isEqualTo(replicas.get(0).sessions());
      }
    } finally {
      replicas.forEach(Replica::close);
    }
  }
}
