package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.Elections;
import io.silkkv.raftsm.consensus.LeaderMonitor;
import io.silkkv.raftsm.consensus.StallDetector;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.ratis.net.Network;
import io.silkkv.raftsm.ratis.net.Peer;
import io.silkkv.raftsm.runtime.Threads;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Puts a node's Ratis groups under its {@link Pulse}: {@link Elections} replace a leader that is
 * gone, and a {@link StallDetector} one that cannot commit. Thread-safe.
 */
final class LeaderWatch implements Pulse.Listener {
  private record Group(DivisionView view, StallDetector stalls) {}

  private final RaftTransport transport;
  private final Duration electionTimeout;
  private final long startedAt;
  private final Pulse pulse;
  private final Elections elections;

  /** Nothing on it waits for the disk, or for a lock whose holder does. */
  private final ScheduledExecutorService pulseThread;

  private final ScheduledExecutorService electionThread;
  private final ConcurrentMap<RaftGroupId, Group> groups = new ConcurrentHashMap<>();

  /** They outlive their groups: a promise holds also for a group that is added again. */
  private final ConcurrentMap<RaftGroupId, LeaderMonitor> monitors = new ConcurrentHashMap<>();

  /**
   * @param transport needs only its clock, its pool and its network so far
   */
  LeaderWatch(String peerId, Duration electionTimeout, RaftTransport transport) {
    this.transport = transport;
    this.electionTimeout = electionTimeout;
    this.startedAt = transport.nanoTime().getAsLong();
    this.pulseThread = Threads.timer(peerId + "-pulse", 1);
    this.electionThread = Threads.timer(peerId + "-vacancies", 1);
    this.pulse =
        new Pulse(
            peerId,
            new PulseCalls(transport.network()),
            this::members,
            electionTimeout,
            pulseThread,
            transport.nanoTime());
    this.elections =
        new Elections(pulse, electionThread, transport.blocking(), transport.nanoTime());
  }

  Pulse pulse() {
    return pulse;
  }

  void start() {
    pulse.listen(elections);
    pulse.listen(this);
    pulse.start();
  }

  void add(RaftServer.Division division, StallDetector.Log log) {
    RaftGroupId id = division.getMemberId().getGroupId();
    DivisionView view = new DivisionView(() -> division);
    long number = id.getUuid().getLeastSignificantBits();
    groups.put(
        id,
        new Group(
            view,
            new StallDetector(
                number, view, log, transport.gate(id), electionTimeout, pulse::limit)));
    elections.add(id.getUuid(), view, monitor(id), new DivisionVoter(division, transport));
  }

  void remove(RaftGroupId id) {
    elections.remove(id.getUuid());
    groups.remove(id);
  }

  /** Null while the group is not here. */
  @Nullable StallDetector stalls(RaftGroupId id) {
    Group group = groups.get(id);
    return group == null ? null : group.stalls();
  }

  LeaderMonitor monitor(RaftGroupId id) {
    return monitors.computeIfAbsent(
        id, _ -> new LeaderMonitor(electionTimeout, startedAt, transport.nanoTime()));
  }

  @Override
  public void passed(Duration elapsed) {
    groups.values().forEach(group -> group.stalls().tick(elapsed));
  }

  /** With the followers that are still catching up, and so in no configuration. */
  private Set<String> members() {
    Set<String> members = new HashSet<>();
    groups.forEach((id, group) -> {
      members.addAll(group.view().peers());
      members.addAll(group.view().previousPeers());
      transport
          .transfer(id)
          .appenders()
          .forEach(appender -> members.add(appender.getFollowerId().toString()));
    });
    return members;
  }

  /** Opens the connections that a group's next leader needs, so that it waits for no handshake. */
  void connectAhead() {
    Network network = transport.network();
    groups.forEach((id, group) -> {
      for (String member : group.view().peers()) {
        Peer peer = network.peer(member);
        if (peer.isReached()) {
          var _ = peer.entries(transport.loopOf(id));
          var _ = peer.leaderChecks(network.loopOfLeaderChecks());
        }
      }
    });
  }

  /** It still answers the beats of others, until the server closes. */
  void close() {
    pulse.stop();
    electionThread.shutdown();
    pulseThread.shutdown();
  }
}
