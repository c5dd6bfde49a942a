package io.silkkv.ops.chaos.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A connection whose streams sometimes stall, as TCP does after a loss. What the client has sent
 * then arrives late but in order, even if the client has given the stream up.
 */
final class StallingChannel extends ManagedChannel {
  private final ManagedChannel channel;
  private final World world;
  private final BooleanSupplier stalls;

  /**
   * @param stalls is asked before each message
   */
  StallingChannel(ManagedChannel channel, World world, BooleanSupplier stalls) {
    this.channel = channel;
    this.world = world;
    this.stalls = stalls;
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
      private long stalledUntil;

      @Override
      public void sendMessage(Q message) {
        if (stalledUntil < world.now() && stalls.getAsBoolean()) {
          stalledUntil = world.now() + world.between(1, 3_000).toNanos();
        }
        send(() -> super.sendMessage(message));
      }

      @Override
      public void halfClose() {
        send(super::halfClose);
      }

      @Override
      public void cancel(String message, Throwable cause) {
        send(() -> super.cancel(message, cause));
      }

      private void send(Runnable frame) {
        world.after(Duration.ofNanos(stalledUntil - world.now()), frame);
      }
    };
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  @Override
  public ManagedChannel shutdown() {
    return channel.shutdown();
  }

  @Override
  public ManagedChannel shutdownNow() {
    return channel.shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return channel.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return channel.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return channel.awaitTermination(timeout, unit);
  }
}
