package io.silkkv.node.serve.access;

import io.silkkv.node.cluster.map.MetaFollower;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.RefreshRulesRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's policy current. While the meta shard does not answer, the last policy stays.
 * Thread-safe.
 */
final class PolicyCache {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyCache.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final RulesStore store;
  private final RulesFile file;
  private final AccessControl.Options options;
  private final FaultHandler faults;
  private final LongSupplier nanoTime;
  private final MetaFollower follower;
  private final Executor serialExecutor;

  // Below: written by one read at a time.
  private volatile AccessPolicy policy;
  private volatile long readNanos;

  /** What the file holds. */
  private volatile @Nullable AccessRules saved;

  PolicyCache(
      RulesStore store,
      RulesFile file,
      AccessControl.Options options,
      FaultHandler faults,
      ControlLoop loop)
      throws IOException {
    this.store = store;
    this.file = file;
    this.options = options;
    this.faults = faults;
    this.nanoTime = loop.nanoTime();
    this.readNanos = nanoTime.getAsLong();
    this.saved = file.read();
    // Access control needs TLS, so a node without it has nothing to wait for.
    boolean tls = options.tls() != TlsMode.OFF;
    boolean enforced = options.enforce() || (saved == null ? tls : saved.getEnabled());
    this.policy =
        new AccessPolicy(saved == null ? AccessPolicy.INITIAL : saved, enforced, !tls && !enforced);
    this.serialExecutor = loop.serialExecutor();
    this.follower = new MetaFollower(PERIOD, () -> policy.confirmed(), this::read, loop);
  }

  void start() {
    if (!policy.confirmed()) {
      follower.start("users");
    }
  }

  AccessPolicy policy() {
    return policy;
  }

  /** Seconds since the last read; 0 while the rules are not enforced. */
  double ageSeconds() {
    return policy.enforced() ? Math.max(0, nanoTime.getAsLong() - readNanos) / 1e9 : 0;
  }

  /** The policy by a read that begins after this call. */
  CompletableFuture<AccessPolicy> refresh() {
    return follower.refresh().thenApply(read -> policy);
  }

  private CompletableFuture<Void> read() {
    if (!store.maps().confirmed()) {
      // The first rules are written with the first map. Until then, their absence means nothing.
      return CompletableFuture.failedFuture(new IllegalStateException("there is no shard map yet"));
    }
    AccessRules known = policy.rules();
    CompletableFuture<Boolean> changed =
        policy.confirmed()
            ? store.version().thenApply(version -> version != known.getVersion())
            : CompletableFuture.completedFuture(true);
    return changed
        .thenCompose(news ->
            news
                ? store
                    .read(serialExecutor)
                    .thenAcceptAsync(rules -> take(known, rules), serialExecutor)
                : CompletableFuture.completedFuture(null))
        .thenRun(() -> readNanos = nanoTime.getAsLong());
  }

  private void take(AccessRules known, Optional<AccessRules> stored) {
    AccessRules rules = stored.orElse(AccessPolicy.INITIAL);
    if (rules.getVersion() < known.getVersion()) {
      // A recovery set the meta shard back. That must neither open it nor undo a revocation.
      var _ = store.tellAll(RefreshRulesRequest.newBuilder().setNewer(known).build());
      rules = known;
    }
    policy = new AccessPolicy(rules, options.enforce() || rules.getEnabled(), true);
    save(rules);
    try {
      options.checkAgainst(rules);
    } catch (ConfigException e) {
      faults.fatal("its settings would open the cluster", e);
    }
  }

  private void save(AccessRules rules) {
    if (!rules.equals(saved)) {
      saved = rules;
      try {
        file.write(rules);
      } catch (IOException e) {
        LOG.warn("The copy of users and roles cannot be written: {}", e.toString());
      }
    }
  }
}
