package io.silkkv.raftsm.apply;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch.Mutation;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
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
  private final TreeMap<Slice, VersionedValue> data = new TreeMap<>();
  private final Map<List<Object>, CommandResult> results = new HashMap<>();
  private final Map<UUID, Long> floors = new HashMap<>();
  private final @Nullable SessionTable table;
  private long sequence;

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
    return data;
  }

  public List<CommandResult> apply(ShardEntry entry) {
    return apply(entry, 1);
  }

  public List<CommandResult> apply(ShardEntry entry, long term) {
    if (table != null) {
      table.advance(term, entry.leaderMillis());
      table.limit(entry.sessionBytes());
    }
    return entry.commands().stream().map(this::apply).toList();
  }

  private CommandResult apply(Command command) {
    SessionStamp session = command.session();
    if (session == null) {
      return execute(command);
    }
    if (table != null) {
      CommandResult answer = table.begin(session);
      if (answer == null) {
        answer = execute(command);
        table.record(session, answer);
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
      results.put(id, known);
    }
    return known;
  }

  private static boolean holds(Condition condition, VersionedValue found) {
    return condition.match(
        absent -> found == null,
        present -> found != null,
        equals -> found != null && found.version() == equals.version(),
        equals -> found != null && found.value().equals(equals.value()));
  }

  private CommandResult execute(Command command) {
    for (Condition condition : command.conditions()) {
      VersionedValue found = data.get(condition.key());
      boolean holds = holds(condition, found);
      if (!holds) {
        return new ConditionFailed(
            command.conditions().indexOf(condition), found == null ? 0 : found.version());
      }
    }
    for (Mutation mutation : command.mutations().mutations()) {
      sequence++;
      mutation.accept(
          put -> data.put(put.key(), new VersionedValue(put.value(), sequence)),
          delete -> data.remove(delete.key()),
          range -> data.subMap(range.start(), range.end()).clear());
    }
    return new Applied(sequence);
  }
}
