package io.silkkv.node.serve.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.raftsm.history.HistoryOptions;
import io.silkkv.raftsm.history.HistoryRecords;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.HistoryPage;
import io.silkkv.v1.HistoryRecord;
import io.silkkv.v1.KeepHistoryResponse;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What many watches of one shard cost. A read of its history takes one tick. */
class FeedsTest {
  private static final int PAGE_RECORDS = 32;
  private static final ByteString VALUE =
      ByteString.copyFrom(new byte[LocalHistory.PAGE_BYTES / PAGE_RECORDS]);

  @RegisterExtension final Seeded seeded = new Seeded();

  /** Each has one change. */
  private final List<HistoryRecord> history = new ArrayList<>();

  private final List<Runnable> reads = new ArrayList<>();
  private final Feeds feeds = new Feeds(new SlowCluster(), shardId -> 0, () -> 0);
  private ShardMap map;
  private String acceptedLoss = "";
  private int pagesRead;

  @BeforeEach
  void makeAMap() {
    map = new ModelCluster(seeded.random(), HistoryOptions.DEFAULT).watches("n0").map();
  }

  @Test
  void manyWatchesThatResumeAtDifferentPlacesReadTheHistoryOnlyAFewTimes() {
    int pages = 100;
    IntStream.range(0, pages * PAGE_RECORDS).forEach(i -> put("k" + i % 10));
    List<Watcher> crowd = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      crowd.add(new Watcher("k" + i % 10, false, seeded.random().nextInt(history.size() / 2)));
    }

    catchUp();

    assertThat(pagesRead).isLessThan(6 * pages);
    for (Watcher watcher : crowd) {
      assertThat(watcher.changes.stream().map(WatchChange::getVersion).toList())
          .isEqualTo(
              LongStream.rangeClosed(watcher.after + 1, history.size())
                  .filter(version -> watcher.key.equals("k" + (version - 1) % 10))
                  .boxed()
                  .toList());
    }
  }

  @Test
  void aWatchThatIsTakenAlongGetsNoChangeFromBehindALossThatItDoesNotKnow() {
    IntStream.range(0, 10).forEach(i -> put("k"));
    acceptedLoss = "loss";
    List<Watcher> later = List.of(new Watcher("k", false, 0), new Watcher("k", false, 0));
    acceptedLoss = "";
    Watcher earlier = new Watcher("k", false, 5);
    acceptedLoss = "loss";

    catchUp();

    assertThat(later).allMatch(watcher -> watcher.changes.size() == 10);
    assertThat(earlier.changes).isEmpty();
    assertThat(earlier.error).isEqualTo(Reason.HISTORY_LOST);
  }

  @Test
  void aLeapOverLostVersionsEndsAWatchAlsoIfItsGroupKnowsOfNoLoss() {
    Watcher watcher = new Watcher("k", false, 0);
    put("k");
    history.add(HistoryRecords.lost(1, 2));
    put("k");

    catchUp();

    assertThat(watcher.changes).extracting(WatchChange::getVersion).containsExactly(1L);
    assertThat(watcher.error).isEqualTo(Reason.HISTORY_LOST);
  }

  @Test
  void aFloorEndsTheWatchesThatHaveSeenAVersionWhichItPassesOver() {
    Watcher current = new Watcher("k", false, 0);
    // The history is read by index, so both find the same record.
    HistoryRecord floor = HistoryRecord.newBuilder().setAfter(0).setUpTo(2).build();
    history.add(floor);
    catchUp();
    history.add(floor);
    Watcher ofAnotherPast = new Watcher("k", false, 1);

    catchUp();

    assertThat(ofAnotherPast.error).isEqualTo(Reason.HISTORY_LOST);
    assertThat(current.error).isNotEqualTo(Reason.HISTORY_LOST);
  }

  @Test
  void aRangeReachesTheWatchesThatOverlapItOnce() {
    List<Watcher> inside = new ArrayList<>();
    List.of("", "b", "bb", "bbb", "c", "cc").forEach(key -> inside.add(new Watcher(key, true, 0)));
    List.of("bb", "bz", "c").forEach(key -> inside.add(new Watcher(key, false, 0)));
    List<Watcher> outside = new ArrayList<>();
    List.of("a", "ba", "cd", "d").forEach(key -> outside.add(new Watcher(key, true, 0)));
    List.of("b", "cd").forEach(key -> outside.add(new Watcher(key, false, 0)));
    deleteRange("bb", "cd");

    catchUp();

    assertThat(inside).allMatch(watcher -> watcher.changes.size() == 1);
    assertThat(outside).allMatch(watcher -> watcher.changes.isEmpty());
  }

  @Test
  void aRangeCostsNothingForTheWatchesOutsideIt() {
    long besideFew = bytesOfRangeDeletes(10);
    assertThat(bytesOfRangeDeletes(5_000)).isLessThan(2 * besideFew);
  }

  private long bytesOfRangeDeletes(int moreWatches) {
    IntStream.range(0, moreWatches)
        .forEach(i -> new Watcher("w" + (10_000 + i), false, history.size()));
    IntStream.range(0, 1_000).forEach(i -> deleteRange("a", "b"));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    catchUp();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private void put(String key) {
    append(WatchChange.newBuilder().setKey(copyFromUtf8(key)).setValue(VALUE));
  }

  private void deleteRange(String start, String end) {
    var range = WatchChange.newBuilder().setKind(WatchChange.Kind.DELETE_RANGE);
    append(range.setKey(copyFromUtf8(start)).setEnd(copyFromUtf8(end)));
  }

  private void append(WatchChange.Builder change) {
    var record = HistoryRecord.newBuilder().setAfter(history.size()).setUpTo(history.size() + 1);
    history.add(record.addChanges(change.setVersion(history.size() + 1)).build());
  }

  /** Until a tick reads no record. */
  private void catchUp() {
    for (int before = -1; before < pagesRead; ) {
      before = pagesRead;
      feeds.tick();
      reads.forEach(Runnable::run);
      reads.clear();
    }
  }

  private final class Watcher implements ServedWatch.Client {
    final String key;
    final long after;
    final List<WatchChange> changes = new ArrayList<>();
    Reason error = ErrorDetail.getDefaultInstance().getReason();

    Watcher(String key, boolean prefix, long after) {
      this.key = key;
      this.after = after;
      WatchRequest.Builder request = WatchRequest.newBuilder();
      request.getOpenBuilder().setKey(copyFromUtf8(key)).setPrefix(prefix);
      new ServedWatch(request.build(), this, feeds)
          .open(List.of(new HistoryMark(map.shards().get(0), after, acceptedLoss)), map);
    }

    @Override
    public @Nullable ErrorDetail refusal(WatchedKeys keys) {
      return null;
    }

    @Override
    public boolean hasCapacity() {
      return true;
    }

    @Override
    public void send(WatchUpdate update) {
      changes.addAll(update.getChangesList());
      error = update.getError().getReason();
    }

    @Override
    public void waits(ServedWatch watch) {}

    @Override
    public void ended(ServedWatch watch) {}
  }

  private final class SlowCluster implements WatchCluster {
    @Override
    public CompletableFuture<HistoryPage> read(String nodeId, long shardId, long after) {
      int end = Math.min(history.size(), (int) after + PAGE_RECORDS);
      pagesRead += end > after ? 1 : 0;
      var page =
          HistoryPage.newBuilder().addAllRecords(history.subList(Math.min(end, (int) after), end));
      return CompletableFuture.supplyAsync(page.setAcceptedLoss(acceptedLoss)::build, reads::add);
    }

    @Override
    public String self() {
      return "n0";
    }

    @Override
    public ShardMap map() {
      return map;
    }

    @Override
    public boolean hasMap() {
      return true;
    }

    @Override
    public void refreshMap() {}

    @Override
    public CompletableFuture<KeepHistoryResponse> keep(Shard shard, @Nullable WatchedKeys opening) {
      throw new UnsupportedOperationException();
    }
  }
}
