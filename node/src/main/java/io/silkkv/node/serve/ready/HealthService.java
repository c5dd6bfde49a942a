package io.silkkv.node.serve.ready;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.function.Supplier;

/** {@code grpc.health.v1.Health}: says what /readyz says. Thread-safe. */
public final class HealthService implements BindableService {
  private final HealthStatusManager statuses = new HealthStatusManager();
  private final Supplier<HealthReport> node;

  public HealthService(Supplier<HealthReport> node) {
    this.node = node;
  }

  /**
   * Asks the node, and tells a change to those who watch. One poll at a time, so that no older
   * answer replaces a newer one.
   */
  @CanIgnoreReturnValue
  public synchronized HealthReport poll() {
    HealthReport health = node.get();
    statuses.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        health.ready() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    return health;
  }

  /** Each call begins with a poll, as one of /readyz does. */
  @Override
  public ServerServiceDefinition bindService() {
    return ServerInterceptors.intercept(
        statuses.getHealthService(),
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            poll();
            return next.startCall(call, headers);
          }
        });
  }
}
