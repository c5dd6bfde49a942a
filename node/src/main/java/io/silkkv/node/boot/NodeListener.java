package io.silkkv.node.boot;

import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.latency.SyncTimes;
import io.silkkv.node.platform.log.EventLog;
import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Receives the events, faults and log statistics of this node's replicas, and passes them on to the
 * parts that need them. Thread-safe.
 */
public final class NodeListener implements ReplicaListener {
  private final FaultHandler faults;
  private final EventLog events;
  private final LongConsumer logSyncs;
  private final IncarnationCheck incarnation;
  private final LongAdder logWrites = new LongAdder();
  private final LongAdder logFsyncs = new LongAdder();
  private final LongAdder logExtensions = new LongAdder();
  private final LongAdder logZeros = new LongAdder();
  private final SyncTimes syncTimes = new SyncTimes();
  private volatile LongPredicate expected = group -> false;
  private volatile LongPredicate isShard = id -> true;
  private volatile Runnable whenWorking = () -> {};
  private volatile Runnable whenChanged = () -> {};
  private volatile Runnable whenShardSetChanged = () -> {};
  private volatile Runnable whenAbdicated = () -> {};
  private volatile Optional<LeaderTransfer> successors = Optional.empty();

  /**
   * @param logSyncs told the nanoseconds of each sync of a log; must not block
   */
  public NodeListener(
      FaultHandler faults, EventLog events, LongConsumer logSyncs, IncarnationCheck incarnation) {
    this.faults = faults;
    this.events = events;
    this.logSyncs = logSyncs;
    this.incarnation = incarnation;
  }

  /** From now on this tells whether the end of a group is to be expected. */
  public void ask(LongPredicate mayEnd) {
    expected = mayEnd;
  }

  /** From now on this tells whether the cluster has a shard of some number. */
  public void knowShards(LongPredicate exists) {
    isShard = exists;
  }

  /** From now on this is told of each write of a log and of each event; must return fast. */
  public void onWork(Runnable listener) {
    whenWorking = listener;
  }

  /** From now on this is told of splits, new shard sets and new leaders; must return fast. */
  public void onChange(Runnable listener) {
    whenChanged = listener;
  }

  /** From now on this hears of a new shard set before anybody else, under no lock of Raft. */
  public void onShardSetChange(Runnable listener) {
    whenShardSetChanged = listener;
  }

  /** From now on this is told when a leader steps down because of its disk; must return fast. */
  public void onAbdication(Runnable listener) {
    whenAbdicated = listener;
  }

  /** From now on this ranks the successors of a leader in repair. */
  public void choose(LeaderTransfer by) {
    successors = Optional.of(by);
  }

  public SyncTimes syncTimes() {
    return syncTimes;
  }

  @Override
  public void fatal(String what, Throwable cause) {
    faults.fatal(what, cause);
  }

  @Override
  public IncarnationCheck incarnation() {
    return incarnation;
  }

  @Override
  public boolean mayEnd(long group) {
    return expected.test(group);
  }

  @Override
  public void logSynced(long nanos) {
    logSyncs.accept(nanos);
    syncTimes.add(nanos);
  }

  @Override
  public void logWritten(long bytes, boolean extended) {
    whenWorking.run();
    logWrites.add(bytes);
    logFsyncs.increment();
    logExtensions.add(extended ? 1 : 0);
  }

  @Override
  public void logPreallocated(long bytes) {
    logZeros.add(bytes);
  }

  /** Those of the {@link #logWrites} that were zeros ahead of the entries. */
  public long logZeros() {
    return logZeros.sum();
  }

  /** The fsyncs of all Raft logs. */
  public long logFsyncs() {
    return logFsyncs.sum();
  }

  /** Those of them that changed the length of a file. */
  public long logExtensions() {
    return logExtensions.sum();
  }

  /** The estimated bytes that syncs of all Raft logs have written to the device. */
  public long logWrites() {
    return logWrites.sum();
  }

  @Override
  public CompletableFuture<List<String>> chooseSuccessors(long group, List<String> peerIds) {
    return successors
        .map(by -> by.ranked(group, peerIds, (node, rank) -> true))
        .orElse(CompletableFuture.completedFuture(peerIds));
  }

  @Override
  public void serves() {
    whenChanged.run();
  }

  @Override
  public void event(ReplicaEvent event) {
    whenWorking.run();
    if (event.kind() == ReplicaEvent.Kind.ROSTER_CHANGED) {
      whenShardSetChanged.run();
    }
    // The files of a shard that was merged go too, but this node loses no replica by that.
    if (event.kind() != ReplicaEvent.Kind.REMOVED || isShard.test(event.shardId())) {
      events.add(event);
    }
    switch (event.kind()) {
      case SPLIT, ROSTER_CHANGED, LEADER_CHANGED, TRANSFER_ENDED -> whenChanged.run();
      case ABDICATED -> whenAbdicated.run();
      default -> {}
    }
  }
}
