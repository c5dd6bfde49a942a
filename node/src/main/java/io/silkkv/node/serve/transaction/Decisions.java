package io.silkkv.node.serve.transaction;

import com.google.common.collect.Lists;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Slice;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.raftsm.command.CommandResult.Ended;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Refused;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Settle;
import io.silkkv.raftsm.command.Versions;
import io.silkkv.router.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Brings attempts to their end, for their coordinator or in its place. Any number of nodes may do
 * so for one attempt at a time. What fails here, the {@link IntentResolver} tries again.
 * Thread-safe.
 */
final class Decisions {
  /** A step that got no result is sent again so often, because its leader may be silent. */
  private static final Duration AGAIN = Duration.ofMillis(200);

  private static final int SENDS = 10;

  /** Commit markers hold up nobody, so many of them share a command. */
  private static final Duration FORGET_AFTER = Duration.ofMillis(50);

  private static final int FORGOTTEN_AT_ONCE = 1024;

  private final Calls calls;
  private final Supplier<ShardMap> map;
  private final SilentShards silent;
  private final ControlLoop loop;

  /** By shard; the commits of the last {@link #FORGET_AFTER}. */
  @GuardedBy("this")
  private Map<Long, Markers> forgettable = new HashMap<>();

  private record Markers(Slice key, List<TransactionAttempt> attempts) {}

  /**
   * What the shards of an attempt have answered to its commit.
   *
   * @param ends of those that have applied it
   * @param isEverywhere whether all have
   */
  record SecondPhase(List<Ended> ends, boolean isEverywhere) {

    /** False also when some shard has dropped its commit marker, and its versions with it. */
    boolean hasAllVersions() {
      return isEverywhere && ends.stream().allMatch(end -> end.versions() != null);
    }

    Versions versions() {
      return Versions.union(ends.stream().map(Ended::versions).filter(Objects::nonNull).toList());
    }

    /** The key of the shard whose session waits for the versions, if there is one. */
    Optional<Slice> home() {
      return ends.stream().map(Ended::home).filter(Objects::nonNull).findAny();
    }
  }

  Decisions(Calls calls, Supplier<ShardMap> map, SilentShards silent, ControlLoop loop) {
    this.calls = calls;
    this.map = map;
    this.silent = silent;
    this.loop = loop;
  }

  /** The yes of all parts, as one. */
  static Prepared joined(Collection<Answer> votes) {
    Map<Integer, Long> counters = new HashMap<>();
    votes.forEach(
        vote -> counters.putAll(Objects.requireNonNull(vote.as(Prepared.class)).counters()));
    return new Prepared(counters);
  }

  /** The decision that follows from the yes of all parts. */
  static Commit commitOf(TransactionAttempt attempt, Slice key, Prepared yes, boolean awaited) {
    return new Commit(attempt, key, List.copyOf(new TreeMap<>(yes.counters()).values()), awaited);
  }

  /**
   * Asks all parts for their votes, and aborts the attempt after a no.
   *
   * @return the yes of all parts; {@code Refused} when a part has no vote, which may be because it
   *     has forgotten the commit; or the error of a part that did not answer
   */
  CompletableFuture<Answer> inquire(TransactionAttempt attempt, List<PartSpan> spans) {
    List<CompletableFuture<Answer>> votes =
        IntStream.range(0, spans.size())
            .mapToObj(part -> sendWithRetries(new Inquire(attempt, part, spans.get(part).first())))
            .toList();
    // One no is enough, also while another part's group is down.
    CompletableFuture<Answer> against = new CompletableFuture<>();
    for (CompletableFuture<Answer> each : votes) {
      var _ =
          each.thenAccept(vote -> {
            if (vote.is(Refused.class)) {
              against.complete(vote);
            }
          });
    }
    CompletableFuture<Answer> worst =
        all(votes)
            .thenApply(known ->
                known.stream()
                    .min(
                        Comparator.comparing((Answer vote) -> !vote.is(Refused.class))
                            .thenComparing(vote -> vote.is(Prepared.class)))
                    .orElseThrow());
    return against.applyToEitherAsync(
        worst,
        vote -> {
          if (vote.is(Prepared.class)) {
            return new Answer.Logged(joined(votes.stream().map(CompletableFuture::join).toList()));
          }
          if (vote.is(Refused.class)) {
            var _ = abort(attempt, spans);
          }
          return vote;
        },
        loop::execute);
  }

  /**
   * For parts that know only the root of their attempt, which knows all others. After its yes they
   * leave the attempt to the root's shard. After its no they end themselves.
   *
   * @return the root's vote, or its error
   */
  CompletableFuture<Answer> inquireAtRoot(
      TransactionAttempt attempt, PartSpan root, List<PartSpan> own) {
    return sendWithRetries(new Inquire(attempt, 0, root.first()))
        .thenApplyAsync(
            vote -> {
              if (vote.is(Refused.class)) {
                var _ = abort(attempt, own);
              }
              return vote;
            },
            loop::execute);
  }

  /**
   * Has all shards write what they have prepared. Their commit markers stay until {@link
   * #dropMarkers}.
   */
  CompletableFuture<SecondPhase> commit(Commit decision, List<PartSpan> spans) {
    return tell(
            spans,
            key -> new Commit(decision.attempt(), key, decision.counters(), decision.awaited()))
        .thenApply(answers -> {
          List<Ended> ends =
              answers.stream().map(each -> each.as(Ended.class)).filter(Objects::nonNull).toList();
          return new SecondPhase(ends, ends.size() == answers.size());
        });
  }

  /**
   * Drops the commit markers of a commit, if every shard has it: without them its parts would say
   * no. They also hold the versions, so those go into the session first.
   */
  void dropMarkers(TransactionAttempt attempt, List<PartSpan> spans, SecondPhase written) {
    if (!written.isEverywhere()) {
      return;
    }
    written
        .home()
        .ifPresentOrElse(
            home -> {
              Settle settle =
                  new Settle(List.of(new Settle.Call(attempt, home, written.versions())));
              var _ =
                  calls
                      .send(settle)
                      .thenAccept(answer -> {
                        if (answer.is(Ended.class)) {
                          forget(attempt, spans);
                        }
                      });
            },
            () -> forget(attempt, spans));
  }

  /** Completes with how many keys that the attempt had read were locked until then, at least. */
  CompletableFuture<Long> abort(TransactionAttempt attempt, List<PartSpan> spans) {
    return tell(spans, key -> new Abort(attempt, key, null))
        .thenApply(answers ->
            answers.stream()
                .map(answer -> answer.as(Ended.class))
                .mapToLong(ended -> ended == null ? 0 : ended.reads())
                .sum());
  }

  /** The answers of all shards that have keys of the spans. */
  private CompletableFuture<List<Answer>> tell(
      List<PartSpan> spans, Function<Slice, TransactionStep> step) {
    Queue<Answer> answers = new ConcurrentLinkedQueue<>();
    return CompletableFuture.allOf(
            spans.stream()
                .map(span -> tell(span.first(), span, step, answers))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> List.copyOf(answers));
  }

  private CompletableFuture<Void> tell(
      Slice from, PartSpan span, Function<Slice, TransactionStep> step, Queue<Answer> answers) {
    TransactionStep here = step.apply(from);
    return calls
        .send(here)
        .thenCompose(first ->
            first instanceof Answer.Failed && !silent.isSilent(from)
                ? sendWithRetries(here)
                : CompletableFuture.completedFuture(first))
        .thenCompose(answer -> {
          answers.add(answer);
          boolean split =
              answer instanceof Answer.Logged logged
                  && !logged.end().isEmpty()
                  && span.reaches(logged.end());
          return split
              ? tell(((Answer.Logged) answer).end(), span, step, answers)
              : CompletableFuture.completedFuture(null);
        });
  }

  /** The first result, or the error of the last send. */
  private CompletableFuture<Answer> sendWithRetries(TransactionStep step) {
    CompletableFuture<Answer> result = new CompletableFuture<>();
    send(step, SENDS, result);
    return result;
  }

  private void send(TransactionStep step, int sends, CompletableFuture<Answer> result) {
    if (result.isDone()) {
      return;
    }
    silent.asked(step.key());
    var _ =
        calls
            .send(step)
            .thenAccept(answer -> {
              if (answer instanceof Answer.Logged) {
                silent.answered(step.key());
              }
              if (sends == 1 || answer instanceof Answer.Logged) {
                result.complete(answer);
              }
            });
    if (sends > 1) {
      loop.after(AGAIN, () -> send(step, sends - 1, result));
    }
  }

  private static CompletableFuture<List<Answer>> all(List<CompletableFuture<Answer>> answers) {
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
  }

  /** A commit marker that this misses, as after a split, is left to the {@link IntentResolver}. */
  private void forget(TransactionAttempt attempt, List<PartSpan> spans) {
    ShardMap now = map.get();
    boolean first;
    synchronized (this) {
      first = forgettable.isEmpty();
      for (PartSpan span : spans) {
        long shardId = now.find(ByteString.copyFrom(span.first().toByteBuffer())).shardId();
        forgettable
            .computeIfAbsent(shardId, id -> new Markers(span.first(), new ArrayList<>()))
            .attempts()
            .add(attempt);
      }
    }
    if (first) {
      loop.after(FORGET_AFTER, this::sendForgets);
    }
  }

  private void sendForgets() {
    Map<Long, Markers> due;
    synchronized (this) {
      due = forgettable;
      forgettable = new HashMap<>();
    }
    for (Markers markers : due.values()) {
      for (List<TransactionAttempt> some : Lists.partition(markers.attempts(), FORGOTTEN_AT_ONCE)) {
        var _ = calls.send(new Forget(some, markers.key()));
      }
    }
  }
}
