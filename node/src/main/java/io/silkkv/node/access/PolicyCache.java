package io.silkkv.node.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.router.tls.TlsMode;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.RefreshRulesRequest;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's policy current. One thread reads the meta shard, so an older read never
 * replaces a newer one. While the meta shard does not answer, the last policy stays. Thread-safe.
 */
final class PolicyCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyCache.class);
  private static final long POLL_MILLIS = 1_000;
  private static final long FIRST_POLL_MILLIS = 100;

  private final MetaShard meta;
  private final RulesFile file;
  private final AccessControl.Options options;
  private final InstantSource clock;
  private final ScheduledExecutorService reader =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("silkkv-access-read"));

  /** The read that is asked for and has not begun. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Policy> wanted;

  // Written by the reader.
  private volatile Policy policy;
  private volatile long readMillis;

  /** What the file holds; confined to the reader. */
  private @Nullable AccessRules saved;

  PolicyCache(MetaShard meta, RulesFile file, AccessControl.Options options, InstantSource clock)
      throws IOException {
    this.meta = meta;
    this.file = file;
    this.options = options;
    this.clock = clock;
    this.readMillis = clock.millis();
    this.saved = file.read();
    // Access control needs TLS, so a node without it has nothing to wait for.
    boolean tls = options.tls() != TlsMode.OFF;
    boolean enforced = options.enforce() || (saved == null ? tls : saved.getEnabled());
    this.policy = new Policy(saved == null ? Policy.INITIAL : saved, enforced, !tls && !enforced);
    if (policy.rules().getEnabled() && options.tls() != TlsMode.REQUIRE) {
      LOG.warn(
          "Access control is on, so plaintext callers are refused, nodes too;"
              + " set tls.mode to require, and run 'silkkv auth disable' before you lower it");
    }
  }

  void start() {
    if (!policy.confirmed()) {
      reader.execute(this::poll);
    }
  }

  Policy policy() {
    return policy;
  }

  /** Seconds since the last read; 0 while the rules are not enforced. */
  double ageSeconds() {
    return policy.enforced() ? Math.max(0, clock.millis() - readMillis) / 1000.0 : 0;
  }

  /** The policy by a read that begins after this call. */
  synchronized CompletableFuture<Policy> refresh() {
    if (wanted == null) {
      wanted = CompletableFuture.supplyAsync(this::readWanted, reader);
    }
    return wanted;
  }

  private Policy readWanted() {
    synchronized (this) {
      wanted = null;
    }
    read();
    return policy;
  }

  private void poll() {
    try {
      read();
    } catch (RuntimeException e) {
      LOG.debug("users and roles cannot be read now", e);
    }
    var unused =
        reader.schedule(
            this::poll,
            policy.confirmed() ? POLL_MILLIS : FIRST_POLL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  private void read() {
    AccessRules known = policy.rules();
    if (!policy.confirmed() || meta.version() != known.getVersion()) {
      AccessRules rules = meta.read().orElse(Policy.INITIAL);
      if (rules.getVersion() < known.getVersion()) {
        // A recovery set the meta shard back. That must neither open it nor undo a revocation.
        var unused = meta.tellAll(RefreshRulesRequest.newBuilder().setNewer(known).build());
        rules = known;
      }
      policy = new Policy(rules, options.enforce() || rules.getEnabled(), true);
    }
    readMillis = clock.millis();
    save(policy.rules());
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

  @Override
  public void close() {
    reader.shutdownNow();
    DaemonThreads.awaitEnd(reader);
  }
}
