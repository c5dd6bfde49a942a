package io.silkkv.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.StreamReply;
import io.silkkv.v1.WriteRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Batches over more shards than one part can know of. */
class WideBatchesTest extends TransactionFixture {

  /** Each begins a shard. */
  private static final List<String> KEYS =
      IntStream.range(100, 170).mapToObj(i -> "k" + i).toList();

  private static final String[] ALL = KEYS.toArray(String[]::new);
  private static final List<PartSpan> SPANS = KEYS.stream().map(TransactionFixture::span).toList();

  @Override
  Layout layout() {
    return Layout.manual(3, KEYS, 2, twoGroupsOn(3).engine());
  }

  @Test
  void theyAreAtomicBesideRivalsAndWithoutTheirCoordinator() {
    WriteRequest.Builder first = putAll("first").addMutations(add("k130-count", 1));
    assertThat(applied(first).getVersionsList().subList(0, ALL.length)).isEqualTo(versions(ALL));

    List<CompletableFuture<StreamReply>> rivals =
        Stream.of("a", "b", "c").map(value -> send(commit(putAll(value)))).toList();
    assertThat(snapshot(ALL).stream().distinct()).hasSize(1);
    assertThat(rivals.stream().map(this::await)).allMatch(reply -> reply.getWrite().getApplied());
    assertThat(snapshot(ALL).stream().distinct()).hasSize(1);

    applied(write(deleteRange("", "")));
    abandon(1, IntStream.range(1, ALL.length));
    abandon(2, IntStream.range(0, ALL.length - 1));
    assertThat(snapshot(ALL)).containsOnly("");
    abandon(3, IntStream.range(0, ALL.length));
    assertThat(snapshot(ALL)).containsOnly("voted");
  }

  /** Plays a coordinator that asks some parts and dies, and waits for their end. */
  private void abandon(long number, IntStream parts) {
    assertThat(world.runUntil(() -> intents() == 0, Duration.ofSeconds(10))).isTrue();
    TransactionAttempt attempt = new TransactionAttempt(1, number, 1);
    List<CompletableFuture<CommandResult>> votes =
        parts
            .mapToObj(i -> sendPart(vote(attempt, SPANS, i).rooted(), write(put(ALL[i], "voted"))))
            .toList();
    assertThat(votes.stream().map(this::await)).allMatch(CommandResult.Prepared.class::isInstance);
    assertThat(world.runUntil(() -> intents() == 0, Duration.ofSeconds(10))).isTrue();
  }

  private static WriteRequest.Builder putAll(String value) {
    return write(KEYS.stream().map(key -> put(key, value)).toArray(Mutation.Builder[]::new));
  }
}
