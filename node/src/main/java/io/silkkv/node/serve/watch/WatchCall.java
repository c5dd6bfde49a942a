package io.silkkv.node.serve.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.transport.InboundCall;
import io.silkkv.node.serve.access.Confinement;
import io.silkkv.node.serve.access.Principal;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.WatchRequest;
import io.silkkv.v1.WatchResponse;
import io.silkkv.v1.WatchUpdate;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call of {@code ServedWatch.Stream}. It passes what gRPC brings to the watch thread. */
final class WatchCall implements StreamObserver<WatchRequest>, WatchSession.Call {
  /** That may wait for the watch thread. */
  private static final int REQUESTS = 64;

  private final ServerCallStreamObserver<WatchResponse> out;
  private final ServedWatches watches;
  private final Executor loop;
  private final InboundCall inbound = InboundCall.current();
  private final @Nullable Principal caller = Principal.current();
  private final WatchSession session;

  private WatchCall(
      ServerCallStreamObserver<WatchResponse> out, ServedWatches watches, Executor loop) {
    this.out = out;
    this.watches = watches;
    this.loop = loop;
    this.session = new WatchSession(watches, this);
  }

  /** To be called while gRPC sets the call up. */
  static WatchCall start(
      ServerCallStreamObserver<WatchResponse> out, ServedWatches watches, Executor loop) {
    WatchCall call = new WatchCall(out, watches, loop);
    out.disableAutoRequest();
    out.setOnCancelHandler(call::end);
    out.setOnCloseHandler(call::end);
    loop.execute(() -> watches.add(call.session));
    out.request(REQUESTS);
    return call;
  }

  @Override
  public void onNext(WatchRequest request) {
    Account.Reservation memory = inbound.account().open();
    memory.add(request.getSerializedSize());
    loop.execute(() -> {
      try (memory) {
        session.handle(request);
      }
    });
  }

  @Override
  public void onError(Throwable failure) {
    end();
  }

  /** A client that has no more requests still gets its updates. */
  @Override
  public void onCompleted() {
    loop.execute(session::halfClosed);
  }

  private void end() {
    loop.execute(() -> watches.remove(session));
  }

  @Override
  public boolean isReady() {
    return out.isReady();
  }

  @Override
  public void send(WatchResponse response) {
    try {
      out.onNext(masked(response));
    } catch (IllegalStateException refusedAtAdmission) {
      end();
    }
  }

  /** Changes and positions lie within their watch, but an error may name any key. */
  private WatchResponse masked(WatchResponse response) {
    if (caller == null
        || caller.confinement() == null
        || response.getUpdatesList().stream().noneMatch(WatchUpdate::hasError)) {
      return response;
    }
    WatchResponse.Builder masked = response.toBuilder();
    for (WatchUpdate.Builder update : masked.getUpdatesBuilderList()) {
      if (update.hasError()) {
        update.setError(Confinement.masked(update.getError(), Stream.empty()));
      }
    }
    return masked.build();
  }

  @Override
  public void request(int count) {
    out.request(count);
  }

  @Override
  public @Nullable ErrorDetail refusal(StreamCall read) {
    return caller == null ? null : caller.refusal(read, RequestHeader.getDefaultInstance());
  }

  @Override
  public @Nullable Runnable reserve(long bytes) {
    Account.Reservation memory = inbound.account().open();
    return memory.tryAdd(bytes) ? memory::close : null;
  }
}
