package io.silkkv.node.access;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.storage.DataDirectory;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.BearerToken;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.InstantSource;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A node's access control: the gate of its gRPC services and HTTP routes. Thread-safe. */
public final class AccessControl implements ServerInterceptor, MeterBinder, AutoCloseable {
  /**
   * The node's settings.
   *
   * @param enforce whether the rules hold even when they are not enabled
   */
  public record Options(boolean enforce, TlsMode tls) {}

  private final PolicyCache cache;
  private final AuditLog audit;
  private final AccessService service;
  private final Caller.Checks checks;

  public AccessControl(Options options, DataDirectory directory, RulesStore store, ControlLoop loop)
      throws IOException {
    Platform platform = loop.platform();
    InstantSource clock = platform.wallClock();
    this.cache = new PolicyCache(store, new RulesFile(directory), options, loop);
    this.audit =
        new AuditLog(
            directory.mount(),
            directory.root().resolve("audit"),
            AuditLog.FILE_BYTES,
            clock,
            platform);
    this.service = new AccessService(store, cache, options, platform);
    this.checks = new Caller.Checks(cache::policy, audit, clock, platform.nanoTime());
  }

  /** Begins to follow the rules in the meta shard. */
  public void start() {
    cache.start();
  }

  /** {@code silkkv.v1.Access}. */
  public BindableService service() {
    return service;
  }

  /** Why the node is not ready; empty when it is. */
  public String problem() {
    return cache.policy().confirmed() ? "" : "not read yet";
  }

  /** Audits a connection that TLS refused. */
  public void refused(NodeTls.Refusal refusal) {
    String port = refusal.port().name().toLowerCase(Locale.ROOT) + " port";
    audit.refused(
        new AuditLog.Origin("", "none", refusal.remote(), port, Relaying.NONE),
        KvErrors.refused(Reason.UNAUTHENTICATED, refusal.reason()));
  }

  /** Why an HTTP request is refused; null when it is served. */
  public @Nullable ErrorDetail check(
      String route, Peer peer, @Nullable String authorization, SocketAddress remote) {
    return new Caller(checks, route, peer, authorization, remote, Relaying.NONE)
        .refusal(Right.of(route));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    Caller caller =
        new Caller(
            checks,
            method,
            Peer.of(call.getAttributes()),
            headers.get(BearerToken.HEADER),
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            Relaying.of(call.getMethodDescriptor(), headers));
    Right right = Right.of(method);
    ErrorDetail refusal = caller.refusal(right);
    if (refusal != null) {
      StatusRuntimeException error = KvErrors.toStatus(refusal);
      call.close(error.getStatus(), error.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    Context context = Context.current().withValue(Caller.CURRENT, caller);
    if (right != Right.ADMIN) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    AdminCall<Q, R> admin = new AdminCall<>(call, caller, Right.isAudited(method) ? audit : null);
    return admin.listen(Contexts.interceptCall(context, admin, headers, next));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("silkkv.access.enforced", () -> cache.policy().enforced() ? 1 : 0)
        .description("Whether this node enforces users and roles")
        .register(registry);
    Gauge.builder("silkkv.access.rules.age.seconds", cache::ageSeconds)
        .description("Time since this node read the users and roles that it enforces")
        .register(registry);
    FunctionCounter.builder("silkkv.access.refusals", audit, AuditLog::refusals)
        .description("Calls and connections that were refused for their credentials or permissions")
        .register(registry);
    FunctionCounter.builder("silkkv.audit.dropped", audit, AuditLog::dropped)
        .description("Lines that the audit log did not write")
        .register(registry);
  }

  @Override
  public void close() {
    service.close();
    audit.close();
  }
}
