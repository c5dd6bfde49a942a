package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.Applied;
import io.silkkv.v1.Condition;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.Reason;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** More and more callers commit to the same keys, in virtual time. */
class ContentionTest extends TransactionFixture {
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final RequestHeader TWO_SECONDS =
      RequestHeader.newBuilder().setTimeoutMillis(2000).build();

  private final List<ErrorDetail> errors = new ArrayList<>();
  private int commits;
  private int callers;
  private int lastKey;

  enum Load {
    HOT_PUT,
    TRANSFERS,
    /** Each of two keys is put by some commits and incremented by others. */
    CROSSED,
    READ_MODIFY_WRITE
  }

  @Override
  Layout layout() {
    return twoGroupsOn(3);
  }

  /** A leader that moves may leave an outcome unknown, with or without contention. */
  @BeforeEach
  void letTheLeadersBeBalanced() {
    world.run(Duration.ofSeconds(40));
  }

  @Tag("soak")
  @ParameterizedTest
  @EnumSource
  void throughputLevelsOffAndRefusalsAreDefinite(Load load) {
    call(commit(write(put("z", "0"))));

    int few = commitsOf(4, load);
    int many = commitsOf(200, load);

    assertThat(errors)
        .allSatisfy(
            error -> assertThat(error.getApplied()).as("%s", error).isEqualTo(Applied.NEVER));
    assertThat(many).isGreaterThan(few / 4);
  }

  @Test
  void aCommitIsRefusedAtOnceWhenTooManyWaitForItsKey() {
    List<StreamReply> replies = burst(500, () -> write(put(newKey(), ""), put("z", "")));

    assertThat(replies).filteredOn(StreamReply::hasWrite).hasSizeGreaterThanOrEqualTo(256);
    assertThat(replies)
        .filteredOn(StreamReply::hasError)
        .extracting(StreamReply::getError)
        .isNotEmpty()
        .allSatisfy(error -> {
          assertThat(error.getReason()).isEqualTo(Reason.CONFLICT);
          assertThat(error.getApplied()).isEqualTo(Applied.NEVER);
          assertThat(error.getMessage()).contains("256 transactions wait already");
        });
  }

  @Test
  void commitsThatIncrementOneCounterDoNotConflict() {
    List<StreamReply> replies = burst(500, () -> write(put(newKey(), ""), add("z", 1)));

    assertThat(replies)
        .flatExtracting(reply -> reply.getWrite().getCountersList())
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 500).boxed().toList());
    assertThat(cluster.running())
        .allMatch(up -> up.core().data().transactions().counts().conflicts().sum() == 0);
  }

  private List<StreamReply> burst(int count, Supplier<WriteRequest.Builder> requests) {
    RequestHeader patient = RequestHeader.newBuilder().setTimeoutMillis(60_000).build();
    List<CompletableFuture<StreamReply>> replies =
        Stream.generate(requests)
            .limit(count)
            .map(request -> send(commit(request.setHeader(patient))))
            .toList();
    return replies.stream().map(this::await).toList();
  }

  private int commitsOf(int count, Load load) {
    commits = 0;
    callers = count;
    repeating = true;
    IntStream.range(0, count).forEach(i -> keepCalling(load, 0));
    world.run(ROUND);
    int inTime = commits;
    repeating = false;
    assertThat(world.runUntil(() -> callers == 0, Duration.ofSeconds(10))).isTrue();
    return inTime;
  }

  /** Backs off as the client does. */
  private void keepCalling(Load load, int failures) {
    if (!repeating) {
      callers--;
      return;
    }
    var _ =
        request(load)
            .thenCompose(request -> send(commit(request.setHeader(TWO_SECONDS))))
            .thenAccept(reply -> {
              if (reply.getWrite().getApplied()) {
                commits++;
                keepCalling(load, 0);
                return;
              }
              if (reply.hasError()) {
                errors.add(reply.getError());
              }
              Duration pause =
                  world
                      .between(0, 10 << Math.min(failures, 6))
                      .plusMillis(reply.getError().getRetryAfterMillis());
              world.after(pause, () -> keepCalling(load, failures + 1));
            });
  }

  private CompletableFuture<WriteRequest.Builder> request(Load load) {
    RandomGenerator random = world.random();
    return switch (load) {
      case HOT_PUT -> blind(put(newKey(), ""), put("z", ""));
      case TRANSFERS -> blind(add("a" + random.nextInt(4), -1), add("z" + random.nextInt(4), 1));
      case CROSSED ->
          random.nextBoolean()
              ? blind(put("a", "0"), add("z", 1))
              : blind(put("z", "0"), add("a", 1));
      case READ_MODIFY_WRITE ->
          send(get("z", ReadMode.READ_LEADER))
              .thenApply(read ->
                  write(put(newKey(), ""), put("z", ""))
                      .addConditions(
                          Condition.newBuilder()
                              .setKey(bytes("z"))
                              .setVersionEquals(read.getGet().getVersion())));
    };
  }

  private static CompletableFuture<WriteRequest.Builder> blind(Mutation.Builder... mutations) {
    return CompletableFuture.completedFuture(write(mutations));
  }

  private String newKey() {
    return "b" + ++lastKey;
  }
}
