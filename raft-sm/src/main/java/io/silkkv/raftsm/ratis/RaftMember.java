package io.silkkv.raftsm.ratis;

import io.silkkv.raftsm.group.GroupMember;
import io.silkkv.raftsm.member.GroupMembers;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.propose.ProposalException.Reason;
import io.silkkv.raftsm.ratis.transport.RaftTransport;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member of a Ratis group. Until the group is there, it knows nobody. Thread-safe. */
public final class RaftMember implements GroupMember {
  private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

  /** A follower that answered within this long (or an election timeout) is there. */
  private static final long ANSWERED_MILLIS = 2_000;

  private static final long ABANDON_POLL_MILLIS = 500;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Ten minutes: a group that does not run by then holds no election either. */
  private static final int POLLS_FOR_GROUP = 120_000;

  private final RaftGroupId group;
  private final RaftTransport transport;
  private final ReplicaListener listener;
  private final LongSupplier nanoTime;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callId = new AtomicLong();

  /** Changes of members in flight: while new voters catch up, the configuration shows nothing. */
  private final AtomicInteger changes = new AtomicInteger();

  public RaftMember(
      RaftGroupId group, RaftTransport transport, ReplicaListener listener, LongSupplier nanoTime) {
    this.group = group;
    this.transport = transport;
    this.listener = listener;
    this.nanoTime = nanoTime;
  }

  @Override
  public boolean leads() {
    RaftServer.Division division = transport.division(group);
    return division != null && division.getInfo().isAlive() && division.getInfo().isLeader();
  }

  @Override
  public List<String> otherVoters() {
    RaftServer.Division division = transport.division(group);
    if (division == null) {
      return List.of();
    }
    RaftPeerId leader = division.getInfo().getLeaderId();
    List<String> others = new ArrayList<>();
    for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
      if (!peer.getId().equals(division.getId()) && !peer.getId().equals(leader)) {
        others.add(peer.getId().toString());
      }
    }
    if (leader != null && !leader.equals(division.getId())) {
      others.add(leader.toString());
    }
    return others;
  }

  @Override
  public List<String> successors() {
    RaftServer.Division division = transport.division(group);
    if (division == null || !division.getInfo().isLeader()) {
      return List.of();
    }
    return answering(division).stream().filter(members().voters()::contains).toList();
  }

  /** Followers that answered lately, voters or not; those with most of the log first. */
  private static List<String> answering(RaftServer.Division division) {
    long limit = Math.max(ANSWERED_MILLIS, division.properties().minRpcTimeoutMs());
    List<ServerRpcProto> answered = new ArrayList<>();
    for (ServerRpcProto follower :
        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
      if (follower.getLastRpcElapsedTimeMs() <= limit) {
        answered.add(follower);
      }
    }
    answered.sort(
        Comparator.comparingLong(
                (ServerRpcProto follower) -> commitOf(division, follower.getId().getId()))
            .reversed());

    return answered.stream().map(follower -> follower.getId().getId().toStringUtf8()).toList();
  }

  private static long commitOf(RaftServer.Division division, ByteString peer) {
    for (CommitInfoProto info : division.getCommitInfos()) {
      if (info.getServer().getId().equals(peer)) {
        return info.getCommitIndex();
      }
    }
    return -1;
  }

  @Override
  public boolean votes() {
    RaftServer.Division division = transport.division(group);
    return division != null && members().voters().contains(division.getId().toString());
  }

  @Override
  public boolean missesVoters() {
    return leads() && successors().size() + 1 < members().voters().size();
  }

  @Override
  public GroupMembers members() {
    RaftServer.Division division = transport.division(group);
    if (division == null) {
      return new GroupMembers(Set.of(), false);
    }
    // Before the configuration: a change may end in between.
    boolean idle = changes.get() == 0;
    RaftConfiguration now = division.getRaftConf();
    Set<String> voters = new HashSet<>();
    now.getCurrentPeers().forEach(peer -> voters.add(peer.getId().toString()));
    boolean committed = division.getRaftLog().getLastCommittedIndex() >= now.getLogEntryIndex();
    return new GroupMembers(voters, idle && committed && now.getPreviousPeers().isEmpty());
  }

  @Override
  public CompletableFuture<Void> changeMembers(Set<String> expected, List<PeerSpec> voters) {
    RaftServer.Division division = transport.division(group);
    if (division == null) {
      return CompletableFuture.failedFuture(notChanged(null));
    }
    // What is compared with the configuration when it is set, should it change after this check.
    List<RaftPeer> current = List.copyOf(division.getRaftConf().getCurrentPeers());
    Set<String> found = new HashSet<>();
    current.forEach(peer -> found.add(peer.getId().toString()));
    if (!found.equals(expected)) {
      return CompletableFuture.failedFuture(
          notChanged(new IOException("the voters are " + found + " and not " + expected)));
    }
    List<RaftPeer> next =
        voters.stream()
            .map(p -> RaftPeer.newBuilder().setId(p.peerId()).setAddress(p.raftAddress()).build())
            .toList();
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            clientId,
            division.getId(),
            group,
            callId.incrementAndGet(),
            SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(current)
                .setServersInNewConf(next)
                .build());
    changes.incrementAndGet();
    CompletableFuture<Void> change =
        submit(division, request).whenComplete((done, failure) -> changes.decrementAndGet());
    CompletableFuture<Void> cancellable = change.copy();
    var _ = cancellable.whenComplete((done, failure) -> abandon(division, change));
    return cancellable;
  }

  /**
   * Ratis gives up on a new voter that is silent, but waits for ever for one that answers and never
   * catches up. Only the end of the term stops that, at the price of an election.
   */
  private void abandon(RaftServer.Division division, CompletableFuture<Void> change) {
    if (change.isDone() || !leads()) {
      return;
    }
    RaftConfiguration now = division.getRaftConf();
    if (answering(division).stream().anyMatch(id -> now.getPeer(RaftPeerId.valueOf(id)) == null)) {
      stepDown(division);
    }
    CompletableFuture.delayedExecutor(ABANDON_POLL_MILLIS, TimeUnit.MILLISECONDS)
        .execute(() -> abandon(division, change));
  }

  private void stepDown(RaftServer.Division division) {
    try {
      var _ = division.getRaftServer().transferLeadershipAsync(transferTo(division, null));
    } catch (IOException failure) {
      LOG.info("group {}: its leader cannot step down yet", number(), failure);
    }
  }

  /** With no target, the leader only steps down. */
  private TransferLeadershipRequest transferTo(
      RaftServer.Division division, @Nullable RaftPeerId target) {
    return new TransferLeadershipRequest(
        clientId,
        division.getId(),
        group,
        callId.incrementAndGet(),
        target,
        TRANSFER_TIMEOUT.toMillis());
  }

  private CompletableFuture<Void> submit(
      RaftServer.Division division, SetConfigurationRequest request) {
    try {
      return division
          .getRaftServer()
          .setConfigurationAsync(request)
          .exceptionallyCompose(failure -> CompletableFuture.failedFuture(notChanged(failure)))
          .thenAccept(reply -> {
            if (!reply.isSuccess()) {
              throw notChanged(reply.getException());
            }
          })
          // Leaves Ratis' thread, as in transferLeadership.
          .whenCompleteAsync((done, failure) -> {});
    } catch (IOException | RuntimeException failure) {
      return CompletableFuture.failedFuture(notChanged(failure));
    }
  }

  @Override
  public void holdBack(Map<String, Long> followed) {
    transport.promotionGate(group).begin(followed);
  }

  @Override
  public void letVote() {
    transport.promotionGate(group).end();
  }

  @Override
  public synchronized void mayVote(boolean allowed) {
    if (allowed) {
      transport.allowVotes(group);
      elections(LeaderElectionManagementRequest::newResume);
      transport.electionOmitted(group);
    } else {
      transport.forbidVotes(group);
      Threads.thread("silkkv-vote-ban-" + number(), this::stopElectionsSoon).start();
    }
  }

  /**
   * Elections can only be stopped once the group runs, and must be before its first timeout, which
   * may come long before the other groups of the node have started.
   */
  private void stopElectionsSoon() {
    for (int i = 0; i < POLLS_FOR_GROUP && transport.votesForbidden(group); i++) {
      if (runs()) {
        enforce();
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void enforce() {
    RaftServer.Division division = transport.division(group);
    if (division != null && stopsElections() && leads()) {
      stepDown(division);
    }
  }

  /** Under the lock, or it could follow the end of the ban, and hold for good. */
  private synchronized boolean stopsElections() {
    boolean forbidden = transport.votesForbidden(group) && runs();
    if (forbidden) {
      elections(LeaderElectionManagementRequest::newPause);
    }
    return forbidden;
  }

  /** A group without members does not run, and holds no election. */
  private boolean runs() {
    RaftServer.Division division = transport.division(group);
    return division != null && division.getInfo().getLifeCycleState().isRunning();
  }

  /** Makes a request about elections. */
  @FunctionalInterface
  private interface ElectionRequest {
    LeaderElectionManagementRequest of(
        ClientId client, RaftPeerId server, RaftGroupId group, long callId);
  }

  private void elections(ElectionRequest request) {
    RaftServer.Division division = transport.division(group);
    if (division == null) {
      return;
    }
    try {
      RaftClientReply _ =
          division
              .getRaftServer()
              .leaderElectionManagement(
                  request.of(clientId, division.getId(), group, callId.incrementAndGet()));
    } catch (IOException failure) {
      // A group that is closing holds no election.
      if (runs()) {
        listener.fatal("group " + number() + ": its elections cannot be stopped", failure);
      }
    }
  }

  private ProposalException notChanged(@Nullable Throwable cause) {
    return ProposalException.of(
        Reason.NOT_READY, "the members of group " + number() + " did not change: " + cause);
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String peerId) {
    RaftServer.Division division = transport.division(group);
    if (division == null) {
      return CompletableFuture.failedFuture(notTaken(peerId, null));
    }
    long start = nanoTime.getAsLong();
    tell(ReplicaEvent.Kind.TRANSFER_STARTED, "to", peerId);

    return transport
        .catchesUp(group, RaftPeerId.valueOf(peerId))
        .thenCompose(caughtUp -> {
          if (!caughtUp) {
            throw notTaken(peerId, new TimeoutException("its log stays behind"));
          }
          return transfer(division, peerId);
        })
        // Ratis answers under its server's lock, which the caller's next transfer would wait for.
        .whenCompleteAsync((done, failure) -> ended(peerId, start, failure));
  }

  private CompletableFuture<Void> transfer(RaftServer.Division division, String peerId) {
    TransferLeadershipRequest request = transferTo(division, RaftPeerId.valueOf(peerId));
    try {
      return division
          .getRaftServer()
          .transferLeadershipAsync(request)
          .exceptionallyCompose(
              failure -> CompletableFuture.failedFuture(notTaken(peerId, failure)))
          .thenAccept(reply -> {
            if (!reply.isSuccess()) {
              throw notTaken(peerId, reply.getException());
            }
          });
    } catch (IOException failure) {
      return CompletableFuture.failedFuture(notTaken(peerId, failure));
    }
  }

  private void ended(String peerId, long start, @Nullable Throwable failure) {
    tell(
        ReplicaEvent.Kind.TRANSFER_ENDED,
        "to",
        peerId,
        "millis",
        Long.toString(TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - start)),
        "outcome",
        failure == null ? "taken" : String.valueOf(failure.getMessage()));
  }

  private void tell(ReplicaEvent.Kind kind, String... details) {
    listener.event(ReplicaEvent.of(kind, number(), details));
  }

  private ProposalException notTaken(String peerId, @Nullable Throwable cause) {
    return ProposalException.of(
        Reason.NOT_READY, "group " + number() + ": " + peerId + " did not take over: " + cause);
  }

  private long number() {
    return group.getUuid().getLeastSignificantBits();
  }
}
