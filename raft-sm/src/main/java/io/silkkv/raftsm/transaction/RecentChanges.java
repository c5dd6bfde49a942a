package io.silkkv.raftsm.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Update;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a shard's last entries have asked to write, kept only while somebody has a {@link
 * Mark}. A key counts at its prepare and not at its commit, and also if a condition has failed. The
 * delete of an expired key does not count, since readers see no difference.
 *
 * <p>The engine cannot tell this: a key that came and went may leave no trace there.
 *
 * <p>Thread-safe. The lock is a leaf.
 */
public final class RecentChanges {
  private static final long MAX_BYTES = 128 << 10;
  private static final int ITEM_BYTES = 64;

  /** An entry that took the shard from one sequence to another. */
  private record Change(long from, long to, List<Access.Keys> keys, long bytes) {}

  private record Applying(long from, List<Command> commands) {}

  /** The entry that readers may see before it is among the changes. */
  private volatile @Nullable Applying applying;

  /** Written under the lock. */
  private volatile int marks;

  @GuardedBy("this")
  private final Deque<Change> changes = new ArrayDeque<>();

  /** Changes that came before the first one that is kept. */
  @GuardedBy("this")
  private long dropped;

  @GuardedBy("this")
  private long bytes;

  /** A place in the shard's log. Close it once. */
  public final class Mark implements AutoCloseable {
    private final long position;

    private Mark(long position) {
      this.position = position;
    }

    /**
     * What was written since, or may have been.
     *
     * @param from the sequence of a view that was opened after the mark was set
     * @param to the sequence of a view that was opened before this call
     * @return null when that is not known: too much was written, or data came without a command
     */
    public @Nullable List<Access.Keys> written(long from, long to) {
      Applying now = applying;
      List<Change> since = since(position);
      if (since == null) {
        return null;
      }
      if (now != null) {
        since.add(new Change(now.from(), Long.MAX_VALUE, keys(now.commands()), 0));
      }
      List<Access.Keys> keys = new ArrayList<>();
      long reached = from;
      for (Change change : since) {
        if (change.from() > reached) {
          return null;
        }
        reached = Math.max(reached, change.to());
        keys.addAll(change.keys());
      }
      return reached < to ? null : keys;
    }

    @Override
    public void close() {
      unmark();
    }
  }

  /** Begins to keep changes. */
  public synchronized Mark mark() {
    marks = marks + 1;
    return new Mark(dropped + changes.size());
  }

  private synchronized void unmark() {
    marks = marks - 1;
    if (marks == 0) {
      changes.clear();
      bytes = 0;
    }
  }

  private synchronized @Nullable List<Change> since(long position) {
    return position < dropped
        ? null
        : new ArrayList<>(changes.stream().skip(position - dropped).toList());
  }

  /** Before an entry is applied to a state with that sequence. */
  public void begin(long sequence, List<Command> commands) {
    applying = new Applying(sequence, commands);
  }

  /** After it was applied, with the sequence that it has reached. */
  public void end(long sequence) {
    Applying ended = applying;
    if (ended != null && marks > 0) {
      add(ended.from(), sequence, keys(ended.commands()));
    }
    applying = null;
  }

  private synchronized void add(long from, long to, List<Access.Keys> keys) {
    if (marks == 0) {
      return;
    }
    long size = ITEM_BYTES;
    for (Access.Keys each : keys) {
      Slice end = each.end();
      size += ITEM_BYTES + each.first().length() + (end == null ? 0 : end.length());
    }
    changes.add(new Change(from, to, keys, size));
    bytes += size;
    while (bytes > MAX_BYTES) {
      bytes -= changes.remove().bytes();
      dropped++;
    }
  }

  /** Copies, which do not keep the entry with its values on the heap. */
  private static List<Access.Keys> keys(List<Command> commands) {
    List<Access.Keys> keys = new ArrayList<>();
    for (Command command : commands) {
      if (deletesExpiredKeys(command)) {
        continue;
      }
      for (Access.Keys each : Access.of(command).keys()) {
        Slice end = each.end();
        if (each.written()) {
          keys.add(new Access.Keys(each.first().copy(), end == null ? null : end.copy(), true));
        }
      }
    }
    return keys;
  }

  private static boolean deletesExpiredKeys(Command command) {
    return !command.updates().isEmpty()
        && command.mutations().mutations().isEmpty()
        && command.updates().stream().allMatch(Update.Expire.class::isInstance);
  }
}
