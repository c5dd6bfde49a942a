package io.silkkv.resp;

import io.silkkv.resp.Databases.Database;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** A command or a transaction on its way to the cluster. Confined to the event loop. */
final class Job {
  /** What the job may do beside others. */
  enum Kind {
    /** Need not wait for other connections. */
    READ,
    WRITE,
    /** A write that runs a script, and so is executed off the event loop. */
    SCRIPT,
    /** Deletes its keys, and may do so in pieces. */
    DELETE,
    /** Needs versions, which keys have only in the cluster: it shares no round. */
    WATCH
  }

  final Object connection;
  final Kind kind;

  /** As stored, and distinct. Of a job that has too many, only enough to show that. */
  final List<String> keys;

  /** Of its request. */
  final long bytes;

  /** Completed exactly once, and never with a failure. */
  final CompletableFuture<Reply> reply = new CompletableFuture<>();

  private final Function<Draft, Reply> body;

  /** Of a {@link Kind#DELETE}, two jobs that delete the same keys together. */
  Supplier<List<Job>> halves = List::of;

  /** Set by the {@link Pipeline}. */
  long waitingSinceNanos;

  /**
   * @param body runs several times, and the last run counts
   */
  Job(
      Object connection,
      Kind kind,
      Collection<String> keys,
      long bytes,
      Function<Draft, Reply> body) {
    this.connection = connection;
    this.kind = kind;
    this.keys =
        List.copyOf(keys.size() == 1 || keys instanceof Set ? keys : new LinkedHashSet<>(keys));
    this.bytes = bytes;
    this.body = body;
  }

  /** A {@code DEL} of keys as their client names them. */
  static Job deleting(Object connection, Database database, List<String> names, long bytes) {
    var job =
        new Job(
            connection,
            Kind.DELETE,
            database.stored(names),
            bytes,
            draft -> KeyCommands.delete(draft.in(database), names));
    int half = names.size() / 2;
    job.halves =
        () ->
            List.of(
                deleting(connection, database, names.subList(0, half), bytes / 2),
                deleting(connection, database, names.subList(half, names.size()), bytes / 2));
    return job;
  }

  /** Whether the finished job got a definite result. An error such as {@code WRONGTYPE} is one. */
  boolean madeProgress() {
    return !(reply.join() instanceof Reply.Line line
        && line.isError()
        && (line.text().startsWith("TRYAGAIN") || line.text().startsWith("UNKNOWN")));
  }

  Reply run(Draft draft) {
    draft.effort().spend(bytes);
    try {
      return body.apply(draft);
    } catch (Refusal refusal) {
      return Refusal.replyTo(refusal);
    }
  }
}
