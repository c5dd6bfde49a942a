package io.silkkv.raftsm.sim;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.silkkv.router.tls.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of one gRPC call. Once a message is dropped, no other arrives, and the call fails after
 * its keepalive time. A task that may block waits for the end of each call that it makes.
 */
final class SimulatedCall<Q, R> extends ClientCall<Q, R> {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int KEEPALIVE_POLLS = 20;
  private static final Duration CRAWL = Duration.ofSeconds(8);

  private final Host client;
  private final Peer caller;
  private final World world;
  private final Ports.@Nullable Port port;
  private final MethodDescriptor<Q, R> method;
  private final boolean crawls;
  private final Served served = new Served();
  private final Inbox<R> responses = new Inbox<>();
  private long pollsLeft;
  private Listener<R> listener;
  private boolean broken;
  private boolean ended;

  /** Messages wait until they are asked for, and the end waits for them. */
  private static final class Inbox<M> {
    final Queue<M> messages = new ArrayDeque<>();
    long wanted;
    @Nullable Runnable end;
    boolean draining;

    void drain(Consumer<M> reader) {
      if (draining) {
        return;
      }
      draining = true;
      try {
        while (wanted > 0 && !messages.isEmpty()) {
          wanted--;
          reader.accept(messages.remove());
        }
      } finally {
        draining = false;
      }
      Runnable last = end;
      if (last != null && messages.isEmpty()) {
        end = null;
        last.run();
      }
    }
  }

  SimulatedCall(
      Host client,
      Peer caller,
      Ports.@Nullable Port port,
      MethodDescriptor<Q, R> method,
      CallOptions options,
      boolean crawls) {
    this.client = client;
    this.caller = caller;
    this.world = client.world();
    this.port = port;
    this.method = method;
    this.crawls = crawls;
    // gRPC counts deadlines in real time. All are whole seconds, so rounding up takes that out.
    Deadline deadline = options.getDeadline();
    this.pollsLeft =
        deadline == null
            ? Long.MAX_VALUE
            : 2 * (deadline.timeRemaining(TimeUnit.MILLISECONDS) / 1_001 + 1);
  }

  @Override
  public void start(Listener<R> responseListener, Metadata headers) {
    listener = responseListener;
    if (port == null || !port.host().isAlive()) {
      broken = true;
      world.after(Duration.ofMillis(1), () -> fail(Status.UNAVAILABLE));
      return;
    }
    toServer(() -> served.begin(headers));
    if (!method.getType().clientSendsOneMessage()) {
      world.after(Duration.ZERO, () -> client.run(listener::onReady));
    }
    world.after(POLL, this::poll);
  }

  private void poll() {
    if (!port.host().isAlive() || !client.isAlive()) {
      fail(Status.UNAVAILABLE);
    } else if (--pollsLeft <= 0) {
      fail(broken ? Status.UNAVAILABLE : Status.DEADLINE_EXCEEDED);
    } else if (!ended) {
      world.after(POLL, this::poll);
    }
  }

  private void fail(Status status) {
    broken = true;
    client.run(() -> end(status, new Metadata()));
    if (port != null) {
      port.host().run(served::cancelled);
    }
  }

  private void end(Status status, Metadata trailers) {
    if (!ended) {
      ended = true;
      responses.end = () -> listener.onClose(status, trailers);
      responses.drain(listener::onMessage);
    }
  }

  private void toServer(Runnable delivery) {
    if (!broken) {
      send(client, port.host(), delivery);
    }
  }

  private void send(Host from, Host to, Runnable delivery) {
    if (!broken && (world.isClientPortCut(from, to) || !world.send(from, to, delivery))) {
      hang();
    }
  }

  /** Nothing overtakes a message that is too large for its link. */
  private void hangIfTooLarge(Object message, Host from, Host to) {
    if (message instanceof MessageLite proto
        && !world.passes(proto.getSerializedSize(), from.name(), to.name())) {
      hang();
    }
  }

  private void hang() {
    broken = true;
    pollsLeft = Math.min(pollsLeft, KEEPALIVE_POLLS);
  }

  @Override
  public void request(int count) {
    responses.wanted += count;
    responses.drain(listener::onMessage);
  }

  @Override
  public void sendMessage(Q message) {
    if (!broken) {
      hangIfTooLarge(message, client, port.host());
    }
    toServer(() -> served.receive(inbox -> inbox.messages.add(message)));
  }

  @Override
  public void halfClose() {
    toServer(() -> served.receive(inbox -> inbox.end = () -> served.handler.onHalfClose()));
    if (client.mayBlock()) {
      long earliest = world.now() + (crawls ? CRAWL.toNanos() : 0);
      client.block(() -> ended && world.now() >= earliest);
      // Its process has died, if this does anything.
      end(Status.CANCELLED, new Metadata());
    }
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    if (!ended) {
      toServer(served::cancelled);
      world.after(Duration.ZERO, () -> client.run(() -> end(Status.CANCELLED, new Metadata())));
    }
  }

  private final class Served extends ServerCall<Q, R> {
    final Inbox<Q> requests = new Inbox<>();
    Context.CancellableContext context;
    ServerCall.Listener<Q> handler;
    boolean over;
    boolean cancelled;

    @SuppressWarnings("unchecked") // Both ends have the same method.
    void begin(Metadata headers) {
      if (!over) {
        var definition =
            (ServerMethodDefinition<Q, R>) port.methods().get(method.getFullMethodName());
        if (definition == null) {
          over = true;
          send(port.host(), client, () -> end(Status.UNIMPLEMENTED, new Metadata()));
          return;
        }
        context = port.context().get().withCancellation();
        context.run(() -> {
          handler = definition.getServerCallHandler().startCall(this, headers);
          handler.onReady();
        });
      }
    }

    void receive(Consumer<Inbox<Q>> change) {
      change.accept(requests);
      if (handler != null && !over) {
        context.run(() -> requests.drain(handler::onMessage));
      }
    }

    void cancelled() {
      if (!over) {
        over = true;
        cancelled = true;
        if (handler != null) {
          context.run(handler::onCancel);
          context.cancel(null);
        }
      }
    }

    @Override
    public void request(int count) {
      requests.wanted += count;
      if (!requests.messages.isEmpty()) {
        world.after(Duration.ZERO, () -> port.host().run(() -> receive(inbox -> {})));
      }
    }

    @Override
    public void sendHeaders(Metadata headers) {
      // Nobody reads them.
    }

    @Override
    public void sendMessage(R message) {
      hangIfTooLarge(message, port.host(), client);
      send(
          port.host(),
          client,
          () -> {
            if (!ended) {
              responses.messages.add(message);
              responses.drain(listener::onMessage);
            }
          });
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!over) {
        over = true;
        send(port.host(), client, () -> end(status, trailers));
        world.after(
            Duration.ZERO, () -> port.host().run(() -> context.run(() -> handler.onComplete())));
      }
    }

    @Override
    public Attributes getAttributes() {
      return Attributes.newBuilder().set(Peer.KEY, caller).build();
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }
  }
}
