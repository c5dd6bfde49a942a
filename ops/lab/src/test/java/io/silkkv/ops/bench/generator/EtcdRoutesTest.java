package io.silkkv.ops.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.bench.generator.EtcdRoutes.Status;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EtcdRoutesTest {
  private final Map<Integer, Status> answers = new HashMap<>();
  private long now;
  private final EtcdRoutes routes = new EtcdRoutes(3, 2, this::probe, () -> now);

  private CompletableFuture<Status> probe(int member) {
    Status status = answers.get(member);
    return status == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(status);
  }

  private int chosen() {
    return routes.send(CompletableFuture::completedFuture).join();
  }

  private CompletableFuture<String> unanswered() {
    return routes.send(member -> new CompletableFuture<>());
  }

  private void pass(long millis) {
    now += TimeUnit.MILLISECONDS.toNanos(millis);
    routes.tick();
  }

  @Test
  void aSilentLeaderLosesAllItsCallsUntilItAnswersAProbe() {
    var first = unanswered();
    pass(1999);
    var second = unanswered();
    assertThat(first).isNotDone();
    pass(1);
    assertThat(first).isCompletedExceptionally();
    assertThat(second).isCompletedExceptionally();
    pass(10_000);
    assertThat(chosen()).isZero();

    answers.put(2, new Status(1, true));
    pass(250);
    assertThat(chosen()).isEqualTo(2);
  }

  @Test
  void aLateCallFollowsTheLeadThoughTheOldLeaderStillClaimsIt() {
    var late = unanswered();
    answers.putAll(Map.of(1, new Status(2, true), 2, new Status(1, true)));
    pass(250);
    pass(1);
    assertThat(late).isCompletedExceptionally();
    assertThat(chosen()).isOne();
  }

  @Test
  void anErrorLeadsToTheNextMemberAndANewTermToTheLeader() {
    var refused = routes.send(member -> CompletableFuture.failedFuture(new IOException("down")));
    assertThat(refused).isCompletedExceptionally();
    assertThat(chosen()).isZero();

    answers.put(1, new Status(2, true));
    routes.sawTerm(2);
    pass(1);
    assertThat(chosen()).isOne();
  }
}
