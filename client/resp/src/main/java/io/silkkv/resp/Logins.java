package io.silkkv.resp;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's clients of the cluster: its own, and one for each token in use. The cluster judges
 * tokens and rights. Confined to the event loop.
 */
final class Logins {
  /** Tokens at a time. Each client has threads, and a connection to each node. */
  static final int MAX_TOKENS = 64;

  private static final Duration PROBE_DEADLINE = Duration.ofSeconds(2);

  /** A token's client. */
  static final class Entry {
    private final String token;

    /** Completes on the event loop. */
    private final CompletableFuture<Keyspace> opened;

    private int users;
    private boolean accepted;

    private Entry(String token, CompletableFuture<Keyspace> opened) {
      this.token = token;
      this.opened = opened;
    }

    /** Only of an entry that {@link Logins#enter} has given. */
    Keyspace keyspace() {
      return opened.join();
    }
  }

  private final Supplier<KvClientBuilder> cluster;
  private final GatewayContext shared;
  private final @Nullable Keyspace own;

  /** Least recently used first. */
  private final Map<String, Entry> byToken = new LinkedHashMap<>(MAX_TOKENS, 1, true);

  /** At most {@link #MAX_TOKENS}, while new ones come. */
  private final List<CompletableFuture<Void>> closing = new ArrayList<>();

  /** Its queue is bounded by {@link #byToken}. */
  private final ExecutorService connecting =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("silkkv-resp-login", true));

  /** Probes the cluster while there is no other client. Created on demand. */
  private @Nullable Keyspace anonymous;

  Logins(Supplier<KvClientBuilder> cluster, GatewayContext shared) {
    this.cluster = cluster;
    this.shared = shared;
    this.own =
        shared.settings().login() == Login.REQUIRED ? null : new Keyspace(cluster.get(), shared);
  }

  /** For connections without a token; null when they get nothing. */
  @Nullable Keyspace own() {
    return own;
  }

  /** Asks the cluster each time, since a token may have been revoked. {@link #leave} the result. */
  CompletableFuture<Entry> enter(String token) {
    Entry entry = byToken.containsKey(token) ? byToken.get(token) : open(token);
    entry.users++;
    return entry
        .opened
        .thenCompose(Keyspace::greet)
        .handle((known, failure) -> {
          if (failure == null) {
            entry.accepted = true;
            return entry;
          }
          boolean wrong = Refusal.cause(failure) instanceof KvException.AccessDenied;
          entry.accepted &= !wrong;
          leave(entry);
          throw wrong ? wrongToken() : new CompletionException(Refusal.cause(failure));
        });
  }

  void leave(Entry entry) {
    if (--entry.users == 0 && !entry.accepted) {
      retire(entry);
    }
  }

  /**
   * Reads a key, and fails if commands would. A denial counts as an answer, unless it shows that
   * the only credentials in use are invalid.
   */
  CompletableFuture<Void> probe() {
    List<Keyspace> clients =
        Stream.concat(
                byToken.values().stream().filter(entry -> entry.accepted).map(Entry::keyspace),
                Stream.ofNullable(own))
            .toList();
    if (!clients.isEmpty()) {
      return probe(clients);
    } else if (anonymous == null) {
      anonymous = new Keyspace(cluster.get(), shared);
    }
    return probe(List.of(anonymous));
  }

  /** A node can deny a read even if the shard has no leader, so then the next client tries. */
  private CompletableFuture<Void> probe(List<Keyspace> clients) {
    return clients
        .get(0)
        .client()
        .withDeadline(PROBE_DEADLINE)
        .get(Bytes.of(shared.settings().databases().first().stored("?")))
        .thenAccept(any -> {})
        .exceptionallyCompose(failure -> {
          boolean denied =
              Refusal.has(failure, ErrorReason.PERMISSION_DENIED)
                  || (Refusal.has(failure, ErrorReason.UNAUTHENTICATED)
                      && shared.settings().login() != Login.OFF);
          if (!denied) {
            return CompletableFuture.failedFuture(failure);
          }
          return clients.size() == 1
              ? CompletableFuture.completedFuture(null)
              : probe(clients.subList(1, clients.size()));
        });
  }

  /** Ends when all clients are closed. */
  CompletableFuture<Void> close() {
    connecting.shutdown();
    List.copyOf(byToken.values()).forEach(this::retire);
    if (own != null) {
      close(CompletableFuture.completedFuture(own));
    }
    if (anonymous != null) {
      close(CompletableFuture.completedFuture(anonymous));
    }
    return CompletableFuture.allOf(closing.toArray(CompletableFuture<?>[]::new));
  }

  private Entry open(String token) {
    if (byToken.size() == MAX_TOKENS && closing.size() < MAX_TOKENS) {
      byToken.values().stream()
          .filter(entry -> entry.users == 0 && entry.keyspace().isIdle())
          .findFirst()
          .ifPresent(this::retire);
    }
    if (byToken.size() == MAX_TOKENS || closing.size() >= MAX_TOKENS) {
      throw new Refusal("TRYAGAIN the gateway serves at most " + MAX_TOKENS + " tokens at a time");
    }
    var entry =
        new Entry(
            token,
            CompletableFuture.supplyAsync(() -> connect(token), connecting)
                .whenCompleteAsync((keyspace, failure) -> {}, shared.loop()));
    byToken.put(token, entry);
    return entry;
  }

  /** Reads certificates and starts threads. */
  private Keyspace connect(String token) {
    KvClientBuilder builder;
    try {
      builder = cluster.get().token(token);
    } catch (IllegalArgumentException noToken) {
      throw wrongToken();
    }
    return new Keyspace(builder, shared);
  }

  private void retire(Entry entry) {
    if (byToken.remove(entry.token, entry)) {
      close(entry.opened);
    }
  }

  private void close(CompletableFuture<Keyspace> opened) {
    if (opened.isCompletedExceptionally()) {
      return;
    }
    CompletableFuture<Void> closed =
        opened
            .thenAcceptAsync(Keyspace::close, task -> new Thread(task, "silkkv-resp-close").start())
            .exceptionally(neverOpened -> null);
    closing.add(closed);
    var _ = closed.thenRunAsync(() -> closing.removeIf(CompletableFuture::isDone), shared.loop());
  }

  static Refusal wrongToken() {
    return new Refusal("WRONGPASS invalid username-password pair or user is disabled.");
  }
}
