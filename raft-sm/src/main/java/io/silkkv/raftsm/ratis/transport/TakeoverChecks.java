package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.Leadership;
import io.silkkv.raftsm.consensus.StallDetector;
import io.silkkv.raftsm.ratis.net.Connection;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a follower could commit where its leader cannot. These are the three sides of a
 * {@linkplain StallDetector.Log#takeoverCheck takeover check}: the leader that asks for it, the
 * follower that takes it, and the voters that support that follower. A takeover check changes no
 * state. Questions travel with the heartbeats, because the connection of the entries may be stuck.
 * Thread-safe.
 */
final class TakeoverChecks {
  /** No log is longer. */
  static final TermIndex ANY_LOG = TermIndex.valueOf(Long.MAX_VALUE, Long.MAX_VALUE);

  private static final Logger LOG = LoggerFactory.getLogger(TakeoverChecks.class);

  /** For the questions around a probe. */
  private static final Duration QUESTION_LIMIT = Duration.ofSeconds(1);

  private static final byte[] YES = {};

  private final String self;
  private final RaftTransport transport;

  private final LinkProbes probes;

  TakeoverChecks(String self, RaftTransport transport) {
    this.self = self;
    this.transport = transport;
    this.probes = new LinkProbes(transport);
  }

  /** The leader's side. Blocks. */
  Optional<Duration> ask(RaftGroupId group, RaftPeerId follower, long bytes, Duration limit) {
    TakeoverQuestion question = new TakeoverQuestion(group, bytes, limit.toMillis(), follower);
    return call(Method.TAKEOVER_CHECK, question, limit.plus(QUESTION_LIMIT))
        .map(answer -> Duration.ofMillis(ByteBuffer.wrap(answer).getLong()));
  }

  /**
   * How long a voter needs to receive so many bytes. Empty if it does not get them, would not elect
   * a log with that end, or holds up entries itself before or after the probe. Blocks.
   */
  Optional<Duration> deliver(
      RaftGroupId group, RaftPeerId voter, TermIndex logEnd, long bytes, Duration limit) {
    TakeoverQuestion question =
        new TakeoverQuestion(group, logEnd.getTerm(), logEnd.getIndex(), voter);
    return call(Method.SUPPORT, question, QUESTION_LIMIT)
        .flatMap(yes -> probes.measure(voter, bytes, limit))
        .filter(took -> call(Method.SUPPORT, question, QUESTION_LIMIT).isPresent());
  }

  private Optional<byte[]> call(Method method, TakeoverQuestion question, Duration limit) {
    try {
      Connection control = transport.network().peer(question.peer().toString()).control();
      return Optional.of(control.call(method, question.encode(), limit));
    } catch (IOException no) {
      LOG.debug("{} of {}: {}", method, question, no.getMessage());
      return Optional.empty();
    }
  }

  /** The follower's side. Blocks. */
  byte[] take(TakeoverQuestion takeoverCheck) throws Refusal {
    RaftServer.Division division = unhindered(takeoverCheck);
    if (!transport.maySucceed(takeoverCheck.group())) {
      throw new Refusal("this replica has abdicated lately");
    }
    Duration took =
        reachMajority(division, takeoverCheck)
            .orElseThrow(() -> new Refusal("it reaches no majority"));
    var _ = unhindered(takeoverCheck);
    return ByteBuffer.allocate(Long.BYTES).putLong(took.toMillis()).array();
  }

  /** Does not wait for the voters that a majority can do without. */
  private Optional<Duration> reachMajority(
      RaftServer.Division division, TakeoverQuestion takeoverCheck) {
    Leadership view = new DivisionView(() -> division);
    Set<String> others = new HashSet<>(view.peers());
    others.addAll(view.previousPeers());
    others.remove(self);
    others.remove(String.valueOf(division.getInfo().getLeaderId()));
    TermIndex logEnd = logEnd(division);
    Duration limit = Duration.ofMillis(takeoverCheck.second());
    Map<String, Duration> reached = new ConcurrentHashMap<>(Map.of(self, Duration.ZERO));
    CompletableFuture<Optional<Duration>> result = new CompletableFuture<>();
    Function<String, Runnable> attempt =
        voter ->
            () -> {
              deliver(
                      takeoverCheck.group(),
                      RaftPeerId.valueOf(voter),
                      logEnd,
                      takeoverCheck.first(),
                      limit)
                  .ifPresent(took -> reached.put(voter, took));
              if (view.isMajority(reached::containsKey)) {
                result.complete(Optional.of(Collections.max(reached.values())));
              }
            };
    var _ =
        CompletableFuture.allOf(
                others.stream()
                    .map(attempt)
                    .map(task -> CompletableFuture.runAsync(task, transport.blocking()))
                    .toArray(CompletableFuture<?>[]::new))
            .whenComplete((all, failure) -> result.complete(Optional.empty()));
    return result.join();
  }

  /** A voter's side. May block. */
  byte[] support(TakeoverQuestion candidate) throws Refusal {
    TermIndex own = logEnd(unhindered(candidate));
    if (own.compareTo(TermIndex.valueOf(candidate.first(), candidate.second())) > 0) {
      throw new Refusal("this replica has a longer log");
    }
    return YES;
  }

  /** The group, if its replica here would take an entry at once and may vote. */
  private RaftServer.Division unhindered(TakeoverQuestion question) throws Refusal {
    RaftServer.Division division = transport.division(question.group());
    if (division == null || !question.peer().toString().equals(self)) {
      throw new Refusal("this is peer " + self + ", which has no such replica");
    }
    if (!transport.takesEntries(division) || transport.votesForbidden(question.group())) {
      throw new Refusal("this replica holds up entries itself");
    }
    return division;
  }

  private static TermIndex logEnd(RaftServer.Division division) {
    return Objects.requireNonNullElseGet(
        division.getRaftLog().getLastEntryTermIndex(),
        division.getStateMachine()::getLastAppliedTermIndex);
  }
}
