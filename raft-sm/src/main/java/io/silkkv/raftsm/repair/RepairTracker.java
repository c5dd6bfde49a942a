package io.silkkv.raftsm.repair;

import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.status.RepairStatus.Phase;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaEvent.Kind;
import io.silkkv.raftsm.status.ReplicaListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the repairs in one group for operators: a status per shard, and events. Thread-safe. */
final class RepairTracker {
  private static final Logger LOG = LoggerFactory.getLogger(RepairTracker.class);

  private final ReplicaListener listener;

  /** Of the group's shards that ever needed a copy. Changed under the monitor. */
  private final Map<Long, RepairStatus> statuses = new ConcurrentHashMap<>();

  /** The way out, for open repairs that need the operator. Changed under the monitor. */
  private final Map<Long, String> advice = new ConcurrentHashMap<>();

  RepairTracker(ReplicaListener listener) {
    this.listener = listener;
  }

  RepairStatus status(long shardId) {
    return statuses.getOrDefault(shardId, RepairStatus.HEALTHY);
  }

  /** The status, with the advice behind the damage: the detail changes with each attempt. */
  RepairStatus advised(long shardId) {
    RepairStatus now = status(shardId);
    String text = advice.getOrDefault(shardId, "");
    return text.isEmpty() || now.damage().isEmpty()
        ? now
        : new RepairStatus(now.phase(), now.damage() + "; " + text, now.detail(), now.repairs());
  }

  synchronized void advise(long shardId, String text) {
    if (isOpen(shardId) && !text.equals(advice.put(shardId, text)) && !text.isEmpty()) {
      LOG.error("shard {}: {}", shardId, text);
    }
  }

  /** The shards that wait for a repair or are in one. */
  List<Long> open() {
    // Polled many times a second, and a stream would be the idle node's largest garbage.
    return statuses.isEmpty()
        ? List.of()
        : statuses.keySet().stream().filter(this::isOpen).sorted().toList();
  }

  private boolean isOpen(long shardId) {
    return status(shardId).phase() != Phase.HEALTHY;
  }

  synchronized void damaged(long shardId, String what) {
    if (!isOpen(shardId)) {
      LOG.error("shard {}: damaged, will be replaced by a healthy copy: {}", shardId, what);
      listener.event(ReplicaEvent.of(Kind.DAMAGED, shardId, "cause", what));
      statuses.put(shardId, new RepairStatus(Phase.WAITING, what, "", status(shardId).repairs()));
    }
  }

  /** Nothing is wrong with the shard's files, but they are older than the log. */
  synchronized void behind(long shardId) {
    if (!isOpen(shardId)) {
      statuses.put(shardId, new RepairStatus(Phase.WAITING, "", "", status(shardId).repairs()));
    }
  }

  /** Whether no copy of a shard is on its way. */
  boolean waits(long shardId) {
    Phase phase = status(shardId).phase();
    return phase == Phase.WAITING || phase == Phase.HANDING_OVER;
  }

  private boolean isDamaged(long shardId) {
    return !status(shardId).damage().isEmpty();
  }

  synchronized void enter(long shardId, Phase phase, String detail) {
    if (isOpen(shardId)) {
      RepairStatus now = status(shardId);
      statuses.put(shardId, new RepairStatus(phase, now.damage(), detail, now.repairs()));
    }
  }

  void fetching(long shardId, String peer, long index) {
    enter(shardId, Phase.FETCHING, peer);
    if (isDamaged(shardId)) {
      listener.event(
          ReplicaEvent.of(
              Kind.REPAIR_STARTED, shardId, "from", peer, "index", Long.toString(index)));
    }
  }

  void failed(long shardId, String cause) {
    LOG.warn("shard {}: not repaired yet: {}", shardId, cause);
    listener.event(ReplicaEvent.of(Kind.REPAIR_FAILED, shardId, "cause", cause));
    enter(shardId, Phase.WAITING, cause);
  }

  synchronized void repaired(long shardId, String from, long index, long replayed) {
    if (!isOpen(shardId)) {
      return;
    }
    advice.remove(shardId);
    if (!isDamaged(shardId)) {
      LOG.info("shard {}: caught up by {} at index {}", shardId, from, index);
      statuses.put(shardId, new RepairStatus(Phase.HEALTHY, "", "", status(shardId).repairs()));
      return;
    }
    LOG.info("shard {}: repaired by {} at index {}", shardId, from, index);
    listener.event(
        ReplicaEvent.of(
            Kind.REPAIRED,
            shardId,
            "from",
            from,
            "index",
            Long.toString(index),
            "replayed",
            Long.toString(replayed)));
    statuses.put(shardId, new RepairStatus(Phase.HEALTHY, "", "", status(shardId).repairs() + 1));
  }

  /** Forgets the shards that have left the group. */
  synchronized void keepOnly(Predicate<Long> seated) {
    if (statuses.isEmpty() && advice.isEmpty()) {
      return;
    }
    statuses.keySet().removeIf(seated.negate());
    advice.keySet().removeIf(seated.negate());
  }
}
