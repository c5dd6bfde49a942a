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

  /**
   * Asks for a part's vote. A yes, {@code Prepared}, locks the command's keys and keeps its
   * mutations. Any other result leaves no trace, so an attempt proposes each part only until it has
   * one result that is not a refusal.
   *
   * @param spans of all parts, in key order
   * @param part index of this one
   * @param counters a bit for each of its increments, at its place among those of all parts
   * @param reads keys to lock against writers, beside those of the conditions
   */
  record Prepare(
      Attempt attempt, List<Span> spans, int part, long counters, List<Slice> reads, Mode mode)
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
       * mark.
       */
      DECIDING
    }

    public Prepare {
      spans = List.copyOf(spans);
      reads = List.copyOf(reads);
      if (spans.size() > Long.SIZE || part < 0 || part >= spans.size()) {
        throw new IllegalArgumentException("there is no part " + part + " of " + spans.size());
      }
    }

    /** Whether a yes commits the attempt. Such a prepare takes no lock. */
    public boolean decides() {
      return mode == Mode.DECIDING;
    }

    public Span span() {
      return spans.get(part);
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
  record Inquire(Attempt attempt, int part, Slice key) implements TransactionStep {
    public Inquire {
      if (part < 0 || part >= Long.SIZE) {
        throw new IllegalArgumentException("there is no part " + part);
      }
    }
  }

  /**
   * All parts have voted yes. Writes what the shard has prepared, and leaves a mark, which goes on
   * saying yes.
   *
   * @param counters of all parts, for the session
   */
  record Commit(Attempt attempt, Slice key, List<Long> counters) implements TransactionStep {
    public Commit {
      counters = List.copyOf(counters);
    }

    /** What the caller hears. Shards give different versions, so it has none. */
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
  record Abort(Attempt attempt, Slice key, @Nullable CommandResult outcome)
      implements TransactionStep {
    public Abort {
      if (outcome != null
          && !(outcome instanceof CommandResult.ConditionFailed)
          && !(outcome instanceof CommandResult.Rejected)) {
        throw new IllegalArgumentException("no reason to abort: " + outcome);
      }
    }
  }

  /** Drops the marks of attempts whose commit every shard has applied. */
  record Forget(List<Attempt> attempts, Slice key) implements TransactionStep {
    public Forget {
      attempts = List.copyOf(attempts);
    }
  }
}
