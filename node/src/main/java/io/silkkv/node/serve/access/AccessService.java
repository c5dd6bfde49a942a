package io.silkkv.node.serve.access;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.cluster.map.MetaStore;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.FeatureLevel;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ShardMap;
import io.silkkv.router.tls.ClientAuth;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.AccessGrpc;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.AccessToken;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ChangeRulesRequest;
import io.silkkv.v1.ChangeRulesResponse;
import io.silkkv.v1.CreateTokenRequest;
import io.silkkv.v1.CreateTokenResponse;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetRulesRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RefreshRulesRequest;
import io.silkkv.v1.RefreshRulesResponse;
import io.silkkv.v1.WhoAmIRequest;
import io.silkkv.v1.WhoAmIResponse;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code silkkv.v1.Access}. Changes wait for other nodes, one by one on their own thread. */
final class AccessService extends AccessGrpc.AccessImplBase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AccessService.class);
  private static final int WAITING_CHANGES = 256;

  private final RulesStore store;
  private final PolicyCache cache;

  private final AccessControl.Options options;
  private final InstantSource clock;
  private final ExecutorService changes;

  AccessService(
      RulesStore store, PolicyCache cache, AccessControl.Options options, Platform platform) {
    this.store = store;
    this.cache = cache;

    this.options = options;
    this.clock = platform.wallClock();
    this.changes = platform.pool("silkkv-access-change", 1, WAITING_CHANGES);
  }

  @Override
  public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> out) {
    Principal caller = Objects.requireNonNull(Principal.current());
    WhoAmIResponse.Builder answer =
        WhoAmIResponse.newBuilder().setEnabled(cache.policy().enforced()).setNode(caller.isNode());
    User user = caller.user();
    if (user != null) {
      answer.setUser(user.name()).addAllRoles(user.roles()).addAllGrants(user.grants());
      user.limiters().forEach(each -> answer.putLimits(each.role(), each.limits()));
    }
    out.onNext(answer.build());
    out.onCompleted();
  }

  @Override
  public void getRules(GetRulesRequest request, StreamObserver<AccessRules> out) {
    answer(
        out,
        cache
            .refresh()
            .thenApply(policy -> policy.rules().toBuilder().setEnabled(policy.enforced()).build()));
  }

  @Override
  public void refreshRules(RefreshRulesRequest request, StreamObserver<RefreshRulesResponse> out) {
    RefreshRulesResponse response =
        RefreshRulesResponse.newBuilder()
            .setTlsRequired(options.tls() == TlsMode.REQUIRE)
            .setEnforcedBySetting(options.enforce())
            .setCertificateRequired(options.clientAuth() == ClientAuth.REQUIRED)
            .build();
    if (request.hasNewer()) {
      changes.execute(() -> store.storeIfNewer(request.getNewer()));
    }
    answer(out, cache.refresh().thenApply(policy -> response));
  }

  @Override
  public void changeRules(ChangeRulesRequest request, StreamObserver<ChangeRulesResponse> out) {
    Principal caller = Objects.requireNonNull(Principal.current());
    UnaryOperator<AccessRules> change =
        rules -> {
          if (request.hasSetEnabled()) {
            checkSwitch(request.getSetEnabled(), caller);
          }
          AccessRules next = RuleChanges.apply(rules, request, caller.name(), clock.instant());
          checkReusedNames(rules, next, caller);
          return next;
        };
    answer(
        out,
        queue(change)
            .thenApply(unreached ->
                ChangeRulesResponse.newBuilder().addAllUnreachedNodeIds(unreached).build()));
  }

  @Override
  public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> out) {
    String text = Token.generate(new SecureRandom());
    Token token = Token.of(text);
    long now = clock.millis();
    long ttl = TimeUnit.SECONDS.toMillis(Integer.toUnsignedLong(request.getTtlSeconds()));
    AccessToken stored =
        AccessToken.newBuilder()
            .setUser(request.getUser())
            .setSha256(token.sha256())
            .setCreatedUnixMillis(now)
            .setExpiresUnixMillis(ttl == 0 ? 0 : now + ttl)
            .build();
    CreateTokenResponse response =
        CreateTokenResponse.newBuilder().setId(token.id()).setToken(text).build();
    answer(
        out,
        queue(rules -> RuleChanges.addToken(rules, token.id(), stored))
            .thenApply(unreached -> response));
  }

  /** Whether {@link #raiseSecurity} can have anything to do at this node. */
  boolean mayRaiseSecurity() {
    AccessPolicy policy = cache.policy();
    return options.tls() == TlsMode.REQUIRE
        && policy.confirmed()
        && !policy.rules().getEnabled()
        && store.meta().ledHere();
  }

  /** Stores what the {@link SecurityRatchet} asks for. Waits for the other nodes. */
  void raiseSecurity() {
    if (!mayRaiseSecurity()) {
      return;
    }
    // Before the nodes are asked, so that their answers are newer than a change of the rules.
    AccessRules rules = cache.policy().rules();
    AccessRules next = SecurityRatchet.raise(rules, refreshAll().values()).orElse(null);
    try {
      if (next != null && store.compareAndSet(rules.getVersion(), next)) {
        LOG.info("All nodes now require {}", next.getEnabled() ? "roles" : "credentials");
        var _ = refreshAll();
      }
    } catch (CompletionException e) {
      LOG.debug("the nodes' protection was not stored; the next round will", e);
    }
  }

  private void checkReusedNames(AccessRules before, AccessRules next, Principal caller) {
    for (String name : next.getRemovedNamesMap().keySet()) {
      if (next.containsUsers(name)
          && !before.containsUsers(name)
          && !FeatureLevel.isCurrent(store.maps().map())) {
        throw new IllegalArgumentException(
            "a user '"
                + name
                + "' was removed, whose certificates nodes of the previous release would admit"
                + " again; finish the upgrade first");
      }
    }
    if (caller.user() != null && !caller.isCertifiedBy(next)) {
      throw new IllegalArgumentException(
          "this would lock you out, because your certificate may be that of the removed user '"
              + caller.name()
              + "'; call with a new certificate, or with a node's");
    }
  }

  private void checkSwitch(boolean on, Principal caller) {
    refreshAll()
        .forEach((node, answer) -> {
          if (on && answer.isEmpty()) {
            throw notNow("node " + node + " does not answer, and all nodes must be up for this");
          }
          if (on && !answer.orElseThrow().getTlsRequired()) {
            throw new IllegalArgumentException(
                "node "
                    + node
                    + " accepts plaintext, so anybody could pose as a node; set tls.mode to require on all nodes first");
          }
          if (!on && answer.filter(RefreshRulesResponse::getEnforcedBySetting).isPresent()) {
            throw new IllegalArgumentException(
                "node " + node + " has the setting access.enforce; remove it from all nodes first");
          }
        });
    User user = caller.user();
    if (on && !caller.isNode() && (user == null || user.lacks(RequiredPermission.ADMIN) != null)) {
      throw new IllegalArgumentException(
          "this would lock you out; call with the certificate or token of an admin, such as root");
    }
  }

  /** Completes with the nodes that did not confirm the change. */
  private CompletableFuture<List<String>> queue(UnaryOperator<AccessRules> change) {
    Principal caller = Objects.requireNonNull(Principal.current());
    Context call = Context.current();
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            if (call.isCancelled()) {
              throw Status.CANCELLED.asRuntimeException();
            }
            store(change, caller);
            return refreshAll().entrySet().stream()
                .filter(node -> node.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
          },
          changes);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          KvErrors.toStatus(
              KvErrors.overloaded(WAITING_CHANGES + " changes of users and roles wait; retry")));
    }
  }

  private void store(UnaryOperator<AccessRules> change, Principal caller) {
    if (!store.meta().ledHere()) {
      throw KvErrors.toStatus(KvErrors.notLeader(ShardMap.META_SHARD_ID, store.leaderNode()));
    }

    AccessRules rules = store.await(cache.refresh()).rules();
    // An earlier change in the queue may have removed the caller.
    ErrorDetail refusal = caller.refusal(RequiredPermission.ADMIN);
    if (refusal != null) {
      throw KvErrors.toStatus(refusal);
    }
    AccessRules next = change.apply(rules);

    if (!store.compareAndSet(rules.getVersion(), next)) {
      throw notNow("another change of users and roles came first; retry");
    }
  }

  /** Makes all nodes read the rules. By node id; empty for one that did not. */
  private Map<String, Optional<RefreshRulesResponse>> refreshAll() {
    Map<String, Optional<RefreshRulesResponse>> answers = new TreeMap<>();
    store
        .tellAll(RefreshRulesRequest.getDefaultInstance())
        .forEach((node, answer) -> {
          try {
            answers.put(node, Optional.of(store.await(answer)));
          } catch (CompletionException e) {
            answers.put(node, Optional.empty());
          }
        });
    return answers;
  }

  private static StatusRuntimeException notNow(String why) {
    return KvErrors.toStatus(KvErrors.retryLater(Reason.UNAVAILABLE, 250, why));
  }

  private static <R> void answer(StreamObserver<R> out, CompletableFuture<R> work) {
    // With a handler, what is sent to a client that went away is dropped instead of thrown.
    ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> {});
    var _ =
        work.whenComplete((response, failure) -> {
          if (failure == null) {
            out.onNext(response);
            out.onCompleted();
          } else {
            out.onError(explain(failure));
          }
        });
  }

  private static StatusRuntimeException explain(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return explain(failure.getCause());
    }
    if (failure instanceof StatusRuntimeException typed) {
      return typed;
    }
    if (failure instanceof MetaStore.NotHereException
        || (failure instanceof ProposalException refusal && !refusal.maybeApplied())) {
      return notNow("the meta shard takes no change now: " + failure.getMessage());
    }
    return KvErrors.toStatus(
        failure instanceof IllegalArgumentException
            ? KvErrors.refused(Reason.INVALID_ARGUMENT, String.valueOf(failure.getMessage()))
            : KvErrors.detail(
                Reason.UNAVAILABLE, Applied.MAYBE, "the meta shard did not answer: " + failure));
  }

  @Override
  public void close() {
    changes.shutdownNow();
  }
}
