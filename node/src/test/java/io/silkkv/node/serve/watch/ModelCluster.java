package io.silkkv.node.serve.watch;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.history.ChangeRecorder;
import io.silkkv.raftsm.history.HistoryOptions;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.raftsm.history.NodeHistory;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.HistoryRecord;
import io.silkkv.v1.KeepHistoryResponse;
import io.silkkv.v1.WatchChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Four nodes with real histories and watches, whose shards are a model: it writes, splits, merges
 * and moves as replicas do, and remembers every change. Time passes only in {@link #tick}.
 */
final class ModelCluster {
  static final UUID ID = new UUID(1, 2);
  static final List<String> NODES = List.of("n0", "n1", "n2", "n3");

  /** All changes, by atomic batch. */
  final List<List<WatchChange>> batches = new ArrayList<>();

  /** Nodes that reach no other, and whose replicas are not current. */
  final Set<String> cutOff = new HashSet<>();

  /** Whether their calls run into a timeout, and are not refused. */
  boolean packetsVanish;

  private record Timeout(CompletableFuture<?> call, long at) {}

  /** Of the calls that wait, the earliest first. */
  private final Queue<Timeout> timeouts = new ArrayDeque<>();

  private final RandomGenerator random;
  private final NavigableMap<ByteString, Model> shards = new TreeMap<>(KeyOrder::compare);
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private long lastId = ShardMap.META_SHARD_ID;
  private long now;
  private ShardMap map;
  boolean mapLoaded = true;

  /** What all replicas say of the last loss that was accepted. */
  String acceptedLoss = "";

  private static final class Model {
    long id;
    ByteString start = ByteString.EMPTY;
    ByteString end = ByteString.EMPTY;
    long sequence;
    boolean watched;
    final Map<String, ChangeRecorder> replicas = new TreeMap<>();

    void apply(HistoryRecord record) {
      sequence = record.getUpTo();
      for (ChangeRecorder replica : replicas.values()) {
        if (watched) {
          replica.record(record);
        }
        replica.reached(sequence);
      }
    }
  }

  ModelCluster(RandomGenerator random, HistoryOptions options) {
    this.random = random;
    NODES.forEach(id -> nodes.put(id, new Node(id, options)));
    create(ByteString.EMPTY, ByteString.EMPTY, 0, false, NODES.subList(0, 3));
    map = currentMap();
  }

  ServedWatches watches(String node) {
    return nodes.get(node).watches;
  }

  /** Lets time pass. Nodes learn the map late. */
  void tick(int millis) {
    now += TimeUnit.MILLISECONDS.toNanos(millis);
    while (!timeouts.isEmpty() && timeouts.element().at() <= now) {
      timeouts.remove().call().completeExceptionally(new IOException("timed out"));
    }
    if (random.nextInt(3) == 0) {
      map = currentMap();
    }
    for (Node node : nodes.values()) {
      node.history.tick();
      node.local.tick();
      node.watches.tick();
    }
  }

  private CompletableFuture<HistoryPage> unanswered() {
    if (!packetsVanish) {
      return CompletableFuture.failedFuture(new IOException("cut off"));
    }
    CompletableFuture<HistoryPage> call = new CompletableFuture<>();
    timeouts.add(new Timeout(call, now + TimeUnit.SECONDS.toNanos(3)));
    return call;
  }

  ByteString randomKey() {
    return ByteString.copyFromUtf8(
        "" + (char) ('a' + random.nextInt(3)) + (char) ('a' + random.nextInt(6)));
  }

  void write() {
    Model shard = shards.floorEntry(randomKey()).getValue();
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < 8; i++) {
      ByteString key = randomKey();
      ByteString end = randomKey();
      if (!KeyOrder.inRange(key, shard.start, shard.end)) {
        continue;
      }
      if (random.nextInt(20) == 0 && KeyOrder.inRange(end, KeyOrder.next(key), shard.end)) {
        batch.deleteRange(slice(key), slice(end));
      } else {
        batch.put(slice(key), Slice.utf8("value " + batches.size()));
      }
    }
    if (!batch.isEmpty()) {
      HistoryRecord record = HistoryRecords.written(shard.sequence, batch);
      batches.add(record.getChangesList());
      shard.apply(record);
    }
  }

  void split() {
    ByteString at = randomKey();
    Model parent = shards.floorEntry(at).getValue();
    if (!parent.start.equals(at)) {
      long before = parent.sequence;
      create(at, parent.end, before, parent.watched, parent.replicas.keySet());
      parent.apply(
          HistoryRecords.split(
              before, before + 1, new Split(lastId, slice(at), slice(end(parent)))));
      shards
          .get(at)
          .apply(
              HistoryRecords.written(before, new WriteBatch().deleteRange(Slice.EMPTY, slice(at))));
      parent.end = at;
    }
  }

  void merge() {
    Model left = shards.floorEntry(randomKey()).getValue();
    if (left.end.isEmpty()) {
      return;
    }
    Model right = shards.remove(left.end);
    long sequence = Math.max(left.sequence, right.sequence);
    create(left.start, right.end, sequence, left.watched || right.watched, left.replicas.keySet());
    for (Model parent : List.of(left, right)) {
      for (ChangeRecorder replica : parent.replicas.values()) {
        if (parent.watched) {
          replica.record(
              HistoryRecords.merged(
                  parent.sequence, slice(left.start), slice(end(right)), lastId, sequence));
        }
        replica.close();
      }
    }
  }

  /** The new replica begins with a checkpoint, and so without history. */
  void move() {
    Model shard = shards.floorEntry(randomKey()).getValue();
    List<String> old = List.copyOf(shard.replicas.keySet());
    NODES.stream().filter(node -> !old.contains(node)).forEach(node -> addReplica(shard, node));
    shard.replicas.remove(old.get(random.nextInt(old.size()))).close();
  }

  private void create(
      ByteString start, ByteString end, long sequence, boolean watched, Collection<String> on) {
    Model shard = new Model();
    shard.id = ++lastId;
    shard.start = start;
    shard.end = end;
    shard.sequence = sequence;
    shard.watched = watched;
    on.forEach(node -> addReplica(shard, node));
    shards.put(start, shard);
  }

  private void addReplica(Model shard, String node) {
    ChangeRecorder recorder = nodes.get(node).history.recorder(shard.id);
    recorder.reached(shard.sequence);
    shard.replicas.put(node, recorder);
  }

  private ShardMap currentMap() {
    return new ShardMap(
        1,
        ID,
        shard(ShardMap.META_SHARD_ID, ByteString.EMPTY, ByteString.EMPTY, NODES.subList(0, 3)),
        shards.values().stream()
            .map(each -> shard(each.id, each.start, each.end, each.replicas.keySet()))
            .toList(),
        NODES.stream().map(id -> new NodeInfo(id, id + ":1", id + ":2", id + ":3")).toList());
  }

  private static Shard shard(long id, ByteString start, ByteString end, Collection<String> on) {
    List<ReplicaRef> replicas = on.stream().map(node -> new ReplicaRef(node, node)).toList();
    return new Shard(
        id,
        start,
        end.isEmpty() ? null : end,
        ShardEpoch.FIRST,
        replicas,
        ShardMap.groupId(ID, id));
  }

  private Optional<Model> byId(long shardId) {
    return shards.values().stream().filter(shard -> shard.id == shardId).findAny();
  }

  private static ByteString end(Model shard) {
    return shard.end.isEmpty() ? ByteString.copyFromUtf8("~") : shard.end;
  }

  private static Slice slice(ByteString bytes) {
    return Slice.wrap(bytes.toByteArray());
  }

  private final class Node implements WatchCluster {
    private final String id;
    private final NodeHistory history;
    private final LocalHistory local;
    private final ServedWatches watches;

    Node(String id, HistoryOptions options) {
      this.id = id;
      this.history = new NodeHistory(new MemFileSystem(), Path.of("/history"), options, () -> now);
      LongPredicate follows =
          shardId ->
              !cutOff.contains(id)
                  && byId(shardId).filter(shard -> shard.replicas.containsKey(id)).isPresent();
      this.local = new LocalHistory(history, follows, Runnable::run, Runnable::run, () -> now);
      this.watches = new ServedWatches(this, 100, Duration.ofSeconds(10), () -> now);
    }

    @Override
    public String self() {
      return id;
    }

    @Override
    public ShardMap map() {
      return map;
    }

    @Override
    public boolean hasMap() {
      return mapLoaded;
    }

    @Override
    public void refreshMap() {}

    @Override
    public CompletableFuture<HistoryPage> read(String nodeId, long shardId, long after) {
      return nodeId.equals(id) || (!cutOff.contains(id) && !cutOff.contains(nodeId))
          ? nodes
              .get(nodeId)
              .local
              .read(shardId, after)
              .thenApply(page -> page.toBuilder().setAcceptedLoss(acceptedLoss).build())
          : unanswered();
    }

    @Override
    public CompletableFuture<KeepHistoryResponse> keep(Shard asked, @Nullable WatchedKeys opening) {
      Model shard = byId(asked.shardId()).orElse(null);
      if (shard == null || cutOff.contains(id)) {
        return CompletableFuture.failedFuture(new IOException("no leader"));
      }
      shard.watched = true;
      return CompletableFuture.completedFuture(
          KeepHistoryResponse.newBuilder()
              .setSequence(shard.sequence)
              .setEnd(shard.end)
              .setAcceptedLoss(acceptedLoss)
              .build());
    }
  }
}
