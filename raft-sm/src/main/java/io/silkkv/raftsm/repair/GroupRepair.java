package io.silkkv.raftsm.repair;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.RepairStatus;
import io.silkkv.raftsm.RepairStatus.Phase;
import io.silkkv.raftsm.ReplicaListener;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.group.Chore;
import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.Roster;
import io.silkkv.raftsm.group.Seat;
import io.silkkv.raftsm.shard.ReplicaStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Heals the shards of a group that are damaged, or behind without a log that could help, with
 * checkpoints of other replicas. The group's other shards go on meanwhile, and Ratis notices
 * nothing.
 *
 * <p>The Raft log, term and vote are sound, so the replica stays a member and nothing that it
 * acknowledged is lost. One that leads hands over first. Then it fetches a shard, reads every byte
 * of it, swaps it in, and offers it the log since. When the roster itself lacks entries, it fetches
 * that too.
 *
 * <p>An attempt that fails is repeated after a pause, for ever. One thread calls {@link #tick}, and
 * attempts run one at a time; any thread may ask.
 */
public final class GroupRepair {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRepair.class);
  private static final int FIRST_PAUSE_TICKS = 5;
  private static final int LONGEST_PAUSE_TICKS = 150;
  private static final long HAND_OVER_SECONDS = 15;

  /** A shard that is behind may be about to get its steps from its last group on this node. */
  private static final int PATIENT_TICKS = 30;

  private final GroupState state;
  private final GroupMember member;
  private final PeerCopies copies;
  private final RepairBoard board;
  private final Chore attempts;

  /** The entry after which the replica's log begins. */
  private final long logStart;

  /** Confined to the thread that ticks. */
  private Map<Long, Stall> stalls = Map.of();

  // Below: used by the attempt while it is under way, else by the thread that ticks.
  private int pauseTicks = FIRST_PAUSE_TICKS;
  private int ticksLeft;
  private String lastSource = "";

  /** A store has been behind at one index for so many ticks. */
  private record Stall(long index, int ticks) {}

  /**
   * @param executor has one thread for all groups of the node: one transfer at a time
   */
  public GroupRepair(
      GroupState state,
      GroupMember member,
      PeerCopies copies,
      ReplicaListener listener,
      Executor executor) {
    this.state = state;
    this.member = member;
    this.copies = copies;
    this.board = new RepairBoard(listener);
    this.attempts = new Chore(executor);
    this.logStart = state.passed();
    look();
  }

  public RepairStatus status(long shardId) {
    return board.status(shardId);
  }

  /** That of the first shard that is not healthy. */
  public RepairStatus status() {
    return board.open().stream().findFirst().map(board::status).orElse(RepairStatus.HEALTHY);
  }

  /** Call it every 100 ms; never waits. */
  public void tick() {
    look();
    if (attempts.isUnderWay() || state.isClosed()) {
      return;
    }
    board.keepOnly(shardId -> !state.isCurrent() || state.roster().seat(shardId) != null);
    for (long shardId : board.open()) {
      if (isSound(shardId)) {
        board.healed(shardId, "raft", state.roster().index(), 0);
      }
    }
    if (board.open().isEmpty()) {
      pauseTicks = FIRST_PAUSE_TICKS;
      ticksLeft = 0;
    } else if (ticksLeft-- <= 0) {
      ticksLeft = pauseTicks;
      pauseTicks = Math.min(2 * pauseTicks, LONGEST_PAUSE_TICKS);
      attempts.begin(this::attempt);
    }
  }

  private void look() {
    Map<Long, Stall> next = new HashMap<>();
    for (ReplicaStore store : state.unsound()) {
      long index = store.applied().index();
      Stall before = stalls.get(store.shardId());
      int ticks =
          before == null || before.index() != index || state.isReplaying() ? 0 : before.ticks() + 1;
      next.put(store.shardId(), new Stall(index, ticks));
      String damage = store.damage();
      if (damage != null) {
        board.damaged(store.shardId(), damage);
      } else if (ticks >= PATIENT_TICKS) {
        Ingest missing = store.missingTable();
        String lack =
            missing == null
                ? "no log on this node goes on from there"
                : "the ingested table " + missing.id() + " is not on this node";
        board.damaged(store.shardId(), "the engine ends at index " + index + ", and " + lack);
      }
    }
    stalls = next;
    if (!state.isCurrent()) {
      String gap =
          "the engine ends at log entry "
              + state.roster().index()
              + " and the Raft log begins at "
              + (logStart + 1)
              + ": files of the engine are missing";
      board.damaged(state.roster().group(), gap);
    }
  }

  private boolean isSound(long shardId) {
    return state.isCurrent()
        && state.unsound().stream().noneMatch(store -> store.shardId() == shardId);
  }

  private void attempt() {
    try {
      for (long shardId : board.open()) {
        if (!state.isClosed() && !isSound(shardId)) {
          handOver(shardId);
          repair(shardId);
        }
      }
      if (!board.open().isEmpty()) {
        passIngests();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A leader must answer reads, and would answer them with errors. */
  private void handOver(long shardId) throws InterruptedException {
    for (String peer : member.successors()) {
      if (!member.leads()) {
        return;
      }
      board.enter(shardId, Phase.HANDING_OVER, peer);
      try {
        member.transferLeadership(peer).get(HAND_OVER_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        LOG.info("shard {}: {} does not take over the lead: {}", shardId, peer, e.toString());
      }
    }
  }

  private void repair(long shardId) throws InterruptedException {
    List<String> peers = new ArrayList<>(member.otherVoters());
    // A dead peer must not cost its timeouts once for every shard.
    peers.sort(Comparator.comparing(peer -> !peer.equals(lastSource)));
    List<String> failures = new ArrayList<>();
    for (String peer : peers) {
      try {
        if (state.isCurrent()) {
          fetchShard(shardId, peer);
        } else {
          fetchGroup(shardId, peer);
        }
        lastSource = peer;
        return;
      } catch (IOException | RuntimeException e) {
        failures.add(peer + ": " + e.getMessage());
      }
    }
    board.failed(
        shardId,
        peers.isEmpty()
            ? "no other replica is known that could give a copy"
            : "no replica gave a healthy copy: " + String.join("; ", failures));
  }

  private void fetchShard(long shardId, String peer) throws IOException, InterruptedException {
    Roster from = state.copy();
    Seat seat = from.seat(shardId);
    ReplicaStore store = state.stores().find(shardId);
    if (seat == null || store == null) {
      return;
    }
    store.receive(
        seat.last().index(),
        (directory, minIndex) -> {
          board.fetching(shardId, peer, minIndex);
          LogPosition position = copies.shard(shardId, peer, minIndex, directory, true);
          board.enter(shardId, Phase.VERIFYING, peer);
          store.verify(directory);
          board.enter(shardId, Phase.INSTALLING, peer);
          return position;
        });
    board.healed(shardId, peer, store.flushed().index(), state.catchUp(shardId, from));
  }

  /**
   * Each table is on a majority, but not each on the same. After the loss of a node, the others may
   * each be stuck at a table that another has. So any copy that is further helps, also of a shard
   * that was merged since. A replay goes on from it.
   */
  private void passIngests() throws InterruptedException {
    for (ReplicaStore store : state.stores().all()) {
      for (String peer : member.otherVoters()) {
        if (state.isClosed() || !store.missesIngest()) {
          break;
        }
        try {
          store.receive(
              store.applied().index() + 1,
              (directory, minIndex) -> {
                LogPosition position =
                    copies.shard(store.shardId(), peer, minIndex, directory, true);
                store.verify(directory);
                return position;
              });
          pauseTicks = FIRST_PAUSE_TICKS;
          break;
        } catch (IOException | RuntimeException e) {
          LOG.debug("shard {}: {} is no further", store.shardId(), peer, e);
        }
      }
    }
  }

  private void fetchGroup(long shardId, String peer) throws IOException, InterruptedException {
    board.fetching(shardId, peer, logStart);
    Position position = new GroupFetch(state, copies).run(peer, logStart, true, () -> true);
    board.healed(shardId, peer, position.index(), state.roster().index() - position.index());
  }
}
