package io.silkkv.node.serve.access;

import com.google.protobuf.ByteString;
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
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.KvErrors;
import io.silkkv.router.tls.BearerToken;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.NodeTls;
import io.silkkv.router.tls.Peer;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node's access control: the gate of its gRPC services and HTTP routes. Thread-safe. */
public final class AccessControl implements ServerInterceptor, MeterBinder, AutoCloseable {
  /**
   * The node's settings.
   *
   * @param enforce whether this node enforces the rules at once, and has the cluster enable them
   */
  public record Options(boolean enforce, TlsMode tls, ClientAuth clientAuth) {
    public static Options of(NodeConfig config) {
      return new Options(
          config.get(Setting.ACCESS_ENFORCE),
          config.get(Setting.TLS_MODE),
          config.get(Setting.TLS_CLIENT_AUTH));
    }

    /** What a cluster that this node founds keeps in its meta shard: with TLS, enabled rules. */
    public Map<ByteString, ByteString> firstRecords() {
      return tls == TlsMode.REQUIRE
          ? RulesStore.records(
              AccessPolicy.INITIAL.toBuilder().setVersion(1).setEnabled(true).build())
          : Map.of();
    }

    /**
     * Checks these settings against the node's copy of the rules, before it opens a port.
     *
     * @throws ConfigException when they would open a protected cluster
     */
    public void checkAgainst(DataDirectory directory) throws IOException {
      checkAgainst(
          Objects.requireNonNullElse(new RulesFile(directory).read(), AccessPolicy.INITIAL));
    }

    void checkAgainst(AccessRules rules) {
      if (tls != TlsMode.REQUIRE && (rules.getEnabled() || rules.getCredentialsRequired())) {
        throw new ConfigException(
            List.of(
                "tls.mode is "
                    + tls
                    + ", so anybody could pose as a node, but this cluster requires credentials;"
                    + " start the node with the cluster's tls.* settings and tls.mode=require. To"
                    + " do without TLS, run 'silkkv auth disable' first"));
      }
    }
  }

  private static final Duration RATCHET_PERIOD = Duration.ofSeconds(2);

  private final ControlLoop loop;
  private final PolicyCache cache;
  private final AuditLog audit;
  private final AccessService service;
  private final Principal.Checks checks;

  public AccessControl(
      Options options,
      DataDirectory directory,
      RulesStore store,
      FaultHandler faults,
      ControlLoop loop)
      throws IOException {
    this.loop = loop;
    Platform platform = loop.platform();
    InstantSource clock = platform.wallClock();
    this.cache = new PolicyCache(store, new RulesFile(directory), options, faults, loop);
    this.audit =
        new AuditLog(
            directory.mount(),
            directory.root().resolve("audit"),
            AuditLog.FILE_BYTES,
            clock,
            platform);
    this.service = new AccessService(store, cache, options, platform);
    this.checks = new Principal.Checks(cache::policy, audit, clock, platform.nanoTime());
  }

  /** Begins to follow the rules in the meta shard. */
  public void start() {
    cache.start();
    loop.blocking("safeguard", RATCHET_PERIOD, service::mayRaiseSecurity, service::raiseSecurity);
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
        new AuditLog.Origin("", "none", refusal.remote(), port, RelayHeaders.NONE),
        KvErrors.refused(Reason.UNAUTHENTICATED, refusal.reason()));
  }

  /** Whether an HTTP request is served, and with keys. */
  public HttpGate.Verdict check(
      String route, Peer peer, @Nullable String authorization, SocketAddress remote) {
    Principal caller = new Principal(checks, route, peer, authorization, remote, RelayHeaders.NONE);
    return new HttpGate.Verdict(caller.refusal(RequiredPermission.of(route)), caller.isAdmin());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    Principal caller =
        new Principal(
            checks,
            method,
            Peer.of(call.getAttributes()),
            headers.get(BearerToken.HEADER),
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            RelayHeaders.of(call.getMethodDescriptor(), headers));
    RequiredPermission permission = RequiredPermission.of(method);
    ErrorDetail refusal = caller.refusal(permission);
    if (refusal != null) {
      StatusRuntimeException error = KvErrors.toStatus(refusal);
      call.close(error.getStatus(), error.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    Context context = Context.current().withValue(Principal.CURRENT, caller);
    if (RequiredPermission.isMasked(method) && !caller.isNode()) {
      MaskedCall<Q, R> masked = new MaskedCall<>(call, caller);
      return masked.listen(Contexts.interceptCall(context, masked, headers, next));
    }
    if (permission != RequiredPermission.ADMIN) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    AdminCall<Q, R> admin =
        new AdminCall<>(call, caller, RequiredPermission.isAudited(method) ? audit : null);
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
