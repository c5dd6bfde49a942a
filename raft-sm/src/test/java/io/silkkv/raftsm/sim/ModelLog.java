package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.group.Position;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a member of a modelled group keeps durably: its term, its vote and its entries. */
public final class ModelLog {
  /**
   * @param data null for a configuration
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, never changed.
  record Entry(long term, byte @Nullable [] data, @Nullable Voters voters) {}

  long term;
  @Nullable String votedFor;

  /** The entry before the first one that is kept. */
  private Position base = Position.NONE;

  private final List<Entry> entries = new ArrayList<>();

  /** The last one up to {@link #base}, and then those of the entries. */
  private final List<Voters> configurations = new ArrayList<>();

  ModelLog(Voters first) {
    configurations.add(first);
  }

  ModelLog copy() {
    ModelLog copy = new ModelLog(voters());
    copy.term = term;
    copy.votedFor = votedFor;
    copy.base = base;
    copy.entries.addAll(entries);
    copy.configurations.clear();
    copy.configurations.addAll(configurations);
    return copy;
  }

  long baseIndex() {
    return base.index();
  }

  long lastIndex() {
    return base.index() + entries.size();
  }

  /** The newest, committed or not. */
  Voters voters() {
    return configurations.getLast();
  }

  List<Voters> configurations() {
    return List.copyOf(configurations);
  }

  Entry get(long index) {
    return entries.get(offset(index));
  }

  long termAt(long index) {
    return index == base.index() ? base.term() : get(index).term();
  }

  /** Whether it has an entry. Those that it has purged were committed, and so match. */
  boolean has(Position at) {
    return at.index() <= base.index()
        || (at.index() <= lastIndex() && termAt(at.index()) == at.term());
  }

  List<Entry> from(long index, int max) {
    return List.copyOf(
        entries.subList(offset(index), Math.min(entries.size(), offset(index) + max)));
  }

  private int offset(long index) {
    return (int) (index - base.index() - 1);
  }

  void append(Entry entry) {
    entries.add(entry);
    if (entry.voters() != null) {
      configurations.add(entry.voters());
    }
  }

  void truncateFrom(long index) {
    entries.subList(offset(index), entries.size()).clear();
    configurations.subList(1, configurations.size()).removeIf(voters -> voters.index() >= index);
  }

  void purgeUpTo(long index) {
    if (index > base.index()) {
      Position last = new Position(termAt(index), index);
      entries.subList(0, offset(index) + 1).clear();
      base = last;
      while (configurations.size() > 1 && configurations.get(1).index() <= index) {
        configurations.remove(0);
      }
    }
  }

  /** Goes on behind a checkpoint. */
  void restartAt(Position checkpoint, Voters voters) {
    base = checkpoint;
    term = Math.max(term, checkpoint.term());
    entries.clear();
    configurations.clear();
    configurations.add(voters);
  }
}
