package io.silkkv.raftsm.group;

import io.silkkv.raftsm.apply.Lookup;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries that an event loop may apply: blind writes of single keys, to stores that are
 * up to date, have room, and are not locked.
 *
 * @param flushes begins the flushes that such an entry makes due
 */
record BlindWrites(ShardStores.Claims stores, Executor flushes) {
  /**
   * Runs the application of the entry after a shard set, with its stores held, if it is such an
   * entry. The caller keeps the shard set from changing.
   *
   * @return whether it has run
   */
  boolean runIfFree(LogEntry entry, ShardSet shardSet, Runnable application) {
    if (!(entry instanceof LogEntry.Commands commands) || commands.commands().isEmpty()) {
      return false;
    }
    Set<ReplicaStore> held = new HashSet<>();
    try {
      for (RoutedCommand each : commands.commands()) {
        if (!isBlind(each.command()) || !hold(shardSet.served(each.shardId()), held)) {
          return false;
        }
      }
      application.run();
      return true;
    } finally {
      held.forEach(store -> store.steps().letGo(flushes));
    }
  }

  /** A range deletion may wait for its budget, and a transaction's step for a permit. */
  private static boolean isBlind(Command command) {
    return !Lookup.anyIn(command) && command.step() == null && !command.deletesRanges();
  }

  private boolean hold(@Nullable ShardSetEntry listed, Set<ReplicaStore> held) {
    ReplicaStore store = listed == null ? null : stores.find(listed.shardId());
    if (listed == null || store == null) {
      return false;
    }
    if (held.contains(store)) {
      return true;
    }
    if (!store.steps().tryHold()) {
      return false;
    }
    held.add(store);
    // A shard's first step opens its engine.
    return listed.last().index() >= 0
        && store.reaches(listed.last().index())
        && store.steps().hasRoom();
  }
}
