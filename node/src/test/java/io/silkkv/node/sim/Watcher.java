package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.silkkv.node.serve.watch.ModelWatcher;
import io.silkkv.raftsm.sim.World;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchChange;
import io.silkkv.v1.WatchCursor;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WatchUpdate;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Watches all keys, through one node after the other. It must see each write once, and in order.
 */
final class Watcher {
  private static final WatchCursor NEW = WatchCursor.newBuilder().setPrefix(true).build();

  /** A node sends something every second. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  private final SimulatedCluster cluster;
  private final World world;
  private final Map<ByteString, Key> keys = new LinkedHashMap<>();

  /** The last write that was seen. A key is missing until a change shows where it stands. */
  private final Map<ByteString, Long> seen = new HashMap<>();

  private WatchCursor cursor = NEW;
  private @Nullable ClientCall<WatchRequest, WatchResponse> call;
  private long heardAt;

  Watcher(SimulatedCluster cluster, List<Key> keys) {
    this.cluster = cluster;
    this.world = cluster.world;
    keys.forEach(key -> this.keys.put(key.name, key));
    world.every(() -> Duration.ofMillis(500), this::look);
  }

  /** A key of which it lacks acknowledged writes. */
  Optional<Key> lag() {
    return keys.values().stream()
        .filter(key -> seen.getOrDefault(key.name, Long.MAX_VALUE) < key.acknowledged())
        .findFirst();
  }

  private void look() {
    if (call != null
        && (world.since(heardAt).compareTo(SILENCE) > 0 || world.random().nextInt(100) == 0)) {
      disconnect();
    }
    if (call == null) {
      connect();
    }
  }

  private void disconnect() {
    call.cancel("moving on", null);
    call = null;
  }

  private void connect() {
    var opened =
        cluster
            .to(world.any(cluster.nodes))
            .newCall(WatchGrpc.getStreamMethod(), CallOptions.DEFAULT);
    call = opened;
    heardAt = world.now();
    opened.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            for (WatchUpdate update : response.getUpdatesList()) {
              if (opened.equals(call)) {
                take(update);
              }
            }
            heardAt = world.now();
          }
        },
        new Metadata());
    opened.request(Integer.MAX_VALUE);
    opened.sendMessage(WatchRequest.newBuilder().setOpen(cursor).setCreditBytes(1 << 28).build());
  }

  private void take(WatchUpdate update) {
    update.getChangesList().stream()
        .filter(change -> keys.containsKey(change.getKey()))
        .forEach(this::judge);
    cursor = ModelWatcher.advanced(cursor, update);
    if (update.hasError()) {
      world.note("the watch ends with " + update.getError().getReason());
      if (update.getError().getReason() == Reason.HISTORY_LOST) {
        cursor = NEW;
        seen.clear();
      }
      disconnect();
    }
  }

  private void judge(WatchChange change) {
    Key key = keys.get(change.getKey());
    Long last = seen.get(key.name);
    String value = change.getValue().toStringUtf8().trim();
    if (last == null) {
      if (change.getKind() == WatchChange.Kind.PUT) {
        seen.put(key.name, Long.parseLong(value));
      }
    } else if (change.getKind() == WatchChange.Kind.EXPIRE) {
      if (!key.mayHaveExpired(last)) {
        world.found("early expiry: a watch saw write " + last + " of " + key + " expire");
      }
    } else if (change.getValue().equals(key.value(last + 1))) {
      seen.put(key.name, last + 1);
    } else {
      world.found("gap in a watch: after write " + last + " of " + key + " came '" + value + "'");
    }
  }
}
