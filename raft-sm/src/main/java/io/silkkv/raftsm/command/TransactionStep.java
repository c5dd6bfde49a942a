package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Command} does for a transaction. All steps answer {@code Moved} unless the shard
 * holds their key. All but {@link Prepare} may come again and in any order.
 */
public sealed interface TransactionStep {
  /** By which it finds its shard. */
  Slice key();

  /** Whether only nodes of feature level 9 can apply it. */
  default boolean needsOneKeySpace() {
    return false;
  }

  /**
   * Asks for a part's vote. A yes, {@code Prepared}, locks the command's keys and keeps its
   * mutations. Any other result leaves no trace, so an attempt proposes each part only until it has
   * one result that is not a refusal.
   *
   * @param spans of all parts, in key order; or see {@link #rooted}
   * @param part index of this one
   * @param counters a bit for each of its increments, at its place among those of all parts
   * @param reads keys to lock against writers, beside those of the conditions; only logs of
   *     releases before 0.7.0 have any
   * @param partCount of the attempt
   * @param places of the command's mutations and updates in the whole batch; null when the attempt
   *     wants no versions
   */
  record Prepare(
      TransactionAttempt attempt,
      List<PartSpan> spans,
      int part,
      long counters,
      List<Slice> reads,
      Mode mode,
      int partCount,
      @Nullable List<Integer> places)
      implements TransactionStep {
    /** The rules by which a shard votes. The log carries them, so that all replicas agree. */
    public enum Mode {
      /** Only in logs of 0.1.0: the shard refuses once its intents have 4 MiB. */
      CAPPED,
      /** The leader's node has found memory for the intent. */
      BUDGETED,
      /**
       * Like {@link #BUDGETED}, but all other parts have voted yes, and this one has all
       * increments. So its yes is the commit: the shard writes at once, takes no lock, and leaves a
       * commit marker.
       */
      DECIDING
    }

    public Prepare {
      spans = List.copyOf(spans);
      reads = List.copyOf(reads);

      places = places == null ? null : List.copyOf(places);
      if (part < 0 || part >= partCount) {
        throw new IllegalArgumentException("there is no part " + part + " of " + partCount);
      } else if (spans.size() != partCount && (spans.size() != 2 || part == 0)) {
        throw new IllegalArgumentException(spans.size() + " spans for " + partCount + " parts");
      }
    }

    /** One that knows all parts and wants no versions. */
    public Prepare(
        TransactionAttempt attempt,
        List<PartSpan> spans,
        int part,
        long counters,
        List<Slice> reads,
        Mode mode) {
      this(attempt, spans, part, counters, reads, mode, spans.size(), null);
    }

    /**
     * This prepare for an attempt of which only part 0, the root, keeps all spans. Any other part
     * keeps the root's and its own, so the bytes of an attempt are linear in the number of its
     * parts.
     */
    public Prepare rooted() {
      List<PartSpan> kept = part == 0 ? spans : List.of(spans.get(0), span());
      return new Prepare(attempt, kept, part, counters, reads, mode, partCount, places);
    }

    /** This prepare for an attempt that wants versions. Each of its parts must say so. */
    public Prepare placed(List<Integer> inBatch) {
      return new Prepare(attempt, spans, part, counters, reads, mode, partCount, inBatch);
    }

    public boolean knowsAllParts() {
      return spans.size() == partCount;
    }

    @Override
    public boolean needsOneKeySpace() {
      return places != null || !StepCodec.fitsMask(spans, partCount);
    }

    /** Whether a yes commits the attempt. Such a prepare takes no lock. */
    public boolean decides() {
      return mode == Mode.DECIDING;
    }

    public PartSpan span() {
      return spans.get(knowsAllParts() ? part : 1);
    }

    @Override
    public Slice key() {
      return span().first();
    }
  }

  /**
   * Asks how a part has voted: {@code Prepared}, or {@code Refused}, after which it never will.
   *
   * @param key the first of the part
   */
  record Inquire(TransactionAttempt attempt, int part, Slice key) implements TransactionStep {
    public Inquire {
      if (part < 0) {
        throw new IllegalArgumentException("there is no part " + part);
      }
    }

    @Override
    public boolean needsOneKeySpace() {
      return part >= Long.SIZE;
    }
  }

  /**
   * All parts have voted yes. Writes what the shard has prepared, and leaves a commit marker, which
   * goes on saying yes.
   *
   * @param counters of all parts, for the session
   * @param awaited whether a client waits for the versions
   */
  record Commit(TransactionAttempt attempt, Slice key, List<Long> counters, boolean awaited)
      implements TransactionStep {
    public Commit {
      counters = List.copyOf(counters);
    }

    /** One that no client waits for. */
    public Commit(TransactionAttempt attempt, Slice key, List<Long> counters) {
      this(attempt, key, counters, false);
    }

    @Override
    public boolean needsOneKeySpace() {
      return awaited;
    }

    /** What a caller hears who wants no versions. */
    public CommandResult outcome() {
      return counters.isEmpty()
          ? new CommandResult.Applied(0)
          : new CommandResult.Counted(0, counters);
    }
  }

  /**
   * Some part has not voted yes and never will. Drops what the shard has of the attempt.
   *
   * @param outcome a failed condition or rejected update, to be recorded in the command's session.
   *     The result is then the outcome that stands, or {@code Locked} while another attempt of the
   *     same call holds the key
   */
  record Abort(TransactionAttempt attempt, Slice key, @Nullable CommandResult outcome)
      implements TransactionStep {
    public Abort {
      if (outcome != null
          && !(outcome instanceof CommandResult.ConditionFailed)
          && !(outcome instanceof CommandResult.Rejected)) {
        throw new IllegalArgumentException("no reason to abort: " + outcome);
      }
    }
  }

  /**
   * Gives the deduplication records of committed calls the versions of all their shards, and drops
   * their commit markers here. The other commit markers must stay until then, so that any node can
   * gather the versions again. A call whose home key the shard has given away is left out.
   */
  record Settle(List<Call> calls) implements TransactionStep {

    /** One call, by the attempt that was committed and the key that {@code Ended} has named. */
    public record Call(TransactionAttempt attempt, Slice home, Versions versions) {}

    public Settle {
      calls = List.copyOf(calls);
      if (calls.isEmpty()) {
        throw new IllegalArgumentException("there is no call to settle");
      }
    }

    @Override
    public Slice key() {
      return calls.stream().map(Call::home).min(Slice::compareTo).orElseThrow();
    }

    @Override
    public boolean needsOneKeySpace() {
      return true;
    }
  }

  /** Drops the commit markers of attempts whose commit every shard has applied. */
  record Forget(List<TransactionAttempt> attempts, Slice key) implements TransactionStep {
    public Forget {
      attempts = List.copyOf(attempts);
    }
  }
}
