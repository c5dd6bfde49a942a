package io.silkkv.raftsm.host;

import io.silkkv.raftsm.group.GroupListener;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns what happens to a group's replica into events for the node's {@link ReplicaListener}.
 * Thread-safe.
 */
final class ReplicaNotifier implements GroupListener {
  private final long group;
  private final ReplicaListener listener;
  private volatile String lastVoters = "";

  private final Runnable whenChanged;

  /**
   * @param whenChanged runs after each change of the shard set, before the event
   */
  ReplicaNotifier(long group, ReplicaListener listener, Runnable whenChanged) {
    this.group = group;
    this.listener = listener;
    this.whenChanged = whenChanged;
  }

  void installed(long index) {
    tell(ReplicaEvent.Kind.INSTALLED, "index", Long.toString(index));
  }

  @Override
  public void changed(String how) {
    whenChanged.run();
    tell(ReplicaEvent.Kind.ROSTER_CHANGED, "change", how);
  }

  @Override
  public void split(long shardId, long newShardId) {
    listener.event(
        ReplicaEvent.of(ReplicaEvent.Kind.SPLIT, shardId, "new_shard", Long.toString(newShardId)));
  }

  @Override
  public void replayed() {
    listener.serves();
  }

  @Override
  public void failed(String what, Throwable cause) {
    listener.fatal(what, cause);
  }

  void ledBy(String leader) {
    tell(ReplicaEvent.Kind.LEADER_CHANGED, "leader", leader);
  }

  /** Each leader repeats the configuration, and notifications of checkpoints do. */
  void votersAre(long index, Stream<String> peers) {
    String voters = peers.sorted().collect(Collectors.joining(","));
    if (!voters.equals(lastVoters)) {
      lastVoters = voters;
      tell(ReplicaEvent.Kind.MEMBERS_CHANGED, "index", Long.toString(index), "voters", voters);
    }
  }

  private void tell(ReplicaEvent.Kind kind, String... details) {
    listener.event(ReplicaEvent.of(kind, group, details));
  }
}
