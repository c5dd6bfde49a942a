package io.silkkv.resp;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.ErrorReason;
import io.silkkv.client.KvBatch;
import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One try to run jobs as an atomic step in the cluster. They are first executed on a {@link Draft}
 * without any keys, which shows what they need:
 *
 * <ul>
 *   <li>A key that they did not look at is simply written.
 *   <li>If they only added to a counter, the cluster adds the sum, which cannot conflict.
 *   <li>The other keys are read, the jobs are executed again, and all changes are written on the
 *       condition that what they saw still holds.
 * </ul>
 *
 * <p>Confined to the event loop, except that scripts and long executions run on other threads.
 */
final class RoundAttempt {
  /** What all attempts of one keyspace use. */
  record Context(
      AsyncKvClient client, RoundReader reads, WatchRegistry watches, GatewayContext shared) {}

  /**
   * The result of executing the jobs on a draft.
   *
   * @param missing the keys that it needs, and that were not read
   * @param batch null if keys are missing, or nothing has changed
   */
  private record Execution(
      Draft draft, List<Reply> replies, List<String> missing, @Nullable KvBatch batch) {}

  private final Context context;
  private final List<Job> jobs;
  private final List<String> keys;
  private final long deadline;
  private @Nullable Job script;
  private boolean conditional;

  /** Whether the last read saw its keys at different moments. */
  private boolean readApart;

  /**
   * @param keys those of all jobs
   */
  RoundAttempt(Context context, List<Job> jobs, List<String> keys, long deadline) {
    this.context = context;
    this.jobs = jobs;
    this.keys = keys;
    this.deadline = deadline;
    for (Job job : jobs) {
      if (script == null && job.kind == Job.Kind.SCRIPT) {
        script = job;
      }
    }
  }

  /**
   * Completes with the replies, or with nothing if another client has changed a key meanwhile. If
   * scripts are slow, only the first jobs run and have a reply.
   */
  CompletableFuture<Optional<List<Reply>>> run() {
    try {
      if (keys.size() > Limits.TRANSACTION_KEYS) {
        throw Refusal.tooManyKeys();
      }
      // A read is bound to look at its keys, and a script may act on a counter's value.
      boolean needsKeys = script != null || JobBatch.onlyRead(jobs);
      return needsKeys ? read(keys) : executeOn(Map.of());
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  /** Whether it has sent a write that depends on what it read. */
  boolean wasConditional() {
    return conditional;
  }

  private CompletableFuture<Optional<List<Reply>>> read(List<String> wanted) {
    return read(wanted, needsSnapshot(wanted));
  }

  private CompletableFuture<Optional<List<Reply>>> read(List<String> wanted, boolean snapshot) {
    RoundReader reads = context.reads();
    boolean together = snapshot || JobBatch.onlyRead(jobs);
    readApart = !together && wanted.size() > 1;
    return (together ? reads.snapshot(wanted, deadline) : reads.each(wanted))
        .thenCompose(this::executeOn);
  }

  /** A snapshot may take locks, so it is avoided unless one job sees several of the keys. */
  private boolean needsSnapshot(List<String> wanted) {
    if (wanted.size() < 2) {
      return false;
    }
    Set<String> read = new HashSet<>(wanted);
    return wanted.size() > JobBatch.MAX_KEYS
        || jobs.stream().anyMatch(job -> job.keys.stream().filter(read::contains).count() > 1);
  }

  private CompletableFuture<Optional<List<Reply>>> executeOn(Map<String, Optional<FoundKey>> read) {
    long bytes = 0;
    for (Optional<FoundKey> found : read.values()) {
      bytes += found.isPresent() ? found.get().value().length() : 0;
    }
    GatewayContext shared = context.shared();
    return (script == null
            ? shared.tiers().execute(bytes, effort -> execute(read, effort))
            : shared
                .scripts()
                .execute(
                    script.connection,
                    bytes,
                    () -> execute(read, new WorkBudget(ExecutionTiers.MAX_STEPS))))
        .thenCompose(executed ->
            executed.missing().isEmpty()
                ? write(executed)
                : read(read.isEmpty() ? executed.missing() : keys));
  }

  /** On any thread. */
  private Execution execute(Map<String, Optional<FoundKey>> read, WorkBudget effort) {
    GatewayContext shared = context.shared();
    // In this order, a pause in between makes no key expire early.
    long now = shared.clock().millis();
    long draftedNanos = shared.nanos();
    var draft = new Draft(read, now, shared.settings().databases().first(), effort);
    List<Reply> replies = execute(draft);
    List<String> missing = read.size() == keys.size() ? List.of() : draft.keysToRead();
    if (!missing.isEmpty()) {
      return new Execution(draft, replies, missing, null);
    }
    draft.checkNotRefused();
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(shared.nanos() - draftedNanos);
    return new Execution(
        draft,
        replies,
        missing,
        draft.hasChanged() ? draft.batch(ageMillis).withoutVersions() : null);
  }

  private List<Reply> execute(Draft draft) {
    List<Reply> replies = new ArrayList<>(jobs.size());
    long bytes = 0;
    for (Job job : jobs) {
      Reply reply = job.run(draft);
      bytes += reply.size();
      if (bytes > Reply.MAX_BYTES) {
        throw Refusal.replyTooLarge();
      } else if (draft.changedBytes() > Draft.MAX_CHANGED_BYTES) {
        throw Refusal.tooMuchToWrite();
      }
      replies.add(reply);
      if (script != null && Scripts.worker().isSliceOver()) {
        break;
      }
    }
    return replies;
  }

  private CompletableFuture<Optional<List<Reply>>> write(Execution executed) {
    if (executed.batch() == null) {
      // No commit will confirm that the jobs saw one moment.
      return readApart
          ? read(keys, true)
          : CompletableFuture.completedFuture(Optional.of(executed.replies()));
    }
    conditional = executed.draft().hasRead();
    return context
        .client()
        .commit(executed.batch())
        .thenCompose(result ->
            result.applied()
                ? written(executed, result.counters())
                : CompletableFuture.completedFuture(Optional.<List<Reply>>empty()))
        .exceptionallyCompose(failure ->
            Refusal.has(failure, ErrorReason.NOT_A_NUMBER)
                    || Refusal.has(failure, ErrorReason.COUNTER_OVERFLOW)
                ? read(keys)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Optional<List<Reply>>> written(
      Execution executed, List<Long> counters) {
    Draft draft = executed.draft();
    List<String> changed = draft.changedKeys();
    changed.forEach(context.watches()::changed);
    context.reads().written(changed, draft.changedBytes());
    if (counters.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of(executed.replies()));
    }
    return context
        .shared()
        .tiers()
        .executeAgain(effort -> {
          Draft counted = draft.rewound(counters, effort);
          return Optional.of(jobs.stream().map(job -> job.run(counted)).toList());
        });
  }
}
