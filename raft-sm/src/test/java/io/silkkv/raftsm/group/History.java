package io.silkkv.raftsm.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.shard.TestTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Writes the logs of two groups as their leaders would, and knows what must come of them. */
final class History implements AutoCloseable {
  private static final int KEYS = 40;

  final Map<Long, List<LogEntry>> logs = Map.of(2L, new ArrayList<>(), 3L, new ArrayList<>());
  final SimulatedNode leader;

  /** All that were built, in order. */
  final List<TestTable> tables = new ArrayList<>();

  /** The shards by their first keys. */
  private final NavigableMap<Integer, Owner> owners = new TreeMap<>();

  private final List<Write> writes = new ArrayList<>();
  private final List<Ingested> ingests = new ArrayList<>();

  /** Value and version of each live key. */
  private final NavigableMap<Integer, String> values = new TreeMap<>();

  /** For each key, the highest version that a lost write had. */
  private final Map<Integer, Long> seen = new TreeMap<>();

  private long nextId = 5;
  private long mapVersion;

  record Owner(long shardId, long group) {}

  private record Write(int key, Command command, long version) {}

  private record Ingested(int first, Ingest ingest, CommandResult result) {}

  /** Group 2 begins with shards 2 and 4, and group 3 with none. */
  History(FileSystem files) throws IOException {
    leader = new SimulatedNode(files, logs);
    owners.put(0, new Owner(2, 2));
    owners.put(KEYS / 2, new Owner(4, 2));
    append(2, new LogEntry.Blank());
    put(1);
    change(2, new ShardSetChange.Found(List.of(2L, 4L)));
    change(3, new ShardSetChange.Found(List.of()));
  }

  Owner owner(int key) {
    return owners.floorEntry(key).getValue();
  }

  private static Slice key(int number) {
    return Slice.utf8("k" + (100 + number));
  }

  private Slice end(int key) {
    return key(limit(key));
  }

  void put(int... keys) throws IOException {
    for (int key : keys) {
      Command command =
          new Command(
              new SessionStamp(new UUID(1, writes.size() % 3), writes.size() + 1, 1),
              List.of(),
              new WriteBatch().put(key(key), Slice.utf8("v" + writes.size())));
      var entry =
          new LogEntry.Commands(0, 0, List.of(new RoutedCommand(owner(key).shardId(), command)));
      long version = ((CommandResult.Applied) append(owner(key).group(), entry).get(0)).version();
      assertThat(writes)
          .as("versions of a key grow")
          .noneMatch(write -> write.key() == key && write.version() >= version);
      assertThat(version).as("no lost version repeats").isGreaterThan(seen.getOrDefault(key, 0L));
      values.put(key, "v" + writes.size() + "@" + version);
      writes.add(new Write(key, command, version));
    }
  }

  /** Stages a table of every second key from one to the end of its shard, at the leader. */
  TestTable stage(int first) throws IOException {
    TestTable table =
        TestTable.of(
            tables.size(),
            "t" + tables.size(),
            keysFrom(first).mapToObj(key -> key(key).toUtf8()).toArray(String[]::new));
    tables.add(table);
    table.stage(leader.stores.staged());
    return table;
  }

  private IntStream keysFrom(int first) {
    return IntStream.iterate(first, key -> key < limit(first), key -> key + 2);
  }

  private int limit(int key) {
    return Objects.requireNonNullElse(owners.higherKey(key), KEYS);
  }

  /** Ingests such a table. A restore also clears the keys between, and raises the versions. */
  void ingest(int first, TestTable table, boolean restore) throws IOException {
    Ingest ingest =
        restore
            ? new Ingest(
                table.id(),
                table.summary(),
                new WriteBatch.DeleteRange(key(first), end(first)),
                (long) tables.size() << 32)
            : table.ingest();
    CommandResult result = propose(first, ingest, true);
    long version = ((CommandResult.Applied) result).version();
    assertThat(version).isGreaterThan(ingest.floor());
    if (restore) {
      values.subMap(first, limit(first)).clear();
    }
    keysFrom(first).forEach(key -> values.put(key, "t" + tables.indexOf(table) + "@" + version));
    ingests.add(new Ingested(first, ingest, result));
  }

  CommandResult propose(int first, Ingest ingest, boolean staged) throws IOException {
    Owner owner = owner(first);
    return append(owner.group(), new LogEntry.Ingestion(0, 0, owner.shardId(), ingest, staged))
        .get(0);
  }

  /** Repeats all ingests, whose files may be gone by now. */
  void repeatIngests(boolean staged) throws IOException {
    for (Ingested each : ingests) {
      assertThat(propose(each.first(), each.ingest(), staged)).isEqualTo(each.result());
    }
  }

  /** What {@link #split} would log now. */
  ShardSetChange.SplitShard splitAt(int at) {
    return new ShardSetChange.SplitShard(owner(at).shardId(), new Split(nextId, key(at), end(at)));
  }

  void prepareSplit(int at, SimulatedNode.Meanwhile meanwhile) throws IOException {
    leader.prepare(owner(at).group(), splitAt(at), nextId, meanwhile);
  }

  private ShardSetChange.Merge mergeAt(int at) {
    int start = owners.lowerKey(at);
    return new ShardSetChange.Merge(
        owner(start).shardId(), owner(at).shardId(), nextId, key(start), key(at), end(at));
  }

  void prepareMerge(int key) throws IOException {
    leader.prepare(owner(key).group(), mergeAt(owners.floorKey(key)), nextId, () -> {});
  }

  void split(int at) throws IOException {
    if (!owners.containsKey(at)) {
      Owner parent = owner(at);
      change(parent.group(), splitAt(at));
      owners.put(at, new Owner(nextId++, parent.group()));
    }
  }

  /** Merges the shard of a key with the one before. */
  void merge(int key) throws IOException {
    int at = owners.floorKey(key);
    if (at > 0) {
      int start = owners.lowerKey(at);
      long group = owner(start).group();
      if (owner(at).group() != group) {
        handOver(at);
      }
      change(group, mergeAt(at));
      owners.remove(at);
      owners.put(start, new Owner(nextId++, group));
    }
  }

  void handOver(int key) throws IOException {
    Owner from = owner(key);
    Owner to = new Owner(from.shardId(), 5 - from.group());
    change(from.group(), new ShardSetChange.Release(from.shardId(), mapVersion + 1));
    assertThat(leader.group(from.group()).serves(from.shardId())).isFalse();
    Position last = leader.group(from.group()).shardSet().entry(from.shardId()).last();
    change(to.group(), new ShardSetChange.Adopt(from.shardId(), last.term(), last.index()));
    owners.put(owners.floorKey(key), to);
    change(from.group(), new ShardSetChange.Drop(from.shardId()));
  }

  /**
   * A group accepts a loss, of writes that had the next thousand versions of each of its shards.
   */
  void acceptLoss(long group) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      if (owner(key).group() == group) {
        seen.put(key, leader.stores.find(owner(key).shardId()).applied().sequence() + 1_000);
      }
    }
    append(group, SimulatedNode.AFTER_LOSS);
  }

  void goOn(RandomGenerator random, int steps) throws IOException {
    for (int i = 0; i < steps; i++) {
      int key = random.nextInt(KEYS);
      switch (random.nextInt(16)) {
        case 0, 1 -> split(key);
        case 2 -> merge(key);
        case 3 -> handOver(key);
        case 4 -> leader.tick();
        case 5, 6 -> ingest(key, stage(key), random.nextBoolean());
        case 7 -> repeatIngests(random.nextBoolean());
        case 8 -> acceptLoss(owner(key).group());
        default -> put(key);
      }
    }
  }

  private void change(long group, ShardSetChange change) throws IOException {
    assertThat(append(group, new LogEntry.Change(0, 0, ++mapVersion, change)))
        .containsExactly(new CommandResult.Applied(0));
  }

  @CanIgnoreReturnValue
  List<CommandResult> append(long group, LogEntry entry) throws IOException {
    logs.get(group).add(entry);
    return leader.applyNext(group);
  }

  /**
   * One owner for each key, with its last write; no orphan; every retry is known. Ends the node's
   * use.
   */
  void verify(SimulatedNode node) throws IOException {
    List<String> expected = new ArrayList<>();
    values.forEach((key, value) -> expected.add(owner(key) + key(key).toUtf8() + value));
    assertThat(served(node)).containsExactlyInAnyOrderElementsOf(expected);
    node.settle();
    node.hoursPass();
    assertThat(node.shardsWithFiles())
        .containsExactlyInAnyOrderElementsOf(owners.values().stream().map(Owner::shardId).toList());
    for (Write write : writes) {
      Owner owner = owner(write.key());
      GroupState group = node.group(owner.group());
      var retry =
          new LogEntry.Commands(0, 0, List.of(new RoutedCommand(owner.shardId(), write.command())));
      assertThat(group.apply(retry, group.shardSet().position().plus(new Position(0, 1)), 0, false))
          .containsExactly(new CommandResult.Applied(write.version()));
    }
  }

  private static List<String> served(SimulatedNode node) {
    List<String> found = new ArrayList<>();
    for (long group : SimulatedNode.GROUPS) {
      for (ShardSetEntry listed : node.group(group).shardSet().entries()) {
        assertThat(node.group(group).serves(listed.shardId()))
            .as("group %d serves %s", group, listed)
            .isTrue();
        try (ReadView view = node.stores.find(listed.shardId()).engine().view();
            Cursor cursor = view.cursor(null, null)) {
          for (cursor.first(); cursor.valid(); cursor.next()) {
            found.add(
                new Owner(listed.shardId(), group)
                    + cursor.key().toUtf8()
                    + cursor.value().toUtf8()
                    + "@"
                    + cursor.version());
          }
        }
      }
    }
    return found;
  }

  @Override
  public void close() {
    leader.close();
  }
}
