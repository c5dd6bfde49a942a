package io.silkkv.node.serve.watch;

import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WatchUpdate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The watches of one stream. Their updates of one tick share a message. Watch thread only. */
final class WatchSession implements ServedWatch.Client {
  /** What a watch holds apart from its keys and parts, and what each part does. */
  private static final int WATCH_BYTES = 1024;

  private static final int PART_BYTES = 256;

  /** The work of each second takes about so many ticks. As one burst, writers would notice it. */
  private static final int VISIT_TICKS = 50;

  private static final int MIN_VISITS = 8;

  private final ServedWatches all;
  private final Call call;
  private final Map<Long, Held> watches = new LinkedHashMap<>();
  private final Set<ServedWatch> waiting = new LinkedHashSet<>();

  /** Those that have yet to get this second's {@link ServedWatch#everySecond}. */
  private final Deque<ServedWatch> unvisited = new ArrayDeque<>();

  private WatchResponse.Builder pending = WatchResponse.newBuilder();
  private long pendingBytes;

  /** Requests that were handled. More are taken only while the client reads. */
  private int handled;

  private boolean closed;

  private record Held(ServedWatch watch, Runnable free) {}

  /** The call, and who makes it. */
  interface Call {
    boolean isReady();

    void send(WatchResponse response);

    /** Takes so many more requests. */
    void request(int count);

    @Nullable ErrorDetail refusal(StreamCall read);

    /** Returns what frees the memory; null when the connection has used its share. */
    @Nullable Runnable reserve(long bytes);
  }

  WatchSession(ServedWatches all, Call call) {
    this.all = all;
    this.call = call;
  }

  void handle(WatchRequest request) {
    handled++;
    if (request.hasOpen() && !closed) {
      open(request);
    }
    Held held = watches.get(request.getWatchId());
    if (held != null && request.getCancel()) {
      held.watch().end();
    } else if (held != null && !request.hasOpen()) {
      held.watch().credit().add(Integer.toUnsignedLong(request.getCreditBytes()));
    }
  }

  /** The client sends no more requests, and so no more credit. */
  void halfClosed() {
    watches().forEach(watch -> watch.credit().waive());
  }

  private void open(WatchRequest request) {
    long id = request.getWatchId();
    WatchCursor cursor = request.getOpen();
    Held same = watches.get(id);
    if (same != null) {
      same.watch()
          .fail(
              KvErrors.badField(
                  Reason.INVALID_ARGUMENT, "watch_id", "watch " + id + " was opened twice"));
      return;
    }
    ErrorDetail refusal = all.refusal(cursor);
    refusal = refusal == null ? refusal(WatchedKeys.of(cursor)) : refusal;
    Runnable free = refusal == null ? call.reserve(bytes(cursor)) : null;
    if (free == null) {
      ErrorDetail noMemory =
          KvErrors.overloaded(
              "this connection's watches have used its share of clients.call-bytes");
      send(
          WatchUpdate.newBuilder()
              .setWatchId(id)
              .setError(refusal == null ? noMemory : refusal)
              .build());
      return;
    }
    watches.put(id, new Held(all.open(request, this), free));
  }

  private long bytes(WatchCursor cursor) {
    int parts =
        Math.max(cursor.getPositionsCount(), WatchedKeys.of(cursor).shards(all.map()).size());
    return WATCH_BYTES + 2L * cursor.getSerializedSize() + (long) PART_BYTES * parts;
  }

  @Override
  public @Nullable ErrorDetail refusal(WatchedKeys keys) {
    return call.refusal(keys.asRead());
  }

  @Override
  public boolean hasCapacity() {
    return call.isReady();
  }

  @Override
  public void send(WatchUpdate update) {
    all.count(update);
    pending.addUpdates(update);
    pendingBytes += update.getSerializedSize();
    if (pendingBytes >= Limits.PACKED_BYTES) {
      flush();
    }
  }

  @Override
  public void waits(ServedWatch watch) {
    waiting.add(watch);
  }

  @Override
  public void ended(ServedWatch watch) {
    Held held = watches.remove(watch.id());
    if (held != null) {
      held.free().run();
      all.ended(watch);
    }
  }

  /**
   * @param heartbeat whether a second has passed
   */
  void tick(boolean heartbeat) {
    if (heartbeat) {
      visit(unvisited.size());
      unvisited.addAll(watches());
    }
    visit(Math.max(MIN_VISITS, watches.size() / VISIT_TICKS));
    waiting.forEach(ServedWatch::tick);
    waiting.removeIf(watch -> !watch.isWaiting());
    if (handled > 0 && call.isReady()) {
      call.request(handled);
      handled = 0;
    }
    if (pending.getUpdatesCount() > 0 || (heartbeat && call.isReady())) {
      flush();
    }
  }

  private void visit(int most) {
    for (int i = 0; i < most && !unvisited.isEmpty(); i++) {
      unvisited.remove().everySecond();
    }
  }

  List<ServedWatch> watches() {
    return watches.values().stream().map(Held::watch).toList();
  }

  private void flush() {
    WatchResponse response = pending.build();
    pending = WatchResponse.newBuilder();
    pendingBytes = 0;
    if (!closed) {
      call.send(response);
    }
  }

  void close() {
    closed = true;
    watches().forEach(ServedWatch::end);
  }
}
