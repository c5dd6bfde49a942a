package io.silkkv.ops.admin;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.silkkv.router.names.ClusterChannel;
import org.jspecify.annotations.Nullable;

/**
 * Stands for an address that the user keeps the command from. Its calls fail as those to a node out
 * of reach do, so they turn to a relay. Thread-safe.
 */
final class ForbiddenChannel extends Channel {
  private final String address;

  ForbiddenChannel(String address) {
    this.address = address;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new ClientCall<>() {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        listener.onClose(
            Status.UNAVAILABLE.withDescription("not called directly (--endpoints-only)"),
            ClusterChannel.unsent());
      }

      @Override
      public void request(int messages) {}

      @Override
      public void sendMessage(Q message) {}

      @Override
      public void halfClose() {}

      @Override
      public void cancel(@Nullable String message, @Nullable Throwable cause) {}
    };
  }

  @Override
  public String authority() {
    return address;
  }
}
