package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvWatch;
import io.silkkv.client.SimulatedClient;
import io.silkkv.client.WatchOptions;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.router.NodeInfo;
import io.silkkv.v1.KvGrpc;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WatchGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * How soon the Java client finds its way after a fault of the leader. The simulation delays one
 * message in a hundred by up to 50 ms, so the tests judge the median of several faults.
 */
class FailoverClientTest extends TransactionFixture {
  private static final int FAULTS = 3;
  private static final int COUNTERS = 20;
  private static final Duration OUTAGE = Duration.ofSeconds(3);

  private final List<CompletableFuture<Long>> calls = new ArrayList<>();
  private Host application;
  private SimulatedClient simulated;
  private AsyncKvClient client;
  private int increments;

  /** The attempts and scouts that have left the client. */
  private int sent;

  /** The gRPC calls that the client has begun. */
  private int begun;

  /** The addresses to which it has opened a stream of calls. */
  private final Set<String> callStreams = new HashSet<>();

  private int watchStreams;

  /** The address of the last of those. */
  private String watchedAt;

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  @BeforeEach
  void connect() {
    application = new Host(world, "outside", 1);
    use(KvClient.builder());
    world.run(Duration.ofSeconds(30));
  }

  private void use(KvClientBuilder builder) {
    var settings =
        builder.endpoints(cluster.map().nodes().stream().map(NodeInfo::address).toList());
    simulated =
        new SimulatedClient(
            settings,
            1,
            application,
            to -> cluster.ports.connect(application, to, new Counting(to)));
    client = simulated.async();
  }

  @Test
  void callsGoRoundALeaderThatTheClientCannotReach() {
    List<Duration> slowest = new ArrayList<>();
    for (int i = 0; i < FAULTS; i++) {
      SimulatedNode leader = settle();
      long term = leader.running().orElseThrow().server().group(2).term();
      long cut = world.now();
      deafen(leader);
      load(Duration.ofMillis(20));
      slowest.add(Duration.ofNanos(lastEnd() - cut));
      assertThat(leader.running().orElseThrow().server().group(2).term()).isEqualTo(term);
      world.mendLinks();
    }
    assertThat(median(slowest)).isLessThan(Duration.ofMillis(100));
    assertEachIncrementCountsOnce();
  }

  @Test
  void waitingCallsFollowTheirScoutAndOpenNoFurtherStream() {
    List<Integer> opened = new ArrayList<>();
    for (int i = 0; i < FAULTS; i++) {
      use(KvClient.builder());
      SimulatedNode leader = cluster.leaderOf(2).orElseThrow();
      load(Duration.ofMillis(5));
      lastEnd();
      callStreams.clear();
      deafen(leader);
      load(Duration.ofMillis(100));
      lastEnd();
      opened.add(callStreams.size());
      world.mendLinks();
    }
    assertThat(opened.stream().sorted().toList().get(FAULTS / 2)).isEqualTo(1);
  }

  @Test
  void callsEndWithTheElectionAfterAFreeze() {
    // By default the poll of the map comes with the election, and would hide a missing scout.
    use(KvClient.builder().attemptTimeout(Duration.ofSeconds(8)));
    assertCallsFollow(leader -> leader.running().orElseThrow().host().pause(OUTAGE));
  }

  @Test
  void callsEndWithTheElectionAfterAKill() {
    assertCallsFollow(leader -> leader.stop(false, OUTAGE));
  }

  @Test
  void callsEndWithATransfer() {
    assertCallsFollow(leader -> {
      // It waits, so that the next calls surely meet the old leader as a follower.
      await(transfer(leader, cluster.nodes.get((cluster.nodes.indexOf(leader) + 1) % 3)));
    });
  }

  @Test
  void aPauseCostsOneScoutAndNoneWithLargeValues() {
    List<Integer> small = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      small.add(copiesOfTenPutsInAPause("small"));
    }
    assertThat(Collections.min(small)).isEqualTo(11);
    assertThat(copiesOfTenPutsInAPause("v".repeat(100_000))).isEqualTo(10);
  }

  @Test
  void watchesLeaveANodeThatCallsHaveFoundUnreachable() {
    AtomicInteger changes = new AtomicInteger();
    KvWatch watch = await(simulated.watch(WatchOptions.key("a-watched")));
    var _ = watch.listen(event -> changes.addAndGet(event.changes().size()));
    // Each node in turn, since the client chooses where it watches.
    for (SimulatedNode node : cluster.nodes) {
      // A simulated stream never recovers from a cut, and ends only with its keepalive.
      world.run(Duration.ofSeconds(10));
      SimulatedNode leader = settle();
      if (!leader.equals(node)) {
        await(transfer(leader, node));
        load(Duration.ofMillis(200));
        lastEnd();
      }
      assertThat(cluster.leaderOf(2)).hasValue(node);
      changes.set(0);
      deafen(node);
      time(() -> client.put("a-watched", node.name));
      assertThat(world.runUntil(() -> changes.get() == 1, Duration.ofSeconds(1))).isTrue();
      world.mendLinks();
    }
  }

  @Test
  void aClientThatOnlyWatchesLeavesAFrozenNodeAndSendsNothingForASoundOne() {
    var _ = await(simulated.watch(WatchOptions.key("a-watched")));
    begun = 0;
    world.run(Duration.ofSeconds(10));
    assertThat(begun).as("the map, every 5 s").isLessThanOrEqualTo(2);

    for (int i = 0; i < FAULTS; i++) {
      String frozen = watchedAt;
      cluster.map().nodes().stream()
          .filter(node -> node.address().equals(frozen))
          .forEach(
              node -> cluster.node(node.nodeId()).running().orElseThrow().host().pause(OUTAGE));

      assertThat(world.runUntil(() -> !watchedAt.equals(frozen), Duration.ofMillis(1_600)))
          .isTrue();
      world.run(Duration.ofMillis(5_300));
    }
  }

  @Test
  void watchesStayWhileNoNodeAnswersAndGiveUpADeadConnection() {
    var _ = await(simulated.watch(WatchOptions.key("a-watched")));
    world.run(Duration.ofSeconds(2));
    watchStreams = 0;

    cluster.nodes.forEach(this::deafen);
    world.run(Duration.ofMillis(1_900));
    assertThat(watchStreams).isZero();
    world.run(Duration.ofMillis(1_300));
    assertThat(watchStreams).isOne();
    world.mendLinks();
  }

  @Test
  void aFlappingLinkCostsLargeCallsTwoTimeoutsAndNoMore() {
    SimulatedNode leader = settle();
    String large = "v".repeat(70_000);
    int timeouts = 0;
    for (int half = 0; half < 10; half++) {
      if (half % 2 == 0) {
        deafen(leader);
      } else {
        world.mendLinks();
      }
      Duration length = Duration.ofMillis(half % 2 == 0 ? 2_500 : 1_800);
      for (long flipped = world.now(); world.since(flipped).compareTo(length) < 0; ) {
        long began = world.now();
        time(() -> client.put("b", large));
        timeouts += Duration.ofNanos(lastEnd() - began).toSeconds() >= 2 ? 1 : 0;
        world.run(Duration.ofMillis(200));
      }
    }

    assertThat(timeouts).isEqualTo(2);
  }

  private static CompletableFuture<Void> transfer(SimulatedNode from, SimulatedNode to) {
    String peerId = to.running().orElseThrow().peerId();
    return from.running().orElseThrow().server().group(2).transferLeadership(peerId);
  }

  private int copiesOfTenPutsInAPause(String value) {
    settle().running().orElseThrow().host().pause(Duration.ofMillis(130));
    sent = 0;
    for (int i = 0; i < 10; i++) {
      String key = "b" + i;
      time(() -> client.put(key, value));
    }
    lastEnd();
    return sent;
  }

  private final class Counting implements ClientInterceptor {
    private final String address;

    Counting(String address) {
      this.address = address;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      begun++;
      if (method.equals(KvGrpc.getStreamMethod())) {
        callStreams.add(address);
      }
      if (method.equals(WatchGrpc.getStreamMethod())) {
        watchStreams++;
        watchedAt = address;
      }
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void sendMessage(Q message) {
          sent += message instanceof StreamRequest request ? request.getCallsCount() : 0;
          super.sendMessage(message);
        }
      };
    }
  }

  private void deafen(SimulatedNode node) {
    world.cut(application.name(), node.name);
    world.cut(node.name, application.name());
  }

  private void assertCallsFollow(Consumer<SimulatedNode> fault) {
    List<Duration> lags = new ArrayList<>();
    List<Duration> outages = new ArrayList<>();
    for (int i = 0; i < FAULTS; i++) {
      SimulatedNode leader = settle();
      long began = world.now();
      fault.accept(leader);
      do {
        load(Duration.ofMillis(5));
      } while (!hasSuccessor(leader));
      long ready = world.now();
      long last = lastEnd();
      lags.add(Duration.ofNanos(last - ready));
      outages.add(Duration.ofNanos(last - began));
    }
    assertThat(median(outages))
        .as("sooner than by Raft's timer")
        .isLessThan(Duration.ofMillis(600));
    assertThat(median(lags)).isLessThan(Duration.ofMillis(40));
    assertEachIncrementCountsOnce();
  }

  private boolean hasSuccessor(SimulatedNode old) {
    return cluster.nodes.stream()
        .filter(node -> !node.equals(old))
        .flatMap(node -> node.running().stream())
        .anyMatch(up -> up.server().group(2).state().ready());
  }

  /** Returns the leader, once all nodes are back and the client calls it. */
  private SimulatedNode settle() {
    for (int second = 0; second < 6; second++) {
      load(Duration.ofMillis(5));
      world.run(Duration.ofSeconds(1));
    }
    load(Duration.ofMillis(50));
    lastEnd();
    return cluster.leaderOf(2).orElseThrow();
  }

  /** 400 calls a second, to two shards of one group. */
  private void load(Duration time) {
    for (long began = world.now(); world.since(began).compareTo(time) < 0; ) {
      String counter = counter(increments++ % COUNTERS);
      time(() -> client.increment(counter, 1));
      time(() -> client.get(counter));
      world.run(Duration.ofMillis(5));
    }
  }

  private static String counter(int number) {
    return (number % 2 == 0 ? "a" : "h") + number;
  }

  private void time(Supplier<CompletableFuture<?>> call) {
    CompletableFuture<Long> ended = new CompletableFuture<>();
    calls.add(ended);
    application.run(() -> {
      var _ =
          call.get()
              .whenComplete((result, failure) -> {
                if (failure == null) {
                  ended.complete(world.now());
                } else {
                  ended.completeExceptionally(failure);
                }
              });
    });
  }

  /** Waits for the calls so far, none of which may fail. */
  private long lastEnd() {
    long last = calls.stream().mapToLong(this::await).max().orElseThrow();
    calls.clear();
    return last;
  }

  private void assertEachIncrementCountsOnce() {
    settle();
    long sum = 0;
    for (int i = 0; i < COUNTERS; i++) {
      sum += Long.parseLong(snapshot(counter(i)).getFirst());
    }
    assertThat(sum).isEqualTo(increments);
  }

  private static Duration median(List<Duration> times) {
    Collections.sort(times);
    return times.get(times.size() / 2);
  }
}
