package io.silkkv.client;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.silkkv.router.HostPort;
import io.silkkv.router.KvErrors;
import io.silkkv.router.MapChanges;
import io.silkkv.router.ShardMap;
import io.silkkv.router.names.Addressee;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.GetShardMapResponse;
import io.silkkv.v1.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads the shard map into the {@link RouteCache}: at first use, from time to time, and when errors
 * do not patch it or a leader went away. One refresh at a time; it asks the known nodes and the
 * endpoints in turn.
 *
 * <p>Confined to the I/O thread.
 */
final class MapLoader {
  private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Also without calls: a client must hear of a new node before the last one it knows is gone. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final List<HostPort> endpoints;
  private final RouteCache routes;
  private final NodeStreams streams;
  private final ClientLoop loop;
  private final LongSupplier nanoTime;
  private final RetryPolicy retryPolicy;
  private final Consumer<Operation<?>> resume;

  private List<Operation<?>> waiting = new ArrayList<>();

  /** Completes with the first map. Replaced when an attempt to load that map fails. */
  private CompletableFuture<Void> loaded = new CompletableFuture<>();

  /** The address that the next refresh asks last; null for none. */
  private @Nullable String suspect;

  /** See {@link #replaced()}. */
  private @Nullable ErrorDetail replaced;

  private boolean refreshing;
  private boolean refreshScheduled;
  private int failedRefreshes;
  private long refreshedAtNanos;
  private boolean closed;

  /**
   * @param resume goes on with calls that waited for the map
   */
  MapLoader(
      List<HostPort> endpoints,
      RouteCache routes,
      NodeStreams streams,
      ClientLoop loop,
      LongSupplier nanoTime,
      RetryPolicy retryPolicy,
      Consumer<Operation<?>> resume) {
    this.endpoints = endpoints;
    this.routes = routes;
    this.streams = streams;
    this.loop = loop;
    this.nanoTime = nanoTime;
    this.retryPolicy = retryPolicy;
    this.resume = resume;
    this.refreshedAtNanos = nanoTime.getAsLong() - PERIOD_NANOS;
  }

  /**
   * Completes once there is a map; fails if every endpoint was asked twice in vain. A node that has
   * just started may be too slow for the first request.
   */
  CompletableFuture<Void> load() {
    return loadOnce().exceptionallyComposeAsync(failure -> loadOnce(), loop);
  }

  private CompletableFuture<Void> loadOnce() {
    if (!loaded.isDone()) {
      refresh();
    }
    return loaded;
  }

  /**
   * Why the client's cluster seems gone; else null. No node of it has answered since another
   * cluster did, at all endpoints or at half of all addresses. Calls go on trying until their
   * deadline, but what has no deadline must not wait for ever.
   */
  @Nullable ErrorDetail replaced() {
    return replaced;
  }

  /** Holds a call back until the next refresh ends, however it ends once there is a map. */
  void await(Operation<?> operation) {
    waiting.add(operation);
    refresh();
  }

  /** The client ends: nothing is asked any more, also not by what was scheduled before. */
  void close() {
    closed = true;
    loaded.completeExceptionally(new KvException.Closed(false));
  }

  /** Reads the map again soon. */
  void refresh() {
    if (refreshing || refreshScheduled) {
      return;
    }
    long wait = refreshedAtNanos + MIN_INTERVAL_NANOS - nanoTime.getAsLong();
    schedule(Math.max(0, wait));
  }

  /** Reads the map again when that was long ago; leaders move without an error at this client. */
  void refreshIfOld() {
    refreshIfOlderThan(PERIOD_NANOS);
  }

  /** Reads the map again, unless that was done within this time. */
  void refreshIfOlderThan(long nanos) {
    if (nanoTime.getAsLong() - refreshedAtNanos >= nanos) {
      refresh();
    }
  }

  /** Like {@link #refreshIfOlderThan}, but asks last a node that may just have fallen silent. */
  void refreshAround(String address, long nanos) {
    suspect = address;
    refreshIfOlderThan(nanos);
  }

  /**
   * Reports whether the node at an address serves a map in time, unless the client closes first.
   */
  void probe(String address, Consumer<Boolean> answered) {
    requestMap(
        address,
        routes.fetched(),
        new StreamObserver<GetShardMapResponse>() {
          @Override
          public void onNext(GetShardMapResponse response) {
            // Its map may be as old as the fault, but leaders come with their terms.
            if (!response.hasMap()) {
              routes.learnLeaders(response);
            }
          }

          @Override
          public void onError(Throwable failure) {
            if (!closed) {
              answered.accept(false);
            }
          }

          @Override
          public void onCompleted() {
            if (!closed) {
              answered.accept(true);
            }
          }
        });
  }

  private void refreshWhileIdle() {
    if (closed) {
      return;
    }
    long wait = refreshedAtNanos + PERIOD_NANOS - nanoTime.getAsLong();
    if (wait <= 0) {
      refresh();
    }
    loop.schedule(this::refreshWhileIdle, wait <= 0 ? PERIOD_NANOS : wait);
  }

  private void schedule(long delayNanos) {
    refreshScheduled = true;
    loop.schedule(
        () -> {
          refreshScheduled = false;
          if (!refreshing && !closed) {
            refreshing = true;
            ask(candidates(), new LinkedHashMap<>());
          }
        },
        delayNanos);
  }

  private ArrayDeque<String> candidates() {
    ShardMap map = routes.map();
    Set<String> known = new LinkedHashSet<>();
    if (map != null) {
      map.nodes().forEach(node -> known.add(routes.address(node)));
    }
    endpoints.forEach(endpoint -> known.add(endpoint.toString()));
    known.removeIf(address -> !streams.isAllowed(address));
    List<String> order = new ArrayList<>(known);
    Collections.rotate(order, -routes.rotation() % order.size());
    routes.rotate();
    // Silent and unreachable ones last: they cost a second each when packets vanish.
    long lately = nanoTime.getAsLong() - MIN_INTERVAL_NANOS;
    order.sort(
        Comparator.comparing((String address) -> !streams.isUsable(address))
            .thenComparing(
                address -> address.equals(suspect) || streams.isSilentSince(address, lately)));
    suspect = null;
    return new ArrayDeque<>(order);
  }

  private void ask(ArrayDeque<String> untried, Map<String, ErrorDetail> failures) {
    if (closed) {
      return;
    }
    String address = untried.poll();
    if (address == null) {
      noteReplacement(failures);
      failed(verdict(List.copyOf(failures.values())));
      return;
    }
    requestMap(
        address,
        routes.fetched(),
        new StreamObserver<GetShardMapResponse>() {
          @Override
          public void onNext(GetShardMapResponse response) {
            if (routes.map() == null) {
              identifyEndpoints(
                  address, unlistedEndpoints(address, response), known -> take(response, known));
            } else {
              take(response, Map.of());
            }
          }

          private void take(GetShardMapResponse response, Map<String, GetShardMapResponse> others) {
            try {
              install(address, response);
              others.forEach(routes::identified);
            } catch (IllegalArgumentException notAMap) {
              // Whatever was wrong with changes, the next answer is a whole map.
              routes.forgetFetched();
              failures.put(address, noMap(address, String.valueOf(notAMap.getMessage())));
              ask(untried, failures);
              return;
            }
            routes.doubtNewAddresses();
            ended();
            resumeWaiting();
            loaded.complete(null);
          }

          @Override
          public void onError(Throwable failure) {
            ErrorDetail denial = Denials.findFinal(address, failure);
            failures.put(
                address,
                denial != null
                    ? denial
                    : noMap(address, KvErrors.fromStatus(failure).getMessage()));
            ask(untried, failures);
          }

          @Override
          public void onCompleted() {
            // The answer was handled in onNext.
          }
        });
  }

  private void requestMap(
      String address, @Nullable ShardMap known, StreamObserver<GetShardMapResponse> answer) {
    if (closed) {
      return;
    }
    MapRequest.send(streams, address, MapChanges.request(known).build(), loop, answer);
  }

  private void install(String address, GetShardMapResponse response) {
    boolean first = routes.map() == null;
    routes.install(address, response);
    if (first) {
      loop.schedule(this::refreshWhileIdle, PERIOD_NANOS);
    }
    failedRefreshes = 0;
    replaced = null;
    if (!first) {
      for (String endpoint : routes.unknownEndpoints()) {
        var _ = identify(endpoint).thenAccept(answer -> routes.identified(endpoint, answer));
      }
    }
  }

  /** The other endpoints, as far as the map of this answer does not list them. */
  private List<String> unlistedEndpoints(String address, GetShardMapResponse response) {
    List<String> unlistedEndpoints =
        new ArrayList<>(endpoints.stream().map(HostPort::toString).toList());
    unlistedEndpoints.removeIf(address::equals);
    response
        .getMap()
        .getNodesList()
        .forEach(node -> unlistedEndpoints.removeIf(node.getAddress()::equals));
    return unlistedEndpoints;
  }

  /**
   * Asks endpoints whose they are, before the first map is used. Without that, first attempts might
   * go nowhere. If one belongs to another cluster, nobody knows which is meant, so the load fails.
   *
   * @param then gets the answers; a silent endpoint is asked again at the next refresh
   */
  private void identifyEndpoints(
      String first,
      List<String> unlistedEndpoints,
      Consumer<Map<String, GetShardMapResponse>> then) {
    Map<String, GetShardMapResponse> answers = new LinkedHashMap<>();
    List<String> foreign = new ArrayList<>();
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (String endpoint : unlistedEndpoints) {
      asked.add(
          identify(endpoint)
              .thenAccept(answer -> answers.put(endpoint, answer))
              .exceptionally(failure -> {
                if (Addressee.isWrongCluster(Status.trailersFromThrowable(failure))) {
                  foreign.add(endpoint);
                }
                return null;
              }));
    }
    var _ =
        CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> {
              if (foreign.isEmpty()) {
                then.accept(answers);
              } else {
                failed(Denials.twoClusters(first, foreign));
              }
            });
  }

  /** The whole map of an endpoint; completes on the I/O thread. */
  private CompletableFuture<GetShardMapResponse> identify(String endpoint) {
    CompletableFuture<GetShardMapResponse> answer = new CompletableFuture<>();
    requestMap(
        endpoint,
        null,
        new StreamObserver<GetShardMapResponse>() {
          @Override
          public void onNext(GetShardMapResponse response) {
            answer.complete(response);
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            // The answer was handled in onNext.
          }
        });
    return answer;
  }

  /**
   * @param failures of all addresses
   */
  private void noteReplacement(Map<String, ErrorDetail> failures) {
    Map<String, ErrorDetail> taken = new LinkedHashMap<>(failures);
    taken.values().removeIf(failure -> !Denials.isOtherCluster(failure));
    if (2 * taken.size() >= failures.size()
        || endpoints.stream().map(HostPort::toString).allMatch(taken::containsKey)) {
      replaced = taken.values().iterator().next();
    }
  }

  /** The error of a refresh that failed at all nodes. A denial is final once half of them agree. */
  private static ErrorDetail verdict(List<ErrorDetail> failures) {
    List<ErrorDetail> denials = failures.stream().filter(Denials::isFinal).toList();
    if (denials.isEmpty()) {
      return failures.getLast();
    }
    return 2 * denials.size() >= failures.size()
        ? denials.get(0)
        : KvErrors.refused(Reason.UNAVAILABLE, denials.get(0).getMessage());
  }

  private void failed(ErrorDetail failure) {
    failedRefreshes++;
    ended();
    if (!loaded.isDone()) {
      loaded.completeExceptionally(KvException.of(failure, false));
      loaded = new CompletableFuture<>();
    }
    if (routes.map() != null) {
      // The old map may still do; nodes refuse what does not fit.
      resumeWaiting();
    } else if (!waiting.isEmpty()) {
      waiting.removeIf(Operation::isObsolete);
      waiting.forEach(operation -> operation.blocked(failure));
      if (Denials.isFinal(failure)) {
        resumeWaiting();
      } else {
        schedule(MIN_INTERVAL_NANOS / 2 + retryPolicy.jitterNanos(failedRefreshes));
      }
    }
  }

  private void ended() {
    refreshing = false;
    refreshedAtNanos = nanoTime.getAsLong();
  }

  private void resumeWaiting() {
    List<Operation<?>> ready = waiting;
    waiting = new ArrayList<>();
    ready.forEach(resume);
  }

  private static ErrorDetail noMap(String address, String why) {
    return KvErrors.detail(
        Reason.UNAVAILABLE, Applied.NEVER, "no shard map from " + address + ": " + why);
  }
}
