package io.silkkv.node.serve.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.Admission.Decision;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.node.serve.rpc.call.InFlight;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BatchGetRequest;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.ReadIndexRequest;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.ScanRequest;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that keep calls in flight at a node which takes 5 ms for each, in virtual time. */
class BackgroundCallsTest {
  private static final Duration WORK = Duration.ofMillis(5);
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final RequestHeader BACKGROUND =
      RequestHeader.newBuilder().setBackground(true).build();
  private static final StreamCall PUT = put(BACKGROUND);
  private static final StreamCall SCAN =
      StreamCall.newBuilder().setScan(ScanRequest.newBuilder().setHeader(BACKGROUND)).build();

  private final World world = new World(1, line -> {});
  private final Foreground foreground = new Foreground(0);
  private final InFlight inFlight = new InFlight(16_384, 64 << 20);
  private final MemoryPool memory = new MemoryPool("memory", 1L << 30);
  private final BackgroundCalls background =
      new BackgroundCalls(
          foreground, inFlight, new Host(world, "n1", 1).timer("loop"), world::now, this::serve);

  /** Calls of this connection are never answered. */
  private @Nullable Account hanging;

  /** The most calls that started at one moment. */
  private int largestRound;

  private int round;
  private long roundNanos;

  @BeforeEach
  void sweep() {
    world.every(
        () -> Duration.ofMillis(20),
        () -> {
          inFlight.expire(world.now());
          foreground.tick(world.now());
        });
  }

  private static StreamCall put(RequestHeader header) {
    return StreamCall.newBuilder()
        .setWrite(Requests.write("k", "v").toBuilder().setHeader(header))
        .build();
  }

  private void serve(PendingCall call) {
    round = roundNanos == world.now() ? round + 1 : 1;
    roundNanos = world.now();
    largestRound = Math.max(largestRound, round);
    if (call.account() != hanging) {
      world.after(WORK, () -> call.answer(StreamReply.newBuilder()));
    }
  }

  private final class Client {
    final Account account = new Account(memory, () -> {});
    final List<ErrorDetail> errors = new ArrayList<>();
    final StreamCall call;
    final Duration timeout;
    int answers;
    long slowestNanos;
    boolean stopped;

    Client(StreamCall call, int calls, Duration timeout) {
      this.call = call;
      this.timeout = timeout;
      for (int i = 0; i < calls; i++) {
        send();
      }
    }

    private void send() {
      long sent = world.now();
      PendingCall pending =
          new PendingCall(call, account, sent, sent + timeout.toNanos(), 0) {
            @Override
            protected void deliver(StreamReply.Builder reply) {
              slowestNanos = Math.max(slowestNanos, world.now() - sent);
              if (reply.hasError()) {
                errors.add(reply.getError());
              } else if (!stopped) {
                answers++;
                send();
              }
            }
          };
      if (pending.admission(background.arrived(pending), sent) == Decision.DELAY) {
        background.delay(pending);
      } else {
        serve(pending);
      }
    }

    /** In the next ten seconds. */
    int rate() {
      int before = answers;
      world.run(Duration.ofSeconds(10));
      return (answers - before) / 10;
    }
  }

  @Test
  void givesWayWhileThereIsForegroundAndNoLonger() {
    Client bulk = new Client(PUT, 64, LONG);
    assertThat(bulk.rate()).isCloseTo(12_800, withinPercentage(1));

    Client live = new Client(put(RequestHeader.getDefaultInstance()), 3, LONG);
    world.run(Duration.ofMillis(300));
    // A round of 64 calls takes 5 ms, and the rest 6.
    assertThat(bulk.rate()).isCloseTo(64_000 / 11, withinPercentage(1));
    assertThat(foreground.pressureHere()).isEqualTo(0.25);
    assertThat(live.slowestNanos).isEqualTo(WORK.toNanos());

    live.stopped = true;
    world.run(Duration.ofSeconds(3));
    assertThat(bulk.rate()).isCloseTo(12_800, withinPercentage(1));
    assertThat(bulk.errors).isEmpty();
  }

  @Test
  void theNodesOwnCallsAreNoForeground() {
    new Client(put(RequestHeader.newBuilder().setShardId(ShardMap.META_SHARD_ID).build()), 8, LONG);
    new Client(
        StreamCall.newBuilder().setReadIndex(ReadIndexRequest.getDefaultInstance()).build(),
        8,
        LONG);
    world.run(Duration.ofSeconds(1));
    assertThat(foreground.pressure()).isZero();
  }

  @Test
  void aForwardedCallIsNeitherHeldAgainNorForeground() {
    foreground.heard(true);
    Client forwarded = new Client(put(BACKGROUND.toBuilder().setHops(1).build()), 64, LONG);
    world.run(Duration.ofSeconds(1));
    assertThat(forwarded.slowestNanos).isEqualTo(WORK.toNanos());
    assertThat(foreground.rateHere()).isZero();
  }

  @Test
  void aPageOfAScanFillsARound() {
    foreground.heard(true);
    Client scans = new Client(SCAN, 8, LONG);
    assertThat(scans.rate()).isBetween(90, 91);
    assertThat(largestRound).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 20, 3_600})
  void manyCallsInFlightNeitherTimeOutNorStartAtOnce(int seconds) {
    foreground.heard(true);
    // At one page per round, they would take 44 s.
    Client bulk = new Client(SCAN, 4_000, Duration.ofSeconds(seconds));
    world.run(Duration.ofSeconds(40));
    assertThat(bulk.errors).isEmpty();
    assertThat(bulk.slowestNanos).isLessThan(Duration.ofSeconds(15).toNanos());
    assertThat(largestRound).isLessThan(2_000 / Math.min(seconds, 15));
  }

  @Test
  void connectionsAreServedRoundRobin() {
    foreground.heard(true);
    new Client(PUT, 4_000, LONG);
    Client light = new Client(PUT, 1, LONG);
    assertThat(light.rate()).isGreaterThan(80);
  }

  @Test
  void callsThatHangDoNotStopOthers() {
    foreground.heard(true);
    hanging = new Client(PUT, 1_000, LONG).account;
    assertThat(new Client(PUT, 1, LONG).rate()).isGreaterThanOrEqualTo(3);
  }

  @Test
  void isRefusedWhileThereIsCapacityForForeground() {
    foreground.heard(true);
    Client bulk = new Client(PUT, 10_000, LONG);
    assertThat(background.heldCalls()).isEqualTo(8_192);
    assertThat(bulk.errors)
        .hasSize(10_000 - 8_192)
        .allMatch(error -> error.getReason() == Reason.OVERLOADED);

    Account live = new Account(memory, () -> {});
    for (int i = 0; i < 8_192; i++) {
      assertThat(
              inFlight.admit(
                  new PendingCall(Requests.getCall(i, "k"), live, 0, 1, 0) {
                    @Override
                    protected void deliver(StreamReply.Builder reply) {}
                  }))
          .isTrue();
    }
  }

  @Test
  void nothingStaysBehind() {
    foreground.heard(true);
    Client bulk = new Client(PUT, 1_000, LONG);
    world.run(Duration.ofSeconds(1));
    bulk.stopped = true;
    background.releaseAll();
    world.run(WORK.multipliedBy(2));
    assertThat(background.heldCalls()).isZero();
    assertThat(bulk.account.waitingCalls()).hasValue(0);
    assertThat(memory.used()).isZero();
  }

  @Test
  void theFlagTravelsWithEachPartOfACall() throws IOException {
    try (TestCluster cluster = TestCluster.of(2)) {
      BackgroundCalls first = cluster.node(1).services.background();
      first.foreground().heard(true);
      BatchGetRequest both =
          BatchGetRequest.newBuilder()
              .setHeader(BACKGROUND)
              .addKeys(Requests.bytes("a"))
              .addKeys(Requests.bytes("z"))
              .build();
      assertThat(cluster.node(1).kv().batchGet(both).getValuesCount()).isEqualTo(2);
      assertThat(first.heldSeconds()).isPositive();
      assertThat(cluster.node(2).services.background().foreground().backgroundCalls()).isOne();
    }
  }
}
