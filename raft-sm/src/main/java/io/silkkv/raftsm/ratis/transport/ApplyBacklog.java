package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.raftsm.command.EntryCompression;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a follower receive entries no faster than it applies them. Ratis holds each on the heap
 * until then, so catching up on a long log would exhaust it.
 *
 * <p>Requests are counted into windows, by the size of their entries before compression. A new
 * window opens once the one before the last is applied, as far as it is committed. Until then the
 * request's thread polls, and the leader's window stops it. It does the same while the disk has no
 * space for a request: a leader that has not heard of that yet, or sends what was written while
 * this node was down, would end it. Thread-safe.
 */
final class ApplyBacklog {
  private static final long POLL_NANOS = 1_000_000;
  private static final long MIN_WINDOW_BYTES = 1 << 20;
  private static final long MAX_WINDOW_BYTES = 8 << 20;

  /** For one window of each group. */
  private static final int PART_OF_HEAP = 16;

  /** Ratis' objects around an entry. */
  private static final long ENTRY_EXTRA_BYTES = 512;

  private final Function<RaftGroupId, RaftServer.@Nullable Division> divisions;
  private final long heapBytes;
  private final ConcurrentMap<RaftGroupId, Window> windows = new ConcurrentHashMap<>();

  /** Set while the node starts. */
  private volatile LongPredicate diskTakes = bytes -> true;

  ApplyBacklog(Function<RaftGroupId, RaftServer.@Nullable Division> divisions, long heapBytes) {
    this.divisions = divisions;
    this.heapBytes = heapBytes;
  }

  void receiveOnlyIf(LongPredicate takes) {
    diskTakes = takes;
  }

  /** A group has started completely. */
  void started(RaftGroupId group) {
    windows.put(group, new Window());
  }

  void forget(RaftGroupId group) {
    windows.remove(group);
  }

  /** Whether the group has started, and its next request passes without a wait. */
  boolean hasCapacity(RaftGroupId group) {
    Window window = windows.get(group);
    return window != null
        && window.mustBeApplied(windowBytes()) < 0
        && diskTakes.test(MAX_WINDOW_BYTES);
  }

  /** Whether the next request of the group would pass, if only after a check of its window. */
  boolean takesMore(RaftGroupId group) {
    Window window = windows.get(group);
    if (window == null) {
      return false;
    }
    long due = window.mustBeApplied(windowBytes());
    return (due < 0 || !stillApplies(group, due)) && diskTakes.test(MAX_WINDOW_BYTES);
  }

  private long windowBytes() {
    long share = heapBytes / PART_OF_HEAP / Math.max(1, windows.size());
    return Math.max(MIN_WINDOW_BYTES, Math.min(MAX_WINDOW_BYTES, share));
  }

  /**
   * Waits until a request may pass, and counts it.
   *
   * @param abandoned ends the wait with a refusal
   */
  void awaitCapacity(
      RaftGroupId group, AppendEntriesRequestProto request, BooleanSupplier abandoned)
      throws Refusal {
    Window window = windows.get(group);
    if (window == null || request.getEntriesCount() == 0) {
      return;
    }
    long limit = windowBytes();
    long due = window.mustBeApplied(limit);
    while ((due >= 0 && stillApplies(group, due)) || !diskTakes.test(request.getSerializedSize())) {
      if (abandoned.getAsBoolean()) {
        throw new Refusal("the connection has ended");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    window.add(request, limit);
  }

  private boolean stillApplies(RaftGroupId group, long index) {
    RaftServer.Division division = divisions.apply(group);
    return division != null
        && division.getInfo().isAlive()
        && division.getInfo().getLastAppliedIndex()
            < Math.min(index, division.getRaftLog().getLastCommittedIndex());
  }

  /**
   * The newest requests of a group. It outlives a connection, or each new one would add to the
   * heap.
   */
  private static final class Window {
    @GuardedBy("this")
    private long indexBefore = -1;

    @GuardedBy("this")
    private long bytes;

    /** Before the next request; -1 when it may pass at once. */
    synchronized long mustBeApplied(long limit) {
      return bytes < limit ? -1 : indexBefore;
    }

    synchronized void add(AppendEntriesRequestProto request, long limit) {
      if (bytes >= limit) {
        indexBefore = request.getEntries(0).getIndex() - 1;
        bytes = 0;
      }
      for (LogEntryProto entry : request.getEntriesList()) {
        ByteBuffer data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        bytes += EntryCompression.uncompressedBytes(data) + ENTRY_EXTRA_BYTES;
      }
    }
  }
}
