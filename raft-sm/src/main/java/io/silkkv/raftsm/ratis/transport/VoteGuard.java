package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.ratis.log.VoteStore;
import java.io.IOException;
import java.time.Duration;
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
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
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
 *
 * <p>Also refuses the library's client and administration calls, which share the port: everything
 * of that kind is called inside the process.
 */
final class VoteGuard implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);

  private final String self;
  private final Duration promise;
  private final Groups groups;
  private final VoteStore votes;
  private final Executor syncs;
  private final LongSupplier nanoTime;

  /**
   * @param self this node's peer id
   * @param promise the shortest election timeout
   * @param votes where a vote is recorded before its candidate hears of it
   * @param syncs makes that record durable while Ratis writes its own
   */
  VoteGuard(
      String self,
      Duration promise,
      Groups groups,
      VoteStore votes,
      Executor syncs,
      LongSupplier nanoTime) {
    this.self = self;
    this.groups = groups;
    this.votes = votes;
    this.syncs = syncs;
    this.promise = promise;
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
   * A request that says: this leader wants no lease. The flag says no, so that a leader of a
   * release without it gets the promises on which it counts.
   */
  static AppendEntriesRequestProto withoutPromise(AppendEntriesRequestProto request) {
    return request.toBuilder()
        .setServerRequest(request.getServerRequest().toBuilder().setToLeader(true))
        .build();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String service = call.getMethodDescriptor().getServiceName();
    if (TakeoverCheckCalls.SERVICE.equals(service)
        || LeaderCheckService.SERVICE.equals(service)
        || PulseService.SERVICE.equals(service)) {
      return next.startCall(call, headers);
    }
    if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
      call.close(
          Status.PERMISSION_DENIED.withDescription("this port is for Raft peers only"),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Answers<Q, R> answers = new Answers<>(call);
    return new Guarded<>(next.startCall(answers, headers), answers);
  }

  /** Lets the answers of one call pass; a vote only when it is recorded. */
  private final class Answers<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /** What is asked for; written before the service sees it. */
    private volatile @Nullable RequestVoteRequestProto election;

    /** The promise before the election was checked. */
    private volatile LeaderMonitor.@Nullable Heard heardBefore;

    /** Answers come one after the other. */
    private volatile boolean withheld;

    Answers(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      LeaseLength.announce(promise, headers);
      super.sendHeaders(headers);
    }

    @Override
    public void sendMessage(R message) {
      RequestVoteRequestProto asked = election;
      if (asked != null
          && message instanceof RequestVoteReplyProto reply
          && reply.getServerReply().getSuccess()) {
        LeaderMonitor leaderMonitor = groups.leaderMonitor().apply(group(asked.getServerRequest()));
        try {
          // The leader may have renewed its lease between the check and Ratis' change of term.
          String refusal =
              Objects.equals(leaderMonitor.promise(), heardBefore) ? null : refusal(asked);
          if (refusal != null) {
            throw new IOException(refusal);
          }
          votes.cast(asked);
        } catch (IOException failure) {
          LOG.warn("a vote of {} is withheld", self, failure);
          withheld = true;
          super.close(
              Status.UNAVAILABLE.withDescription(
                  "this voter withholds its vote: " + failure.getMessage()),
              new Metadata());
          return;
        }
      }
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!withheld) {
        super.close(status, trailers);
      }
    }
  }

  /** Lets the messages of one call pass until one is refused; that one ends the call. */
  private final class Guarded<Q, R> extends SimpleForwardingServerCallListener<Q> {
    private final Answers<Q, R> answers;
    private boolean closed;

    Guarded(ServerCall.Listener<Q> next, Answers<Q, R> answers) {
      super(next);
      this.answers = answers;
    }

    @Override
    public void onMessage(Q message) {
      if (closed) {
        return;
      }
      if (message instanceof RequestVoteRequestProto vote
          && !groups.absent().test(group(vote.getServerRequest()))) {
        answers.heardBefore =
            groups.leaderMonitor().apply(group(vote.getServerRequest())).promise();
      }
      String reason = reason(message);
      if (reason != null) {
        close(Status.UNAVAILABLE.withDescription(reason));
      } else if (message instanceof RequestVoteRequestProto notice && LeaseNotice.is(notice)) {
        accept(notice);
      } else {
        if (message instanceof RequestVoteRequestProto vote) {
          answers.election = vote;
          if (!vote.getPreVote()) {
            groups
                .leaderMonitor()
                .apply(group(vote.getServerRequest()))
                .askedBy(sender(vote.getServerRequest()), vote.getCandidateTerm());
          }
          if (groups.invited().test(group(vote.getServerRequest()), vote)) {
            syncs.execute(() -> recordAhead(vote));
          }
        } else if (message instanceof StartLeaderElectionRequestProto order) {
          groups.ordered().accept(group(order.getServerRequest()));
        }
        super.onMessage(message);
      }
    }

    private void accept(RequestVoteRequestProto notice) {
      LeaderMonitor leaderMonitor = groups.leaderMonitor().apply(group(notice.getServerRequest()));
      leaderMonitor.leaseEnded(notice.getCandidateTerm()).complete(true);
      var reply = LeaseNotice.UNDERSTOOD.toByteString();
      answers.sendHeaders(new Metadata());
      answers.sendMessage(answers.getMethodDescriptor().parseResponse(reply.newInput()));
      close(Status.OK);
    }

    private void close(Status status) {
      closed = true;
      answers.close(status, new Metadata());
    }

    @Override
    public void onHalfClose() {
      if (!closed) {
        super.onHalfClose();
      }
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

  /** Why a message is refused; null when it may pass. Notes who leads. */
  private @Nullable String reason(Object message) {
    RaftRpcRequestProto request = request(message);
    if (request == null) {
      return null;
    }
    String addressee = request.getReplyId().toStringUtf8();
    if (!addressee.equals(self)) {
      return WrongPeer.REFUSAL + self + ", not " + addressee;
    }
    groups.heard().accept(sender(request), message instanceof AppendEntriesRequestProto);
    if (groups.absent().test(group(request))) {
      return "this node has not started the group";
    }
    // Noted before the library answers, so never later than the leader counts on it.
    if (message instanceof AppendEntriesRequestProto append) {
      // A request of a past term is rejected, and so counts for no lease.
      long term = append.getLeaderTerm();
      note(
          request,
          term,
          !request.getToLeader() && term >= groups.term().applyAsLong(group(request)));
    } else if (message instanceof InstallSnapshotRequestProto install) {
      note(request, install.getLeaderTerm(), false);
    }
    if (groups.stalled().test(group(request))) {
      return "the disk of this node is stalled";
    }
    return message instanceof RequestVoteRequestProto vote ? refusal(vote) : null;
  }

  /** Who sends a message to whom; null for one that is not Ratis' own. */
  static @Nullable RaftRpcRequestProto request(Object message) {
    if (message instanceof AppendEntriesRequestProto append) {
      return append.getServerRequest();
    }
    if (message instanceof InstallSnapshotRequestProto install) {
      return install.getServerRequest();
    }
    if (message instanceof RequestVoteRequestProto vote) {
      return vote.getServerRequest();
    }
    if (message instanceof StartLeaderElectionRequestProto start) {
      return start.getServerRequest();
    }
    return message instanceof ReadIndexRequestProto read ? read.getServerRequest() : null;
  }

  /** Why the vote must not be given now; null when it may be considered. */
  @Nullable String refusal(RequestVoteRequestProto request) {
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

  private void note(RaftRpcRequestProto request, long term, boolean asksForPromise) {
    groups.leaderMonitor().apply(group(request)).heard(sender(request), term, asksForPromise);
  }

  private static String sender(RaftRpcRequestProto request) {
    return request.getRequestorId().toStringUtf8();
  }

  private static RaftGroupId group(RaftRpcRequestProto request) {
    return RaftGroupId.valueOf(request.getRaftGroupId().getId());
  }
}
