package io.silkkv.node.control;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.silkkv.node.admin.Health;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.shard.ShardMapHolder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link NodeState} current, and tells its changes to the log and to gRPC's health
 * service. It also notices when the cluster has forgotten the node. Thread-safe.
 */
public final class Readiness {
  /** The node's own, because this line of its log is the one that scripts wait for. */
  private static final Logger LOG = LoggerFactory.getLogger("io.silkkv.node.KvNode");

  private static final Duration PERIOD = Duration.ofMillis(100);

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> forgotten = new CompletableFuture<>();
  private final HealthStatusManager grpc = new HealthStatusManager();
  private final String peerId;
  private final ShardMapHolder maps;
  private final CatchUp catchUp;
  private final LeaderContact contact;
  private final NodeState state;

  /** As of the last step; confined to the loop's thread. */
  private boolean wasReady;

  public Readiness(
      String peerId, ShardMapHolder maps, CatchUp catchUp, LeaderContact contact, NodeState state) {
    this.peerId = peerId;
    this.maps = maps;
    this.catchUp = catchUp;
    this.contact = contact;
    this.state = state;
    state.require("contact", "reaches a leader", contact::problem);
  }

  public void start(ControlLoop loop) {
    // Goes on for replicas that come later.
    loop.blocking("catch-up", PERIOD, catchUp::isDue, catchUp::look);
    loop.every("leader contact", LeaderContact.TICK, contact::tick);
    loop.every("readiness", PERIOD, this::step);
  }

  private void step() {
    Health health = publish();
    if (health.ready() && !ready.isDone()) {
      catchUp.started();
      ready.complete(null);
      LOG.info("ready");
    } else if (health.ready() && !wasReady) {
      LOG.info("can serve again");
    } else if (!health.ready() && wasReady && !state.isStopping()) {
      LOG.warn("cannot serve: {}", String.join("; ", health.problems()));
    }
    wasReady = health.ready();
    if (maps.map().hasForgotten(peerId)) {
      forgotten.complete(null);
    }
  }

  /** One at a time, so that no older answer replaces a newer one. */
  @CanIgnoreReturnValue
  private synchronized Health publish() {
    Health health = state.health();
    grpc.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        health.ready() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    return health;
  }

  /** {@code grpc.health.v1.Health}. A call begins with a new look, as one of /readyz does. */
  public BindableService service() {
    ServerInterceptor look =
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            publish();
            return next.startCall(call, headers);
          }
        };
    return () -> ServerInterceptors.intercept(grpc.getHealthService(), look);
  }

  /** The node stops, and those who watch it hear that now. */
  public void stopping() {
    state.stopping();
    publish();
  }

  /** Completes when the node is ready for the first time. */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  public CompletableFuture<Void> forgotten() {
    return forgotten;
  }
}
