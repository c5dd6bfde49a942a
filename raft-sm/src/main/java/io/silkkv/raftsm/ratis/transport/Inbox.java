package io.silkkv.raftsm.ratis.transport;

import com.google.common.util.concurrent.MoreExecutors;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Takes one group's appends from one connection to a follower, in their order. One that cannot
 * block is handled on the event loop, unless it would overtake another; the rest on a pool. So a
 * group that waits for its disk holds up no other.
 *
 * <p>{@link #receive} is confined to the loop.
 */
final class Inbox {
  /** A leader sends no more than its {@link SendWindow}, and a few heartbeats each second. */
  static final int MAX_WAITING = 2 * SendWindow.MAX_REQUESTS;

  /** A follower's side of one leader's appends. */
  interface Follower {
    /** Whether {@link #append} would not block now. */
    boolean isQuick(AppendEntriesRequestProto request);

    /**
     * @param abandoned whether the leader no longer waits
     */
    CompletableFuture<AppendEntriesReplyProto> append(
        AppendEntriesRequestProto request, BooleanSupplier abandoned) throws IOException;
  }

  private final Follower follower;
  private final Executor pool;

  /** Requests that wait for the pool or run there. */
  private final AtomicInteger away = new AtomicInteger();

  private volatile boolean closed;

  Inbox(Follower follower, Executor pool) {
    this.follower = follower;
    this.pool = MoreExecutors.newSequentialExecutor(pool);
  }

  CompletableFuture<AppendEntriesReplyProto> receive(AppendEntriesRequestProto request)
      throws IOException {
    int waiting = away.get();
    if (waiting == 0 && follower.isQuick(request)) {
      return follower.append(request, () -> closed);
    }
    if (waiting >= MAX_WAITING) {
      throw new Refusal(TermGuard.BUSY);
    }
    away.incrementAndGet();
    return CompletableFuture.completedFuture(request).thenComposeAsync(this::appendOnPool, pool);
  }

  private CompletableFuture<AppendEntriesReplyProto> appendOnPool(
      AppendEntriesRequestProto request) {
    try {
      if (closed) {
        throw new Refusal("the connection has ended");
      }
      return follower.append(request, () -> closed);
    } catch (IOException failure) {
      return CompletableFuture.failedFuture(failure);
    } finally {
      away.decrementAndGet();
    }
  }

  /** Drops the requests that wait. */
  void close() {
    closed = true;
  }
}
