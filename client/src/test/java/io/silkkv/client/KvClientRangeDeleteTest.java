package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import io.silkkv.v1.StreamCall;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A range delete over three shards that does not get through all of them. */
class KvClientRangeDeleteTest {
  private final FakeCluster cluster = new FakeCluster(1, "g", "p");
  private final AtomicLong nanos = new AtomicLong();
  private final KvClient client = cluster.client(nanos::get);

  @BeforeEach
  void fill() {
    Stream.of("b", "h", "q").forEach(key -> cluster.put(key, "value"));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"PERMISSION_DENIED", "INVALID_ARGUMENT"})
  void aRefusalInALaterShardDoesNotClaimThatNothingWasDeleted(Reason reason) {
    refuseFrom("g", reason);

    assertThat(failure().maybeApplied()).isTrue();
    assertThat(keys()).containsExactly("h", "q");
  }

  @Test
  void theFirstShardLearnsTheWholeRangeAndSoCanRefuseAllOfIt() {
    cluster.script((node, call) ->
        call.getWrite().getPartOf().getEnd().toStringUtf8().equals("z")
            ? FakeCluster.error(KvErrors.refused(Reason.PERMISSION_DENIED, "only up to p"))
            : null);

    assertThat(failure().maybeApplied()).isFalse();
    assertThat(keys()).containsExactly("b", "h", "q");
  }

  @Test
  void aDeadlineInALaterShardDoesNotClaimThatNothingWasDeleted() {
    cluster.script((node, call) -> {
      if (!deletesFrom("p", call)) {
        return null;
      }
      nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
      return FakeCluster.error(KvErrors.retryLater(Reason.OVERLOADED, 1, "busy"));
    });

    KvException failure = failure();

    assertThat(failure).isInstanceOf(KvException.DeadlineExceeded.class);
    assertThat(failure).hasMessageContaining("the rest of the range delete");
    assertThat(failure.maybeApplied()).isTrue();
    assertThat(keys()).containsExactly("q");
  }

  private void refuseFrom(String start, Reason reason) {
    cluster.script((node, call) ->
        deletesFrom(start, call) ? FakeCluster.error(KvErrors.refused(reason, "no")) : null);
  }

  private static boolean deletesFrom(String start, StreamCall call) {
    return call.getWrite().getMutationsList().stream()
        .anyMatch(change -> change.getDeleteRange().getStart().toStringUtf8().equals(start));
  }

  private KvException failure() {
    return catchThrowableOfType(KvException.class, () -> client.deleteRange("a", "z"));
  }

  private Stream<String> keys() {
    return client.stream(ScanOptions.all()).map(KvEntry::keyText);
  }
}
