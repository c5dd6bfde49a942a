package io.silkkv.resp;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A command or a transaction on its way to the cluster. Confined to the event loop. */
final class Job {
  /** What the job may do beside others. */
  enum Kind {
    /** Need not wait for other connections. */
    READ,
    WRITE,
    /** A write that runs a script, and so is played off the event loop. */
    SCRIPT,
    /** Deletes its keys, and may do so in pieces. */
    DELETE,
    /** Needs versions, which keys have only in the cluster: it shares no round. */
    WATCH
  }

  final Object connection;
  final Kind kind;

  /** As stored, and distinct. */
  final List<String> keys;

  /** Of its request. */
  final long bytes;

  /** Completed exactly once, and never with a failure. */
  final CompletableFuture<Reply> reply = new CompletableFuture<>();

  private final Function<Draft, Reply> body;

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
    this.keys = List.copyOf(keys.size() == 1 ? keys : new LinkedHashSet<>(keys));
    this.bytes = bytes;
    this.body = body;
  }

  /** Whether the finished job got a definite result. An error such as {@code WRONGTYPE} is one. */
  boolean madeProgress() {
    return !(reply.join() instanceof Reply.Line line
        && line.isError()
        && (line.text().startsWith("TRYAGAIN") || line.text().startsWith("UNKNOWN")));
  }

  Reply run(Draft draft) {
    try {
      return body.apply(draft);
    } catch (Refusal refusal) {
      return Refusal.replyTo(refusal);
    }
  }
}
