package io.silkkv.node.founding;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.silkkv.raftsm.runtime.Platform;
import io.silkkv.router.UuidBytes;
import io.silkkv.v1.FoundingBallot;
import io.silkkv.v1.FoundingVote;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Lets a majority of the founders choose one founding id: the proposer of single-decree Paxos. Raft
 * cannot do that, because its nodes need the id to tell whose entries they take. One attempt at a
 * time.
 */
final class Proposer {
  private static final long LEAST_PAUSE_NANOS = Duration.ofMillis(200).toNanos();

  private final BiFunction<String, FoundingBallot, CompletableFuture<FoundingVote>> ask;
  private final Platform platform;

  // Below: written by one attempt at a time, on the threads that complete its calls.
  private volatile long highestBallot;
  private volatile long nextAttemptAt;

  /**
   * @param ask gets the vote of a founder, which may be this node, or fails in time
   */
  Proposer(
      BiFunction<String, FoundingBallot, CompletableFuture<FoundingVote>> ask, Platform platform) {
    this.ask = ask;
    this.platform = platform;
    this.nextAttemptAt = platform.nanoTime().getAsLong();
  }

  /**
   * Completes with the id that the founders have chosen. It is empty if this attempt has failed, or
   * came too soon after the last.
   *
   * @param founders the node ids of those that are worth asking
   */
  CompletableFuture<Optional<UUID>> attempt(List<String> founders, int majority) {
    long began = platform.nanoTime().getAsLong();
    if (began - nextAttemptAt < 0) {
      return completedFuture(Optional.empty());
    }
    // Two founders may take the same number: only one of them gets a majority of promises.
    FoundingBallot ballot = FoundingBallot.newBuilder().setNumber(highestBallot + 1).build();
    return granted(ballot, founders)
        .thenCompose(
            promises ->
                promises.size() < majority
                    ? completedFuture(Optional.empty())
                    : propose(ballot, proposal(promises), founders, majority))
        .whenComplete((chosen, failure) -> pause(began));
  }

  /** An id that may have been chosen already, or else a new one. */
  private ByteString proposal(List<FoundingVote> promises) {
    return promises.stream()
        .filter(FoundingVote::hasAccepted)
        .map(FoundingVote::getAccepted)
        .max(Comparator.comparingLong(FoundingBallot::getNumber))
        .map(FoundingBallot::getFoundingId)
        .orElseGet(() -> UuidBytes.of(platform.newId()));
  }

  private CompletableFuture<Optional<UUID>> propose(
      FoundingBallot ballot, ByteString id, List<String> founders, int majority) {
    return granted(ballot.toBuilder().setFoundingId(id).build(), founders)
        .thenApply(
            votes ->
                votes.size() < majority
                    ? Optional.empty()
                    : Optional.of(UuidBytes.parse("founding id", id)));
  }

  private CompletableFuture<List<FoundingVote>> granted(
      FoundingBallot ballot, List<String> founders) {
    var answers =
        founders.stream()
            .map(node -> ask.apply(node, ballot))
            .map(answer -> answer.exceptionally(failure -> FoundingVote.getDefaultInstance()))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all -> {
              List<FoundingVote> votes = answers.stream().map(CompletableFuture::join).toList();
              highestBallot =
                  votes.stream()
                      .mapToLong(FoundingVote::getPromised)
                      .reduce(ballot.getNumber(), Math::max);
              return votes.stream().filter(FoundingVote::getGranted).toList();
            });
  }

  /** Founders that start together spoil each other's ballots, until one waits long enough. */
  private void pause(long began) {
    long now = platform.nanoTime().getAsLong();
    long longest = LEAST_PAUSE_NANOS + 2 * (now - began);
    nextAttemptAt = now + Math.floorMod(platform.newId().getLeastSignificantBits(), longest);
  }
}
