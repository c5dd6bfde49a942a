package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.silkkv.raftsm.consensus.LeaderCheck.Question;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Payload;
import io.silkkv.raftsm.ratis.net.TestPeer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderCheckCallsTest {
  private static final List<Question> QUESTIONS =
      List.of(new Question(new UUID(1, 2), 4), new Question(new UUID(1, 3), 5));

  @AutoClose private final TestPeer leader = new TestPeer("a");
  @AutoClose private final TestPeer follower = new TestPeer("b");
  private final LeaderCheckCalls calls = new LeaderCheckCalls(leader.network());
  private volatile boolean stuck;

  @BeforeEach
  void connect() throws IOException {
    follower.answering((_, message) ->
        stuck
            ? new CompletableFuture<>()
            : CompletableFuture.completedFuture(new Payload.Bytes(answer("b", message))));
    Connection control = leader.peer("b", follower.listen(0).port()).control();
    await().until(control::isEstablished);
  }

  private static byte[] answer(String self, ByteBuffer message) {
    return LeaderCheckCodec.answer(self, message, question -> question.term() == 5);
  }

  private int[] affirmed() {
    return calls.ask("b", QUESTIONS).join().stream().toArray();
  }

  @Test
  void aMessageHasItsBytes() {
    assertThat(HexFormat.of().formatHex(LeaderCheckCodec.message("b", QUESTIONS.subList(0, 1))))
        .isEqualTo("00000001" + "00000000000000010000000000000002" + "0000000000000004" + "62");
  }

  @Test
  void aPeerAnswersEachQuestionButOnlyInItsOwnName() {
    assertThat(affirmed()).containsExactly(1);
    assertThat(answer("successor", ByteBuffer.wrap(LeaderCheckCodec.message("b", QUESTIONS))))
        .isEmpty();
  }

  @Test
  void aPeerThatHasGoneAffirmsNothing() {
    assertThat(affirmed()).containsExactly(1);
    follower.close();
    assertThat(affirmed()).isEmpty();
  }

  @Test
  void aStuckConnectionIsReplaced() {
    stuck = true;
    CompletableFuture<BitSet> unanswered = calls.ask("b", QUESTIONS);
    for (int i = 0; i < LeaderCheckCalls.STUCK_TICKS; i++) {
      calls.tick();
    }
    assertThat(unanswered.join().isEmpty()).isTrue();

    stuck = false;
    leader.allowRedial();
    assertThat(affirmed()).containsExactly(1);
  }
}
