package io.silkkv.node.serve.watch;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.HistoryRecord;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchUpdate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One watch of a client: its parts, and how they pass splits and merges. Watch thread only. */
final class ServedWatch {
  private static final ErrorDetail LOSS_ACCEPTED =
      KvErrors.refused(
          Reason.HISTORY_LOST,
          "a loss was accepted in a watched shard since the watch began; watch anew with a scan");

  static final ErrorDetail WRITES_LOST =
      KvErrors.refused(
          Reason.HISTORY_LOST,
          "the cluster has lost writes since the watch began; watch anew with a scan");

  private final long id;
  private final WatchCursor asked;
  private final WatchedKeys keys;
  private final Client client;
  private final Feeds feeds;
  private final Credit credit;

  /** By their first keys; they cover the watch once it is open. */
  private final NavigableMap<ByteString, WatchPart> parts = new TreeMap<>(KeyOrder::compare);

  /** What a resumed watch has yet to reach before it has caught up. */
  private final Deque<HistoryMark> goals = new ArrayDeque<>();

  /** The accepted losses that precede it. Any other ends it, also if versions have not leapt. */
  private final Set<String> losses = new TreeSet<>();

  private boolean parked;
  private boolean ended;

  /** Where its updates go. */
  interface Client {
    /** Why the keys may not be read now; null when they may. */
    @Nullable ErrorDetail refusal(WatchedKeys keys);

    boolean hasCapacity();

    void send(WatchUpdate update);

    /** A watch wants a {@link ServedWatch#tick} for as long as it {@link ServedWatch#isWaiting}. */
    void waits(ServedWatch watch);

    void ended(ServedWatch watch);
  }

  ServedWatch(WatchRequest opening, Client client, Feeds feeds) {
    this.id = opening.getWatchId();
    this.asked = opening.getOpen();
    this.credit = new Credit(opening);
    this.keys = WatchedKeys.of(asked);
    this.client = client;
    this.feeds = feeds;
  }

  long id() {
    return id;
  }

  WatchedKeys keys() {
    return keys;
  }

  /** Begins at the marks of its shards, or resumes and catches up with them. */
  void open(List<HistoryMark> marks, ShardMap map) {
    List<String> accepted =
        marks.stream().map(HistoryMark::acceptedLoss).filter(loss -> !loss.isEmpty()).toList();
    boolean resumes = asked.getPositionsCount() > 0;
    losses.addAll(resumes ? asked.getAcceptedLossesList() : accepted);
    if (!resumes) {
      for (HistoryMark mark : marks) {
        ByteString end = KeyOrder.smallerEnd(mark.shard().end(), keys.end());
        add(
            mark.shard().start(),
            end == null ? ByteString.EMPTY : end,
            mark.shard().shardId(),
            mark.sequence());
      }
    } else if (!losses.containsAll(accepted)) {
      fail(LOSS_ACCEPTED);
      return;
    } else if (asked.getRecoveries() != map.recoveries() || isAheadOf(marks)) {
      fail(WRITES_LOST);
      return;
    } else {
      for (WatchPosition at : asked.getPositionsList()) {
        add(
            at.getStart(),
            at.getEnd().isEmpty() ? keys.end() : at.getEnd(),
            at.getShardId(),
            at.getSequence());
      }
      goals.addAll(marks);
      client.waits(this);
    }
    WatchCursor.Builder opened =
        asked.toBuilder()
            .setClusterId(UuidBytes.of(map.incarnationId()))
            .setRecoveries(map.recoveries())
            .clearAcceptedLosses()
            .addAllAcceptedLosses(losses)
            .clearPositions();
    parts.values().forEach(part -> opened.addPositions(part.tell(part.sequence())));
    client.send(update().setOpened(opened).build());
  }

  /** Ends unless it began after an accepted loss. */
  void passLoss(String loss) {
    if (!losses.contains(loss)) {
      fail(LOSS_ACCEPTED);
    }
  }

  private boolean isAheadOf(List<HistoryMark> marks) {
    Map<Long, Long> reached = new HashMap<>();
    marks.forEach(mark -> reached.put(mark.shard().shardId(), mark.sequence()));
    return asked.getPositionsList().stream()
        .anyMatch(at -> at.getSequence() > reached.getOrDefault(at.getShardId(), Long.MAX_VALUE));
  }

  @CanIgnoreReturnValue
  private WatchPart add(ByteString start, ByteString end, long shardId, long sequence) {
    ByteString first = KeyOrder.compare(start, keys.start()) < 0 ? keys.start() : start;
    WatchPart part = new WatchPart(this, first, end, shardId, sequence);
    parts.put(first, part);
    feeds.attach(part);
    return part;
  }

  /** Sends the changes of one record, or halts the part before them. */
  void send(WatchPart part, List<WatchChange> changes, long upTo) {
    if (!isAllowed()) {
      return;
    }
    if (credit.isUsedUp() || !client.hasCapacity()) {
      part.halt();
      parked = true;
      client.waits(this);
      return;
    }
    WatchUpdate update = update().addAllChanges(changes).addPositions(part.tell(upTo)).build();
    credit.spend(update.getSerializedSize());
    client.send(update);
  }

  /** The keys behind the split go on in the new shard, which begins where this one stands. */
  void split(WatchPart part, HistoryRecord record) {
    ByteString at = record.getSplit().getAt();
    if (ended || !KeyOrder.isBefore(at, part.end())) {
      return;
    }
    part.halt();
    WatchUpdate.Builder update = update();
    boolean both = KeyOrder.compare(part.start(), at) < 0;
    if (both) {
      update.addPositions(
          add(part.start(), at, part.shardId(), record.getUpTo()).tell(record.getUpTo()));
    }
    WatchPart moved =
        add(
            both ? at : part.start(),
            part.end(),
            record.getSplit().getShardId(),
            record.getAfter());
    client.send(update.addPositions(moved.tell(record.getAfter())).build());
  }

  /** The parts of a merged shard go on as one, so that no batch is torn. The first waits. */
  void merge(WatchPart part, HistoryRecord.Merge merge) {
    part.awaitMerge(merge.getShardId());
    List<WatchPart> halves = overlapping(merge.getStart(), merge.getEnd());
    if (ended
        || halves.isEmpty()
        || halves.stream().anyMatch(half -> half.successor() != merge.getShardId())) {
      return;
    }
    halves.forEach(half -> parts.remove(half.start()));
    WatchPart whole =
        add(halves.get(0).start(), halves.getLast().end(), merge.getShardId(), merge.getSequence());
    client.send(update().addPositions(whole.tell(merge.getSequence())).build());
  }

  private List<WatchPart> overlapping(ByteString start, @Nullable ByteString end) {
    ByteString first = Objects.requireNonNullElse(parts.floorKey(start), start);
    return parts.tailMap(first).values().stream()
        .takeWhile(part -> part.overlaps(start, end))
        .toList();
  }

  Credit credit() {
    return credit;
  }

  /** Whether {@link #tick} has something to wait for. */
  boolean isWaiting() {
    return parked || !goals.isEmpty();
  }

  /** Goes on once the client can take more, and tells it when it has caught up. */
  void tick() {
    if (parked && !credit.isUsedUp() && client.hasCapacity()) {
      parked = false;
      parts.values().stream().filter(WatchPart::isParked).forEach(feeds::attach);
    }
    if (!goals.isEmpty()) {
      while (!goals.isEmpty() && hasReached(goals.element())) {
        goals.remove();
      }
      if (goals.isEmpty()) {
        client.send(progress().setCaughtUp(true).build());
      }
    }
  }

  /** The versions of a key grow through all its shards. */
  private boolean hasReached(HistoryMark goal) {
    return overlapping(goal.shard().start(), goal.shard().end()).stream()
        .allMatch(part -> part.sequence() >= goal.sequence());
  }

  /** Checks its credit and permissions, and keeps the token of a quiet watch young. */
  void everySecond() {
    ErrorDetail starved = parked ? credit.waitedASecond() : null;
    if (starved != null) {
      fail(starved);
    }

    if (isAllowed() && client.hasCapacity()) {
      WatchUpdate.Builder progress = progress();
      if (progress.getPositionsCount() > 0) {
        client.send(progress.build());
      }
    }
  }

  private WatchUpdate.Builder progress() {
    WatchUpdate.Builder update = update();
    for (WatchPart part : parts.values()) {
      if (part.hasUntoldProgress()) {
        update.addPositions(part.tell(part.sequence()));
      }
    }
    return update;
  }

  private boolean isAllowed() {
    ErrorDetail refusal = ended ? null : client.refusal(keys);
    if (refusal != null) {
      fail(refusal);
    }
    return !ended;
  }

  void fail(ErrorDetail error) {
    if (!ended) {
      client.send(update().setError(error).build());
      end();
    }
  }

  /** Idempotent. */
  void end() {
    if (!ended) {
      ended = true;
      parked = false;
      goals.clear();
      parts.values().forEach(WatchPart::halt);
      client.ended(this);
    }
  }

  private WatchUpdate.Builder update() {
    return WatchUpdate.newBuilder().setWatchId(id);
  }
}
