package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.function.CheckedFunction;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes each request that can change a replica's term, log or members through the group's {@link
 * TermGate}. Ratis checks the term under its lock, but appends and sets members after releasing it.
 * A thread that stalled there would overwrite what a later leader has committed.
 *
 * <p>A request that cannot enter is refused, and the sender tries again. So a replica with a
 * stalled thread drops out of its group, as if the whole node had stalled. Thread-safe.
 */
final class TermGuard {
  /** An order to campaign ends the present term, and so shares the gate with nothing. */
  private static final long NO_TERM = -1;

  static final String BUSY = "earlier requests still wait for this node's disk or CPU";

  private final Function<RaftGroupId, RaftServer.@Nullable Division> divisions;
  private final Consumer<RaftServer.Division> electionOmitted;
  private final Duration patience;
  private final ConcurrentMap<RaftGroupId, Replica> replicas = new ConcurrentHashMap<>();

  private record Replica(TermGate gate, MemberList members) {}

  /**
   * @param electionOmitted is told of an order to campaign after which no election runs
   * @param patience how long a request waits for those of another term
   */
  TermGuard(
      Function<RaftGroupId, RaftServer.@Nullable Division> divisions,
      Consumer<RaftServer.Division> electionOmitted,
      Duration patience) {
    this.electionOmitted = electionOmitted;
    this.divisions = divisions;
    this.patience = patience;
  }

  /** Whether no request of the group is being handled, and so none is blocked. */
  boolean isIdle(RaftGroupId group) {
    Replica replica = replicas.get(group);
    return replica == null || replica.gate().isIdle();
  }

  /** Null if the replica may become a candidate by itself. Call it under the division's lock. */
  @Nullable String obstacleToCampaign(RaftServer.Division division) {
    return isIdle(division.getMemberId().getGroupId())
        ? Campaigns.obstacle(division)
        : "this replica still handles a request";
  }

  /** The gate stays, because a request may outlast its group, and the group may come back. */
  private Replica replica(RaftGroupId group) {
    return replicas.computeIfAbsent(
        group, id -> new Replica(new TermGate(), new MemberList(() -> divisions.apply(id))));
  }

  /** Lets Ratis take an append into its log. The wait for the sync is outside the gate. */
  <R> R append(
      RaftGroupId group, AppendEntriesRequestProto request, CheckedSupplier<R, IOException> ratis)
      throws IOException {
    Replica replica = replica(group);
    boolean changes = request.getEntriesCount() > 0;
    return within(
        replica,
        request.getLeaderTerm(),
        changes,
        changes ? () -> replica.members().append(request, ratis) : ratis);
  }

  <R> R offer(
      RaftGroupId group,
      InstallSnapshotRequestProto notice,
      CheckedFunction<InstallSnapshotRequestProto, R, IOException> ratis)
      throws IOException {
    Replica replica = replica(group);
    return within(
        replica, notice.getLeaderTerm(), true, () -> replica.members().offer(notice, ratis));
  }

  /** A pre-vote changes nothing. */
  <R> R vote(
      RaftGroupId group, RequestVoteRequestProto request, CheckedSupplier<R, IOException> ratis)
      throws IOException {
    return request.getPreVote()
        ? ratis.get()
        : within(replica(group), request.getCandidateTerm(), false, ratis);
  }

  /** For a leader's order to campaign. */
  <R> R campaign(RaftGroupId group, CheckedSupplier<R, IOException> ratis) throws IOException {
    return within(
        replica(group),
        NO_TERM,
        true,
        () -> {
          RaftServer.Division division = divisions.apply(group);
          String obstacle = division == null ? null : Campaigns.obstacle(division);
          if (obstacle != null) {
            throw new Refusal(obstacle);
          }
          try {
            return ratis.get();
          } finally {
            if (division != null && Campaigns.thread(division) == null) {
              electionOmitted.accept(division);
            }
          }
        });
  }

  private <R> R within(
      Replica replica, long term, boolean changes, CheckedSupplier<R, IOException> handler)
      throws IOException {
    if (!replica.gate().enter(term, changes, patience)) {
      throw new Refusal(BUSY);
    }
    try {
      return handler.get();
    } finally {
      replica.gate().leave(changes);
    }
  }
}
