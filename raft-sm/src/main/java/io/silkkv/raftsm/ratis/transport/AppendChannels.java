package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the streams of log entries to one peer over several connections. Ratis has one for all
 * groups, so one event loop on each side would carry all their entries. A group has one stream at a
 * time, which keeps its entries in order. Further connections open on demand, and close with Ratis'
 * own. Must be the innermost interceptor. Thread-safe.
 */
final class AppendChannels implements ClientInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(AppendChannels.class);
  private static final int MAX_CHANNELS = 16;

  /** A channel to the peer, with the object whose closing ends it. */
  record Owned(ManagedChannel channel, Closeable owner) {}

  /** Makes one more channel to the same peer, without waiting for the network. */
  interface Opener {
    Owned open() throws IOException;
  }

  private record Use(ManagedChannel channel, AtomicInteger streams) {}

  private final ManagedChannel first;
  private final Opener opener;
  private final int limit;

  @GuardedBy("this")
  private final List<Use> uses = new ArrayList<>();

  /**
   * @param first Ratis' own channel
   */
  AppendChannels(ManagedChannel first, Opener opener, int processors) {
    this.first = first;
    this.opener = opener;
    this.limit = Math.min(MAX_CHANNELS, processors / 2);
    uses.add(new Use(first, new AtomicInteger()));
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    if (limit < 2 || !QuickAppends.appends(method)) {
      return next.newCall(method, options);
    }
    Use use = takeLeastUsed();
    // After a failed stream, Ratis does this only for its own channel.
    use.channel().resetConnectBackoff();
    return new SimpleForwardingClientCall<>(use.channel().newCall(method, options)) {
      @Override
      public void start(Listener<R> appender, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(appender) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                use.streams().decrementAndGet();
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  private synchronized Use takeLeastUsed() {
    Use leastUsed = Collections.min(uses, Comparator.comparingInt(use -> use.streams().get()));
    if (leastUsed.streams().get() > 0 && uses.size() < limit && !first.isShutdown()) {
      try {
        Owned further = opener.open();
        closeWithFirst(further, ConnectivityState.IDLE);
        leastUsed = new Use(further.channel(), new AtomicInteger());
        uses.add(leastUsed);
      } catch (IOException e) {
        LOG.warn(
            "groups share a connection to {}, because no further one opens", first.authority(), e);
      }
    }
    leastUsed.streams().incrementAndGet();
    return leastUsed;
  }

  private void closeWithFirst(Owned further, ConnectivityState seen) {
    first.notifyWhenStateChanged(
        seen,
        () -> {
          ConnectivityState state = first.getState(false);
          if (state == ConnectivityState.SHUTDOWN) {
            further.channel().shutdownNow();
            IOUtils.cleanup(LOG, further.owner());
          } else {
            closeWithFirst(further, state);
          }
        });
  }
}
