package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One atomic write: when all conditions hold, all mutations are applied, else none. The batch and
 * the bytes behind its slices must not change after the command was made.
 *
 * @param session makes a retry of this command harmless; null when the client does not care
 * @param conditions checked in order before anything is written
 * @param mutations edits in order; may be empty
 * @param close the session that this command ends, in which case it has nothing else; null for a
 *     write
 * @param updates applied in order after the mutations
 * @param time moves the shard's clock first; the replica sets it when it is proposed
 * @param watchMillis see {@link #watching}; else 0
 * @param step makes it a step of a transaction; null for all other commands
 * @param reportsTouches see {@link #reportingTouches}
 */
public record Command(
    @Nullable SessionStamp session,
    List<Condition> conditions,
    WriteBatch mutations,
    @Nullable SessionClose close,
    List<Update> updates,
    @Nullable TimeStamp time,
    long watchMillis,
    @Nullable TransactionStep step,
    boolean reportsTouches) {

  public Command {
    conditions = List.copyOf(conditions);
    updates = List.copyOf(updates);
    if (close != null
        && (session != null
            || time != null
            || step != null
            || watchMillis != 0
            || !updates.isEmpty()
            || !conditions.isEmpty()
            || !mutations.isEmpty())) {
      throw new IllegalArgumentException("a command that closes a session cannot write: " + close);
    }
    List<Integer> places = step instanceof TransactionStep.Prepare part ? part.places() : null;
    if (places != null && places.size() != mutations.count() + updates.size()) {
      throw new IllegalArgumentException("a prepare needs one place for each of its changes");
    }
  }

  /** Not a step of a transaction. */
  public Command(
      @Nullable SessionStamp session,
      List<Condition> conditions,
      WriteBatch mutations,
      @Nullable SessionClose close,
      List<Update> updates,
      @Nullable TimeStamp time,
      long watchMillis) {
    this(session, conditions, mutations, close, updates, time, watchMillis, null, false);
  }

  /** Without updates. */
  public Command(
      @Nullable SessionStamp session,
      List<Condition> conditions,
      WriteBatch mutations,
      @Nullable SessionClose close) {
    this(session, conditions, mutations, close, List.of(), null, 0);
  }

  /** A write of updates. */
  public static Command updating(
      @Nullable SessionStamp session, List<Condition> conditions, List<Update> updates) {
    return new Command(session, conditions, new WriteBatch(), null, updates, null, 0);
  }

  /** Makes the shard watched for at least so long, by the clock of its sessions. */
  public static Command watching(long millis) {
    if (millis < 1 || millis > Update.MAX_TTL_MILLIS) {
      throw new IllegalArgumentException("a shard is watched for 1 to 2^42 ms, not " + millis);
    }
    return new Command(null, List.of(), new WriteBatch(), null, List.of(), null, millis);
  }

  /** This command with a leader's timestamp. */
  public Command at(TimeStamp stamp) {
    return new Command(
        session, conditions, mutations, close, updates, stamp, watchMillis, step, reportsTouches);
  }

  /** This command as a step of a transaction. Only a prepare has conditions and mutations. */
  public Command as(TransactionStep role) {
    return new Command(
        session, conditions, mutations, close, updates, time, watchMillis, role, false);
  }

  /** This command with other conditions. */
  public Command when(List<Condition> others) {
    return new Command(
        session, others, mutations, close, updates, time, watchMillis, step, reportsTouches);
  }

  /**
   * This write, with an outcome that tells the version of each change even if a touch finds no key,
   * and so takes no sequence. That outcome is {@link CommandResult.Written}.
   */
  public Command reportingTouches() {
    return step != null || !touches()
        ? this
        : new Command(
            session, conditions, mutations, close, updates, time, watchMillis, null, true);
  }

  public boolean touches() {
    return !updates.isEmpty() && updates.stream().anyMatch(Update.Touch.class::isInstance);
  }

  /** Whether it has a condition on a range. */
  public boolean readsRanges() {
    return !conditions.isEmpty()
        && conditions.stream().anyMatch(Condition.NoneNewer.class::isInstance);
  }

  public boolean deletesRanges() {
    return mutations.mutations().stream().anyMatch(WriteBatch.DeleteRange.class::isInstance)
        || updates.stream()
            .anyMatch(update ->
                update instanceof Update.Plain plain
                    && plain.mutation() instanceof WriteBatch.DeleteRange);
  }

  /**
   * By key, the changes whose order among others of their kind does not matter: nobody learns their
   * result, and the command changes their key in no other way.
   */
  public Map<Slice, Update.Calculate> commuting() {
    if (updates.stream()
        .noneMatch(each -> each instanceof Update.Calculate change && !change.counted())) {
      return Map.of();
    }
    NavigableMap<Slice, Update.Calculate> alone = new TreeMap<>();
    List<Update> others = new ArrayList<>();
    mutations.mutations().forEach(mutation -> others.add(new Update.Plain(mutation)));
    for (Update update : updates) {
      if (!(update instanceof Update.Calculate change)
          || change.counted()
          || alone.put(change.key(), change) != null) {
        others.add(update);
      }
    }
    for (Update other : others) {
      if (other instanceof Update.Plain(WriteBatch.DeleteRange range)) {
        alone.subMap(range.start(), range.end()).clear();
      } else {
        alone.remove(other.key());
      }
    }
    return alone;
  }

  /** Whether only nodes of feature level 10 can apply it. */
  boolean needsArithmetic() {
    return !updates.isEmpty()
        && updates.stream()
            .anyMatch(
                each -> each instanceof Update.Calculate change && !change.isPlainIncrement());
  }

  /** Whether only nodes of feature level 9 can apply it. */
  public boolean needsOneKeySpace() {
    return reportsTouches
        || readsRanges()
        || (step != null && (step.needsOneKeySpace() || deletesRanges()));
  }

  /** Whether it brings a transaction to its end. No overload may keep it from freeing locks. */
  public boolean finishes() {
    return step != null && !(step instanceof TransactionStep.Prepare);
  }

  /** Whether it may wait a moment to share a log entry, because no client waits for it. */
  public boolean lingers() {
    return finishes() && !(step instanceof TransactionStep.Commit commit && commit.awaited());
  }

  /** Whether it begins a TTL, which must count from the present and not from the last entry. */
  public boolean needsTime() {
    return !updates.isEmpty() && updates.stream().anyMatch(update -> update.ttlMillis() > 0);
  }

  /** Whether its outcome may depend on which keys have expired. */
  public boolean dependsOnTime() {
    return !conditions.isEmpty() || !updates.isEmpty() || step instanceof TransactionStep.Prepare;
  }

  /** Whether it does nothing but move the shard's clock. No overload may keep it from that. */
  public boolean isStamp() {
    return time != null && step == null && !dependsOnTime() && mutations.isEmpty();
  }

  /** Whether only entries from version 7 on can hold it. */
  boolean isExtended() {
    return time != null || watchMillis != 0 || !updates.isEmpty() || step != null;
  }

  /** A write. */
  public Command(@Nullable SessionStamp session, List<Condition> conditions, WriteBatch mutations) {
    this(session, conditions, mutations, null);
  }

  /** Whether it depends on when a key was written. */
  public boolean comparesVersions() {
    for (Condition condition : conditions) {
      if (condition.match(
          absent -> false, present -> false, version -> true, value -> false, range -> true)) {
        return true;
      }
    }
    return false;
  }

  /** This command, with each condition on version 0 as one on the absence of its key. */
  public Command withVersionZeroAsAbsent() {
    List<Condition> meant =
        conditions.stream()
            .map(condition ->
                condition instanceof Condition.VersionEquals equal && equal.version() == 0
                    ? new Condition.Absent(condition.key())
                    : condition)
            .toList();
    return when(meant);
  }

  /** A write without session and conditions. */
  public static Command of(WriteBatch mutations) {
    return new Command(null, List.of(), mutations);
  }

  /** Ends a session. */
  public static Command closing(SessionClose close) {
    return new Command(null, List.of(), new WriteBatch(), close);
  }
}
