package io.silkkv.raftsm;

import io.silkkv.engine.api.LogPosition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;

/**
 * When Ratis takes a snapshot of a replica, and so purges its log: after each flush, but not while
 * somebody still needs that log. Thread-safe, without locks.
 */
final class SnapshotRequests {
  private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;

  /** Flushed log that is kept at most for the receiver of a checkpoint. */
  private static final long HELD_LOG_BYTES = 1L << 30;

  private final KvStateMachine machine;
  private final SnapshotPositions positions;
  private final BooleanSupplier logNeeded;
  private final SnapshotTrigger trigger;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callId = new AtomicLong();

  /** Whether a snapshot waits because the log is needed. */
  private volatile boolean held;

  /**
   * @param logNeeded whether a checkpoint travels, to another node or to this replica, or its
   *     receiver has not asked yet for what comes after it: under load it would need the next
   *     checkpoint otherwise, and so on
   */
  SnapshotRequests(KvStateMachine machine, SnapshotPositions positions, BooleanSupplier logNeeded) {
    this.machine = machine;
    this.positions = positions;
    this.logNeeded = logNeeded;
    this.trigger =
        new SnapshotTrigger(
            machine.toString(), positions::durable, this::snapshotWouldHelp, this::request);
  }

  /** The durable position may have moved. */
  void flushed() {
    trigger.run();
  }

  /** Asks for a snapshot that was held back, when nobody needs the log any more. */
  void tick() {
    if (held && !holdsLog()) {
      held = false;
      trigger.run();
    }
  }

  /** Whether a snapshot would tell Ratis something new. */
  private boolean snapshotWouldHelp() {
    LogPosition durable = positions.durable();
    if (!durable.isAfter(positions.reported())) {
      return false;
    }
    if (holdsLog()) {
      held = true;
      return false;
    }
    return true;
  }

  private boolean holdsLog() {
    return positions.unreportedBytes() < HELD_LOG_BYTES && logNeeded.getAsBoolean();
  }

  private CompletableFuture<Boolean> request() {
    RaftServer server = machine.getServer().getNow(null);
    if (server == null) {
      return CompletableFuture.completedFuture(false);
    }
    return server
        .snapshotManagementAsync(
            SnapshotManagementRequest.newCreate(
                clientId,
                server.getId(),
                machine.getGroupId(),
                callId.incrementAndGet(),
                SNAPSHOT_TIMEOUT_MILLIS,
                1))
        .thenApply(RaftClientReply::isSuccess);
  }
}
