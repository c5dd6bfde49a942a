package io.silkkv.node.health;

import static io.silkkv.raftsm.ReplicaEvent.Kind.ABDICATED;
import static io.silkkv.raftsm.ReplicaEvent.Kind.LEADER_CHANGED;
import static io.silkkv.raftsm.ReplicaEvent.Kind.TRANSFER_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.node.shard.FakeReplicas;
import io.silkkv.node.shard.FakeShard;
import io.silkkv.raftsm.ReplicaEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node a has led a group, and b succeeds it. */
class LostLeadsTest {
  private static final long GROUP = 2;

  private final FakeShard shard = new FakeShard(GROUP);
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();
  private long now;
  private final FakeNode a = new FakeNode("a", 50_000);
  private final FakeNode b = new FakeNode("b", 5_000);

  private final class FakeNode {
    final LostLeads leads;
    long calls;
    boolean overloaded = true;
    boolean fit = true;

    FakeNode(String name, long calls) {

      this.calls = calls;
      this.leads =
          new LostLeads(
              name,
              new FakeReplicas().add(shard.on(name)),
              () -> this.calls,
              () -> overloaded,
              () -> fit,
              () -> now);
    }
  }

  @BeforeEach
  void connect() {
    shard.claims = calls -> b.leads.claimed(GROUP, "a", calls);
    shard.transferEnd = outcome;
  }

  private void ledBy(String... nodes) {
    for (String node : nodes) {
      a.leads.note(ReplicaEvent.of(LEADER_CHANGED, GROUP, "leader", node));
    }
  }

  private List<String> afterAStep() {
    a.leads.step();
    return shard.transfers;
  }

  @Test
  void anOverloadedSuccessorTriesOneTransferAtATime() {
    ledBy("a", "c", "b");
    a.leads.step();
    assertThat(afterAStep()).containsExactly("a");

    outcome.completeExceptionally(new IllegalStateException("behind"));
    assertThat(afterAStep()).hasSize(2);

    ledBy("a");
    assertThat(a.leads.isDue()).isFalse();
  }

  @Test
  void aSuccessorThatCopesOrHasServedHalfAsMuchKeepsTheLead() {
    ledBy("a", "b");
    b.overloaded = false;
    assertThat(afterAStep()).isEmpty();

    b.overloaded = true;
    b.calls = 30_000;
    assertThat(afterAStep()).isEmpty();
  }

  @Test
  void aSlowNodeClaimsOnlyOnceItHasRecovered() {
    ledBy("a", "b");
    a.fit = false;
    assertThat(afterAStep()).isEmpty();

    a.fit = true;
    assertThat(afterAStep()).hasSize(1);
  }

  @Test
  void aLeadThatWasGivenAwayOrNeverHeldIsNotClaimed() {
    ledBy("c", "b");
    assertThat(a.leads.isDue()).isFalse();
    for (ReplicaEvent.Kind giving : List.of(TRANSFER_STARTED, ABDICATED)) {
      ledBy("a");
      a.leads.note(ReplicaEvent.of(giving, GROUP));
      ledBy("b");
      assertThat(afterAStep()).isEmpty();
    }
  }

  @Test
  void theClaimEndsAfterAMinute() {
    ledBy("a", "b");
    now += TimeUnit.SECONDS.toNanos(61);

    assertThat(afterAStep()).isEmpty();
  }
}
