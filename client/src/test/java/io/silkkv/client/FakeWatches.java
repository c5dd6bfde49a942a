package io.silkkv.client;

import io.grpc.stub.StreamObserver;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import io.silkkv.v1.WatchGrpc;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WatchUpdate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The watches of a {@link FakeNode}, which see no changes. Guarded by its own monitor. */
final class FakeWatches extends WatchGrpc.WatchImplBase {
  private final Map<String, Opened> byKey = new HashMap<>();
  private final Set<String> refused = new HashSet<>();
  private Runnable insteadOfOpening;

  private record Opened(long id, StreamObserver<WatchResponse> out) {
    void send(WatchUpdate.Builder update) {
      out.onNext(WatchResponse.newBuilder().addUpdates(update.setWatchId(id)).build());
    }
  }

  /** Those that were ever asked for. */
  synchronized Set<String> keys() {
    return Set.copyOf(byKey.keySet());
  }

  /** Ends a key's watch and all its later ones, as a node does that reaches no replica. */
  synchronized void refuse(String key) {
    refused.add(key);
    byKey
        .get(key)
        .send(WatchUpdate.newBuilder().setError(KvErrors.refused(Reason.UNAVAILABLE, "cut off")));
  }

  /** From now on no watch gets an answer. */
  synchronized void insteadOfOpening(Runnable task) {
    insteadOfOpening = task;
  }

  private synchronized void open(WatchRequest request, StreamObserver<WatchResponse> out) {
    String key = request.getOpen().getKey().toStringUtf8();
    Opened watch = new Opened(request.getWatchId(), out);
    byKey.put(key, watch);
    if (insteadOfOpening != null) {
      insteadOfOpening.run();
    } else if (refused.contains(key)) {
      refuse(key);
    } else {
      watch.send(WatchUpdate.newBuilder().setOpened(request.getOpen()));
    }
  }

  @Override
  public StreamObserver<WatchRequest> stream(StreamObserver<WatchResponse> out) {
    return new StreamObserver<>() {
      @Override
      public void onNext(WatchRequest request) {
        if (request.hasOpen()) {
          open(request, out);
        }
      }

      @Override
      public void onError(Throwable cancelled) {}

      @Override
      public void onCompleted() {}
    };
  }
}
