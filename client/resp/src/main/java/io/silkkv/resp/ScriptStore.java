package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvEntry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that one client can call by their SHA-1. Behind a load balancer, {@code SCRIPT LOAD}
 * and {@code EVALSHA} may reach different gateways, so a loaded script is also put in the cluster:
 *
 * <pre>
 * key   := prefix sha        40 hexadecimal digits, in lower case
 * value := source
 * </pre>
 *
 * <p>That copy is only a cache, as clients answer {@code NOSCRIPT} by sending the source again. So
 * no script fails because of it, and users need no permission for it.
 *
 * @param prefix as {@link Bytes}; null if the cluster has no place for scripts
 */
record ScriptStore(ScriptCache cache, AsyncKvClient client, @Nullable String prefix) {
  private static final Duration TTL = Duration.ofDays(7);
  private static final int WAIT_SECONDS = 2;
  private static final Pattern SHA = Pattern.compile("[0-9a-f]{40}");

  static ScriptStore of(Session session) {
    GatewayContext shared = session.shared();
    return new ScriptStore(
        shared.scripts().cache(),
        session.keyspace().client(),
        shared.settings().databases().internal("script/"));
  }

  /** Gives up soon, because a script thread waits for it. May complete on any thread. */
  CompletableFuture<Optional<Script>> find(String name) {
    String sha = name.toLowerCase(Locale.ROOT);
    Script cached = cache.get(sha);
    if (cached != null || prefix == null || !SHA.matcher(sha).matches()) {
      return CompletableFuture.completedFuture(Optional.ofNullable(cached));
    }
    return cache.lookUp(List.of(client, sha), () -> read(sha));
  }

  private CompletableFuture<Optional<Script>> read(String sha) {
    return client
        .get(Bytes.of(prefix + sha))
        .thenApply(entry -> accept(sha, entry))
        .exceptionally(failure -> Optional.empty())
        .completeOnTimeout(Optional.empty(), WAIT_SECONDS, TimeUnit.SECONDS);
  }

  private Optional<Script> accept(String sha, Optional<KvEntry> entry) {
    // Whoever may write this key must not be able to make other users run different code.
    Optional<Script> script =
        entry
            .map(stored -> Script.of(Bytes.text(stored.value())))
            .filter(stored -> stored.sha().equals(sha));
    script.ifPresent(cache::add);
    return script;
  }

  /** Returns the script's SHA-1. May complete on any thread. */
  CompletableFuture<String> add(Script script) {
    cache.add(script);
    if (prefix == null) {
      return CompletableFuture.completedFuture(script.sha());
    }
    return client
        .put(Bytes.of(prefix + script.sha()), Bytes.of(script.source()), TTL)
        .handle((version, failure) -> script.sha())
        .completeOnTimeout(script.sha(), WAIT_SECONDS, TimeUnit.SECONDS);
  }

  CompletableFuture<Void> clear() {
    CompletableFuture<Boolean> deleted =
        prefix == null
            ? CompletableFuture.completedFuture(false)
            : Refusal.ifPermitted(client.deletePrefix(Bytes.of(prefix)));
    return deleted.thenRun(cache::clear);
  }
}
