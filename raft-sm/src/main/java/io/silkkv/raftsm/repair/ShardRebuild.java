package io.silkkv.raftsm.repair;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.rebuild.RebuildRange;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.StoreRebuild;
import io.silkkv.raftsm.status.RepairStatus;
import io.silkkv.raftsm.transfer.RemoteCheckpoint;
import io.silkkv.router.Limits;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a damaged shard of which no replica has an intact copy. It rewrites the keys that this
 * replica can read, and takes the others from one peer. The other replicas can then fetch the
 * result. It never drops a key: if some stay unreadable, nothing changes and the operator is told.
 *
 * <p>A peer's keys fit only at the same position. So a follower pauses the shard while the peer
 * takes its checkpoint, and applies the log exactly up to there. A leader that serves the shard
 * does not pause it.
 *
 * <p>Confined to the repair thread.
 */
final class ShardRebuild {
  private static final Logger LOG = LoggerFactory.getLogger(ShardRebuild.class);

  /** How long a follower waits for entries that its peer has applied already. */
  private static final Duration LAG = Duration.ofSeconds(5);

  private static final String UNREADABLE = "some keys are unreadable";
  private static final String DELETE_ADVICE =
      RepairStatus.LOST_KEYS
          + ": to give them up, run the `silkkv kv del` commands in"
          + " the shard's file lost-keys on this node, then write them again or restore them from"
          + " a backup";
  static final String RECOVER_ADVICE =
      "the shard needs keys that cannot be read here: start all its replicas; if none of them"
          + " serves it, stop all nodes and run `silkkv recover`, or restore a backup";
  private static final String WAIT_ADVICE =
      "some keys must come from another replica: start and upgrade all replicas of the shard, and"
          + " see DamagedReplica in the runbooks";

  private final GroupState state;
  private final GroupMember member;
  private final PeerCopies copies;
  private final ReplicaStore store;

  /** What the last attempt could not read here. The next one reads only that, while it fails. */
  private List<RebuildRange> unreadable = List.of();

  /** What was unreadable when all peers last failed to help. They are not asked for it again. */
  private List<RebuildRange> unrecoverable = List.of();

  private String advice = "";

  ShardRebuild(GroupState state, GroupMember member, PeerCopies copies, ReplicaStore store) {
    this.state = state;
    this.member = member;
    this.copies = copies;
    this.store = store;
  }

  /** What the operator can do, as of the last attempt; empty if nothing is known. Names no key. */
  String advice() {
    return advice;
  }

  /**
   * Gives the store intact files. The caller must then replay the log since the snapshot.
   *
   * @throws IOException says why the store is still damaged
   */
  void attempt() throws IOException, InterruptedException {
    advice = "";
    try (StoreRebuild rebuild = begin()) {
      unreadable = rebuild.unreadable(unreadable);
      if (unreadable.isEmpty()) {
        rebuild.install(this::isReplayable);
        return;
      }
    }
    if (unreadable.equals(unrecoverable) && takesDeletes()) {
      advice = DELETE_ADVICE;
      throw new IOException(UNREADABLE);
    }
    List<RebuildRange> lost = RebuildRange.common(unreadable, mappedKeys().stream().toList());
    List<String> failures = new ArrayList<>();
    for (String peer : member.otherVoters()) {
      try {
        List<RebuildRange> left = patchFrom(peer);
        if (left.isEmpty()) {
          return;
        }
        lost = RebuildRange.common(lost, left);
      } catch (IOException | RuntimeException e) {
        if (unreadable.isEmpty()) {
          // The peer had all keys, so another one would not do better.
          throw e;
        }
        failures.add(peer + ": " + e.getMessage());
      }
    }
    advise(lost, failures.isEmpty());
    failures.add(0, UNREADABLE);
    throw new IOException(String.join("; ", failures));
  }

  /** Returns the keys that the peer cannot read either. If there are none, the store is intact. */
  private List<RebuildRange> patchFrom(String peer) throws IOException, InterruptedException {
    // This fails soon for a dead peer, for whose timeout the shard must not be paused.
    var _ = copies.progress(state.shardSet().group(), peer).join();
    boolean aligns =
        store.health().isHalted()
            || (!member.leads() && state.shardSet().served(store.shardId()) != null);
    if (aligns) {
      store.steps().pauseAt(store.applied().index());
    }
    long min = (store.health().isHalted() ? store.flushed() : store.applied()).index();
    try (RemoteCheckpoint remote = copies.borrow(store.shardId(), peer, min)) {
      if (aligns) {
        advanceTo(remote.position().index());
      }
      try (StoreRebuild rebuild = begin()) {
        store.steps().resume();
        rebuild.patchBy(remote);
        List<RebuildRange> left = rebuild.unreadable(unreadable);
        if (left.isEmpty()) {
          unreadable = List.of();
          rebuild.install(this::isReplayable);
        } else if (!rebuild.matches(remote)) {
          throw new IOException("its copy is at another position");
        }
        return left;
      }
    } finally {
      store.steps().resume();
    }
  }

  private StoreRebuild begin() throws IOException, InterruptedException {
    // A swap deletes what was set aside, so the log must have brought all of it back.
    if (store.rebuilds().hasSetAside() && !state.serves(store.shardId())) {
      advice = RECOVER_ADVICE;
      throw new IOException("its files cannot be opened");
    }
    return store.rebuilds().begin(mappedKeys().map(RebuildRange::start).orElse(Slice.EMPTY));
  }

  /** Empty while the map does not list the shard. No advice may name a key outside this range. */
  private Optional<RebuildRange> mappedKeys() {
    Shard shard = state.stores().mapped(store.shardId());
    if (shard == null) {
      return Optional.empty();
    }
    ByteString end = Objects.requireNonNullElse(shard.end(), Limits.BEHIND_ALL_KEYS);
    return Optional.of(
        new RebuildRange(Slice.wrap(shard.start().toByteArray()), Slice.wrap(end.toByteArray())));
  }

  private void advanceTo(long index) throws IOException, InterruptedException {
    store.steps().pauseAt(index);
    if (store.health().isHalted()
        && store.flushed().index() < index
        && index <= store.applied().index()) {
      store.rebuilds().reopen(this::isReplayable);
      long _ = state.catchUp(store.shardId(), state.snapshots().durable());
    }
    store.steps().awaitPause(LAG);
  }

  /** Whether this group's log holds all steps of the shard after an index. */
  private boolean isReplayable(long index) {
    ShardSetEntry served = state.shardSet().served(store.shardId());
    ShardSetEntry snapshot = state.snapshots().durable().entry(store.shardId());
    return !state.isClosed()
        && served != null
        && served.since() <= index
        && (snapshot == null || snapshot.last().index() <= index);
  }

  private void advise(List<RebuildRange> lost, boolean allAnswered) throws IOException {
    if (!takesDeletes()) {
      advice = RECOVER_ADVICE;
    } else if (!allAnswered || lost.isEmpty()) {
      advice = WAIT_ADVICE;
    } else {
      // The commands name keys, which stay out of the log.
      String commands = lost.stream().map(ShardRebuild::deletion).collect(Collectors.joining());
      LOG.error(
          "shard {}: no replica can read some of its keys; to give them up, run the commands in {}",
          store.shardId(),
          store.rebuilds().noteLostKeys(commands));
      advice = DELETE_ADVICE;
      unrecoverable = unreadable;
    }
  }

  private boolean takesDeletes() {
    long shardId = store.shardId();
    return !store.health().isHalted()
        && state.shardSet().entry(shardId) != null
        && shardId != ShardMap.META_SHARD_ID;
  }

  private static String deletion(RebuildRange keys) {
    HexFormat hex = HexFormat.of();
    boolean open = keys.start().isEmpty();
    String start = open ? "''" : hex.formatHex(keys.start().toByteArray());
    String range = start + " " + hex.formatHex(keys.end().toByteArray()) + (open ? " --yes" : "");
    String comment = "# from '" + keys.start() + "' up to '" + keys.end() + "'\n";
    return comment + "silkkv kv del --hex --range " + range + "\n";
  }
}
