package io.silkkv.node.serve.watch;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchPosition;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WatchUpdate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client of one watch, which keeps its cursor and what it has got. */
public final class ModelWatcher {
  final List<List<WatchChange>> updates = new ArrayList<>();
  WatchCursor cursor;
  @Nullable ErrorDetail error;
  @Nullable ErrorDetail denial;
  boolean reads = true;
  boolean caughtUp;

  /** How often its permissions were checked. */
  int checks;

  /** The number of batches before it was first open; -1 until then. */
  int openedAt = -1;

  private final ModelCluster cluster;
  private @Nullable WatchSession session;
  private String node = "";

  ModelWatcher(ModelCluster cluster, String key, boolean prefix) {
    this.cluster = cluster;
    this.cursor =
        WatchCursor.newBuilder().setKey(ByteString.copyFromUtf8(key)).setPrefix(prefix).build();
  }

  /** As the SDK does. */
  void connect(String to, int credit) {
    connect(to, WatchRequest.newBuilder().setCreditBytes(credit).setAddsCredit(true));
  }

  void connect(String to, WatchRequest.Builder request) {
    disconnect();
    node = to;
    error = null;
    caughtUp = false;
    session = new WatchSession(cluster.watches(to), new Call());
    cluster.watches(to).add(session);
    session.handle(request.setOpen(cursor).build());
  }

  /** More watches of the same keys on its stream. */
  void openMore(int count) {
    for (int id = 1; session != null && id <= count; id++) {
      session.handle(
          WatchRequest.newBuilder()
              .setWatchId(id)
              .setOpen(cursor.toBuilder().clearPositions().clearClusterId())
              .build());
    }
  }

  void grant(int credit) {
    if (session != null) {
      session.handle(WatchRequest.newBuilder().setCreditBytes(credit).build());
    }
  }

  void halfClose() {
    if (session != null) {
      session.halfClosed();
    }
  }

  void disconnect() {
    if (session != null) {
      cluster.watches(node).remove(session);
      session = null;
    }
  }

  private void take(WatchUpdate update) {
    error = update.hasError() ? update.getError() : error;
    caughtUp |= update.getCaughtUp();
    if (update.hasOpened()) {

      openedAt = openedAt < 0 ? cluster.batches.size() : openedAt;
    }
    if (update.getChangesCount() > 0) {
      updates.add(update.getChangesList());
    }
    cursor = advanced(cursor, update);
  }

  /** What a client makes of its cursor after an update. */
  public static WatchCursor advanced(WatchCursor before, WatchUpdate update) {
    WatchCursor cursor = update.hasOpened() ? update.getOpened() : before;
    List<WatchPosition> positions = new ArrayList<>(cursor.getPositionsList());
    for (WatchPosition newer : update.getPositionsList()) {
      positions.removeIf(old ->
          KeyOrder.isBefore(old.getStart(), newer.getEnd())
              && KeyOrder.isBefore(newer.getStart(), old.getEnd()));
      positions.add(newer);
    }
    positions.sort(Comparator.comparing(WatchPosition::getStart, KeyOrder::compare));
    return cursor.toBuilder().clearPositions().addAllPositions(positions).build();
  }

  private final class Call implements WatchSession.Call {
    @Override
    public boolean isReady() {
      return reads;
    }

    @Override
    public void send(WatchResponse response) {
      response.getUpdatesList().forEach(ModelWatcher.this::take);
    }

    @Override
    public void request(int count) {}

    @Override
    public @Nullable ErrorDetail refusal(StreamCall read) {
      checks++;
      return denial;
    }

    @Override
    public Runnable reserve(long bytes) {
      return () -> {};
    }
  }
}
