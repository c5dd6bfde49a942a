package io.silkkv.router.names;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientTransportFilter;
import io.grpc.CompositeCallCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.AdminGrpc;
import io.silkkv.v1.Applied;
import io.silkkv.v1.GetShardMapRequest;
import io.silkkv.v1.GetShardMapResponse;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A channel of a client or command, whose calls reach only the cluster of a {@link ClusterPin}.
 *
 * <p>No call is sent over a connection before the node at its other end has said which cluster it
 * belongs to. Nodes of every release answer that identity query. Each call also names the cluster
 * in its headers, because a proxy may pass the calls of one connection to several nodes. After a
 * mismatch the channel drops the connection, so that the next call resolves the host name again.
 *
 * <p>Thread-safe.
 */
public final class ClusterChannel extends ManagedChannel {
  private static final Attributes.Key<Connection> CONNECTION =
      Attributes.Key.create("silkkv-connection");
  private static final Metadata.Key<String> UNSENT =
      Metadata.Key.of("silkkv-unsent", Metadata.ASCII_STRING_MARSHALLER);
  private static final GetShardMapRequest IDENTITY_QUERY =
      GetShardMapRequest.newBuilder().setIdentityOnly(true).setLeadersByGroup(true).build();

  /** How long the identity query may take. The calls that wait for it have their own deadlines. */
  private static final long QUERY_SECONDS = 30;

  /** Reads that a node also gets while it has no shard map: they tell an operator why. */
  private static final Set<String> BEFORE_FIRST_MAP =
      Set.of(
          AdminGrpc.getGetNodeStatusMethod().getFullMethodName(),
          AdminGrpc.getGetEventsMethod().getFullMethodName());

  private final ManagedChannel channel;
  private final ClusterPin pin;

  /** The context of all identity queries. gRPC closes no connection while a call waits for one. */
  private final Context.CancellableContext queries = Context.ROOT.withCancellation();

  private ClusterChannel(ManagedChannel channel, ClusterPin pin) {
    this.channel = channel;
    this.pin = pin;
  }

  /** Builds the channel to a {@link NodeResolver#target}. */
  public static <T extends ManagedChannelBuilder<T>> ManagedChannel build(
      T builder, ClusterPin pin) {
    ClientTransportFilter marker =
        new ClientTransportFilter() {
          @Override
          public Attributes transportReady(Attributes attributes) {
            return attributes.toBuilder().set(CONNECTION, new Connection()).build();
          }
        };
    return new ClusterChannel(NodeResolver.in(builder).addTransportFilter(marker).build(), pin);
  }

  /** The trailers of a call that has not left this process. */
  public static Metadata unsent() {
    Metadata trailers = new Metadata();
    trailers.put(UNSENT, "1");
    return trailers;
  }

  /** Whether a failed call has certainly not left this process. */
  public static boolean wasUnsent(@Nullable Metadata trailers) {
    return trailers != null && trailers.containsKey(UNSENT);
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    Gate gate = new Gate();
    CallCredentials own = options.getCredentials();
    CallCredentials all = own == null ? gate : new CompositeCallCredentials(own, gate);
    return new SimpleForwardingClientCall<>(
        channel.newCall(method, options.withCallCredentials(all))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(gate.explaining(listener), headers);
      }
    };
  }

  /** Completes if the node at the other end belongs to the cluster. */
  private void ask(Connection connection, CompletableFuture<Void> checked) {
    CallOptions options =
        CallOptions.DEFAULT
            .withCallCredentials(connection)
            .withDeadlineAfter(QUERY_SECONDS, TimeUnit.SECONDS);

    ClientCalls.asyncUnaryCall(
        channel.newCall(AdminGrpc.getGetShardMapMethod(), options),
        IDENTITY_QUERY,
        new Answer(checked));
  }

  /** Checks a node's answer to the identity query. */
  private final class Answer implements StreamObserver<GetShardMapResponse> {
    private final CompletableFuture<Void> checked;
    private boolean answered;

    Answer(CompletableFuture<Void> checked) {
      this.checked = checked;
    }

    @Override
    public void onNext(GetShardMapResponse answer) {
      answered = true;
      String mismatch = pin.admit(ClusterIdentity.of(answer));
      if (mismatch == null) {
        checked.complete(null);
      } else {
        // The calls fail only once the connection is gone, or a retry could get it again. gRPC
        // drops it later if another thread is at work in the channel.
        channel.notifyWhenStateChanged(
            ConnectivityState.READY,
            () -> checked.completeExceptionally(Addressee.wrongCluster(mismatch)));
        channel.enterIdle();
      }
    }

    @Override
    public void onError(Throwable failure) {
      checked.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      if (!answered) {
        onError(Status.UNAVAILABLE.withDescription("the node names no cluster").asException());
      }
    }
  }

  /**
   * One connection. As the credentials of its identity query, it keeps that off any other
   * connection.
   */
  private static final class Connection extends CallCredentials {
    /** The latest identity query; null before the first. One that has failed is asked again. */
    @GuardedBy("this")
    private @Nullable CompletableFuture<Void> checked;

    CompletableFuture<Void> check(Consumer<CompletableFuture<Void>> ask) {
      CompletableFuture<Void> next;
      synchronized (this) {
        if (checked != null && !checked.isCompletedExceptionally()) {
          return checked;
        }
        next = new CompletableFuture<>();
        checked = next;
      }
      ask.accept(next);
      return next;
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
      if (equals(request.getTransportAttrs().get(CONNECTION))) {
        call.apply(new Metadata());
      } else {
        call.fail(Status.UNAVAILABLE.withDescription("the other side closed the connection"));
      }
    }
  }

  /**
   * Holds one call until its connection is checked. Credentials are the only hook that gRPC runs
   * after it has chosen the connection and before it sends anything.
   */
  private final class Gate extends CallCredentials {
    // Written before the call is released or failed, and read when it has ended.
    private volatile boolean passed;
    private volatile @Nullable Throwable obstacle;

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
      Connection connection = Objects.requireNonNull(request.getTransportAttrs().get(CONNECTION));
      var _ =
          connection
              .check(next -> queries.run(() -> ask(connection, next)))
              .whenComplete((same, failure) -> {
                if (failure == null || passesUnchecked(request, failure)) {
                  passed = true;
                  call.apply(Addressee.headers(pin.identity()));
                } else {
                  obstacle = failure;
                  call.fail(Status.UNAVAILABLE);
                }
              });
    }

    private static boolean passesUnchecked(RequestInfo request, Throwable failure) {
      return BEFORE_FIRST_MAP.contains(request.getMethodDescriptor().getFullMethodName())
          && KvErrors.fromStatus(failure).getApplied() == Applied.NEVER
          && !Addressee.isWrongCluster(Status.trailersFromThrowable(failure));
    }

    /** A call that was held in vain fails as the identity query did. */
    <A> ClientCall.Listener<A> explaining(ClientCall.Listener<A> listener) {
      return new SimpleForwardingClientCallListener<>(listener) {
        @Override
        public void onClose(Status status, Metadata trailers) {
          if (Addressee.isWrongNode(trailers)) {
            channel.enterIdle();
          }
          Throwable failure = obstacle;
          Metadata details = failure == null ? null : Status.trailersFromThrowable(failure);
          if (details != null) {
            trailers.merge(details);
          }
          if (!passed) {
            trailers.merge(unsent());
          }
          super.onClose(failure == null ? status : Status.fromThrowable(failure), trailers);
        }
      };
    }
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  @Override
  public void resetConnectBackoff() {
    channel.resetConnectBackoff();
  }

  @Override
  public void enterIdle() {
    channel.enterIdle();
  }

  @Override
  public ManagedChannel shutdown() {
    channel.shutdown();
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    channel.shutdownNow();
    queries.close();
    return this;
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
