package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.Fault;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.Update;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The same rules, written down differently: nothing is ever forgotten but what clients waived.
 * Where replicas are to forget, a session table of the model's own, which is never stored nor read,
 * says what they still know.
 */
public final class CommandModel {
  private TreeMap<Slice, VersionedValue> data = new TreeMap<>();
  private final Map<List<Object>, CommandResult> results = new HashMap<>();
  private final Map<UUID, Long> floors = new HashMap<>();
  private final @Nullable SessionTable table;
  private long sequence;
  private long sequenceOfLastEntry;
  private long clock;
  private long run;
  private boolean timely;

  public CommandModel() {
    this(null);
  }

  /**
   * @param table decides what is known of clients; null for a model that forgets nothing
   */
  CommandModel(@Nullable SessionTable table) {
    this.table = table;
  }

  public Map<Slice, VersionedValue> data() {
    Map<Slice, VersionedValue> live = new TreeMap<>(data);
    live.keySet().removeIf(key -> live(key) == null);
    return live;
  }

  private VersionedValue live(Slice key) {
    VersionedValue found = data.get(key);
    return found != null && found.expiresAt() != 0 && found.expiresAt() < clock ? null : found;
  }

  public List<CommandResult> apply(ShardEntry entry) {
    return apply(entry, 1);
  }

  public List<CommandResult> apply(ShardEntry entry, long term) {
    if (table != null) {
      table.advance(term, entry.leaderMillis());
      table.limit(entry.sessionBytes());
    }
    sequenceOfLastEntry = sequence;
    return entry.commands().stream().map(this::apply).toList();
  }

  private CommandResult apply(Command command) {
    TimeStamp time = command.time();
    // All stamps of the tests count on from the unused clock, so the first run stays.
    timely = time == null || run == 0 || run == time.run();
    if (time != null && timely) {
      run = time.run();
      clock = Math.max(clock, time.millis());
    }
    SessionStamp session = command.session();
    if (session == null) {
      return execute(command);
    }
    if (table != null) {
      CommandResult answer = table.begin(session);
      if (answer == null) {
        answer = execute(command);
        if (timely) {
          table.record(session, answer);
        }
      }
      return answer;
    }
    if (session.sequence() < session.acknowledgedBelow()) {
      return new SessionExpired();
    }
    if (session.acknowledgedBelow() > 1 && !floors.containsKey(session.clientId())) {
      return new SessionExpired();
    }
    long floor = floors.merge(session.clientId(), session.acknowledgedBelow(), Math::max);
    if (session.sequence() < floor) {
      return new SessionExpired();
    }
    List<Object> id = List.of(session.clientId(), session.sequence());
    CommandResult known = results.get(id);
    if (known == null) {
      known = execute(command);
      results.put(id, timely ? known : null);
    }
    return known;
  }

  private boolean holds(Condition condition, VersionedValue found) {
    return condition.match(
        absent -> found == null,
        present -> found != null,
        equals -> found != null && found.version() == equals.version(),
        equals -> found != null && found.value().equals(equals.value()),
        range ->
            range.sequence() <= sequenceOfLastEntry
                && data.subMap(range.key(), range.end()).entrySet().stream()
                    .noneMatch(each ->
                        live(each.getKey()) != null
                            && each.getValue().version() > range.sequence()));
  }

  private CommandResult execute(Command command) {
    if (!timely) {
      return new CommandResult.Deferred();
    }
    for (Condition condition : command.conditions()) {
      VersionedValue found =
          condition instanceof Condition.NoneNewer ? null : live(condition.key());
      boolean holds = holds(condition, found);
      if (!holds) {
        return new ConditionFailed(
            command.conditions().indexOf(condition), found == null ? 0 : found.version());
      }
    }
    command.mutations().mutations().forEach(this::write);
    return update(command.updates());
  }

  private void write(Mutation mutation) {
    sequence++;
    mutation.accept(
        put -> data.put(put.key(), new VersionedValue(put.value(), sequence, put.expiresAt())),
        delete -> data.remove(delete.key()),
        range -> data.subMap(range.start(), range.end()).clear());
  }

  private CommandResult update(List<Update> updates) {
    TreeMap<Slice, VersionedValue> before = new TreeMap<>(data);
    long sequenceBefore = sequence;
    List<Long> counters = new ArrayList<>();
    for (int i = 0; i < updates.size(); i++) {
      Fault fault = update(updates.get(i), counters);
      if (fault != null) {
        data = before;
        sequence = sequenceBefore;
        return new CommandResult.Rejected(i, fault);
      }
    }
    return counters.isEmpty()
        ? new Applied(sequence)
        : new CommandResult.Counted(sequence, counters);
  }

  private Fault update(Update update, List<Long> counters) {
    Slice key = update.key();
    VersionedValue found = live(key);
    long expiresAt = update.ttlMillis() == 0 ? 0 : clock + update.ttlMillis();
    if (update instanceof Update.Plain plain) {
      write(plain.mutation());
    } else if (update instanceof Update.PutFor put) {
      write(new WriteBatch.Put(key, put.value(), expiresAt));
    } else if (update instanceof Update.Replace put) {
      write(new WriteBatch.Put(key, put.value(), found == null ? 0 : found.expiresAt()));
    } else if (update instanceof Update.Touch && found != null) {
      write(new WriteBatch.Put(key, found.value(), expiresAt));
    } else if (update instanceof Update.Expire && found == null && data.containsKey(key)) {
      write(new WriteBatch.Delete(key));
    } else if (update instanceof Update.Calculate increment) {
      String text = found == null ? "0" : found.value().toUtf8();
      if (!text.matches("0|-?[1-9][0-9]*")) {
        return Fault.NOT_A_NUMBER;
      }
      BigInteger sum =
          new BigInteger(text).add(BigInteger.valueOf(increment.arithmetic().operand()));
      if (sum.bitLength() > 63) {
        return Fault.OVERFLOW;
      }
      counters.add(sum.longValue());
      write(
          new WriteBatch.Put(
              key, Slice.utf8(sum.toString()), found == null ? expiresAt : found.expiresAt()));
    }
    return null;
  }
}
