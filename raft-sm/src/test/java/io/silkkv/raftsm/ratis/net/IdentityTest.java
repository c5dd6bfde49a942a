package io.silkkv.raftsm.ratis.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The peer n1 calls n2. */
class IdentityTest {
  private static final UUID FIRST = new UUID(1, 1);
  private static final UUID SECOND = new UUID(2, 2);

  private final AtomicInteger arrived = new AtomicInteger();

  private record Check(AtomicReference<@Nullable UUID> id, Set<String> excluded)
      implements IncarnationCheck {
    Check(@Nullable UUID own, String... excluded) {
      this(new AtomicReference<>(own), Set.of(excluded));
    }

    @Override
    public @Nullable UUID own() {
      return id.get();
    }

    @Override
    public boolean excludes(String peerId) {
      return excluded.contains(peerId);
    }
  }

  @Test
  void peersOfOneIncarnationTalkWithoutHavingMet() throws IOException {
    assertThat(ask(new Check(FIRST), new Check(FIRST))).isEqualTo("1");
  }

  @Test
  void aRequestOfAnotherIncarnationDoesNotReachRaft() {
    assertUnheard(new Check(FIRST), new Check(SECOND));
    assertUnheard(new Check(FIRST), new Check(null));
    assertUnheard(new Check(null), new Check(FIRST));
  }

  @Test
  void norDoTheAnswersOfOneThatChecksNothing() {
    var identity = new Identity("n1", new Check(FIRST), Duration.ZERO, _ -> {});

    assertThatThrownBy(() -> identity.admitCallee("n2", new Greeting("", null, 0)))
        .hasMessageContaining("too old a release");
  }

  @Test
  void anExcludedPeerIsSentNothing() {
    assertUnheard(new Check(FIRST, "n2"), new Check(FIRST));
  }

  @Test
  void nodesWithoutAnIdTalkUntilTheCalleeHasOne() throws IOException {
    Check later = new Check(null);
    try (TestPeer n1 = new TestPeer("n1", new Check(null), NodeTls.OFF);
        TestPeer n2 = callee(later)) {
      Connection connection = n1.peer("n2", n2.port()).control();
      assertThat(TestPeer.ask(connection, "")).isEqualTo("1");

      later.id.set(FIRST);

      assertThatThrownBy(() -> TestPeer.ask(connection, ""))
          .hasMessageContaining("names another or none");
      assertThat(connection.hasEnded()).isTrue();
    }
  }

  private void assertUnheard(Check caller, Check callee) {
    assertThatThrownBy(() -> ask(caller, callee))
        .isInstanceOf(Refusal.class)
        .hasMessageContaining("incarnation");
    assertThat(arrived).hasValue(0);
  }

  /** Returns how many requests have arrived, as the answer tells it. */
  private String ask(Check caller, Check callee) throws IOException {
    try (TestPeer n1 = new TestPeer("n1", caller, NodeTls.OFF);
        TestPeer n2 = callee(callee)) {
      return TestPeer.ask(n1.peer("n2", n2.port()).control(), "");
    }
  }

  private TestPeer callee(Check check) throws IOException {
    return new TestPeer("n2", check, NodeTls.OFF)
        .answering((_, _) ->
            CompletableFuture.completedFuture(
                new Payload.Bytes(Integer.toString(arrived.incrementAndGet()).getBytes(UTF_8))))
        .listen(0);
  }
}
