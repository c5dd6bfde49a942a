package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Ended;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Unsettled;
import io.silkkv.raftsm.command.CommandResult.Written;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Condition.NoneNewer;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.KeyInterval;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.ResultCodec;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.TransactionStep.Settle;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.command.Versions;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.IntentMemory;
import io.silkkv.raftsm.transaction.Locks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A batch with ranges is committed over shards that split, merge and restart between its steps. It
 * must lock, do and report what it would in one shard.
 */
class ReshapedCommitTest {
  private static final int KEYS = 200;
  private static final Slice VALUE = Slice.utf8("1".repeat(200));

  @RegisterExtension final Seeded seeded = new Seeded();

  /** By their first keys. */
  private final NavigableMap<Slice, Shard> shards = new TreeMap<>(Map.of(key(0), new Shard()));

  private final CommandModel model = new CommandModel();
  private Random random;
  private int wantedShards;

  @Test
  void boundariesDoNotShow() {
    random = new Random(seeded.seed());
    for (int round = 1; round <= Rounds.of(60); round++) {
      wantedShards = round % 20 == 0 ? 90 : 1 + random.nextInt(6);
      while (shards.size() != wantedShards) {
        reshape();
      }
      commit(
          new TransactionAttempt(1, round, 0), new SessionStamp(new UUID(1, round), 1, 1), batch());

      Map<Slice, Slice> values = new TreeMap<>();
      shards
          .values()
          .forEach(shard -> shard.engine.data().forEach((k, v) -> values.put(k, v.value())));
      assertThat(values.keySet()).isEqualTo(model.data().keySet());
      model.data().forEach((key, found) -> assertThat(values).containsEntry(key, found.value()));
    }
  }

  /** Its condition is given the sequence of each shard when it is cut. */
  private Command batch() {
    List<Update> updates = new ArrayList<>();
    for (int i = random.nextInt(30); i >= 0; i--) {
      Slice key = key(random.nextInt(KEYS));
      KeyInterval range = range(20);
      updates.add(
          switch (random.nextInt(8)) {
            case 0 -> new Update.Plain(new WriteBatch.DeleteRange(range.start(), range.end()));
            case 1 -> new Update.Plain(new WriteBatch.Delete(key));
            case 2, 3 -> new Update.Touch(key, 1000);
            case 4 -> new Update.Plain(new WriteBatch.Put(key, VALUE));
            default -> new Update.Plain(new WriteBatch.Put(key, key(i)));
          });
    }
    KeyInterval read =
        wantedShards > Long.SIZE ? new KeyInterval(key(0), KeyInterval.BEHIND_ALL_KEYS) : range(80);
    return Command.updating(null, List.of(new NoneNewer(read.start(), read.end(), 0)), updates);
  }

  private KeyInterval range(int maxKeys) {
    int first = random.nextInt(KEYS);
    return new KeyInterval(key(first), key(first + 1 + random.nextInt(maxKeys)));
  }

  private void commit(TransactionAttempt attempt, SessionStamp session, Command batch) {
    Slice home = batch.updates().get(0).key();
    prepare(attempt, session, batch, home);
    reshapeALittle();
    assertLocks(batch);
    var _ = model.apply(new ShardEntry(0, 0, List.of(batch.when(List.of()))));

    // The first round is that of a coordinator that dies.
    for (int i = 0; i < 3; i++) {
      Slice key = key(random.nextInt(KEYS));
      shardOf(key).apply(step(new Commit(attempt, key, List.of())));
      reshapeALittle();
    }
    List<Ended> answers = new ArrayList<>();
    shards.forEach((first, shard) ->
        answers.add((Ended) shard.apply(step(new Commit(attempt, first, List.of(), true)))));
    assertThat(answers.stream().map(Ended::home).filter(Objects::nonNull)).containsExactly(home);
    Versions versions =
        Versions.union(answers.stream().map(Ended::versions).filter(Objects::nonNull).toList());
    assertVersions(batch, versions);

    Command retry = Command.updating(session, List.of(), List.of());
    reshapeALittle();
    assertThat(shardOf(home).apply(retry)).isEqualTo(new Unsettled(attempt, List.of()));
    shardOf(home).apply(step(new Settle(List.of(new Settle.Call(attempt, home, versions)))));
    reshapeALittle();
    shardOf(home).apply(step(new Settle(List.of(new Settle.Call(attempt, home, Versions.NONE)))));
    shards.forEach((first, shard) -> shard.apply(step(new Forget(List.of(attempt), first))));
    reshapeALittle();
    assertThat(shardOf(home).apply(retry)).isEqualTo(new Written(0, List.of(), versions));
    for (Shard shard : shards.values()) {
      assertThat(shard.state.intents().all()).isEmpty();
      assertThat(shard.state.intents().locks().size()).isZero();
      assertThat(shard.state.intents().bytes()).isZero();
    }
  }

  /** The share of one shard. */
  private record Part(
      Shard shard,
      PartSpan span,
      List<Condition> conditions,
      List<Update> updates,
      List<Integer> places) {}

  private void prepare(
      TransactionAttempt attempt, SessionStamp session, Command batch, Slice home) {
    List<Part> parts =
        shards.keySet().stream()
            .map(first -> part(batch, first))
            .filter(part -> !part.conditions().isEmpty() || !part.updates().isEmpty())
            .toList();
    List<PartSpan> spans = parts.stream().map(Part::span).toList();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      Prepare step = new Prepare(attempt, spans, i, 0, List.of(), Prepare.Mode.BUDGETED).rooted();
      Command command =
          Command.updating(
              part.shard() == shardOf(home) ? session : null, part.conditions(), part.updates());
      assertThat(part.shard().apply(command.as(step.placed(part.places()))))
          .isInstanceOf(Prepared.class);
    }
    reshapeALittle();
    for (int i = 0; i < parts.size(); i++) {
      Slice first = spans.get(i).first();
      assertThat(shardOf(first).apply(step(new Inquire(attempt, i, first))))
          .isInstanceOf(Prepared.class);
    }
    assertThat(shardOf(spans.get(0).first()).state.intents().get(attempt).spans()).isEqualTo(spans);
  }

  private Part part(Command batch, Slice first) {
    Shard shard = shards.get(first);
    Slice end = endOf(first);
    Part part =
        new Part(
            shard,
            PartSpan.before(first, end),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>());
    KeyInterval read = ((NoneNewer) batch.conditions().get(0)).interval().within(first, end);
    if (read != null) {
      part.conditions()
          .add(new NoneNewer(read.start(), read.end(), shard.engine.applied().sequence()));
    }
    List<Access.Keys> written = Access.of(batch.when(List.of())).keys();
    for (int place = 0; place < written.size(); place++) {
      KeyInterval piece = interval(written.get(place)).within(first, end);
      if (piece != null) {
        part.places().add(place);
        part.updates()
            .add(
                written.get(place).end() == null
                    ? batch.updates().get(place)
                    : new Update.Plain(new WriteBatch.DeleteRange(piece.start(), piece.end())));
      }
    }
    return part;
  }

  private static KeyInterval interval(Access.Keys keys) {
    return new KeyInterval(
        keys.first(), keys.end() == null ? KeyInterval.next(keys.first()) : keys.end());
  }

  /** Against ranges and keys, for writers in the log and for readers beside it. */
  private void assertLocks(Command batch) {
    List<Access.Keys> held = Access.of(batch).keys();
    for (int i = 0; i < 50; i++) {
      KeyInterval wanted = range(6);
      Slice first = shards.floorKey(wanted.start());
      Slice end = random.nextBoolean() ? null : wanted.within(first, endOf(first)).end();
      Access.Keys keys = new Access.Keys(wanted.start(), end, random.nextBoolean());
      KeyInterval range = interval(keys);
      List<Access.Keys> met =
          held.stream()
              .filter(each -> interval(each).within(range.start(), range.end()) != null)
              .toList();
      boolean blocked = met.stream().anyMatch(each -> each.written() || keys.written());
      Access access = new Access(List.of(keys));
      assertThat(Access.of(batch).wouldBlock().test(access)).isEqualTo(blocked);
      // A touch that has missed only reads.
      if (keys.written()
          || batch.updates().stream()
              .noneMatch(each ->
                  each instanceof Update.Touch
                      && interval(new Access.Keys(each.key(), null, true))
                              .within(range.start(), range.end())
                          != null)) {
        Locks locks = shards.get(first).state.intents().locks();
        assertThat(!locks.isEmpty() && locks.block(access)).isEqualTo(blocked);
        assertThat(locks.heldAgainst(access).isEmpty()).isEqualTo(!blocked);
        assertThat(locks.heldAgainst(access))
            .isSortedAccordingTo(Comparator.comparing(Locks.Held::key))
            .allMatch(lock ->
                lock.key().compareTo(range.start()) >= 0
                    && lock.behind().compareTo(range.end()) <= 0);
      }
    }
  }

  /** The last change of each live key tells its version. */
  private void assertVersions(Command batch, Versions versions) {
    long[] byPlace = versions.toArray(batch.updates().size());
    Map<Slice, Long> last = new HashMap<>();
    for (int place = 0; place < byPlace.length; place++) {
      Update update = batch.updates().get(place);
      if (update instanceof Update.Plain plain && !(plain.mutation() instanceof WriteBatch.Put)) {
        assertThat(byPlace[place]).isZero();
      } else {
        last.put(update.key(), byPlace[place]);
      }
    }
    last.keySet().retainAll(model.data().keySet());
    last.forEach(
        (key, version) -> assertThat(shardOf(key).engine.get(key).version()).isEqualTo(version));
  }

  private void reshapeALittle() {
    while (random.nextInt(3) > 0) {
      reshape();
    }
  }

  private void reshape() {
    Slice at = key(1 + random.nextInt(KEYS - 1));
    Slice first = shards.floorKey(at);
    Shard shard = shards.get(first);
    if (random.nextInt(4) == 0) {
      shards.put(first, new Shard(shard.state, shard));
    } else if (shards.size() <= wantedShards && !first.equals(at)) {
      Shard child = new Shard(shard.state, shard);
      shard.apply(new ShardEntry(0, 0, new Split(9, at, endOf(first))));
      child.apply(ShardEntry.trim(0, 0, at));
      shards.put(at, child);
    } else if (shards.size() >= wantedShards && shards.lowerKey(first) != null) {
      Shard left = shards.lowerEntry(first).getValue();
      shards.remove(first);
      shards.put(
          shards.lowerKey(first),
          new Shard(ShardState.merged(left.state, shard.state), left, shard));
    }
  }

  private Shard shardOf(Slice key) {
    return shards.floorEntry(key).getValue();
  }

  private Slice endOf(Slice first) {
    return Objects.requireNonNullElse(shards.higherKey(first), KeyInterval.BEHIND_ALL_KEYS);
  }

  private static Slice key(int number) {
    return Slice.utf8(Integer.toString(1000 + number));
  }

  private static Command step(TransactionStep step) {
    return Command.of(new WriteBatch()).as(step);
  }

  private static final class Shard {
    final FakeEngine engine = new FakeEngine(new FakeEngine.Disk(), null);
    final ShardState state;
    final CommandApplier applier;

    Shard() {
      this(ShardState.decode(new byte[0], SessionOptions.DEFAULT));
    }

    /** By way of the state's bytes, with the data of other shards. */
    Shard(ShardState stored, Shard... sources) {
      state = ShardState.decode(stored.encode(), SessionOptions.DEFAULT);
      applier = new CommandApplier(engine, state, new IntentMemory(1 << 30).newShard());
      for (Shard source : sources) {
        engine.absorb(source.engine);
      }
    }

    /** By way of the bytes of command and result. */
    @CanIgnoreReturnValue
    CommandResult apply(Command command) {
      return ResultCodec.decode(
          ResultCodec.encode(apply(Entries.decode(Entries.encode(0, 0, List.of(command))))));
    }

    @CanIgnoreReturnValue
    CommandResult apply(ShardEntry entry) {
      return applier.apply(entry, 1, engine.applied().index() + 1).get(0);
    }
  }
}
