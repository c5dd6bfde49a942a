package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of applying a logged command. Every replica computes the same. */
public sealed interface CommandResult {
  /**
   * All conditions held and the mutations are applied.
   *
   * @param version sequence of the last mutation; for a command without mutations the sequence that
   *     the shard had reached
   */
  record Applied(long version) implements CommandResult {}

  /**
   * Like {@link Applied}, for a command with increments.
   *
   * @param values what each of them made of its counter
   */
  record Counted(long version, List<Long> values) implements CommandResult {
    public Counted {
      values = List.copyOf(values);
    }
  }

  /**
   * Like {@link Counted}, where the versions do not follow from the last one: a touch has found no
   * key, or several shards have written.
   *
   * @param version 0 for a transaction
   */
  record Written(long version, List<Long> counters, Versions versions) implements CommandResult {
    public Written {
      counters = List.copyOf(counters);
    }
  }

  /**
   * A transaction is committed, and its versions are still in the commit markers of its attempt.
   * {@link TransactionStep.Settle} replaces this outcome by {@link Written}.
   */
  record Unsettled(TransactionAttempt attempt, List<Long> counters) implements CommandResult {
    public Unsettled {
      counters = List.copyOf(counters);
    }
  }

  /**
   * Nothing was applied, because an update does not fit what its key holds.
   *
   * @param index of that update, from 0 on
   */
  record Rejected(int index, Fault fault) implements CommandResult {}

  /** Why an update was rejected. The codes are part of the session table's format. */
  enum Fault {
    NOT_A_NUMBER(1),
    OVERFLOW(2),
    /** The touches of the command would write too many bytes again. */
    TOO_LARGE(3),
    /** An increment would pass its bound. */
    BOUND(4);

    private final int code;

    Fault(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }
  }

  /**
   * The command was not applied and is not remembered, but a later entry may take it: its time is
   * that of a replica that had missed entries, or the entry's touches have written enough. The
   * caller of the proposing replica is asked to retry.
   */
  record Deferred() implements CommandResult {}

  /**
   * Nothing was applied.
   *
   * @param index the first condition that failed, from 0 on
   * @param foundVersion version of its key; 0 when the key is absent, and for a range
   */
  record ConditionFailed(int index, long foundVersion) implements CommandResult {}

  /**
   * The command was not applied now, and whether it had been applied before is forgotten: the
   * client had acknowledged the sequence, or the table of results was full.
   */
  record SessionExpired() implements CommandResult {}

  /**
   * The command was not applied and is not remembered: the shard has given some of its keys to
   * another one. That one knows whether the command was applied before.
   */
  record Moved() implements CommandResult {}

  /**
   * The command was not applied and is not remembered: it is the first one of its client, and the
   * shard remembers as many active clients as it can. The caller of the proposing replica sees it
   * as an overload.
   */
  record TooManyClients() implements CommandResult {}

  /**
   * The command was not applied and is not remembered: a transaction has locked one of its keys.
   */
  record Locked() implements CommandResult {}

  /**
   * A part of a transaction has voted yes.
   *
   * @param counters the values that increments will leave, by their place in the transaction
   */
  record Prepared(Map<Integer, Long> counters) implements CommandResult {
    public Prepared {
      counters = Map.copyOf(counters);
    }
  }

  /**
   * The shard has no vote of a part, and will take none.
   *
   * @param floor nor of other attempts of that coordinator up to this number
   */
  record Refused(long floor) implements CommandResult {}

  /** A part was not prepared, because its session number has an outcome already. */
  record Repeated(CommandResult outcome) implements CommandResult {}

  /**
   * A part was not prepared, because the shard holds as many as it can. The caller of the proposing
   * replica sees it as an overload.
   */
  record TooManyIntents() implements CommandResult {}

  /**
   * The shard has taken a commit, abort, settle or forget.
   *
   * @param reads how many keys that the attempt had read were locked here until an abort
   * @param versions that a commit has given here; null unless the attempt wants them and the shard
   *     has its commit marker
   * @param home after a commit, the key by which to settle it; null unless this shard waits for
   *     that
   */
  record Ended(long reads, @Nullable Versions versions, @Nullable Slice home)
      implements CommandResult {

    /** Without versions. */
    public Ended(long reads) {
      this(reads, null, null);
    }
  }
}
