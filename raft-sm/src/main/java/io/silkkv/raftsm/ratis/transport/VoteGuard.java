package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.ratis.log.VoteStore;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the promises of a {@link LeaderMonitor}. The library refuses only pre-votes while it hears
 * a leader, so a candidate that skips the pre-vote, or is held up after it, could be elected under
 * a live lease.
 *
 * <p>A leader's own vote is not guarded, and ends its lease. A candidate that has this vote, or the
 * leader's {@link LeaseNotice}, frees the other voters of their promise ({@link #withLeaseEnded}).
 *
 * <p>A vote that was given is recorded ({@link VoteStore}) before the candidate hears of it.
 *
 * <p>Also refuses what is meant for another peer. A node that lost its disk comes back under a new
 * peer id at the same address, and the library does not check whom a request is for: the new
 * replica would vote and acknowledge in the name of the old one, of whose promises it knows
 * nothing.
 */
final class VoteGuard {
  private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);

  private final String self;
  private final Groups groups;
  private final VoteStore votes;
  private final Executor syncs;
  private final LongSupplier nanoTime;

  /**
   * @param self this node's peer id
   * @param votes where a vote is recorded before its candidate hears of it
   * @param syncs makes that record durable while Ratis writes its own
   */
  VoteGuard(String self, Groups groups, VoteStore votes, Executor syncs, LongSupplier nanoTime) {
    this.self = self;
    this.groups = groups;
    this.votes = votes;
    this.syncs = syncs;
    this.nanoTime = nanoTime;
  }

  /**
   * What the guard asks about the groups of this node.
   *
   * @param absent whether a group is not here, or not yet
   * @param forbidden whether this node votes for nobody in a group
   * @param stalled whether this node has given up the leadership, and its disk is still stalled.
   *     Ratis would block under its lock on any request, in order to store the new term
   * @param term this node's; -1 when the group is not here
   * @param ledTerm the term in which this node leads a group now; -1 when it does not
   * @param takingOffice whether this node is elected, and has not applied its first entry yet
   * @param leaderMonitor has the leader's last request. The library's own time of last contact does
   *     not serve: it also moves when a pre-vote is given, and a candidate that keeps trying would
   *     then be refused for ever
   * @param invited whether this node has told the candidate to campaign, and so will vote for it.
   *     If so, it also ends its lease and says so
   * @param ordered hears that a leader tells this node to campaign
   * @param heard is told the sender of each request, and whether that leads
   */
  record Groups(
      Predicate<RaftGroupId> absent,
      Predicate<RaftGroupId> forbidden,
      Predicate<RaftGroupId> stalled,
      ToLongFunction<RaftGroupId> term,
      ToLongFunction<RaftGroupId> ledTerm,
      Predicate<RaftGroupId> takingOffice,
      Function<RaftGroupId, LeaderMonitor> leaderMonitor,
      BiPredicate<RaftGroupId, RequestVoteRequestProto> invited,
      Consumer<RaftGroupId> ordered,
      BiConsumer<String, Boolean> heard) {}

  /**
   * A request that says: the leader of the term before has ended its lease for good. Ratis gives
   * the flag no meaning between servers.
   */
  static RequestVoteRequestProto withLeaseEnded(RequestVoteRequestProto request) {
    return request.toBuilder()
        .setServerRequest(request.getServerRequest().toBuilder().setToLeader(true))
        .build();
  }

  /**
   * Lets an append say whether its leader wants a lease. The flag says no, so that a leader of a
   * release without it gets the promises on which it counts.
   */
  static RaftRpcRequestProto.Builder askingFor(
      boolean promise, RaftRpcRequestProto.Builder append) {
    return append.setToLeader(!promise);
  }

  /**
   * The group of a request that is meant for this peer, and for a group that has started here.
   *
   * @param leading whether it is an append
   */
  RaftGroupId admitted(RaftRpcRequestProto request, boolean leading) throws Refusal {
    String addressee = request.getReplyId().toStringUtf8();
    if (!addressee.equals(self)) {
      throw Refusal.wrongPeer(self, addressee);
    }
    groups.heard().accept(sender(request), leading);
    RaftGroupId group = group(request);
    if (groups.absent().test(group)) {
      throw new Refusal("this node has not started the group");
    }
    return group;
  }

  /** Notes who leads: before the library answers, so never later than the leader counts on it. */
  void hearAppend(RaftGroupId group, AppendEntriesRequestProto append) throws Refusal {
    RaftRpcRequestProto request = append.getServerRequest();
    long term = append.getLeaderTerm();
    // A request of a past term is rejected, and so counts for no lease.
    boolean asksForPromise = !request.getToLeader() && term >= groups.term().applyAsLong(group);
    groups.leaderMonitor().apply(group).heard(sender(request), term, asksForPromise);
    refuseIfStalled(group);
  }

  void hearOffer(RaftGroupId group, InstallSnapshotRequestProto notice) throws Refusal {
    String leader = sender(notice.getServerRequest());
    groups.leaderMonitor().apply(group).heard(leader, notice.getLeaderTerm(), false);
    refuseIfStalled(group);
  }

  /** A leader tells this node to campaign. */
  void hearOrder(RaftGroupId group) throws Refusal {
    refuseIfStalled(group);
    groups.ordered().accept(group);
  }

  private void refuseIfStalled(RaftGroupId group) throws Refusal {
    if (groups.stalled().test(group)) {
      throw new Refusal("the disk of this node is stalled");
    }
  }

  /**
   * Lets Ratis decide a vote that may be given, and records it before the candidate hears of it.
   */
  RequestVoteReplyProto vote(
      RaftGroupId group,
      RequestVoteRequestProto request,
      CheckedSupplier<RequestVoteReplyProto, IOException> ratis)
      throws IOException {
    LeaderMonitor leaderMonitor = groups.leaderMonitor().apply(group);
    LeaderMonitor.Heard heardBefore = leaderMonitor.promise();
    refuseIfStalled(group);
    check(request);
    if (LeaseNotice.is(request)) {
      leaderMonitor.leaseEnded(request.getCandidateTerm()).complete(true);
      return LeaseNotice.UNDERSTOOD;
    }
    if (!request.getPreVote()) {
      leaderMonitor.askedBy(sender(request.getServerRequest()), request.getCandidateTerm());
    }
    if (groups.invited().test(group, request)) {
      syncs.execute(() -> recordAhead(request));
    }
    RequestVoteReplyProto reply = ratis.get();
    try {
      if (reply.getServerReply().getSuccess()) {
        // The leader may have renewed its lease between the check and Ratis' change of term.
        if (!Objects.equals(leaderMonitor.promise(), heardBefore)) {
          check(request);
        }
        votes.cast(request);
      }
      return reply;
    } catch (IOException failure) {
      LOG.warn("a vote of {} is withheld", self, failure);
      throw new Refusal("this voter withholds its vote: " + failure.getMessage());
    }
  }

  private void check(RequestVoteRequestProto request) throws Refusal {
    String reason = refusal(request);
    if (reason != null) {
      throw new Refusal(reason);
    }
  }

  /**
   * The record only binds this voter. Ratis still decides whether the vote is given, and must not
   * wait for this: even creating a file can block, and a leader steps down only in Ratis.
   */
  private void recordAhead(RequestVoteRequestProto vote) {
    try {
      votes.begin(vote, Runnable::run);
    } catch (IOException failure) {
      LOG.debug("the vote is tried again with its answer", failure);
    }
  }

  /** Why the vote must not be given now; null when it may be considered. */
  private @Nullable String refusal(RequestVoteRequestProto request) {
    RaftGroupId group = group(request.getServerRequest());
    LeaderMonitor leaderMonitor = groups.leaderMonitor().apply(group);
    if (leaderMonitor.hasJustStarted()) {
      return "this voter has just started and waits for leases that it may have granted before";
    }
    if (groups.forbidden().test(group)) {
      return "this voter lost a part of its log and waits until it has caught up";
    }
    if (request.getPreVote()) {
      // Ratis would count its followers first, and step down because none has answered yet. Where
      // CPU is so short that the first heartbeat is late, every leader would end that way.
      return groups.takingOffice().test(group) && !LeaseNotice.is(request)
          ? "this voter has just been elected"
          : null;
    }
    LeaderMonitor.Heard last = leaderMonitor.promise();
    // Who was elected after the leader that it heard owes that one nothing: a majority found its
    // lease ended, or it gave it up itself.
    if (last == null
        || groups.ledTerm().applyAsLong(group) > last.term()
        || (request.getServerRequest().getToLeader() && request.getCandidateTerm() > last.term())
        || last.leader().equals(sender(request.getServerRequest()))) {
      return null;
    }
    long ago = nanoTime.getAsLong() - last.at();
    String reason =
        "this voter heard from leader "
            + last.leader()
            + " "
            + TimeUnit.NANOSECONDS.toMillis(ago)
            + " ms ago";
    LOG.info("{}: no vote for term {}: {}", group, request.getCandidateTerm(), reason);
    return reason;
  }

  private static String sender(RaftRpcRequestProto request) {
    return request.getRequestorId().toStringUtf8();
  }

  private static RaftGroupId group(RaftRpcRequestProto request) {
    return RaftGroupId.valueOf(request.getRaftGroupId().getId());
  }
}
