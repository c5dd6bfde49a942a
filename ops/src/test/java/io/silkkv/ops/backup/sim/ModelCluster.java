package io.silkkv.ops.backup.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupWriter;
import io.silkkv.ops.backup.catalog.CatalogContract;
import io.silkkv.ops.backup.follow.Continuity;
import io.silkkv.ops.backup.follow.FollowedCluster;
import io.silkkv.ops.backup.follow.GapException;
import io.silkkv.ops.backup.take.BackupRun;
import io.silkkv.ops.backup.take.ClusterClock;
import io.silkkv.ops.backup.take.PointCutter;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.RecordBackupRequest;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a cluster with two shards, as a follower sees it. Each cut records the true
 * state, and carries the number of that record in the place of its users and roles.
 */
final class ModelCluster implements FollowedCluster {
  /** Each shard has the keys that begin with its letter. */
  static final List<String> SHARDS = List.of("a", "b");

  /** Ingests write only keys with this prefix. */
  static final String INGESTED = "b/i";

  private static final Duration HISTORY = Duration.ofMinutes(10);

  /** A watch answers more seldom than it is asked, which saves turns. */
  private static final Duration WATCH_PAUSE = Duration.ofSeconds(6);

  final String incarnationId;
  boolean down;
  boolean tooSlowForPoints;

  /** Whether another incarnation has taken its addresses. */
  boolean replaced;

  /** Whether its alert for missing points can fire. */
  boolean expectsPoints;

  /** How far the clock of its only node is ahead. */
  Duration skew = Duration.ZERO;

  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final List<Cut> cuts;
  private final List<List<Written>> logs = List.of(new ArrayList<>(), new ArrayList<>());
  private final Set<String> losses = new TreeSet<>();
  private int starts;
  private long progress;

  /**
   * @param expiresAt by the true time; null for never
   */
  record Value(String text, @Nullable Instant expiresAt) {}

  /**
   * @param progress grows with each write, and with each loss
   * @param sequences of the shards
   */
  record Cut(
      ModelCluster cluster,
      Instant moment,
      long progress,
      List<Integer> sequences,
      SortedMap<String, Value> state) {
    /** Whether a shard has not come as far as at another cut. */
    boolean isBehind(Cut other) {
      return IntStream.range(0, sequences.size())
          .anyMatch(shard -> sequences.get(shard) < other.sequences.get(shard));
    }
  }

  private record Written(WatchChange change, Instant made) {}

  ModelCluster(Scheduler scheduler, RandomGenerator random, List<Cut> cuts) {
    this.scheduler = scheduler;
    this.random = random;
    this.cuts = cuts;
    this.incarnationId = new UUID(random.nextLong(), 0).toString();
  }

  void write() {
    int shard = random.nextInt(2);
    String key = SHARDS.get(shard) + "/" + random.nextInt(6);
    var change = WatchChange.newBuilder().setKey(bytes(key));
    switch (random.nextInt(8)) {
      case 0 -> change.setKind(WatchChange.Kind.DELETE);
      case 1 ->
          change.setKind(WatchChange.Kind.DELETE_RANGE).setEnd(bytes(SHARDS.get(shard) + "/6"));
      case 2, 3 ->
          change.setValue(bytes("t" + progress)).setMillisLeft(Duration.ofHours(5).toMillis());
      default -> change.setValue(bytes("v" + progress));
    }
    append(shard, change);
  }

  void ingest() {
    String key = INGESTED + random.nextInt(3);
    append(
        1,
        WatchChange.newBuilder()
            .setKind(WatchChange.Kind.INGEST)
            .setKey(bytes(key))
            .setEnd(bytes(key + "\0")));
  }

  private void append(int shard, WatchChange.Builder change) {
    if (!down) {
      List<Written> log = logs.get(shard);
      log.add(new Written(change.setVersion(log.size() + 1).build(), scheduler.now()));
      progress++;
    }
  }

  /** Takes the last writes of a shard back. Their versions are used again. */
  void loseWrites(boolean accepted) {
    List<Written> log = logs.get(random.nextInt(2));
    log.subList(Math.max(0, log.size() - random.nextInt(1, 30)), log.size()).clear();
    progress++;
    if (accepted) {
      losses.add("loss " + progress);
    } else {
      starts++;
    }
  }

  private SortedMap<String, Value> state() {
    SortedMap<String, Value> state = new TreeMap<>();
    for (Written each : logs.stream().flatMap(List::stream).toList()) {
      WatchChange change = each.change();
      String key = change.getKey().toStringUtf8();
      Instant end =
          change.getMillisLeft() == 0 ? null : each.made().plusMillis(change.getMillisLeft());
      switch (change.getKind()) {
        case PUT -> state.put(key, new Value(change.getValue().toStringUtf8(), end));
        case INGEST -> state.put(key, new Value("i" + change.getVersion(), null));
        case DELETE_RANGE -> state.subMap(key, change.getEnd().toStringUtf8()).clear();
        default -> state.remove(key);
      }
    }
    return state;
  }

  private ByteString recordCut() {
    List<Integer> sequences = logs.stream().map(List::size).toList();
    cuts.add(new Cut(this, scheduler.now(), progress, sequences, state()));
    return bytes(Integer.toString(cuts.size() - 1));
  }

  private void call() {
    scheduler.current().request(Duration.ofMillis(random.nextInt(1, 20)));
    if (replaced) {
      Metadata trailers = new Metadata();
      trailers.put(
          Metadata.Key.of("silkkv-wrong-node", Metadata.ASCII_STRING_MARSHALLER), "cluster");
      throw new OpsException(
          ExitCode.UNAVAILABLE,
          "another cluster answers",
          Status.UNAVAILABLE.asRuntimeException(trailers));
    }
    if (down) {
      throw new OpsException(ExitCode.UNAVAILABLE, "no node answers");
    }
  }

  @Override
  public String incarnationId() {
    call();
    return incarnationId;
  }

  @Override
  public Continuity continuity() {
    call();
    return new Continuity(Set.of("process " + starts), Set.copyOf(losses));
  }

  @Override
  public ClusterClock clock() {
    call();
    Scheduler.Program caller = scheduler.current();
    return new ClusterClock(caller.clock().instant(), List.of(skew.minus(caller.skew)));
  }

  @Override
  public PointCutter.Made cut(Duration longestHold, InstantSource dates) {
    call();
    if (tooSlowForPoints) {
      throw new OpsException(ExitCode.UNAVAILABLE, "it would hold writes for too long");
    }
    RestorePoint.Builder point = RestorePoint.newBuilder().setAccess(recordCut());
    for (int shard = 0; shard < 2; shard++) {
      point
          .addShardsBuilder()
          .setStart(start(shard))
          .getViewBuilder()
          .setSequence(logs.get(shard).size());
    }
    return new PointCutter.Made(point.build(), dates.instant(), Duration.ZERO);
  }

  /** The image of a shard is one file, with a line of key, value and TTL for each key. */
  @Override
  public BackupRun.Result backUp(BackupCatalog catalog, BiConsumer<BackupWriter, Backup> commit)
      throws InterruptedException {
    try (BackupWriter writer = catalog.begin(note -> {})) {
      Instant taken = clock().latest();
      ByteString number = recordCut();
      Cut cut = cuts.getLast();
      List<Integer> sequences = cut.sequences();
      List<Backup.Shard> shards = new ArrayList<>();
      for (int shard = 0; shard < 2; shard++) {
        catalog.runtime().pause(Duration.ofSeconds(random.nextInt(45)));
        call();
        Backup.File file = CatalogContract.upload(writer, "image", image(cut, shard));
        shards.add(
            new Backup.Shard(
                shard, start(shard), start(1 - shard), sequences.get(shard), "n1", List.of(file)));
      }
      var backup = new Backup(writer.newId(taken), taken, "c", incarnationId, 1, shards, number);
      commit.accept(writer, backup);
      return new BackupRun.Result(backup, 0, Duration.ZERO);
    }
  }

  private static byte[] image(Cut cut, int shard) {
    StringBuilder lines = new StringBuilder();
    cut.state()
        .forEach((key, value) -> {
          if (key.startsWith(SHARDS.get(shard))) {
            lines.append(key + " " + value.text() + " " + millisLeft(value, cut) + "\n");
          }
        });
    return lines.toString().getBytes(UTF_8);
  }

  /** 0 for no end. */
  static long millisLeft(Value value, Cut cut) {
    return value.expiresAt() == null
        ? 0
        : Duration.between(cut.moment(), value.expiresAt()).toMillis();
  }

  @Override
  public void report(RecordBackupRequest dates) {
    expectsPoints |=
        !down && !replaced && (dates.getExpectsPoints() || dates.getPointUnixMillis() > 0);
  }

  @Override
  public Feed watch(@Nullable String token) {
    call();
    int[] reached = new int[2];
    for (int shard = 0; shard < 2; shard++) {
      reached[shard] = token == null ? logs.get(shard).size() : position(token, shard);
    }
    return new Feed() {
      @Override
      public List<WatchChange> poll(Duration limit) throws InterruptedException {
        scheduler.current().pause(WATCH_PAUSE);
        int shard = random.nextInt(2);
        List<WatchChange> changes = new ArrayList<>();
        if (!down && !replaced) {
          changes.addAll(since(shard, reached));
          // Now and then, one shard lags.
          changes.addAll(random.nextInt(4) == 0 ? List.of() : since(1 - shard, reached));
        }
        return changes;
      }

      @Override
      public String token() {
        return ModelCluster.this.token(reached);
      }

      @Override
      public void close() {}
    };
  }

  /** After a loss, a watch notices nothing once the shard has come as far again. */
  private List<WatchChange> since(int shard, int[] reached) {
    List<Written> log = logs.get(shard);
    if (reached[shard] > log.size()
        || (reached[shard] < log.size()
            && log.get(reached[shard]).made().plus(HISTORY).isBefore(scheduler.now()))) {
      throw new GapException("the history is lost");
    }
    List<WatchChange> changes = log.stream().skip(reached[shard]).map(Written::change).toList();
    reached[shard] = log.size();
    return changes;
  }

  private String token(int[] reached) {
    var cursor = WatchCursor.newBuilder().setClusterId(bytes(incarnationId));
    for (int shard = 0; shard < 2; shard++) {
      cursor.addPositionsBuilder().setStart(start(shard)).setSequence(reached[shard]);
    }
    byte[] bytes = cursor.build().toByteArray();
    return Base64.getUrlEncoder()
        .encodeToString(ByteBuffer.allocate(bytes.length + 5).put((byte) 1).put(bytes).array());
  }

  private static int position(String token, int shard) {
    byte[] bytes = Base64.getUrlDecoder().decode(token);
    try {
      var cursor = WatchCursor.parseFrom(ByteBuffer.wrap(bytes, 1, bytes.length - 5));
      return (int) cursor.getPositions(shard).getSequence();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static ByteString start(int shard) {
    return shard == 0 ? ByteString.EMPTY : bytes(SHARDS.get(shard));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
