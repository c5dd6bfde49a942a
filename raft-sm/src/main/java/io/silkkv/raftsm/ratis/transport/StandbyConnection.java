package io.silkkv.raftsm.ratis.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the connection of entries to a peer open, so that a follower which is elected need not wait
 * for the handshakes of TCP, TLS and HTTP/2. It connects whenever the connection of heartbeats has,
 * which the pulse sees to. A peer closes a connection without calls ({@link ConnectionLimit}), so
 * this holds one on which nothing is ever sent. Thread-safe.
 */
final class StandbyConnection {
  private final ManagedChannel entries;

  @GuardedBy("this")
  private @Nullable ClientCall<byte[], byte[]> held;

  private StandbyConnection(ManagedChannel entries) {
    this.entries = entries;
  }

  /** Goes on until the channel of entries is shut down. */
  static void keep(ManagedChannel entries, ManagedChannel heartbeats) {
    StandbyConnection standby = new StandbyConnection(entries);
    when(heartbeats, ConnectivityState.READY, standby::hold);
    // An open call would delay the closing.
    when(entries, ConnectivityState.SHUTDOWN, standby::release);
  }

  /** Runs an action each time that a channel is seen to have entered a state. */
  private static void when(ManagedChannel channel, ConnectivityState wanted, Runnable action) {
    ConnectivityState state = channel.getState(false);
    if (state == wanted) {
      action.run();
    }
    if (state != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(state, () -> when(channel, wanted, action));
    }
  }

  private synchronized void hold() {
    entries.resetConnectBackoff();
    if (held == null && !entries.isShutdown()) {
      ClientCall<byte[], byte[]> call =
          entries.newCall(LeaderCheckService.ASK, CallOptions.DEFAULT.withWaitForReady());
      held = call;
      call.start(new Ending(), new Metadata());
    }
  }

  private synchronized void release() {
    if (held != null) {
      held.cancel("the channel is closing", null);
    }
  }

  private synchronized void ended(boolean again) {
    held = null;
    if (again) {
      hold();
    }
  }

  /** Only a call that the peer had taken is repeated at once, so a refusal causes no loop. */
  private final class Ending extends ClientCall.Listener<byte[]> {
    private boolean taken;

    @Override
    public void onHeaders(Metadata headers) {
      taken = true;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended(taken);
    }
  }
}
