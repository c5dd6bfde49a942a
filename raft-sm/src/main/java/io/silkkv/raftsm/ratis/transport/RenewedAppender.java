package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/**
 * A follower's appender for a whole term, as Ratis sees it. Behind it, a {@link SilkLogAppender}
 * whose thread has ended, or could not start, is replaced until one runs. Ratis would try that only
 * once, only after some errors, and would take the follower for a new member from then on.
 * Thread-safe.
 */
final class RenewedAppender implements LogAppender {
  /** Between two attempts. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final RaftTransport transport;
  private final LeaderState leader;

  /** Written under the monitor. */
  private volatile SilkLogAppender current;

  @GuardedBy("this")
  private long startedAt;

  @GuardedBy("this")
  private boolean gotNoThread;

  @GuardedBy("this")
  private boolean stopped;

  RenewedAppender(
      RaftTransport transport, RaftServer.Division server, LeaderState leader, FollowerInfo info) {
    this.transport = transport;
    this.leader = leader;
    this.current = SilkLogAppender.create(transport, server, leader, info);
  }

  @Override
  public synchronized void start() {
    if (stopped) {
      return;
    }
    transport.appenders().add(this);
    startedAt = transport.nanoTime().getAsLong();
    gotNoThread = false;
    try {
      current.start();
    } catch (OutOfMemoryError noThread) {
      gotNoThread = true;
      LOG.warn("{} gets no thread, and tries again: {}", current, noThread.getMessage());
    }
  }

  /** Replaces the appender if it is lost. */
  synchronized void renew() {
    if (!stopped
        && (gotNoThread || current.hasEnded())
        && transport.nanoTime().getAsLong() - startedAt >= PAUSE_NANOS
        && getServer().getInfo().isAlive()
        && getServer().getInfo().isLeader()) {
      current.abandon();
      current = SilkLogAppender.create(transport, getServer(), leader, getFollower());
      start();
    }
  }

  @Override
  public synchronized CompletableFuture<?> stopAsync() {
    stopped = true;
    transport.appenders().remove(this);
    CompletableFuture<?> ended = current.stopAsync();
    // Only the appender's thread would complete that future, and a change of role waits for it.
    return gotNoThread ? CompletableFuture.completedFuture(null) : ended;
  }

  @Override
  public RaftServer.Division getServer() {
    return current.getServer();
  }

  @Override
  public boolean isRunning() {
    return current.isRunning();
  }

  @Override
  public LeaderState getLeaderState() {
    return leader;
  }

  @Override
  public FollowerInfo getFollower() {
    return current.getFollower();
  }

  @Override
  public long getCallId() {
    return current.getCallId();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return current.getCallIdComparator();
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    return current.newAppendEntriesRequest(callId, heartbeat);
  }

  @Override
  public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
    return current.newInstallSnapshotNotificationRequest(first);
  }

  @Override
  public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
      String requestId, SnapshotInfo snapshot) {
    return current.newInstallSnapshotRequests(requestId, snapshot);
  }

  @Override
  public void run() throws IOException {
    current.run();
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return current.getEventAwaitForSignal();
  }

  @Override
  public void notifyLogAppender() {
    current.notifyLogAppender();
  }

  @Override
  public void triggerHeartbeat() {
    current.triggerHeartbeat();
  }

  @Override
  public String toString() {
    return current.toString();
  }
}
